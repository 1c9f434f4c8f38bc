import { mkdirSync, mkdtempSync, realpathSync, rmSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { ResultFolder } from "../../../src/bench/run/result-folder.ts";

const cwd = realpathSync(mkdtempSync(join(tmpdir(), "results-")));
afterAll(() => rmSync(cwd, { recursive: true }));

test("results/latest links to the last of several results, and is named if it cannot", () => {
  const create = (): string => ResultFolder.create(undefined, "raft", new Date(), cwd).path;
  const latest = join(cwd, "results/latest");
  for (let count = 0; count < 2; count++) expect(create()).toBe(realpathSync(latest));
  unlinkSync(latest);
  mkdirSync(latest);
  expect(create).toThrow(
    `${latest}: cannot write there (EISDIR); allowed: a link, or nothing, in a folder that can be written`,
  );
});
