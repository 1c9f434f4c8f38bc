import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { alwaysFastNotes } from "../../../src/report/notes/protocols.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";

const explain = async (typed: string, replicas: number, set: string[] = [], changes: Partial<RunResult> = {}) => {
  const plan = await planOf(flagsOf({ protocol: [typed], replicas: String(replicas), set }), ".");
  const paths = { fast: 9, slow: 0, fastRate: 1 };
  const conflictRate = { nominal: 0.3, measured: 0.3 };
  return alwaysFastNotes(
    plan.protocols.map(({ name, alwaysFast }) => ({
      name,
      runs: [run(0, { protocol: name, replicas, paths, conflictRate, ...(alwaysFast && { alwaysFast }), ...changes })],
    })),
    () => true,
    true,
  ).map(({ text, remedy }) => `${text}; ${remedy}`);
};

test.each([
  ["epaxos", 3, /^epaxos: .* with 3 replicas .* use --replicas 5$/],
  ["a=epaxos,b=epaxos", 3, /^a, b: .* with 3 replicas /],
  ["atlas", 3, / with f=1 .* use --set atlas\.f=2 with --replicas 5$/],
  ["atlas", 7, / with f=1 .* use --set atlas\.f=2$/],
])("%s with %i replicas explains once why it has no slow path, and what has one", async (typed, replicas, note) => {
  expect(await explain(typed, replicas)).toEqual([expect.stringMatching(note)]);
});

test("nothing is explained if it was chance, if there were no conflicts, or if a fault forced the slow path", async () => {
  expect(await explain("epaxos", 4)).toEqual([]);
  expect(await explain("atlas", 5, ["f=2"])).toEqual([]);
  expect(await explain("epaxos", 3, [], { conflictRate: { nominal: 0, measured: 0 } })).toEqual([]);
  expect(await explain("epaxos", 3, [], { paths: { fast: 9, slow: 1, fastRate: 0.9 } })).toEqual([]);
});

test("a share that is printed as 100.0 % is explained, even if one command timed out", async () => {
  expect(await explain("epaxos", 3, [], { paths: { fast: 99_999, slow: 1, fastRate: 0.99999 } })).toEqual([
    expect.stringContaining("--replicas 5"),
  ]);
});
