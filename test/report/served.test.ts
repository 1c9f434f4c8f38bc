import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { answerFieldsOf } from "../../src/bench/analysis/answer-fields.ts";
import { longestWait } from "../../src/bench/result/metric.ts";
import { recoveredLatencyOf } from "../../src/bench/analysis/served.ts";
import { stallsAt } from "../../src/bench/run/site-service.ts";
import { Recorder } from "../../src/cluster/measure/recorder.ts";
import { overallTables } from "../../src/report/page/page.ts";
import { inBrief } from "../../src/report/paper/caption.ts";
import { compactTables } from "../../src/report/paper/compact-tables.ts";
import { renderPaper } from "../../src/report/paper/index.ts";
import { answerScreen, answersOf, servedOfRun } from "../../src/report/terminal/answer.ts";
import { briefSummary } from "../../src/report/terminal/brief.ts";
import { saturationSummary } from "../../src/report/terminal/saturation-summary.ts";
import { decidedBy, isDoubt, resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";
import { simulation } from "../support/kinds.ts";

const events = [{ atMs: 2000, fault: { type: "cut", from: 0, to: 1 } }];
const windows = (before, after) => Array(100).fill(before).fill(after, 20);

/** The first `unserved` sites get no reply from 2 s to the end, and the others get theirs in `ms`, instead of 10 ms. */
function runWith(protocol, unserved, { cutOff = unserved, ms = 50, wait = 900, ...rest } = {}) {
  const usual = run(protocol, {
    scenario: "ring",
    options: { ask: "own" },
    leaders: [{ atMs: 0, replica: 0, site: "Virginia" }],
    faults: { events, injected: { only: 1 }, excluded: {}, recoveredAfterMs: 300 },
    failureDetection: { replicas: "none", clientTimeoutMs: 2000 },
    timeline: { windowMs: 100, completed: windows(10, 2 * (5 - unserved)) },
    ...rest,
  });
  const sites = usual.sites.map((one, index) => {
    const isServed = index >= unserved;
    return {
      ...one,
      latencyMs: { ...one.latencyMs, response: { ...one.latencyMs.response, max: isServed ? wait : 8300 } },
      healthy: true,
      cutOff: index < cutOff && unserved < 5,
      stalls: isServed ? [] : [{ fromMs: 2000, toMs: 10_000 }],
      timeline: { windowMs: 100, completed: windows(2, isServed ? 2 : 0), meanMs: windows(10, isServed ? ms : null) },
    };
  });
  return { ...usual, sites, longestWaitMs: longestWait.of({ ...usual, sites }) };
}

const runs = [runWith(0, 5), runWith(1, 2, { ms: 20, wait: 100 }), runWith(2, 0, { cutOff: 2 })];
const sweep = decidedBy(
  "longestWait",
  ["ring", "star"].flatMap((scenario) =>
    (scenario === "ring" ? runs : [0, 1, 2].map((id) => runWith(id, 0))).map((one) => ({
      ...one,
      scenario,
      varied: { scenario },
    })),
  ),
);
const rowsOf = ({ table }) => table.cells.slice(1).map((row) => row.join(" | "));
const textsOf = ({ rows }) => rows.map((row) => row.map(({ text }) => text));

test("only a run that served no site has stopped", () =>
  expect([...runs, runWith(0, 4, { cutOff: 0 })].map((one) => answerFieldsOf(one).stopped)).toEqual([
    true,
    false,
    false,
    false,
  ]));

test("a run names the sites before its figures, and no warning repeats them", () => {
  const answers = answersOf(resultOf(...runs));
  expect(rowsOf(answers[0].parts[0])).toEqual([
    "Protocol A | stopped | – | no end | –",
    "Protocol B | Virginia and Oregon | Virginia and Oregon | no end | 20",
    "Protocol C | Virginia and Oregon | – | 900 | 50",
  ]);
  expect(answers[0].notes.filter(isDoubt)).toEqual([]);
  expect(briefSummary(runs, [], servedOfRun(answers))).toMatch(/longest wait[^]*no end[^]*ops\/s/);
});

test("a sweep has one table for each scenario", () => {
  const tables = answersOf(sweep)[0].parts.filter(({ table }) => table);
  expect(tables.map(({ table }) => table.title.split(":")[0])).toEqual(["ring", "star"]);
  expect(rowsOf(tables[1])).toEqual(["A", "B", "C"].map((name) => `Protocol ${name} | 900 | 50`));
  expect(answerScreen(sweep)).toMatch(/A stopped in scenario ring[^]*B served 3 of 5 sites in scenario ring/);
});

test.each([
  [[0, 0], []],
  [
    [2, 4],
    ["Protocol A served 3 of 5 sites during the fault.", "Protocol B served 1 of 5 sites during the fault."],
  ],
  [[5, 5], ["Protocol A and Protocol B stopped during the fault."]],
])("with %j sites unserved, the answer says %j", (counts, texts) => {
  const [{ parts }] = answersOf(resultOf(...counts.map((count, id) => runWith(id, count))));
  expect(parts[1].sentences.flatMap(({ text, stretch }) => (stretch ? [] : text))).toEqual(texts);
});

test("a wait is a lower bound if a request got no reply", () => {
  const one = runWith(0, 0, { unknown: 1 });
  const [{ parts }] = answersOf(resultOf(one, runWith(1, 0)));
  expect(rowsOf(parts[0])).toEqual(["Protocol A | ≥ 900 | 50", "Protocol B | 900 | 50"]);
});

test("no table splits at 80 characters with the longest names of regions", () => {
  const names = ["ap-northeast-1", "ap-northeast-2", "ap-southeast-1", "ap-southeast-2", "ap-northeast-3"];
  const leaders = [0, 3].map((replica) => ({ atMs: 1000 * replica, replica, site: names[replica] }));
  const renamed = runs.map((one) => ({
    ...one,
    leaders,
    sites: one.sites.map((site, index) => ({ ...site, site: names[index], healthy: index < 4 })),
  }));
  vi.spyOn(process, "stdout", "get").mockReturnValue({ isTTY: true, columns: 80 });
  const lines = servedOfRun(answersOf(resultOf(...renamed)))[0].split("\n");
  expect(lines.filter((line) => line.startsWith("─")).map((line) => line.split("  ").length)).toEqual([7]);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
});

test("an older result names its unserved sites, and claims nothing about replicas or about latency", () => {
  const older = runs.map((one) => ({
    ...one,
    sites: one.sites.map((site) => ({ ...site, timeline: undefined, cutOff: undefined })),
  }));
  expect(rowsOf(answersOf(resultOf(...older))[0].parts[0])).toEqual([
    "Protocol A | stopped | – | no end",
    "Protocol B | – | Virginia and Oregon | no end",
    "Protocol C | – | – | 900",
  ]);
});

test("the latency after recovery leaves out the replies that end a late outage", () => {
  const one = runWith(0, 0);
  const sites = one.sites.map(({ timeline, ...site }) => ({
    ...site,
    stalls: [{ fromMs: 2000, toMs: 7050 }],
    timeline: {
      ...timeline,
      completed: timeline.completed.fill(0, 20, 70),
      meanMs: timeline.meanMs.with(70, 600).with(71, 3000),
    },
  }));
  expect(recoveredLatencyOf({ ...one, sites })).toBe(50);
});

test("the other tables agree with the answer, and all have rows", simulation, () => {
  const [{ tables, setting }] = sectionsOf(sourceOf(sweep));
  const overall = overallTables([sourceOf(sweep)]);
  const named = (name) => textsOf(overall.find((table) => table.name === name));
  const names = [
    "Protocol A (stopped)",
    "Protocol B (3 of 5 sites)",
    "Protocol C",
    "Protocol A",
    "Protocol B",
    "Protocol C",
  ];
  expect(textsOf(tables[0]).map((row) => row[1])).toEqual(names);
  expect(named("faults").map(([name]) => name)).toEqual(names);
  expect(named("faults")[0].slice(-4)).toEqual(["1 × cut of several links", "–", expect.any(String), "–"]);
  expect(named("leaders").map(([name]) => name)).toEqual([names[0]]);
  expect([...tables, ...overall].filter(({ rows }) => rows.length === 0)).toEqual([]);
  for (const table of compactTables(setting, "scenario"))
    expect(
      textsOf(table)
        .slice(0, 2)
        .map((row) => row[1]),
    ).toEqual(["stopped", expect.stringContaining("(3 of 5 sites)")]);
  expect(inBrief(setting).join()).toContain("ask=own");
});

test(
  "a paper names its tables of service, marks no wait as the best, and has the notes in each caption",
  simulation,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-paper-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const both = [0, 1].flatMap((conflict) =>
      sweep.runs.map((one) => ({ ...one, varied: { ...one.varied, conflict } })),
    );
    const source = sourceOf(decidedBy("longestWait", both));
    const files = await renderPaper([source], [{ ...sectionsOf(source)[0], figures: [] }], folder);
    const names = files.map((file) => /table-([a-z]+)/.exec(file)?.[1]);
    expect(names.filter((name) => ["served", "best"].includes(name))).toEqual(["served", "served"]);
    expect(readFileSync(join(folder, files[0]), "utf8")).toContain("second half of a fault");
  },
);

