/** Short walks: orderly, but for which replicas are in reach, and for what the protocol's model allows. */
// @module-tag simulation
import { expect, test } from "vitest";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { faultKinds, type FaultKind } from "../../../src/sdk/core/protocol.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { acts } from "../../../src/extras/walk/acts.ts";
import { Relay } from "../../../src/extras/walk/relay.ts";
import type { Step } from "../../../src/extras/walk/step.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";

const protocol = await loadProtocol(resolvePlugin("protocol", "raft", "."));
const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));
const settings = {
  protocol,
  // The tests count terms, which these two options keep from rising.
  options: parseOptions<object>(
    "raft",
    protocol.options,
    new Map([
      ["preVote", "false"],
      ["checkQuorum", "false"],
    ]),
  ),
  workload,
  workloadOptions: parseOptions<object>("mixed", workload.options, new Map()),
  replicas: 5,
  clients: 5,
};

/** `see` is told each step before it is done. */
const walkOf = (seed: number, excludes: readonly FaultKind[], see: (step: Step, walk: Walk) => void = () => {}) => {
  const walk = new Walk({ ...settings, seed }, new RecordedHistory());
  const steps: Step[] = [];
  for (const step of acts(walk, createRandom(seed, "acts"), excludes)) {
    see(step, walk);
    if (!walk.do(step)) throw new Error(`step ${steps.length} cannot be done: ${JSON.stringify(step)}`);
    steps.push(step);
  }
  expect(walk.violation).toBeUndefined();
  return { walk, steps };
};

test("a seed always makes the same steps, each of which can be done", () => {
  for (let seed = 1; seed <= 20; seed++) expect(walkOf(seed, []).steps).toEqual(walkOf(seed, []).steps);
  expect(walkOf(1, []).steps).not.toEqual(walkOf(2, []).steps);
});

const deviationsWith = (excludes: readonly FaultKind[]): { overtaking: number; early: number } => {
  const seen = { overtaking: 0, early: 0 };
  for (let seed = 1; seed <= 100; seed++) {
    walkOf(seed, excludes, (step, walk) => {
      if (step.type === "message" && step.place > 0) seen.overtaking++;
      if (step.type === "timer" && walk.nodes[step.replica]!.wait > 0) seen.early++;
    });
  }
  return seen;
};

test("messages are overtaken, and clocks jump, only where the protocol's model allows it", () => {
  const { overtaking, early } = deviationsWith([]);
  expect(overtaking).toBeGreaterThan(20);
  expect(early).toBeGreaterThan(20);
  expect(deviationsWith(faultKinds)).toEqual({ overtaking: 0, early: 0 });
});

test("commands are executed, and leaders change, though replicas come and go", () => {
  let [executed, changes] = [0, 0];
  for (let seed = 1; seed <= 100; seed++) {
    const { walk } = walkOf(seed, []);
    if (walk.nodes.some(({ executedCommands }) => executedCommands > 0)) executed++;
    const terms = walk.nodes.map(({ replicas }) => Number(replicas[0].engine?.status()["term"] ?? 0));
    if (Math.max(...terms) > 2) changes++;
  }
  expect(executed).toBeGreaterThan(30);
  expect(changes).toBeGreaterThan(30);
});

test.each([[[]], [faultKinds]])("a relay keeps to a model that excludes %j", (excludes: readonly FaultKind[]) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 30; seed++) {
    const walk = new Walk({ ...settings, seed }, new RecordedHistory());
    for (const step of new Relay(walk, createRandom(seed, "relay"), excludes).steps()) {
      if (step.type === "message" && step.place > 0) seen.add("reorder");
      if (step.type === "timer" && walk.nodes[step.replica]!.wait > 0) seen.add("clock");
      expect(walk.do(step), `seed ${seed}`).toBe(true);
    }
  }
  expect(seen).toEqual(new Set(excludes.length === 0 ? ["reorder", "clock"] : []));
});
