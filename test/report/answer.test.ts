import { stripVTControlCharacters } from "node:util";
import { afterEach, describe, expect, test } from "vitest";
import type { RunResult } from "../../src/bench/result/result.ts";
import { markdownFindings } from "../../src/report/page/findings-markdown.ts";
import { page } from "../../src/report/page/page.ts";
import { answerOfRun, answersOf } from "../../src/report/terminal/answer.ts";
import { briefSummary } from "../../src/report/terminal/brief.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { simulation } from "../support/kinds.ts";
import { seedGroups } from "../support/seeds.ts";
import {
  alertsIn,
  baseline,
  decidedBy,
  noLatency,
  resultOf,
  run,
  sectionsOf,
  silent,
  sourceOf,
  textsIn,
  verdictsIn,
} from "./fixture.ts";
import { around, localRun, pairedRuns } from "./live-runs.ts";
import { expectTexts } from "../support/texts.ts";
import { sampled } from "../support/wide.ts";

const { isTTY, columns } = process.stdout;
afterEach(() => void Object.assign(process.stdout, { isTTY, columns }));
function inTerminal() {
  Object.assign(process.stdout, { isTTY: true, columns: 80 });
}

const answerOf = (result) => answersOf(result)[0];
const said = (result) => textsIn(answerOf(result));
const verdicts = (result) => verdictsIn(answerOf(result));
const screenOf = (result) => sweepSummary({ sweep: { vary: [] }, ...result }, "brief");

const bare = (text) => text.replaceAll(/<[^>]+>|\s/g, "");

/** Expects an output to have these parts in order, however it wraps them or marks them up. */
const expectInOrder = (text, ...parts) =>
  expect(bare(text)).toMatch(new RegExp(parts.map((part) => RegExp.escape(bare(part))).join(".*")));

/** Returns the terminal's last screen, findings.md and the body of the page. */
function outputsOf(result) {
  const sources = [sourceOf(result, [])];
  const sections = sectionsOf(...sources).map((section) => ({ ...section, figures: [] }));
  const html = page({ sources, sections, drawings: new Map(), timelines: new Map() });
  return [screenOf(result), markdownFindings(sections, sources), html.split(/<body>|<script/)[1]];
}

const faultsOf = (...events) => ({ injected: {}, excluded: {}, events, recoveredAfterMs: null });
const crash = { atMs: 1000, fault: { type: "crash", replica: 0 } };
const heal = { atMs: 10_000, fault: { type: "heal" } };
const crashed = { faults: faultsOf(crash), longestWaitMs: 1 };
const stopped = { ...crashed, timeline: { windowMs: 1000, completed: [100, 0, 0, 0, 0] } };
const failed = { checks: { ...run(0).checks, ledger: false }, violations: [{ check: "ledger", detail: "differs" }] };
const openLoop = { rateOpsPerSec: 9, dropped: 0, arrived: 90, lateMs: noLatency, coordinatedMs: noLatency };
const overConflicts = (...runs) => [0, 1].flatMap((conflict) => runs.map((one) => ({ ...one, varied: { conflict } })));

