import { expect, test } from "vitest";
import { notices } from "../../src/report/findings/verdict.ts";
import { withOnly } from "../../src/report/series/selection.ts";
import { exceptStaleness } from "../../src/report/verdict.ts";
import { baseline, resultOf, run, silent, sourceOf } from "./fixture.ts";

const checked = (protocol, checks, changes = {}) =>
  run(protocol, { checks: { ...run(0).checks, ...checks }, ...changes });
const linesOf = (source) =>
  notices([source]).flatMap(({ tone, text }) => (text.startsWith("Simulated") ? [] : [`${tone}: ${text}`]));
const { invariants: _, ...olderChecks } = run(0).checks;
const live = { simulated: false, sample: { operations: 1500, keys: 3, of: 90_000 } };
const like = (facts) => expect.stringMatching(facts);
const green = [like(/^good: ✓ /), like(/^minor: Checks passed/)];
const grey = like(/^plain: [^✓✗?]/);

/** Expects each line's tone, mark, names and numbers, and leaves the words to a snapshot. */
const expectLines = (source, lines) => {
  expect(linesOf(source)).toEqual(lines);
  expect(linesOf(source)).toMatchSnapshot();
};

test.each([
  [
    "all checks passed",
    [run(0), run(1)],
    [like(/^good: ✓ .*same state.*lost.*twice.*whole history/), like(/^minor: .*2 simulated runs: ([^,]+, ){8}[^,]+$/)],
  ],
  [
    "a check does not apply",
    [run(0), checked(1, { leaders: "unknown" })],
    [...green, like(/^minor: – .*one leader.*Protocol B/)],
  ],
  ["only one run changed members", [run(0), checked(1, { liveness: true })], [...green]],
  [
    "a live run was checked on a sample",
    [checked(0, { agreement: "unknown", invariants: "unknown" }, live)],
    [
      like(/^good: ✓ .*sample of 1,500 .*after the load.*linearizable/),
      like(/^minor: .*1 run: ([^,]+, ){6}[^,]+$/),
      like(/^minor: \? .*one decision.*assertions/),
    ],
  ],
  [
    "a check is undecided in one repeat",
    [run(0), run(1), checked(1, { converged: "unknown" }, { unknown: 2 })],
    [like(/^plain: (?!.*final state).*3 simulated runs/), like(/^plain: \? .*final state.*Protocol B.*1 run/)],
  ],
  [
    "an older result lacks a check",
    [run(0, { checks: olderChecks }), run(1)],
    [grey, like(/^plain: \? .*assertions.*Protocol A/)],
  ],
  ["a run got no replies", [run(0), silent(1)], [grey]],
  ["only a baseline ran", [baseline(0)], [grey, like(/final state/)]],
  [
    "a check failed",
    [checked(0, { ledger: false }), run(1), run(2)],
    [like(/^bad: ✗ .*1 of 3 runs.*Protocol A.*ledger/)],
  ],
  [
    "a threshold was missed",
    [run(0), run(1, { thresholds: [{ threshold: "response.p99<50ms", held: false }] })],
    [...green, like(/^bad: ✗ .*response.p99<50ms.*1 of 2 runs.*Protocol B/)],
  ],
])("the verdict if %s", (_name, runs, lines) => expectLines(sourceOf(resultOf(...runs)), lines));

test("an incomplete result is not green", () =>
  expectLines(sourceOf({ ...resultOf(run(0)), incomplete: true }), [grey, like(/^bad: /)]));

test("a selection names what it leaves out, and a failure among those runs", () => {
  const source = sourceOf(resultOf(run(0), run(1), checked(2, { ledger: false })));
  expectLines(withOnly(new Set(["protocol-0"]), source), [
    green[0],
    like(/^minor: .*1 simulated run\b/),
    like(/^bad: .*Protocol B.*Protocol C.*1 of 2 runs.*Protocol C.*ledger/),
  ]);
});

test.each([
  ["a live one", { simulated: false }, /Checks passed in 2 runs/],
  ["one with a traitor", { traitors: { replicas: [1], tolerated: 1 } }, /the correct replicas ended/i],
])("the verdict on two runs allows for %s", (_, changes, words) =>
  expect(linesOf(sourceOf(resultOf(run(0), run(1, changes)))).join()).toMatch(words),
);

test("serializability is qualified if only one of the runs read the past", () => {
  const past = { readBy: "snapshot", options: { staleness: 100 } };
  const runs = [{}, past].map((changes, protocol) => checked(protocol, { serializable: true }, changes));
  expect(linesOf(sourceOf(resultOf(...runs))).join()).toContain(`serializable (${exceptStaleness})`);
});
