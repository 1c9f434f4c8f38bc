/**
 * Partial connectivity, over several seeds: what theory and the Omni-Paxos paper expect of each protocol. C
 * is the leader at first, A the replica that comes to have the only majority (here: 0 and 1).
 * docs/studies/scenarios.md explains the outcomes.
 */
// @module-tag simulation
import { describe, expect, test } from "vitest";
import { Reader } from "../../src/sdk/core/bytes.ts";
import { readFrame } from "../../src/cluster/engine/frames.ts";
import raft from "../../protocols/raft/index.ts";
import {
  measure,
  median,
  seeds as allSeeds,
  subjects,
  T,
  type Frame,
  type Measured,
  type SubjectName,
} from "./measure.ts";
import { sampled, wide } from "../support/wide.ts";
import { seedGroups } from "../support/seeds.ts";

/** Runs every seed of a scenario: no check fails, and after the heal all ends alike within 5 T. */
const measured = (
  subject: SubjectName,
  scenario: string,
  chosen: readonly number[],
  observe?: (seed: number) => (frame: Frame) => void,
): Measured[] => {
  const runs = chosen.map((seed) =>
    measure(subjects[subject], scenario, scenario === "chained" ? 3 : 5, seed, observe?.(seed)),
  );
  expect(runs.flatMap(({ complaints }, i) => complaints.map((complaint) => `seed ${chosen[i]}: ${complaint}`))).toEqual(
    [],
  );
  expect(Math.max(...runs.map(({ settled }) => settled)), "T until all is settled").toBeLessThanOrEqual(5);
  return runs;
};

const of = <K extends keyof Measured>(runs: readonly Measured[], what: K): Measured[K][] =>
  runs.map((run) => run[what]);
const worst = (values: readonly number[]): number => Math.max(...values);

sampled(describe, seedGroups(1, 5))("with $name", ({ seeds }) => {
  describe("Omni-Paxos is back within 5 T", () => {
    test.each(["quorum-loss", "constrained", "chained"])("%s", (scenario) => {
      const runs = measured("omnipaxos", scenario, seeds);
      expect(worst(of(runs, "everyClient"))).toBeLessThanOrEqual(5);
      expect(worst(of(runs, "stall"))).toBeLessThanOrEqual(5);
      expect(new Set(of(runs, "leaderChanges"))).toEqual(new Set([1]));
    });
  });

  describe.each(["raft", "raftBoth"] as const)("%s", (subject) => {
    test("constrained: never, since only A reaches a majority, and at least two of that lack nothing that A lacks", () => {
      const lengths: number[][] = [];
      const runs = measured(subject, "constrained", seeds, (seed) => {
        const length = (lengths[seed] = [0, 0, 0, 0, 0]);
        return ({ at, from, bytes }) => {
          if (at > T / 2) return;
          const message = readFrame(raft, new Reader(bytes));
          if (message.type === "appended")
            length[from] = Math.max(length[from]!, (message as unknown as { matchIndex: number }).matchIndex);
        };
      });
      // What each log held at the second cut.
      for (const seed of seeds) {
        const [, a, ...others] = lengths[seed]!;
        expect(others.filter((length) => length > a!).length, `seed ${seed}`).toBeGreaterThanOrEqual(2);
      }
      expect(of(runs, "anyClient")).toEqual(seeds.map(() => Infinity));
    });
  });

  describe("Raft with PreVote and CheckQuorum", () => {
    test("quorum-loss: back within 4.5 T", () => {
      expect(worst(of(measured("raftBoth", "quorum-loss", seeds), "everyClient"))).toBeLessThanOrEqual(4.5);
    });

    test("chained: the leader stays", () => {
      const runs = measured("raftBoth", "chained", seeds);
      expect(worst(of(runs, "leaderChanges"))).toBe(0);
      expect(worst(of(runs, "stall"))).toBeLessThan(1);
    });
  });

  describe("MultiPaxos with PreVote and CheckQuorum", () => {
    test("quorum-loss: the leader steps down, and then A's turn comes", () => {
      expect(worst(of(measured("multipaxos", "quorum-loss", seeds), "everyClient"))).toBeLessThanOrEqual(4.5);
    });

    test("constrained: a majority of promises is enough, however short the log", () => {
      expect(worst(of(measured("multipaxos", "constrained", seeds), "everyClient"))).toBeLessThanOrEqual(3.5);
    });

    test.each(["chained", "follower-deaf"])("%s: the leader stays", (scenario) => {
      const runs = measured("multipaxos", scenario, seeds);
      expect(worst(of(runs, "leaderChanges"))).toBe(0);
      expect(worst(of(runs, "stall"))).toBeLessThan(1);
    });
  });

  sampled(describe, ["epaxos", "atlas", "mencius"] as const)("%s", (subject) => {
    test.each(["quorum-loss", "constrained"])(
      "%s: A alone commits, and first finishes what the others left open",
      (scenario) => {
        expect(worst(of(measured(subject, scenario, seeds), "everyClient"))).toBeLessThan(15);
      },
    );

    test("chained: each replica has a majority, with the replicas that answer", () => {
      const runs = measured(subject, "chained", seeds);
      expect(worst(of(runs, "everyClient"))).toBeLessThanOrEqual(5);
      expect(worst(of(runs, "stall"))).toBeLessThan(2.5);
    });
  });

  describe("Chain Replication needs a row of three, in the order that they had", () => {
    test.each(["chained", "quorum-loss"])("%s has one", (scenario) => {
      expect(worst(of(measured("chain", scenario, seeds), "everyClient"))).toBeLessThan(2);
    });
  });

  test("MultiPaxos without PreVote and CheckQuorum, constrained: a majority of promises is enough, however short the log", () => {
    expect(worst(of(measured("multipaxosPlain", "constrained", seeds), "everyClient"))).toBeLessThanOrEqual(5);
  });
});

