import { expect, test } from "vitest";
import { notices } from "../../src/report/findings/verdict.ts";
import { withOnly } from "../../src/report/series/selection.ts";
import { baseline, resultOf, run, silent, sourceOf } from "./fixture.ts";

const checked = (protocol, checks, changes = {}) =>
  run(protocol, { checks: { ...run(0).checks, ...checks }, ...changes });
const linesOf = (source) =>
  notices([source]).flatMap(({ tone, text }) => (text.startsWith("Simulated") ? [] : [`${tone}: ${text}`]));
const { invariants: _, ...olderChecks } = run(0).checks;
const live = { simulated: false, sample: { operations: 1500, keys: 3, of: 90_000 } };
const green = expect.stringMatching(/^good: ✓ Checks passed in /);
const grey = expect.stringMatching(/^plain: No check failed in /);

test.each([
  [
    "all checks passed",
    [run(0), run(1)],
    [
      "good: ✓ Checks passed in 2 simulated runs: linearizable, reads, ledger, converged, exactly once, durable, agreement, leaders, invariants.",
    ],
  ],
  [
    "a check does not apply",
    [run(0), checked(1, { leaders: "unknown" })],
    [green, "minor: – Does not apply: leaders (Protocol B: no leader)."],
  ],
  ["only one run changed members", [run(0), checked(1, { liveness: true })], [green]],
  [
    "a live run was checked on a sample",
    [checked(0, { agreement: "unknown", invariants: "unknown" }, live)],
    [
      "good: ✓ Checks passed in 1 run: linearizable (on a sample after the load), reads, ledger, converged, exactly once, durable, leaders.",
      "minor: ? Not checked: agreement, invariants (simulator only).",
    ],
  ],
  [
    "a check is undecided in one repeat",
    [run(0), run(1), checked(1, { converged: "unknown" }, { unknown: 2 })],
    [
      expect.stringMatching(/^plain: No check failed in 3 simulated runs. Passed: (?!.*converged)/),
      "plain: ? Not checked: converged (Protocol B in 1 run: requests left open).",
    ],
  ],
  [
    "an older result lacks a check",
    [run(0, { checks: olderChecks }), run(1)],
    [grey, "plain: ? Not checked: invariants (Protocol A: not recorded)."],
  ],
  ["a run got no replies", [run(0), silent(1)], [grey]],
  ["only a baseline ran", [baseline(0)], [grey, expect.stringContaining("converged (no order promised)")]],
  [
    "a check failed",
    [checked(0, { ledger: false }), run(1), run(2)],
    ["bad: ✗ Checks failed in 1 of 3 runs (Protocol A): ledger."],
  ],
  [
    "a threshold was missed",
    [run(0), run(1, { thresholds: [{ threshold: "response.p99<50ms", held: false }] })],
    [green, "bad: ✗ Threshold response.p99<50ms missed in 1 of 2 runs (Protocol B)."],
  ],
])("the verdict if %s", (_name, runs, lines) => expect(linesOf(sourceOf(resultOf(...runs)))).toEqual(lines));

test("an incomplete result is not green", () =>
  expect(linesOf(sourceOf({ ...resultOf(run(0)), incomplete: true }))).toEqual([
    grey,
    expect.stringMatching(/^bad: Incomplete/),
  ]));

test("a selection names what it leaves out, and a failure among those runs", () => {
  const source = sourceOf(resultOf(run(0), run(1), checked(2, { ledger: false })));
  expect(linesOf(withOnly(new Set(["protocol-0"]), source))).toEqual([
    expect.stringContaining("passed in 1 simulated run:"),
    "bad: Left out of this report, its verdict and its rankings: Protocol B and Protocol C. There, checks failed in 1 of 2 runs (Protocol C): ledger.",
  ]);
});
