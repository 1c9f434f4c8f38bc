import { readFileSync } from "node:fs";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { backgroundRank } from "./background.ts";

const isLongOnly = (file: string): boolean => file.endsWith(".long.test.ts");

export const isInLongTier = (file: string): boolean =>
  isLongOnly(file) || readFileSync(file, "utf8").includes('/support/tiers.ts"');

/**
 * Starts the files that are likely to be slow first, so that no worker is left alone with one at the end. On a clean clone
 * Vitest would go by their size, and some of the slowest are short.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    if (this.ctx.config.mode === "background")
      return files.toSorted((a, b) => backgroundRank(a.moduleId) - backgroundRank(b.moduleId));
    const {
      long = [],
      both = [],
      quick = [],
    } = Object.groupBy(await super.sort(files), ({ moduleId }) =>
      isLongOnly(moduleId) ? "long" : isInLongTier(moduleId) ? "both" : "quick",
    );
    return [...long, ...both, ...quick];
  }
}