// The next two groups assert medians and shares, which need all seeds.
describe("plain Raft, as chance has it", wide, () => {
  test("quorum-loss: replicas without a quorum raise terms until A takes part", () => {
    const stalls = of(measured("raft", "quorum-loss", allSeeds), "everyClient");
    expect(median(stalls)).toBeLessThanOrEqual(4.5);
    expect(worst(stalls)).toBeLessThan(15);
  });

  test("chained: the end that does not hear the leader deposes it, sometimes more than once", () => {
    const runs = measured("raft", "chained", allSeeds);
    expect(median(of(runs, "stall"))).toBeLessThan(4);
    expect(median(of(runs, "leaderChanges"))).toBeGreaterThanOrEqual(1);
  });
});

describe("MultiPaxos without PreVote and CheckQuorum", () => {
  test("quorum-loss: a candidate's Prepare deposes the leader at A, and A's turn comes by chance", wide, () => {
    const back = of(measured("multipaxosPlain", "quorum-loss", allSeeds), "anyClient").filter(
      (turns) => turns < Infinity,
    );
    expect(back.length).toBeGreaterThan(allSeeds.length / 2);
  });

  test("follower-deaf: the follower deposes every leader", wide, () => {
    expect(median(of(measured("multipaxosPlain", "follower-deaf", allSeeds), "leaderChanges"))).toBeGreaterThan(5);
  });

  test("chained: both ends go on deposing each other through the middle", wide, () => {
    const runs = measured("multipaxosPlain", "chained", allSeeds);
    expect(median(of(runs, "leaderChanges"))).toBeGreaterThan(10);
    expect(worst(of(runs, "everyClient"))).toBeLessThanOrEqual(5);
  });
});

test("constrained has no row of three for Chain Replication, for A would be its head", () => {
  expect(measure(subjects.chain, "constrained", 5, 1)).toMatchObject({ anyClient: Infinity, complaints: [] });
});

test("ring: each replica reaches three, enough for Atlas' recovery with f=2 and not with f=1", () => {
  expect(measure(subjects.atlas, "ring", 5, 1)).toMatchObject({ everyClient: Infinity, complaints: [] });
  expect(measure(subjects.atlasTwo, "ring", 5, 1).everyClient).toBeLessThan(15);
});
