/** The law of effect in whole commands. test/bench/plan/option-needs.test.ts has the single rules. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectRefusal } from "../support/refusal.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const ranking = "rank -p raft --topology even-200ms --replicas 3 --clients 1 --duration 1s --set diskSync=5ms";

test("rank syncs the disks that an option describes", async () => {
  const { stdout } = await runCommand(`${ranking} --json`.split(" "), folderWith());
  expect(JSON.parse(stdout).ranking[0].replay).toMatch(/--durability fsync .*--set diskSync=5ms/);
});

test("rank refuses that option beside a typed durability", async () =>
  expectRefusal(await runCommand(`${ranking} --durability none`.split(" "), folderWith()), "--set diskSync"));

test("a sweep marks the points that cannot use a varied option, and has no note on them", async () => {
  const folder = folderWith();
  const flags = "-p raft --vary durability=none,fsync --vary diskSync=1ms,5ms --duration 50ms --warmup 20ms --repeat 1";
  const { code, stdout } = await runCommand(`sweep ${flags} --no-report --verbose --out out`.split(" "), folder);
  expect(code).toBe(0);
  expect(stdout).not.toContain("no effect");
  const { runs } = JSON.parse(readFileSync(join(folder, "out", "result.json"), "utf8"));
  expect(runs.map(({ unusedOptions }) => unusedOptions)).toEqual([["diskSync"], ["diskSync"], undefined, undefined]);
});
