/** A campaign says which rare states it reached. */
import { describe, expect, test } from "vitest";
import { fuzzResult } from "../../../src/cli/fuzz/result.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import type { Protocol } from "../../../src/sdk/core/protocol.ts";
import type { Subject } from "../../../src/extras/fuzz/run-case.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { sumOf, tallyOf } from "../../../src/extras/fuzz/tally.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { statesOf } from "../../../src/hosts/sim/coverage.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import { goals, reach } from "./coverage.ts";
import { simulation } from "../../support/kinds.ts";

const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));
const load = (name: string): Promise<Protocol> => loadProtocol(resolvePlugin("protocol", name, "."));
const subjectOf = (protocol: Protocol): Subject => ({
  protocol,
  options: parseOptions<object>(protocol.name, protocol.options, new Map()),
  workload,
  workloadOptions: parseOptions<object>(
    "mixed",
    workload.options,
    new Map([["registers", String(protocol.registers === true)]]),
  ),
});

const abd = await load("abd");

/** Returns a protocol whose replicas each report a state when they are made. */
const probing = (state: unknown): Protocol => ({
  ...abd,
  probes: ["made", "unreachable"],
  create(env, effects, options) {
    env.probe?.(state as string);
    return abd.create(env, effects, options);
  },
});

const quiet = { mode: "time", replicas: 3, faults: [], commands: 1 } as const;

describe("a protocol's own states", () => {
  test("are counted by times and by seeds, and those that no seed reached are named", () => {
    const protocol = probing("made");
    const tallies = [1, 2].map((seed) => tallyOf([runSeed(subjectOf(protocol), seed, quiet)], statesOf(protocol)));
    const { coverage, neverReached } = fuzzResult("abd", sumOf(tallies), []);
    expect(coverage).toMatchObject({ made: { times: 6, seeds: 2 }, unreachable: { times: 0, seeds: 0 } });
    expect(neverReached).toEqual(expect.arrayContaining(["unreachable", "restart"]));
    expect(neverReached).not.toContain("made");
  });

  test("are counted although they are not listed", () => {
    const { coverage } = tallyOf([runSeed(subjectOf(probing("unlisted")), 1, quiet)], []);
    expect(coverage["unlisted"]).toEqual({ times: 3, seeds: 1 });
  });

  test("must be named by a line of text", () => {
    const [finding] = runSeed(subjectOf(probing(7)), 1, quiet).findings;
    expect(finding!.detail).toContain("probe(7): pass a line of text");
  });

  test("are not reported outside fuzz", () => {
    expect(simulateProtocol(probing(7), { warmup: 0, duration: 100_000 }).violations).toEqual([]);
  });
});

test("the harness expects only those of its states that a protocol can reach", async () => {
  const ofLogs = ["snapshot installed", "table of requests executed", "change to the same members"];
  expect(statesOf(await load("raft"))).toEqual(expect.arrayContaining(ofLogs));
  expect(statesOf(abd).filter((state) => ofLogs.includes(state))).toEqual([]);
});

// These seeds meet bugs that the first seeds miss, so none is wide.
// If this is slow, the recorded seeds are out of date: run test/mutants/record.ts.
test.each(goals)("$id reaches each of its rare states", simulation, async (goal) => {
  expect((await reach(goal)).missed).toEqual([]);
});
