import { byteSizeOf, weightOf } from "paxbench";
import { ScriptedCluster, simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { noCosts } from "../../../src/hosts/sim/costs.ts";

test("`lives` follows restarts, and `weightOf` sizes commands", () => {
  const cluster = new ScriptedCluster(raft, 3);
  cluster.restart(1);
  expect(cluster.lives[1]).toBe(cluster.incarnations[1]);
  const command = cluster.request(0, 1, { bytes: 100 });
  expect(weightOf(command)).toBe(byteSizeOf(command));
});

test("`machine.judge` gives the checker its costs", () => {
  const machine = { cores: 2, load: noCosts, judge: { ...noCosts, execute: 7 } };
  const { harnessWork } = simulateProtocol(raft, { costs: noCosts, machine, duration: 200_000 });
  expect(harnessWork.checker.cpu).toBeGreaterThan(0);
});
