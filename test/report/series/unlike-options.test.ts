import { describe, expect, test } from "vitest";
import { answerOfRun, answersOf } from "../../../src/report/terminal/answer.ts";
import { sweepSummary } from "../../../src/report/terminal/sweep-summary.ts";
import { summary } from "../../../src/report/terminal/summary.ts";
import { unlikeOptions } from "../../../src/report/series/unlike-options.ts";
import { figuresOf, notesNamed, resultOf, run, sectionsOf, sourceOf } from "../fixture.ts";

const runs = [
  run(0, { options: { asks: true, wait: 100, own: 1 } }),
  run(1, { options: { asks: false, wait: 100 } }),
  run(2, { options: { asks: true, wait: 100 } }),
  run(3),
];
const told = "asks=true (Protocol A, Protocol C), asks=false (Protocol B)";

describe("options of one name", () => {
  test("are told where protocols have them at different values, and only those", () => {
    expect(unlikeOptions(runs)).toEqual([told]);
    expect(unlikeOptions([runs[0]!, runs[2]!, runs[3]!])).toEqual([]);
  });

  test("are told with all values that a protocol has", () => {
    const both = [run(0, { options: { asks: true } }), run(0, { options: { asks: false } })];
    expect(unlikeOptions(both)).toEqual([]);
    expect(unlikeOptions([...both, run(1, { options: { asks: true } })])).toEqual([
      "asks=true or false (Protocol A), asks=true (Protocol B)",
    ]);
  });

  test("are not told again where a sweep varies them", () => {
    const swept = runs.map((one) => ({ ...one, varied: { asks: String(one.options["asks"]) } }));
    expect(unlikeOptions(swept)).toEqual([]);
  });
});

test("the terminal says so once, of a run and of a sweep", () => {
  const stated = "Protocol A and Protocol C have asks=true; Protocol B has asks=false";
  const ofRun = summary(runs, answerOfRun(answersOf(resultOf(...runs))));
  const vary = [{ key: "clients", values: [10] }];
  const swept = { ...resultOf(...runs.map((one) => ({ ...one, varied: { clients: 10 } }))), sweep: { vary } };
  for (const text of [ofRun, sweepSummary(swept)]) {
    expect(text.replaceAll(/\s+/g, " ")).toContain(stated);
    expect(text.match(/options differ/g)).toHaveLength(1);
  }
});

test("each figure says so, and the page", () => {
  const source = sourceOf(resultOf(...runs));
  const text = "Protocol A and Protocol C have asks=true; Protocol B has asks=false";
  for (const { spec } of figuresOf(source)) expect(spec.description).toContain(text);
  expect(notesNamed("unequalOptions", sectionsOf(source)[0].answer).join()).toContain(text);
});
