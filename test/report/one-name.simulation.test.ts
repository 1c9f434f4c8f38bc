// @module-tag simulation
/** Each figure, table and column of real results has one name, and each name one meaning. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { parse } from "csv-parse/sync";
import { describe, expect, test } from "vitest";
import { readResult } from "../../src/bench/read-result.ts";
import { answerFieldsOf } from "../../src/bench/analysis/answer-fields.ts";
import { csvOf } from "../../src/bench/result/result-csv.ts";
import { metaOf } from "../../src/report/figures/figures.ts";
import { overallTables, page } from "../../src/report/page/page.ts";
import { csvOfTable } from "../../src/report/tables/table.ts";
import { saved } from "../support/saved.ts";
import { rowsWith, sampled } from "../support/wide.ts";
import { figuresOf, resultOf, sectionsOf, sourceOf } from "./fixture.ts";

const stored = join(import.meta.dirname, "answers");
const names = readdirSync(stored).flatMap((file) => (file.endsWith(".json.gz") ? basename(file, ".json.gz") : []));
const read = (name: string) => readResult(saved(gunzipSync(readFileSync(join(stored, `${name}.json.gz`)))), ".");

/** Returns the names of the items that share a key with another. */
const twins = (items, keyOf) =>
  [...Map.groupBy(items, keyOf).values()].filter(({ length }) => length > 1).map((own) => own.map(({ name }) => name));

/** A figure's subject, without the note on which runs it has, and the numbers that it draws. */
const contentOf = (figure) => {
  const data = JSON.stringify(figure.spec.data ?? figure.spec.concat?.map((one) => one.data) ?? figure.spec);
  return `${metaOf(figure).title.replace(/(: median, and every run)?( \(.*\))?$/, "")} ${data}`;
};

/** The tests of one result follow each other, so only the last report is kept. */
let last;
const reportOf = (name: string) => {
  if (last?.name === name) return last;
  const sources = [sourceOf(read(name))];
  return (last = { name, sources, sections: sectionsOf(...sources) });
};

// These have a single run, a sweep with two settings, and scenarios.
sampled(
  describe,
  names,
  rowsWith("first-command", "read-cost", "partial-connectivity"),
)("%s", (name) => {
  test("each figure is written once, and the page shows it", () => {
    const { sources, sections } = reportOf(name);
    const figures = sections.flatMap((section) => section.figures);
    expect(twins(figures, (figure) => figure.name)).toEqual([]);
    const swept = sections.flatMap((section) => (section.key === null ? [] : section.figures));
    for (const section of sections) {
      // Two cases have other runs, even if those happen to measure the same.
      expect(twins(new Set([...swept, ...section.figures]), contentOf)).toEqual([]);
      // Lines and bars of one measure would have the same title.
      expect(twins(section.figures, (one) => metaOf(one).title.replace(/: median.*/, ""))).toEqual([]);
    }
    const drawings = new Map(figures.map((figure) => [figure.name, { wide: "", narrow: "" }]));
    const shown = page({ sources, sections, drawings, timelines: new Map() }).match(/(?<=<figure id=")[^"]+/g) ?? [];
    expect(shown.toSorted()).toEqual(figures.map((figure) => figure.name).toSorted());
  });

  test("each CSV file and column has a name of its own, and throughput has one name", () => {
    const { sources, sections } = reportOf(name);
    const tables = [...sections.flatMap((section) => section.tables), ...overallTables(sources)];
    const files = tables.map((table) => ({ name: table.name, header: parse(csvOfTable(table))[0] }));
    for (const { header } of files) expect(header.at(-1)).toBe("caveats");
    files.push({ name: "runs", header: parse(csvOf(sources[0].result.runs, []))[0] });
    expect(twins(files, (file) => file.name)).toEqual([]);
    for (const { header } of files) {
      expect(header).toEqual([...new Set(header)]);
      expect(header.filter((one) => /^(throughput|opsPerSec|ops\/s|commands\/s|answered)$/.test(one))).toEqual([]);
    }
    for (const { header } of files.filter((file) => ["runs", "verdicts"].includes(file.name)))
      expect(header.filter((one) => ["reads", "leaders"].includes(one))).toEqual([]);
  });

  test("runs.csv has no empty column, except for those that scripts can count on", () => {
    const rows = parse(
      csvOf(
        reportOf(name).sources[0].result.runs.map((run) => ({ ...run, ...answerFieldsOf(run) })),
        [],
      ),
      { columns: true },
    );
    const empty = Object.keys(rows[0]).filter((column) => rows.every((row) => row[column] === ""));
    const promised = ["longestWaitMs", "limit", "warnings", "nonDefault", "connections", "threads"];
    const isUnknownLatency = (column: string) => rows.some((row) => row[column.replace(/\.\w+$/, ".count")] > 0);
    expect(empty.filter((column) => !promised.includes(column) && !isUnknownLatency(column))).toEqual([]);
    expect(Object.keys(rows[0])).toEqual(expect.arrayContaining([...promised, "commit.mean", "messagesPerCommand"]));
  });
});

/** Returns the name of each figure of throughput over time, with its number of series. */
const timelinesOf = (...results) =>
  figuresOf(...results.map((result, index) => sourceOf(result, [], `/results/${index}`)))
    .filter(({ name }) => name.startsWith("throughput-over-time"))
    .map((one) => `${one.name}: ${metaOf(one).series.length}`)
    .sort();

test("each scenario has one figure of throughput over time, which has its name and all protocols", () => {
  const result = read("partial-connectivity");
  const count = new Set(result.runs.map(({ protocol }) => protocol)).size;
  const expected = (series: number) =>
    result.sweep.vary[0].values.map((name) => `throughput-over-time,scenario=${name}: ${series}`).sort();
  expect(timelinesOf(result)).toEqual(expected(count));

  const own = result.runs.filter(({ protocol }) => protocol === result.runs[0].protocol);
  const others = own.map((run) => ({ ...structuredClone(run), protocol: "other", title: "Other", varied: undefined }));
  expect(timelinesOf(result, resultOf(...others))).toEqual(expected(count + 1));
});
