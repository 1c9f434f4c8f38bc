/** The fixed runs of the conformance suite. */
import { second } from "../../sdk/core/ids.ts";
import type { Fault, Scenario } from "../../cluster/faults/scenario.ts";
import type { TestRun } from "./simulation.ts";

/** A run that must end without a violation and without an open request. */
export interface ConformanceRun {
  readonly name: string;
  readonly run: TestRun & { readonly replicas: number };
}

const scenario = (...steps: readonly (readonly [seconds: number, ...faults: readonly Fault[]])[]): Scenario => ({
  name: "conformance",
  steps: steps.flatMap(([seconds, ...faults]) => faults.map((fault) => ({ at: seconds * second, fault }))),
});

const crash = (...replicas: readonly (number | "leader" | "follower" | "all")[]): Fault[] =>
  replicas.map((replica) => ({ type: "crash", replica }));
const restart: Fault = { type: "restart", replica: "all" };
const heal: Fault = { type: "heal" };
const leaderDies = scenario([1, ...crash("leader")], [4, restart]);

/**
 * Returns the runs for a protocol that accepts these numbers of replicas. Most runs have three only because that is
 * cheap, so they get more if the protocol needs more. Otherwise it would pass with hardly a crash.
 */
export const conformanceRunsFor = (sizes: readonly number[]): ConformanceRun[] => {
  const few = sizes.find((replicas) => replicas >= 3) ?? 3;
  return conformanceRuns
    .map(({ name, run }) => ({ name, run: run.replicas === 3 && name !== three ? { ...run, replicas: few } : run }))
    .filter(({ run }) => sizes.includes(run.replicas));
};

const three = "three replicas";

const conformanceRuns: readonly ConformanceRun[] = [
  { name: "one replica", run: { replicas: 1, sync: 500 } },
  { name: "two replicas", run: { replicas: 2 } },
  { name: three, run: { replicas: 3 } },
  { name: "four replicas", run: { replicas: 4 } },
  { name: "five replicas, every command on one key", run: { replicas: 5, conflict: 1 } },
  { name: "seven replicas", run: { replicas: 7 } },
  { name: "links of varying delay", run: { replicas: 5, jitter: 15_000, seed: 7 } },
  { name: "disks that take their time", run: { replicas: 3, sync: 700 } },
  { name: "many clients", run: { replicas: 3, clientsPerSite: 60, duration: second } },
  {
    name: "several requests of a client open at once, and a leader that dies",
    run: {
      replicas: 3,
      duration: 5 * second,
      clientsPerSite: 1,
      openLoop: { rate: 200, arrivals: "poisson", outstanding: 16 },
      scenario: leaderDies,
    },
  },
  {
    name: "scans and transactions",
    run: { replicas: 5, jitter: 15_000, mixed: { scans: "0.2", txns: "0.4", keys: "5" } },
  },
  {
    name: "scans and transactions, and a leader that dies",
    run: { replicas: 3, duration: 8 * second, sync: 700, scenario: leaderDies, mixed: { scans: "0.1", txns: "0.3" } },
  },
  { name: "another first leader", run: { replicas: 3, initialLeader: 2 } },
  {
    name: "one replica that dies and comes back from its journal",
    run: { replicas: 1, sync: 500, duration: 4 * second, scenario: scenario([1, ...crash(0)], [2, restart]) },
  },
  {
    name: "a follower that dies and comes back from its journal",
    run: { replicas: 3, duration: 8 * second, scenario: scenario([1, ...crash("follower")], [4, restart]) },
  },
  {
    name: "a leader that dies and comes back from its journal",
    run: { replicas: 3, duration: 8 * second, scenario: leaderDies },
  },
  {
    name: "a leader that dies, with a disk that loses what was not synced",
    run: { replicas: 3, duration: 8 * second, sync: 700, scenario: leaderDies },
  },
  {
    name: "two of five down at once",
    run: {
      replicas: 5,
      duration: 8 * second,
      sync: 700,
      scenario: scenario([1, ...crash("leader", "follower")], [4, restart]),
    },
  },
  {
    name: "each replica down in turn",
    run: {
      replicas: 3,
      duration: 12 * second,
      sync: 700,
      scenario: scenario(
        [1, ...crash(0)],
        [3, restart],
        [4, ...crash(1)],
        [6, restart],
        [7, ...crash(2)],
        [9, restart],
      ),
    },
  },
  {
    name: "the whole cluster down and up again",
    run: { replicas: 3, duration: 8 * second, sync: 700, scenario: scenario([1, ...crash("all")], [3, restart]) },
  },
  {
    name: "a replica that is cut off for a while",
    run: {
      replicas: 5,
      duration: 8 * second,
      scenario: scenario([1, { type: "isolate", replica: "follower" }], [4, heal]),
    },
  },
  {
    // Its log then has a long tail that no other replica has, and it is repaired with several messages.
    name: "a leader that is cut off, dies and comes back",
    run: {
      replicas: 3,
      duration: 8 * second,
      scenario: scenario([1, { type: "isolate", replica: 0 }], [4, ...crash(0)], [5, restart, heal]),
    },
  },
  {
    name: "a link that is cut one way for a while",
    run: { replicas: 3, duration: 8 * second, scenario: scenario([1, { type: "cut", from: 0, to: 2 }], [4, heal]) },
  },
  {
    name: "a leader that is paused for a while",
    run: {
      replicas: 3,
      duration: 8 * second,
      scenario: scenario([1, { type: "pause", replica: "leader", for: 3 * second }]),
    },
  },
];
