/** Five seeds must be as easy to read as one. */
import { expect, test } from "vitest";
import type { RunResult } from "../../src/bench/result/result.ts";
import { checkThresholds, parseThreshold } from "../../src/bench/analysis/threshold.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { requestDiagrams } from "../../src/report/explanation/diagrams.ts";
import { doubtFor } from "../../src/report/findings/reasons.ts";
import { marginCell } from "../../src/report/terminal/medians.ts";
import { summary, thresholds, violations } from "../../src/report/terminal/summary.ts";
import { flagsOf } from "../support/flags.ts";
import { simulation } from "../support/kinds.ts";
import { simulatedResult } from "../support/simulated-result.ts";
import { resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";

const repeats = (changesOf: (repeat: number) => Partial<RunResult> = () => ({})): RunResult[] =>
  [0, 1, 2, 3, 4].map((repeat) => run(0, { repeat, seed: 1 + repeat, ...changesOf(repeat) }));

const withRates = (...rates: number[]) => repeats((repeat) => ({ throughputOpsPerSec: rates[repeat]! }));

test.each([
  ["throughput>50", "✓ protocol-0 in all 5 runs: throughput>50 (at worst 80.0 ops/s)"],
  ["throughput>95", "✗ protocol-0 in 2 of 5 runs: throughput>95 (at worst 80.0 ops/s)"],
  ["throughput<105", "✗ protocol-0 in 1 of 5 runs: throughput<105 (110 ops/s)"],
])("%s has one line for all repeats, with the worst value", (bound, line) => {
  const runs = withRates(100, 90, 80, 110, 100).map((one) => ({
    ...one,
    thresholds: checkThresholds([parseThreshold(bound)], { ...one, sites: [] }),
  }));
  expect(thresholds(runs)).toEqual([line]);
});

const failedAt = (changesOf: (repeat: number) => Partial<RunResult>) =>
  violations(
    repeats((repeat) => ({ violations: [{ check: "ledger", detail: `lost ${repeat}` }], ...changesOf(repeat) })),
  );

test("repeats that failed the same checks are shown once, but other checks and other points are not hidden", () => {
  const once = [expect.stringMatching(/#0, and 4 more runs with the same failed checks\n.*lost 0\n/)];
  expect(failedAt(() => ({}))).toEqual(once);
  expect(failedAt((seed) => ({ varied: { seed } }))).toEqual(once);
  for (const other of [
    { violations: [{ check: "converged", detail: "apart" }] },
    { varied: { think: 1 } },
    { options: { f: 2 } },
    { clientsPerSite: 1 },
    { protocol: "other" },
  ] satisfies Partial<RunResult>[])
    expect(failedAt((repeat) => (repeat === 3 ? other : {}))).toHaveLength(2);
});

test("a remark that several repeats share has one line", () => {
  const text = summary(repeats((repeat) => ({ failed: repeat === 0 ? 1 : 2 })));
  expect(text.match(/^.*requests failed$/gm)).toEqual([
    "protocol-0 #0: 1 requests failed",
    "4 runs of protocol-0: 2 requests failed",
  ]);
});

test("runs that look equal have no margin", () => {
  const cells = [100.1, 102].map((last) =>
    marginCell(withRates(100, 100, 100, 100, last), ({ throughputOpsPerSec }) => throughputOpsPerSec),
  );
  expect(cells).toEqual(["100", "100 ±2%"]);
});

test("repeats whose fault came at one moment lack only a warm-up", () => {
  expect(doubtFor("sameMoment", repeats()).remedy).toBe("run with a warm-up");
  const varied = repeats(() => ({ repeat: 0 }));
  expect(doubtFor("sameMoment", varied).remedy).toBe("run with --repeat 5 and a warm-up");
});

test("the page explains one run of each point", simulation, async () => {
  const plan = await planOf(flagsOf({ topology: "even-20ms", clients: "1", duration: "200ms", explain: true }), ".");
  const { explanation } = await simulatedResult(plan);
  const [section] = sectionsOf(sourceOf(resultOf(...repeats(() => ({ explanation: explanation! })))));
  expect(JSON.stringify(requestDiagrams(section!.setting)).match(/All sites:/g)).toHaveLength(1);
});
