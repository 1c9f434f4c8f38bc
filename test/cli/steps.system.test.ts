/** The steps `transfer`, `snapshot` and `partition` through the command line, in each transport. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readResult } from "../../src/bench/read-result.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

// The partition leaves the old and the new leader a majority, so it cannot disturb a slow transfer.
const scenario = `name: steps
steps:
  - { at: 0s, snapshot: S1 }
  - { at: 0s, transfer: 2 }
  - { at: 200ms, partition: [[1], [0, 2]] }
  - { at: 300ms, heal: all }
`;

sampled(
  test,
  [
    ["sim", "none", null],
    ["inproc", "none", "there is no journal to compact"],
    ["tcp", "wal", null],
  ],
  (_, index) => index < 2,
)("%s", async (transport, durability, note) => {
  const folder = folderWith({ "steps.yaml": scenario });
  const flags = `-p raft --transport ${transport} --durability ${durability} --scenario steps.yaml --out out --no-report --verbose`;
  const load =
    "--warmup 200ms --duration 500ms --clients 1 --set think=10 --set electionTimeout=60000 --set requestTimeout=60000";
  // A leader takes no requests during a transfer, so most of these replies come from its successor.
  const options = { repliesInWarmup: 20, replies: 100 };
  const { code, stdout } = await runCommand(["run", ...`${flags} ${load}`.split(" ")], folder, options);
  expect(code).toBe(0);
  expect(stdout).toMatch(/\nleaders [^]*\nraft +S0 [^]*\nraft +S2 /);
  const [{ faults, leader, leaders }] = readResult("out", folder).runs;
  expect(faults.maintenance).toMatchObject([
    { type: "snapshot", replica: 1, done: true, note },
    { type: "transfer", replica: 2, done: true },
  ]);
  expect(faults.injected).toEqual({ snapshot: 1, transfer: 1, partition: 1, heal: 1 });
  expect([leader, leaders.map(({ site }) => site)]).toEqual(["S0", ["S0", "S2"]]);
  expect(readFileSync(join(folder, "out", "runs.csv"), "utf8")).toMatch(/,lastLeader\b[^]*,S2\b/);
});