test("a ramp names the sites before it gives the highest rates", simulation, () => {
  const steps = [10, 20].flatMap((rate) => runs.map((one) => ({ ...one, varied: { rate } })));
  const knees = runs.map(({ protocol }) => ({
    protocol,
    rateOpsPerSec: null,
    responseP99Ms: null,
    brokeAtOpsPerSec: null,
    rule: "all requests are answered",
  }));
  const ramp = { ...decidedBy("throughput", steps), knees };
  expect(saturationSummary(ramp, "brief")).toMatch(/sites not served[^]*sustained none/);
  const [{ answer }] = sectionsOf(sourceOf(ramp));
  expect(answer.parts.map(({ table }) => table.title)).toEqual([
    expect.stringContaining("ring: "),
    "Highest sustained rates",
  ]);
});

test("a site has not stalled while another load generator got its replies", () => {
  const recorder = new Recorder();
  for (const times of [
    [100_000, 3_000_000],
    [150_000, 1_250_000, 3_000_000],
  ]) {
    const generator = new Recorder();
    generator.siteTimelines = new Map();
    generator.open(0);
    for (const now of times) generator.completed(0, 1000, false, now);
    recorder.add(generator);
  }
  const lengths = stallsAt(0, { recorder, measured: 3_000_000 }).map(({ fromMs, toMs }) => toMs - fromMs);
  expect(Math.max(...lengths)).toBe(1750);
});
