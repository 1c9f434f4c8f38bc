import { expect } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const faults = `name: x
steps:
  - { at: 300ms, crash: leader }
  - { at: 3s, restart: all }
  - { at: 5s, crash: all }
  - { at: 5500ms, restart: all }
  - { at: 8s, pause: { replica: leader, for: 2s } }`;

export const withFaults =
  "--workload mixed --set keys=20 --set think=2 --clients 2 --duration 11s --scenario faults.yaml --set requestTimeout=500 --history --no-report";

export const run = (words: string, command = runCommand) =>
  command(["run", "--warmup", "0", ...words.split(" ")], folderWith({ "faults.yaml": faults }), { replies: 1 });

/** Of a command that must end well. */
export const runsOf = async (words: string, command = runCommand) => {
  const { code, stdout, stderr } = await run(`${words} --json`, command);
  // These tests need single runs, and no ranking.
  expect([code, stderr.replace(/.* too few to rank.*\n/, "")]).toEqual([0, ""]);
  const { runs } = JSON.parse(stdout) as ResultFile;
  for (const { completed } of runs) expect(completed).toBeGreaterThan(0);
  return runs;
};
