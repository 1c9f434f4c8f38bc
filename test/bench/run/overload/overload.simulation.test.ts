/** An overload fails no check of a correct protocol, and hides no mistake of another. */
// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../../../src/bench/plan/plan.ts";
import { skipOf } from "../../../../src/bench/analysis/skipped-checks.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulatedResult } from "../../../support/simulated-result.ts";
import { wide } from "../../../support/wide.ts";

const overloaded = async (protocol: string, flags = {}) => {
  const load = { costs: `${import.meta.dirname}/slow.yaml`, rate: "100", clients: "2", duration: "3s", warmup: "1s" };
  return simulatedResult(await planOf(flagsOf({ protocol: [protocol], ...load, ...flags }), import.meta.dirname));
};

const moves = { partitions: "2", scenario: "range-move", duration: "6s" };
const replacement = { replicas: "5", spares: "1", scenario: "replace-one" };
const slow = { timeout: 120_000 };

test.each([
  ["raft", {}],
  ["raft", moves],
  ["raft", replacement],
  ["chain", {}],
])("%s passes all checks once it has worked off its queues: %j", slow, async (protocol, flags) => {
  const { violations, checks, warnings } = await overloaded(protocol, flags);
  expect(violations).toEqual([]);
  expect(checks).toMatchObject({ converged: true, durable: true, linearizable: true });
  expect(checks.liveness).not.toBe("unknown");
  expect(warnings.filter(({ rule }) => rule === "lagging" || rule === "noop")).toEqual([]);
});

test.each([
  ["raft", undefined],
  ["raft", "none"],
  ["raft", "down@2"],
])(
  "the clients of %s do not repeat requests that wait for a CPU, with the scenario %s",
  slow,
  async (protocol, scenario) => {
    const flags = { costs: "chain-osdi04", rate: undefined, clients: "60", duration: "10s", scenario };
    const usual = await overloaded(protocol, flags);
    const patient = await overloaded(protocol, { ...flags, set: ["requestTimeout=600000"] });
    expect(usual.latencyMs.response.p99).toBeGreaterThan(2000);
    expect(usual.latencyMs).toEqual(patient.latencyMs);
    expect(usual.warnings.map(({ rule }) => rule)).not.toContain("timeouts");
  },
);

// src/DESIGN.md lists this exception. The chain answers one request quickly, and all others in a wave that takes ten seconds.
test(
  "clients repeat requests whose replies are over four times as slow as any before, and the run says so",
  slow,
  async () => {
    const { timeouts, warnings } = await overloaded("chain", {
      costs: "chain-osdi04",
      rate: undefined,
      clients: "60",
      duration: "10s",
    });
    expect(timeouts).toBeGreaterThan(0);
    expect(warnings.map(({ rule }) => rule)).toContain("timeouts");
  },
);

/** The simulator's time grows with the open requests, and on this machine a few thousand outlast the run. */
const slower = {
  costs: `${import.meta.dirname}/slower.yaml`,
  set: ["outstanding=4000", "timeoutScale=20", "requestTimeout=40000"],
};

test("replicas that never work off their queues leave the checks undecided", slow, async () => {
  const result = await overloaded("raft", { ...replacement, ...slower, rate: "20", duration: "100s" });
  expect(result.violations).toEqual([]);
  expect(skipOf(result, "converged")?.why).toBe("a replica was still at work");
  expect(skipOf(result, "liveness")?.why).toBe("the cluster was overloaded");
});

test("so do requests and moves that an overload has held up", { ...slow, ...wide }, async () => {
  const result = await overloaded("epaxos", { ...moves, rate: "8000" });
  expect(result.violations).toEqual([]);
  expect(skipOf(result, "liveness")?.why).toBe("the cluster was overloaded");
});

test("retries that pile up behind a full card end the run without an error", slow, async () => {
  const flags = { costs: "none", rate: "400", clients: "10", set: ["nicMbps=1", "valueBytes=4000"] };
  const { violations, unknown } = await overloaded("abd", flags);
  expect(violations).toEqual([]);
  expect(unknown).toBeGreaterThan(0);
});

test.each([
  ["CPUs", {}],
  ["cards", { costs: "none", set: ["nicMbps=0.1", "valueBytes=2000"] }],
  ["disks", { costs: "none", durability: "fsync", set: ["diskSync=800ms", "syncBlocks=true"] }],
])("a replica that stays behind fails, however busy the %s were", slow, async (_, flags) => {
  expect((await overloaded("./behind.ts", flags)).checks.converged).toBe(false);
});

test("a protocol that is stuck fails, although retries keep it busy", slow, async () => {
  const { checks, faults } = await overloaded("./stuck.ts", moves);
  expect(checks.liveness).toBe(false);
  expect(faults!.openRequests).toContainEqual(expect.objectContaining({ stuck: true }));
});
