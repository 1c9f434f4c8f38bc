import { expect, test } from "vitest";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { textOf } from "../../src/report/notes/note.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { comparisonSummary } from "../../src/report/terminal/comparison-summary.ts";
import { saturationSummary } from "../../src/report/terminal/saturation-summary.ts";
import { expectTexts } from "../support/texts.ts";
import { resultOf } from "./fixture.ts";
import { localRun } from "./live-runs.ts";

/** Returns the notes that name the flag, in a sweep in which only the second protocol may split its batches. */
const notesIn = (key, changes, asked = {}) => {
  const values = key === "conflict" ? [0.2, 1] : [1, 8];
  const runs = values.flatMap((value) =>
    [0, 1, 0, 1].map((protocol, index) =>
      localRun(protocol, 1, {
        repeat: Math.floor(index / 2),
        varied: { [key]: value },
        limit: { by: "replica", detail: "" },
        ...(protocol === 1 && { splitsBatches: true, ...changes }),
      }),
    ),
  );
  const [{ notes }] = answersOf({ ...resultOf(...runs), sweep: { vary: [{ key, values }], ...asked } });
  return notes.map((note) => textOf(note)).filter((text) => text.includes("split="));
};

test("a saturated live sweep over conflicts or clients, and a capacity, name splitting and its flag", () => {
  const notes = notesIn("conflict", {});
  expectTexts(notes, /Protocol B.*split=never/);
  expect(notesIn("clients", {}, { latencyBoundMs: 10 })).toEqual(notes);
  expect(notesIn("clients", {})).toEqual(notes);
});

test.each([
  ["conflict", { splitsBatches: false }],
  ["conflict", { splitsBatches: undefined }],
  ["conflict", { limit: { by: "latency", detail: "" } }],
  ["clients", { conflictRate: { nominal: 0, measured: 0 } }],
])("a sweep over %s with %j does not", (key, changes) => {
  expect(notesIn(key, changes)).toEqual([]);
});

test("compare and saturate name splitting too", () => {
  const limit = { by: "replica", detail: "" };
  const runs = [0, 1].map((id) => localRun(id, 1, { limit, splitsBatches: id === 1, varied: { rate: 100 } }));
  const ends = { rateOpsPerSec: 50, answeredOpsPerSec: 50, responseP99Ms: 1, brokeAtOpsPerSec: null, broke: null };
  const knees = runs.map(({ protocol }) => ({ protocol, ...ends, rule: "", steps: [] }));
  const [a, b] = runs.map((one) => [one]);
  for (const text of [
    comparisonSummary(compareResults(a, b), a, b),
    saturationSummary({ ...resultOf(...runs), knees }, "brief"),
  ])
    expect(text).toContain("split=never");
});
