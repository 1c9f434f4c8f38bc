import { describe, expect, test } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { sharedCoresNote, slowCoresNote } from "../../src/report/notes/cpu.ts";
import { leadOf, sampleOf } from "../../src/bench/analysis/lead.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { spoken } from "../../src/report/figures/labels.ts";
import { nounOf, pairedMeasures } from "../../src/report/findings/paired.ts";
import { doubtFor } from "../../src/report/findings/reasons.ts";
import { siteMeanMeasure } from "../../src/report/series/measures.ts";
import { namedSeries } from "../../src/report/series/named-runs.ts";
import { textOf } from "../../src/report/notes/note.ts";
import { notesOn as allNotesOn } from "../../src/report/notes/table.ts";
import { withoutNoise } from "../../src/report/notes/warnings.ts";
import { doubtsIn } from "../../src/report/series/subtitle.ts";
import { answerOfRun, answersOf } from "../../src/report/terminal/answer.ts";
import { briefSummary } from "../../src/report/terminal/brief.ts";
import { comparisonSummary } from "../../src/report/terminal/comparison-summary.ts";
import { summary } from "../../src/report/terminal/summary.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { csvOfTable } from "../../src/report/tables/table.ts";
import { simulation } from "../support/kinds.ts";
import { decidedBy, resultOf, run, sectionsOf, sourceOf, textsIn } from "./fixture.ts";
import { around, localRun, pairedRuns } from "./live-runs.ts";

/** Throughput rises a hundredfold over these loads. */
const scaling = (changes: Partial<RunResult> = {}): RunResult[] =>
  [1, 10, 100].flatMap((clients) =>
    pairedRuns([around(0.5)], { ...changes, clientsPerSite: clients, varied: { clients } }).map((one) => ({
      ...one,
      throughputOpsPerSec: one.throughputOpsPerSec * clients,
    })),
  );

const answerOf = (runs: readonly RunResult[], measure?: string) =>
  answersOf(runs[0]!.varied ? decidedBy(measure, runs) : resultOf(...runs))[0]!;

