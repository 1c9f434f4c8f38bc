/** Looks for a mutant's mistake, by fuzzing a mutated copy or by running its hand-written schedule. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import type { Assignment, Catch, Report } from "./hunter.ts";
import { withCopy, withProject, type Check, type Mutant } from "./mutant.ts";

const urlOf = (workload = "mixed"): string => resolvePlugin("workload", workload, ".");
const source = new URL("../../src/", import.meta.url).href;

/** Runs up to `seeds` seeds from each of the first seeds, until a check fails. */
export const hunt = (mutant: Mutant, firstSeeds: readonly number[], seeds: number): Promise<Report> =>
  withCopy(mutant, (copy) =>
    assign({
      ...copy,
      workload: urlOf(mutant.workload),
      limits: mutant.limits ?? {},
      set: mutant.set ?? {},
      firstSeeds,
      seeds,
    }),
  );

/** Does the same for a correct protocol, which compacts its log as early as it can, so that it does so in every run. */
export const huntUnchanged = (protocol: string, firstSeed: number, seeds: number): Promise<Report> => {
  const url = resolvePlugin("protocol", protocol, ".");
  return assign({
    source,
    protocol: url,
    workload: urlOf(),
    limits: {},
    set: { trim: "1" },
    firstSeeds: [firstSeed],
    seeds,
  });
};

const assign = async (assignment: Assignment): Promise<Report> => {
  const worker = new Worker(new URL("./hunter.ts", import.meta.url), { workerData: assignment });
  const [report] = (await once(worker, "message")) as [Report];
  await worker.terminate();
  return report;
};

/** Returns the distinct checks that failed. */
export const checksOf = ({ findings }: Catch): Check[] => [...new Set(findings.map(({ kind }) => kind))];

/** Returns whether the mutant's schedule, a test of this project, fails in a mutated copy. */
export const scheduleFails = (mutant: Mutant): boolean => {
  const { file, test } = mutant.schedule!;
  const vitest = fileURLToPath(new URL("../../node_modules/vitest/vitest.mjs", import.meta.url));
  return withProject(mutant, (folder) => {
    const report = join(folder, "report.json");
    const command = [
      vitest,
      "run",
      "--config",
      "test/vitest.config.ts",
      "--reporter",
      "json",
      "--outputFile",
      report,
      file,
    ];
    // Use an empty environment, without the variables of the surrounding test runner.
    const { stderr } = spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8", env: {} });
    if (!existsSync(report)) throw new Error(`${mutant.id}: ${file} did not run: ${stderr}`);
    const { testResults } = JSON.parse(readFileSync(report, "utf8")) as {
      testResults: { assertionResults: { fullName: string; status: string }[] }[];
    };
    const named = testResults
      .flatMap(({ assertionResults }) => assertionResults)
      .filter(({ fullName }) => fullName.endsWith(test));
    if (named.length === 0) throw new Error(`${mutant.id}: ${file} has no test whose name ends in "${test}"`);
    return named.some(({ status }) => status === "failed"); // there may be one for each protocol
  });
};
