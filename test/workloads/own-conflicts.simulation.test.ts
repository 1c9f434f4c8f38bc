/** At a conflict rate of 0, no request meets another on its key, even if commits come long after their replies. */
// @module-tag simulation
import { expect, test } from "vitest";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { flagsOf } from "../support/flags.ts";
import { saved } from "../support/saved.ts";
import { simulatedResult } from "../support/simulated-result.ts";

/** Its leader reports the fast path for a command that commutes with the last 100. */
const lagging = `
import { addLayer, conflicts } from "paxbench";
import raft from "paxbench/protocols/raft";
export default addLayer(raft, {
  name: "lagging", title: "Lagging", summary: "a test", papers: [],
  create(env, effects) {
    let recent = [];
    return {
      onPropose(command) {
        effects.note(recent.some((other) => conflicts(other, command)) ? "slow" : "fast");
        recent = [...recent.slice(-99), command];
      },
    };
  },
});`;

const runWith = async (protocol: string, flags: Partial<RunFlags>) => {
  const usual = { topology: "epaxos5-aws-2020", leader: "CA", clients: "1", conflict: "0", duration: "8s" };
  return simulatedResult(await planOf(flagsOf({ ...usual, protocol: [protocol], ...flags }), "."));
};

const loads: Partial<RunFlags>[] = [
  {},
  { rate: "200" },
  { set: ["keysPerCommand=3", "reads=0.5"] },
  { workload: "conflict-fantoch" },
  { workload: "conflict-paxi" },
  { workload: "conflict-revisited" },
];

test.each(loads)("commands that conflict for 100 more slots all take the fast path, with %j", async (flags) => {
  expect((await runWith(saved(lagging, "lagging.ts"), flags)).paths.fastRate).toBe(1);
});

test.each([...loads, { clients: "200", duration: "2s" }])("CURP finds no conflict, with %j", async (flags) => {
  const { probes, paths } = await runWith("curp", flags);
  expect(probes).toMatchObject({ "witness has a conflict": 0, "leader has a conflict": 0 });
  expect(paths.fastRate).toBeGreaterThan(0.3);
});

test("no local read of CRAQ meets its client's own write", async () => {
  const run = await runWith("craq", { clients: "10", duration: "3s", set: ["reads=0.9"] });
  expect(run.latencyMs.byOperation.read.max).toBeLessThan(1);
});

test("both protocols leave their fast paths if a client keeps its key", async () => {
  const flags = { workload: "conflict-paxi", set: ["keys=1", "writes=1"] };
  expect((await runWith(saved(lagging, "lagging.ts"), flags)).paths.fastRate).toBe(0);
  expect((await runWith("curp", flags)).probes["witness has a conflict"]).toBeGreaterThan(0);
});