test(
  "a sweep over clients that asks about throughput opens with latency over a linear axis of throughput",
  simulation,
  () => {
    const [first] = sectionsOf(sourceOf(decidedBy("throughput", scaling())))[0]!.figures;
    expect(first!.name).toBe("latency-over-throughput-by-clients");
    const scales = JSON.stringify(first!.spec).matchAll(/"field":"throughput".*?"scale":\{"type":"(\w+)"/g);
    expect(new Set(Array.from(scales, ([, type]) => type))).toEqual(new Set(["linear"]));
    const [ofLatency] = sectionsOf(sourceOf(decidedBy("response.p99", scaling())))[0]!.figures;
    expect(ofLatency!.name).not.toBe(first!.name);
  },
);

const notesOn = (runs: readonly RunResult[], measure?: string): string[] =>
  answerOf(runs, measure).notes.flatMap((note) => (["sharedCores", "slowCores"].includes(note.id) ? textOf(note) : []));

const withCores = (cores: number) => ({ machine: { cores, usedCores: 1, ownCores: 1 } });

describe("the cores of the replicas", () => {
  const { sites, latencyMs, environment } = run(0);
  const nodes = [0, 1, 2, 3, 4].map((replica) => ({ replica, cpu: 0.3 }));
  const work = { replicas: nodes, loads: [{ cpu: 0.3 }] };
  const started = { ...environment, scheduling: "ordinary" } as const;

  test.each<[string, Partial<RunResult>, RegExp | null]>([
    ["five replicas and a generator on two cores", { work }, /share 2 cores.*total work.*--replica-cpu/],
    ["five replicas and a generator on five cores", withCores(5), /share 5 cores/],
    ["a core for each", withCores(6), null],
    ["a running cluster", { machine: null }, null],
    ["slowed replicas", { replicaCpu: 0.2 }, /slowed to 0\.2 of a core/],
    ["a simulation of two cores", { simulated: true, machine: null, options: { cores: 2 } }, /share 2 cores[^-]*$/],
    ["a simulation of a core for each", { simulated: true, machine: null, options: { cores: 0 } }, null],
    ["distant replicas", { sites, latencyMs, warnings: [{ rule: "machine", detail: "" }] }, null],
    [
      "a program that the run has started",
      { machine: null, external: true, environment: started },
      /share 2 cores[^-]*$/,
    ],
  ])("in a comparison of throughput with %s", simulation, (_, changes, note) => {
    expect(notesOn(scaling(changes), "throughput")).toEqual(
      [note ?? []].flat().map((one) => expect.stringMatching(one)),
    );
  });

  test("are named by run, sweep and compare", () => {
    const runs = pairedRuns([around(0.5)]);
    const [a, b] = [0, 1].map((one) => runs.filter(({ protocol }) => protocol === `protocol-${one}`));
    const outputs = [
      briefSummary(runs, answerOfRun([answerOf(runs)])),
      sweepSummary(decidedBy("throughput", scaling()), "brief"),
      comparisonSummary(compareResults(a!, b!), a!, b!),
    ];
    for (const output of outputs) expect(output).toMatch(/share\s+2\s+cores/);
    expect([
      sharedCoresNote(runs.map((one) => ({ ...one, work }))),
      slowCoresNote([localRun(0, 1, { replicaCpu: 0.2 })]),
    ]).toMatchSnapshot();
  });

  test("are named beside latencies only if the rate varies, which may overload them", () => {
    const sweeps = ["rate", "conflict"].map((key) =>
      [1, 2].flatMap((x) => [0, 1].map((one) => localRun(one, 1, { varied: { [key]: x } }))),
    );
    expect(sweeps.map((runs) => notesOn(runs, "response.p50").length)).toEqual([1, 0]);
  });

  test("are not named for a single protocol", () => expect(notesOn([localRun(0, 1)])).toEqual([]));
});

const noisy = (isNoisy: (one: RunResult) => boolean, rule = "dispersion") =>
  decidedBy(
    "throughput",
    scaling().map((one) => (isNoisy(one) ? { ...one, warnings: [{ rule, detail: "throughput varied" }] } : one)),
  );

const whereShown = (result): string[] => {
  const [section] = sectionsOf(sourceOf(result));
  const point = result.runs.filter(({ varied }) => varied.clients === 1);
  const texts = {
    terminal: sweepSummary(result, "brief") + briefSummary(point),
    "verbose sweep": sweepSummary(result, "verbose"),
    "verbose run": summary(point),
    answer: section!.answer!.notes.map(({ text }) => text).join(),
    figure: doubtsIn(section!.setting, allNotesOn(withoutNoise(namedSeries(section!.setting)))).join(),
    csv: section!.tables.map(csvOfTable).join(),
  };
  return Object.entries(texts).flatMap(([place, text]) =>
    /throughput\s+varied|still\s+rising|were\s+batched/i.test(text) ? place : [],
  );
};

describe("noise in the repeats of a point", simulation, () => {
  const everywhere = ["terminal", "verbose sweep", "verbose run", "answer", "figure", "csv"];

  test.each(["dispersion", "warmup"])("needs --verbose if %s hit one of them", (rule) =>
    expect(whereShown(noisy(({ repeat }) => repeat === 1, rule))).toEqual(["verbose sweep", "verbose run", "csv"]),
  );

  test("is shown if it hit two", () => expect(whereShown(noisy(({ repeat }) => repeat < 2))).toEqual(everywhere));

  test("is shown without repeats", () => {
    const { runs, ...result } = noisy(() => true);
    expect(whereShown({ ...result, runs: runs.filter(({ repeat }) => repeat === 0) })).toEqual(everywhere);
  });

  test("hides no other warning", () =>
    expect(whereShown(noisy(({ repeat }) => repeat === 1, "batches"))).toEqual(everywhere));
});

const single = (panels: readonly number[], changes: Partial<RunResult> = {}): RunResult[] =>
  panels.flatMap((batch) =>
    [1, 10].flatMap((clients) =>
      [0, 1].map((one) => localRun(one, 1 + one, { ...changes, varied: { clients, batch } })),
    ),
  );

describe("single live runs", () => {
  test.each([1, 4])("have %i tables under a plain title, and one sentence", (panels) => {
    const result = decidedBy("throughput", single([1, 2, 3, 4].slice(0, panels)));
    const [answer] = answersOf({ ...result, sweep: { ...result.sweep!, question: "Who wins?" } });
    expect(answer).toMatchObject({
      isUnranked: true,
      isMap: false,
      question: expect.stringMatching(/^Throughput[^?]*$/),
    });
    expect(answer!.parts.filter(({ table, isTail }) => table && !isTail)).toHaveLength(panels);
    expect([answer!.question, ...textsIn(answer!)]).toMatchSnapshot();
  });

  test.each([
    ["between regions", 70, 0.84, "ahead"],
    ["between regions", 70, 0.92, "undecided"],
    ["between near sites", 10, 0.84, "undecided"],
    ["between near sites", 10, 0.78, "ahead"],
  ])("%s, at %d ms and %d of that, are %s", (_, baseMs, ratio, kind) => {
    const [a, b] = [ratio, 1].map((factor) =>
      sampleOf(siteMeanMeasure, [run(0, { simulated: false, baseMs: baseMs * factor })]),
    );
    expect(leadOf(a!, b!).kind).toBe(kind);
  });

  test.each([
    ["machine", 0.2, "ahead"],
    ["stolen", 0.2, "ahead"],
    ["machine", 1, "undecided"],
    ["dispersion", 0.2, "undecided"],
  ])("with the warning %s, and links that were %d ms late, are %s", (rule, mean, kind) => {
    const noisy = { simulated: false, warnings: [{ rule, detail: "" }], linkLatenessMs: { mean } };
    const [a, b] = [50, 70].map((baseMs) => sampleOf(siteMeanMeasure, [run(0, { ...noisy, baseMs })]));
    expect(leadOf(a!, b!).kind).toBe(kind);
  });

  test("are not those of the first start of a paired sweep", () =>
    expect(answerOf(scaling().filter(({ repeat }) => repeat === 0)).isUnranked).toBe(false));

  test("keep their question if distances decide", () => {
    const { sites, latencyMs } = run(0);
    expect(answerOf(single([1], { sites, latencyMs }))).toMatchObject({
      isUnranked: false,
      question: expect.stringMatching(/\?$/),
    });
  });
});

test("among paired series that are too close to call, the star is on the best value that the table shows", () => {
  // One bad start pulls the paired ratio below 1, although the median is the higher one.
  const runs = pairedRuns([[1.1, 0.5, 1, 1, 1, 1.1]]);
  const cells = answerOf(runs).parts[0].table.cells.slice(1);
  const valueOf = (mark) => Number(cells.find(([, cell]) => cell.startsWith(mark))[1].replaceAll(/\D/g, ""));
  expect(valueOf("*")).toBeGreaterThan(valueOf("~"));
});

test("a panel's title counts clients per replica in a LAN, also if their number has a comma", () => {
  const series = [{ runs: [{ result: run(0, { topology: null, varied: { clients: 2000 } }) }] }];
  expect(spoken("2,000 clients per site", series)).toMatch(/ clients per replica$/);
});

test("a paired latency is called pooled if the sites of any run differ", () => {
  const [near, far] = [localRun(0, 1), run(0)];
  const nouns = [[near], [near, far]].map((runs) => nounOf(pairedMeasures[1]!, runs));
  expect(nouns).toEqual(["median latency", "pooled median latency"]);
});

test("the simulator is advised only if it can take the place of every run", () => {
  const [near, far] = [localRun(0, 1), localRun(1, 1, { sites: run(0).sites })];
  const remedies = [[far], [near, far]].map((runs) => doubtFor("singleRun", runs).remedy);
  expect(remedies).toEqual(["run with --transport sim", "run with --repeat 5"]);
});
