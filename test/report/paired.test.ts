import { afterEach, describe, expect, test, vi } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { pairedOf } from "../../src/bench/analysis/paired.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { toSvg } from "../../src/report/figures/draw.ts";
import { whyNoRatio } from "../../src/report/findings/paired.ts";
import { doubtFor } from "../../src/report/findings/reasons.ts";
import { throughputMeasure } from "../../src/report/series/measures.ts";
import { withLabels, withOnly } from "../../src/report/series/selection.ts";
import type { Source } from "../../src/report/series/source.ts";
import { answerOfRun, answersOf } from "../../src/report/terminal/answer.ts";
import { summary } from "../../src/report/terminal/summary.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import {
  decidedBy,
  figuresOf,
  noLatency,
  stretchesIn,
  resultOf,
  run,
  sectionsOf,
  sourceOf,
  standingOf,
  verdictsIn,
} from "./fixture.ts";
import { around, localRun, pairedRuns, pairedSweep } from "./live-runs.ts";
import { simulation } from "../support/kinds.ts";
import { expectTexts } from "../support/texts.ts";
import { sampled } from "../support/wide.ts";

const folder = (runs: readonly RunResult[], name = "one"): Source =>
  sourceOf(resultOf(...runs), [], `/results/${name}`);

const verdicts = (...sources: Source[]) => verdictsIn(sectionsOf(...sources)[0]!.answer!);

const further = (source: Source): string[] => sectionsOf(source)[0]!.findings.map(({ text }) => text);

const linesWith = (pattern: RegExp, text: string): string[] => text.split("\n").filter((line) => pattern.test(line));

const ratioRows = (...sources: Source[]) =>
  sectionsOf(...sources)[0]!.tables.find(({ name }) => name.startsWith("paired"))!.rows;

/** Returns protocol, baseline and starts of each row. */
const pairsIn = (...sources: Source[]): string[] =>
  ratioRows(...sources).map((row) =>
    row
      .slice(0, 3)
      .map(({ text }) => text)
      .join(", "),
  );

const of = (protocol: number, runs: readonly RunResult[]): RunResult[] =>
  runs.filter((one) => one.protocol === `protocol-${protocol}`);

const withoutRatios = (runs: readonly RunResult[], fails: (one: RunResult) => boolean): RunResult[] =>
  runs.map((one) => (fails(one) ? { ...one, pairing: { ...one.pairing!, ratios: null } } : one));

const unpaired = (runs: readonly RunResult[]): RunResult[] => runs.map((one) => ({ ...one, pairing: undefined }));

const three = pairedRuns([around(0.97), around(0.9)]);

const withBatch = (batch: number, name: string): Source =>
  folder([...of(0, three).map((one) => ({ ...one, options: { batch } })), ...of(1, three)], name);

afterEach(() => void vi.restoreAllMocks());

describe("the terminal", () => {
  test("shows ratios and verdicts within 80 columns, and a common warning once", () => {
    const runs = pairedRuns([around(0.97), around(1.02, 1.1), around(1.3)], {
      warnings: [{ rule: "machine", detail: "noisy" }],
    });
    vi.spyOn(process, "stdout", "get").mockReturnValue({ isTTY: true, columns: 80 } as typeof process.stdout);
    const text = summary(runs);
    expectTexts(
      linesWith(/^paired|\d repeats|noisy/, text),
      /^paired/,
      /protocol-0.* 6 repeats.*95 %/,
      /protocol-0, noisy.* 23 other runs/,
    );
    expect(text.split("\n")).toEqual(
      expect.arrayContaining([
        "protocol-1  0.970 [0.959, 0.981]  slower",
        "protocol-1  1.031 [1.019, 1.043]  slower",
        "protocol-2  1.020 [0.914, 1.138]  too few repeats to tell",
        "protocol-3  1.300 [1.285, 1.315]  faster",
      ]),
    );
    expect(text).not.toMatch(/relative|.{81}/);
  });

  test("says when a protocol has no ratio, as the findings do", simulation, () => {
    const runs = withoutRatios(three, ({ protocol, repeat }) => protocol === "protocol-2" && repeat > 0);
    expect(summary(runs)).toMatch(new RegExp(`protocol-2 +– +no ratio +1 of 6\n${RegExp.escape(whyNoRatio)}`));
    expectTexts(
      further(folder(runs)).filter((text) => text.includes("6 of 18 runs")),
      /Protocol C/,
    );
  });

  test("says when a repeat had several groups, as a report of some protocols does", simulation, () => {
    expect(sweepSummary(pairedSweep())).toMatch(/^0\.4 +protocol-1 +0\.960 .* slower$/m);
    expect(linesWith(/groups/, sweepSummary(pairedSweep()))).toEqual([]);
    expectTexts(linesWith(/groups/, sweepSummary(pairedSweep(6))), /6 clusters/);
    const selected = withOnly(new Set(["protocol-1"]), sourceOf(pairedSweep(6)));
    expect(sectionsOf(selected)[0]!.conditions).toContain("groups");
  });
});