describe("the question", () => {
  test("of a plan is the title of every output, and its measure decides", simulation, () => {
    const result = decidedBy("response.p99", overConflicts(run(0), run(1)));
    result.sweep.question = "Whose tail is the shortest?";
    const [sentence] = said(result);
    expectTexts([sentence], /Protocol A.*p99.* 23 %/);
    for (const text of outputsOf(result)) {
      expect(text).toMatch(/^(# |\n<h1>)?Whose tail is the shortest\?/);
      expectInOrder(text, sentence);
    }
    expect(sectionsOf(sourceOf(result))[0].figures[0].name).toBe("p99-by-conflict");
  });

  test.each<[string, RunResult[], string]>([
    ["a simulation without CPU costs", [run(0), run(1)], "mean latency"],
    ["a live run between distant sites", [0, 1].map((id) => run(id, { simulated: false })), "mean latency"],
    ["a live closed loop without distances", [localRun(0, 1), localRun(1, 2)], "throughput"],
    ["full links", [0, 1].map((id) => run(id, { limit: { by: "network", detail: "" } })), "throughput"],
    ["an open loop", [0, 1].map((id) => localRun(id, 1, { openLoop })), "mean latency"],
    ["a paired open loop", pairedRuns([around(1)], { openLoop }), "median latency"],
    [
      "failed conditions",
      [0, 1].map((id) => localRun(id, 1, { transactions: { commits: 1, commitsPerSec: 1 } })),
      "commit rate",
    ],
    ["a failure", [run(0, crashed), run(1, crashed)], "after how long"],
    ["a failure in an older result", [0, 1].map((id) => run(id, { faults: faultsOf(crash) })), "stall"],
    ...["crash", "slow"].map((type): [string, RunResult[], string] => [
      `the step ${type} in the warm-up`,
      [0, 1].map((id) => run(id, { faults: faultsOf({ atMs: 0, inWarmup: true, fault: { type } }, heal) })),
      "mean latency",
    ]),
  ])("of %s follows from the experiment", (_, runs, noun) =>
    expectTexts([answerOf(resultOf(...runs)).question], new RegExp(noun, "i")),
  );

  test.each(["commitsPerSec", "constructor"])("follows from it too if the runs lack the measure %s", (measure) =>
    expect(said(decidedBy(measure, [run(0), run(1)]))).toEqual(said(resultOf(run(0), run(1)))),
  );
});

const repeats = (id, ...values) =>
  values.map((throughputOpsPerSec, repeat) => run(id, { throughputOpsPerSec, repeat, seed: repeat }));

describe("the sentences", () => {
  test("keep a steady lead beside a noisy protocol that is far behind", () => {
    const runs = pairedRuns([around(1.3), around(0.98), around(0.3, 2)]);
    expect(verdicts(resultOf(...runs))).toEqual([{ best: "B", next: "A", ratio: 1.3 }]);
  });

  test.each([[[50, 70, 140]], [[40, 150, 400]]])("call no protocol ahead while one with %j may be better", (noisy) => {
    const runs = [...repeats(0, 100, 101, 102), ...repeats(1, ...noisy), ...repeats(2, 5, 5, 5)];
    expect(verdicts(decidedBy("throughput", runs))).toEqual([{ best: expect.stringMatching(/^(A,B|B,A)$/) }]);
  });

  test("name the safer of two equals first, as the table does", () => {
    const runs = [1, 2].map((toleratedFailures, id) => ({ ...run(id), sites: run(0).sites, toleratedFailures }));
    for (const all of [runs, [...runs, run(2, { toleratedFailures: 2 })]]) {
      const result = resultOf(...all);
      const names = answerOf(result).parts[0].table.cells.map(([name]) => name.replace("Protocol ", ""));
      expect([verdicts(result)[0].best, names.slice(1, 3).join()]).toEqual(Array(2).fill("B,A (tolerates 1 failure)"));
    }
  });

  test.each(["response.mean", "response.p50", "response.p90", "commit.p99"])(
    "and the table call %s pooled only if sites differ",
    (measure) => {
      const texts = [run, (id) => localRun(id, 1 + id, { simulated: true })].map((make) => {
        const [{ sentences, table }] = answerOf(decidedBy(measure, [make(0), make(1)])).parts;
        return [sentences[0].text, table.title].map((text) => /pooled/i.test(text));
      });
      expect(texts).toEqual([
        [true, true],
        [false, false],
      ]);
    },
  );
});

describe("what matters most comes first", () => {
  test("one run shows that a protocol stopped serving, and it has no value that could win", () => {
    const result = resultOf(run(0, stopped), run(1, crashed));
    const [served] = answerOf(result).parts.map(({ table }) => table);
    expectTexts(said(result), /^Protocol A stopped/);
    expect(served.cells[1].slice(0, 2)).toEqual(["Protocol A", "stopped"]);
  });

  test("a failed check stands before the answer, and its protocol does not win", () => {
    const result = resultOf(run(0, failed), run(1), run(2));
    const brief = briefSummary(result.runs, answerOfRun(answersOf(result)));
    expect(verdicts(result)).toEqual([{ best: "B", flawed: "A (failed a check)", next: "C", ratio: 0.81 }]);
    expect(said(result)).toMatchSnapshot();
    for (const text of [...outputsOf(result), brief]) {
      const [fromFailure = ""] = /^(<p [^>]*>)?✗ [^]*/m.exec(text) ?? [];
      expectInOrder(fromFailure, said(result)[0]);
    }
  });

  test("the verdict comes last, and says which runs passed weaker checks", () => {
    const weaker = { readBy: "local", checks: { ...run(0).checks, linearizable: "unknown" } };
    const runs = [run(0, { varied: { "read-by": "log" } }), run(0, { ...weaker, varied: { "read-by": "local" } })];
    inTerminal();
    const lines = screenOf(decidedBy(undefined, runs)).split("\n");
    const last = lines.slice(lines.findIndex((line) => line.includes("✓"))).join(" ");
    expectTexts(
      last.replaceAll(/ +/g, " ").split(". ").slice(1),
      /1 of 2 runs.*was linearizable/,
      /1 of 2 runs.*not promised/,
    );
  });

  test("an incomplete result says so first, and names no winner where a protocol is missing", () => {
    const runs = overConflicts(run(0), run(1), run(2)).filter((_, index) => index !== 3);
    const result = { ...decidedBy(undefined, runs), incomplete: true };
    expect(verdicts(result)).toMatchObject([{ best: "A" }, { doubt: "missing" }]);
    expect(answerOf(result).parts[0].table.cells[1]).toEqual(["Protocol A", "*93.5", "–"]);
    for (const text of outputsOf(result)) expectInOrder(text, "Incomplete", said(result)[0]);
  });

  test.each([
    ["only a baseline", [baseline(0)]],
    ["no replies", [silent(0), silent(1)]],
  ])("a result with %s ranks nothing, and has no ✓", simulation, (_, runs) => {
    for (const result of [resultOf(...runs), decidedBy(undefined, overConflicts(...runs))]) {
      expect(said(result)).toEqual([]);
      // The legend of the table of checks has a ✓ too, but counts nothing.
      for (const text of outputsOf(result)) expect(text).not.toMatch(/NaN|undefined|Infinity|✓ [\w ]*[\d:]/);
      expect(screenOf(result)).not.toContain("✓");
    }
  });
});

const some = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** Returns a sweep with many protocols, points and panels, long names, and every kind of trouble. */
function crowdedSweep(seed: number) {
  const random = createRandom(seed, "sweep");
  const pick = (...values) => values[random.below(values.length)];
  const name = (stem) =>
    stem + pick("", "", " with a rather long name of its own", seed % 5 ? "" : "-and-no-space".repeat(8));
  const [key, valueAt] = pick(
    ["conflict", (i) => i / 20],
    ["clients", (i) => 4 ** i],
    ["scenario", (i) => name(`fault-${i}`)],
  );
  const [values, panels] = [some(pick(2, 5, 12), valueAt), some(pick(1, 1, 3), (i) => name(`kind-${i}`))];
  const rules = ["warmup", "timeouts", "dispersion", "starved", "late", "machine", "copies", "uneven"];
  const troubles = [failed, stopped, { unknown: 500 }, ...rules.map((rule) => ({ warnings: [{ rule, detail: "" }] }))];
  const odds = pick(0, 1, 5);
  const runs = some(pick(1, 2, 5, 12), (id) => ({ protocol: name(`p${id}`), title: name(`P${id}`) })).flatMap((names) =>
    values.flatMap((value) =>
      panels.map((kind) => ({
        ...run(0, { siteCount: 3, baseMs: pick(40, 41, 80, 9000), varied: { [key]: value, kind } }),
        ...names,
        ...(random.below(10) < odds && pick(...troubles)),
      })),
    ),
  );
  const result = { ...decidedBy(undefined, runs), incomplete: pick(false, false, true) };
  return { ...result, sweep: { ...result.sweep, ...pick({}, { question: "Who is the best, and why? ".repeat(9) }) } };
}

sampled(test, seedGroups(10, 30))(
  "an answer is 80 columns wide, and has every cell of its tables, with $name",
  simulation,
  ({ seeds }) => {
    inTerminal();
    for (const seed of seeds) {
      const result = crowdedSweep(seed);
      const screen = stripVTControlCharacters(screenOf(result));
      const replay = `crowdedSweep(${seed})\n${screen}`;
      // A name is never broken, and a command stays on one line.
      const long = screen.split("\n").filter((line) => line.length > 80 && !line.startsWith("  replay"));
      expect(screen.includes("-and-no-space") ? [] : long, `replay: ${replay}`).toEqual([]);
      expect(/^✗ .*checks failed/m.test(screen.replaceAll("\n  ", " ")), `replay: ${replay}`).toBe(
        result.runs.some(({ checks }) => !checks.ledger),
      );
      const words = new Set(screen.split(/\s+/));
      const cells = answerOf(result).parts.flatMap(({ table }) => table?.cells.flat() ?? []);
      expect(
        cells.flatMap((cell) => cell.split(/\s/)).filter((word) => word && !words.has(word)),
        `replay: ${replay}`,
      ).toEqual([]);
    }
  },
);

test("a terminal gets each condition and warning once", () => {
  const warnings = [{ rule: "machine", detail: "noisy: other programs used 1.2 cores" }];
  const runs = overConflicts(run(0), run(1)).map((one, i) => ({ ...one, warnings: i === 3 ? warnings : [] }));
  inTerminal();
  const screen = screenOf(decidedBy(undefined, runs));
  for (const once of [/5 replicas/g, /other programs/gi, /simulated/g]) expect(screen.match(once)).toHaveLength(1);
  expect(screen).toMatchSnapshot();
});

test("a terminal's answer names changed options, and a tolerance that changes along the axis", () => {
  const runs = overConflicts(run(0), run(1)).map((one) => ({
    ...one,
    nonDefault: { thrifty: true },
    toleratedFailures: one.varied.conflict === 0 ? 2 : 1,
  }));
  inTerminal();
  const screen = screenOf(decidedBy(undefined, runs));
  for (const once of [/thrifty=true/g, /tolerated failures change/g]) expect(screen.match(once)).toHaveLength(1);
});

test("a table with one row has no marks", () => {
  const [{ table }] = answerOf(
    decidedBy(undefined, overConflicts(run(0), run(0, { protocol: "b", title: "B" }))),
  ).parts;
  expect([table.cells.length, table.notes, String(table.cells).includes("*")]).toEqual([2, [], false]);
});

test("a sweep over clients shows throughput beside latency, and names the plan in which it saturates", () => {
  const runs = [1, 2].flatMap((clients) => [0, 1].map((id) => run(id, { varied: { clients } })));
  const { parts, notes } = answerOf(decidedBy("siteMean.p99", runs));
  expect(parts.map(({ table }) => table.cells[1][1])).toEqual(["*12,345", "*179"]);
  expect(notes).toEqual([
    expect.objectContaining({ id: "freeWork", remedy: expect.stringContaining("client-saturation") }),
  ]);
});

test.each([
  [true, "replica", ["remark"]],
  [true, "latency", []],
  [false, "replica", []],
])("costs that are borrowed: %s, with the limit %s, give notes of the levels %j", (borrowed, by, levels) => {
  const costs = { name: "x", source: "y", micros: { inputs: 0 }, borrowed };
  const runs = [0, 1].map((id) => run(id, { costs, limit: { by, detail: "" } }));
  const { notes } = answerOf(resultOf(...runs));
  expect(notes).toEqual(levels.map((level) => expect.objectContaining({ id: "borrowedCosts", level })));
});

test("a sweep prints only the answer, and --verbose all tables before it", () => {
  const result = decidedBy(undefined, overConflicts(run(0), run(1)));
  const [brief, full] = ["brief", "verbose"].map((form) => sweepSummary(result, form));
  expect([brief, full].map((text) => [text.endsWith(screenOf(result)), text.includes("ops/s")])).toEqual([
    [true, false],
    [true, true],
  ]);
});

test("a plan's question gives way, with an alert, if the runs lack its measure", () => {
  const result = decidedBy("commitsPerSec", overConflicts(run(0), run(1)));
  result.sweep.question = "Who commits the most?";
  const answer = answerOf(result);
  expectTexts([answer.question, ...alertsIn(answer)], /mean latency.*conflict rate/, /commitsPerSec/);
});

test("a single series gets no sentence that repeats its cells, and a title names its key in words", () => {
  const runs = [100, 400, 200].map((throughputOpsPerSec, at) =>
    run(0, { throughputOpsPerSec, varied: { phase2Quorum: at + 1 } }),
  );
  const result = decidedBy("throughput", runs);
  expect(said(result)).toEqual([]);
  expectTexts([answerOf(result).question, sectionsOf(sourceOf(result))[0].title], /phase-2 quorum/, /phase-2 quorum/);
});
