/** An answer has all runs of its command, marks that mean one thing, and the assumptions that decide it. */
import { describe, expect, test } from "vitest";
import { page } from "../../src/report/page/page.ts";
import { inBrief } from "../../src/report/paper/caption.ts";
import { answerOfRun, answerScreen, answersOf } from "../../src/report/terminal/answer.ts";
import { decidedBy, resultOf, run, sectionsOf, sourceOf, verdictsIn } from "./fixture.ts";
import { localRun } from "./live-runs.ts";

const partOf = (result) => answersOf(result)[0].parts.at(-1);
const overConflicts = (runs) => [0, 1].flatMap((conflict) => runs.map((one) => ({ ...one, varied: { conflict } })));
const repeats = (id, ...values) =>
  values.map((throughputOpsPerSec, repeat) => run(id, { throughputOpsPerSec, repeat, seed: repeat }));

test.each([
  ["keeps its own kind of read", { readBy: "log", ownReads: true }],
  ["is an external system with another leader", { readBy: "index", external: true, leader: "JP" }],
])("a protocol that %s is ranked with the others of its command", (_, own) => {
  const answers = answersOf(resultOf(run(1, { readBy: "lease" }), run(0, own), run(2, { readBy: "lease" })));
  expect(answers.flatMap(verdictsIn)).toMatchObject([{ best: "A", next: "B" }]);
});

test("each kind of read keeps its released files beside the common answer", () => {
  const result = resultOf(run(1, { readBy: "lease" }), run(0, { readBy: "log", ownReads: true }));
  const sections = sectionsOf(sourceOf(result)).map(({ tables, isFolded }) => [tables[0].name, isFolded]);
  expect(Object.fromEntries(sections)).toEqual({
    points: false,
    "points,read-by=lease": true,
    "points,read-by=log": true,
  });
});

test.each(["mean", "p50", "p99"])("a run without distances has its %s beside runs with several sites", (which) => {
  const local = localRun(0, 1, { simulated: true, varied: { replicas: 1 } });
  const { table } = partOf(decidedBy(`siteMean.${which}`, [local, run(0, { varied: { replicas: 5 } })]));
  expect(Number(table.cells[1][1])).toBe(Number(local.latencyMs.response[which].toPrecision(3)));
});

describe("with one series level with the best, one undecided and one behind", () => {
  const runs = [repeats(0, 100, 101, 102), repeats(1, 99, 100, 101), repeats(2, 50, 70, 140), repeats(3, 5, 5, 5)];
  const result = decidedBy("throughput", overConflicts(runs.flat()));

  test("only the first two have a star", () =>
    expect(partOf(result).table.cells.map((row) => row[1])).toEqual(["0 %", "*101", "*100", "~70", "5"]));

  test("a sentence on a pair is the last one, and the table gives the remedy", () => {
    const versus = [run(0).protocol, run(3).protocol];
    const { sentences, table } = partOf({ ...result, sweep: { ...result.sweep, versus } });
    expect(sentences.map(({ pair }) => pair?.orders.length)).toEqual([2]);
    expect(table.notes.at(-1)).toMatch(/^~.*--repeat/);
  });
});

test("a pair can be level at one point, and too close to call at another", () => {
  const runs = [repeats(1, 99, 100, 101), repeats(1, 50, 70, 140)].flatMap((rival, conflict) =>
    [...repeats(0, 100, 101, 102), ...rival].map((one) => ({ ...one, varied: { conflict } })),
  );
  const result = decidedBy("throughput", runs);
  const { sentences } = partOf({ ...result, sweep: { ...result.sweep, versus: [run(0).protocol, run(1).protocol] } });
  expect(sentences[0].text).toBe(
    "Protocol A is level with Protocol B at 0 % conflicts, and too close to call at 100 % conflicts.",
  );
});

const serial = { costs: { name: "x", source: "y", micros: { inputs: 1, receive: 25 } } };
const faults = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null };
const unequal = (more) => [true, false].map((asks) => ({ options: { asks }, nonDefault: {}, ...more(asks) }));
const differ = "Protocol A has asks=true; Protocol B has asks=false";

test.each([
  ["costs without batches", [serial, serial], "no batching, and receiving a message takes 25 µs", true],
  [
    "costs with batches",
    [0, 8].map((inputs) => ({ costs: { ...serial.costs, micros: { inputs } } })),
    "no batching",
    false,
  ],
  ["unequal defaults under faults", unequal(() => ({ faults })), differ, true],
  ["unequal defaults of a plug-in", unequal((asks) => asks && { plugin: true }), differ, true],
  ["an option that was set for one protocol", unequal((asks) => asks && { nonDefault: { asks } }), differ, true],
  [
    "an option that only a stopped protocol has",
    [
      {
        options: { asks: false },
        faults: { ...faults, events: [{ atMs: 1000, fault: { type: "crash", replica: 0 } }] },
        timeline: { windowMs: 1000, completed: [100, 0, 0, 0, 0] },
      },
      { faults },
    ],
    "Protocol A ran with asks=false",
    true,
  ],
  ["unequal defaults without an election", unequal(() => ({})), differ, false],
])("terminals, the page, figures and captions agree on stating %s", (_, changes, text, isStated) => {
  const runs = changes.map((own, id) => run(id, own));
  const swept = decidedBy(undefined, overConflicts(runs));
  const sources = [sourceOf(swept)];
  const [{ figures, ...section }] = sectionsOf(...sources);
  const html = page({ sources, sections: [{ ...section, figures: [] }], drawings: new Map(), timelines: new Map() });
  const outputs = [
    answerOfRun(answersOf(resultOf(...runs))).lines,
    answerScreen(swept).split("\n\n")[0].split(/\s+/),
    [html.split("<table")[0]],
    figures[0].spec.title.subtitle,
    inBrief(section.setting),
  ];
  expect(outputs.map((parts) => parts.join(" ").includes(text))).toEqual(outputs.map(() => isStated));
});

test.each([
  [600, ["*541", "*566"]],
  [null, ["541", "566"]],
])("tails within 5 %% whose upper bound is %s have the cells %j", (high, cells) => {
  const runs = [541, 566].map((p99, id) =>
    run(id, {
      latencyMs: { ...run(0).latencyMs, response: { ...run(0).latencyMs.response, p99 } },
      sampling: { p99: [500, high] },
    }),
  );
  expect(
    partOf(decidedBy("response.p99", runs))
      .table.cells.slice(1)
      .map((row) => row[1]),
  ).toEqual(cells);
});