describe("a report of paired runs", () => {
  const smallLead = [{ best: "A", next: "B", ratio: 1.03 }];

  test("names a winner that drift hides from unpaired runs", simulation, () => {
    expect(verdicts(folder(three))).toEqual(smallLead);
    expect(verdicts(folder(unpaired(three)))).toEqual([{ best: "A,B,C" }]);
    const result = { ...pairedSweep(), sweep: { ...pairedSweep().sweep!, versus: ["protocol-1", "protocol-0"] } };
    expect(stretchesIn(answersOf(result)[0]!)).toEqual(["B at 0", "noise at 0.2", "A at 0.4"]);
  });

  test("follows the ratios where another group of clusters had a faster machine", () => {
    const runs = [...of(0, three), ...of(1, three).map((one) => ({ ...one, throughputOpsPerSec: 50_000 }))];
    expect(verdicts(folder(runs))).toEqual(smallLead);
  });

  test("has the intervals of the JSON, also if only a reference ran without an accident", simulation, () => {
    const runs = withoutRatios(three, ({ protocol, repeat }) => protocol === "protocol-0" && repeat === 0);
    const expected = pairedOf(runs).map(({ throughput: { ratio, low, high } }) => [ratio, low, high]);
    expect(ratioRows(folder(runs)).map((row) => row[3]!.values)).toEqual(expected);
    const { ratio, interval } = compareResults(of(0, runs), of(1, runs), true).points[0]!.metrics[0]!;
    [ratio, ...interval!].forEach((value, i) => expect(value).toBeCloseTo(expected[0]![i]!, 10));
  });

  test.each([
    [1000, "the offered rate", { best: "A,B" }, { best: "A" }],
    [50_000, "slower", { best: "A" }, { doubt: "shedLoad" }],
  ])("with %d ops/s offered, throughput is %s", simulation, (rate, verdict, winner, inLatency) => {
    const openLoop = {
      rateOpsPerSec: rate,
      offeredOpsPerSec: rate,
      arrived: 10 * rate,
      arrivals: "poisson",
      outstanding: 1,
      dropped: 0,
      lateMs: noLatency,
      coordinatedMs: noLatency,
    } as const;
    const runs = pairedRuns([around(0.97)], { openLoop });
    const source = folder(runs);
    expect(ratioRows(source)[0]![4]!.text).toBe(verdict);
    expect([sourceOf(decidedBy("throughput", runs), []), source].flatMap((one) => verdicts(one))).toMatchObject([
      winner,
      inLatency,
    ]);
  });

  test("keeps its ratios under selections and labels", simulation, () => {
    const selected = withOnly(new Set(["protocol-1", "protocol-2"]), folder(three));
    expect(pairsIn(selected)).toEqual(["Protocol B, protocol-0, 6", "Protocol C, protocol-0, 6"]);
    expect(verdicts(selected)).toEqual([{ best: "B", next: "C", ratio: 1.08 }]);
    expect(pairsIn(withLabels(new Map([["protocol-0", "Ours"]]), folder(three)))[0]).toBe("Protocol B, Ours, 6");
  });

  test("pools the starts of several folders only if their baselines are the same", simulation, () => {
    expect(pairsIn(withBatch(1, "one"), withBatch(1, "two"))).toEqual(["Protocol B, Protocol A, 12"]);
    expect(pairsIn(withBatch(1, "one"), withBatch(2, "two"))).toEqual([
      "Protocol B, Protocol A batch=1, 6",
      "Protocol B, Protocol A batch=2, 6",
    ]);
  });

  test("pairs no runs of different folders", () => {
    expect(verdicts(folder(of(1, three)), folder(of(2, three), "two"))).toEqual([{ best: "B,C" }]);
  });

  test.each([
    ["paired-throughput", resultOf(...three)],
    ["paired-throughput-by-conflict", pairedSweep()],
    ["paired-throughput-by-durability", pairedSweep(9, "durability", ["none", "wal", "fsync"])],
  ])("opens with the figure %s, whose axis is around 1", simulation, async (name, result) => {
    const [first] = figuresOf(sourceOf(result));
    expect(first!.name).toBe(name);
    expect(await toSvg(first!.spec)).toMatch(/axis titled 'ratio.*? values from 0\.[78]\d* to 1\.[01]/);
  });
});

test("a wide interval gets a logarithmic axis without a warning from Vega-Lite", simulation, async () => {
  const warn = vi.spyOn(console, "warn");
  expect(await toSvg(figuresOf(folder(pairedRuns([around(1, 3)])))[0]!.spec)).toMatch(/log\sscale/);
  expect(warn).not.toHaveBeenCalled();
});

test("compare uses the pairs of any two protocols, but only within one result", () => {
  const [together, apart] = [true, false].map(
    (is) => compareResults(of(1, three), of(2, three), is).points[0]!.metrics,
  );
  expect(together!.map(({ verdict, starts }) => `${verdict} ${starts}`)).toEqual(Array(6).fill("worse 6"));
  expect(apart!.map(({ verdict }) => verdict)).toEqual(Array(6).fill("unclear"));
});

describe("unpaired live runs", () => {
  const { sites, latencyMs } = run(0);

  test.each<[string, Partial<RunResult>, string]>([
    ["without distances", {}, "--repeat 5"],
    ["of a scenario", { scenario: "leader-crash" }, "--transport sim"],
    ["of a running cluster", { machine: null }, "--repeat 5"],
    ["that a CPU limits despite distances", { sites, latencyMs, limit: { by: "replica", detail: "" } }, "--repeat 5"],
  ])("single runs %s name no winner", simulation, (_, changes, flag) => {
    const runs = [localRun(0, 1, changes), localRun(1, 3, changes)];
    expect(verdicts(folder(runs))).toEqual([{ doubt: "singleRun" }]);
    const answers = answersOf(resultOf(...runs));
    expect(summary(runs, answerOfRun(answers))).toContain(`Run with ${flag}`);
    expect(summary(runs.slice(1))).not.toContain(doubtFor("singleRun", runs).verdict);
  });

  test("single runs name a winner if distances decide", () => {
    const runs = [run(0, { simulated: false }), run(2, { simulated: false })];
    expect(verdicts(folder(runs))).toMatchObject([{ best: "A", next: "C" }]);
    expect(summary(runs)).not.toContain(doubtFor("singleRun", runs).verdict);
  });

  test("single runs give no crossing", () => {
    const runs = [0, 0.4].flatMap((conflict, i) =>
      [0, 1].map((one) => localRun(one, one === i ? 3 : 1, { varied: { conflict } })),
    );
    const source = sourceOf({ ...pairedSweep(), runs });
    expect(stretchesIn(answersOf(source.result)[0]!)).toEqual(["singleRun at 0.4"]);
    expect(sectionsOf(source)[0]!.tables.find(({ name }) => name === "crossings-by-conflict").rows).toEqual([]);
    expect(sweepSummary(source.result).split(/single runs/)).toHaveLength(2);
  });

  sampled(test, [2, 3, 4])(
    "%d repeats seldom separate equal protocols, and mostly very different ones",
    simulation,
    (length) => {
      const random = createRandom(1, "noise");
      const base = localRun(0, 1);
      const entry = (speed: number) => ({
        name: "",
        runs: Array.from({ length }, (_, repeat) => ({
          ...base,
          repeat,
          throughputOpsPerSec: speed * (2 + random.unit() + random.unit()),
        })),
      });
      const separated = (speed: number): number =>
        Array.from({ length: 1000 }, () => standingOf(throughputMeasure, [entry(1), entry(speed)])).filter(
          ({ behind }) => behind.length > 0,
        ).length;
      expect(separated(1)).toBeLessThan(50);
      expect(separated(10)).toBeGreaterThan(700);
    },
  );
});
