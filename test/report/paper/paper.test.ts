import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { inColumn, sizeOf } from "../../../src/report/figures/column.ts";
import { aboutSetting, inBrief } from "../../../src/report/paper/caption.ts";
import { compactTables } from "../../../src/report/paper/compact-tables.ts";
import { renderPaper } from "../../../src/report/paper/index.ts";
import { inLatex } from "../../../src/report/paper/latex.ts";
import { toPdf } from "../../../src/report/paper/pdf.ts";
import { latexOf } from "../../../src/report/paper/tabular.ts";
import { gridOf } from "../../../src/report/tables/answer.ts";
import { plainCell, plainColumn } from "../../../src/report/tables/table.ts";
import { decidedBy, figuresOf, resultOf, run, sectionsOf, sourceOf } from "../fixture.ts";
import { oddRun, sweepOf } from "./sources.ts";
import { simulation } from "../../support/kinds.ts";

const first = (source, count) => figuresOf(source).slice(0, count);

test.each([
  ["odd names", () => figuresOf(oddRun)],
  ["two axes", () => first(sweepOf(8, { clients: [1, 4, 16], conflict: [0, 0.02, 1] }), 2)],
  ["words", () => first(sweepOf(3, { mix: ["a", "read-mostly"], seed: [1, 2] }), 1)],
])("the figures of %s are 3.33 in wide, with text of at least 8 pt and no title", simulation, async (_, figures) => {
  const warn = vi.spyOn(console, "warn");
  onTestFinished(() => warn.mockRestore());
  for (const figure of figures()) {
    const [{ svg, title }] = await inColumn(figure);
    const pdf = Buffer.from(await toPdf(svg)).toString("latin1");
    const [width, height] = /MediaBox \[0 0 (\S+) (\S+)\]/.exec(pdf).slice(1).map(Number);
    const points = height / (sizeOf(svg).height + 2);
    const smallest = Math.min(...Array.from(svg.matchAll(/font-size="([\d.]+)px"/g), ([, size]) => Number(size)));
    expect(width).toBeCloseTo(3.33 * 72);
    expect(sizeOf(svg).width * points).toBeLessThanOrEqual(width);
    expect(smallest * points).toBeGreaterThanOrEqual(8);
    expect(svg).toContain("simulated");
    for (const text of [`>${title}`, "warm-up"]) expect(svg).not.toContain(text);
    expect(pdf).toContain("/FontFile2");
  }
  expect(warn.mock.calls).toEqual([]);
});

test("the parts of a tall figure have each panel once", simulation, () => {
  const [figure] = figuresOf(sweepOf(1, { conflict: [0, 1], keys: [1, 2, 3, 4, 5, 6, 7, 8, 9] }));
  const parts = [0, 1, 2].map((part) => figure.drawFor({ paper: true, width: 280, height: 580, part }));
  expect(parts[0].usermeta.parts).toBe(3);
  expect(parts.flatMap(({ data }) => data.values)).toEqual(figure.spec.data.values);
});

test.each([
  ["50 % & $5 #1 a_b {c}", String.raw`50~\% \& \ensuremath{\mathdollar}5 \#1 a\_b \{c\}`],
  [String.raw`\x ~ ^`, String.raw`\textbackslash{}x \ensuremath{\sim} \textasciicircum{}`],
  ["--set a–b [c]", "-{}-set a{--}b {[}c{]}"],
  ["São µs ω\n\nΔ", String.raw`S\~{a}o \ensuremath{\mu}s \ensuremath{\omega} \ensuremath{\Delta}`],
  ["日", String.raw`\allowbreak{}(U+65E5)`],
  ["scenario=leader-crash:", String.raw`scenario=leader-\allowbreak{}crash:`],
  ["abcdefghijklmnopqrstuvwxyz", String.raw`abcdefghijklmnopqrst\allowbreak{}uvwxyz`],
])("%j is escaped", (text, latex) => expect(inLatex(text)).toBe(latex));

const tolerant = (id, toleratedFailures) => run(id, { toleratedFailures });

const captionOf = (...runs) => aboutSetting(sectionsOf(sourceOf(resultOf(...runs)))[0].setting).join(" ");

test("a caption is short and has no names of options, which its comments have", () => {
  const warnings = [{ rule: "warmup", detail: "" }];
  const [{ setting }] = sectionsOf(sourceOf(resultOf(run(0, { nonDefault: { jitter: 7 }, warnings }), run(1))));
  const caption = inBrief(setting).join(" ");
  expect(caption).toMatch(/^Simulated .*5 replicas.*Warning: throughput was still rising/);
  expect(caption).not.toContain("jitter");
  expect(caption.split(" ").length).toBeLessThan(35);
  expect(aboutSetting(setting).join(" ")).toContain("jitter=7");
});

test("the comments of a caption say whether its runs were simulated, and how many failures they tolerate", () => {
  expect(captionOf(tolerant(0, 2), tolerant(1, 2))).toMatch(/^Simulated: .* 5 replicas.*failures tolerated: 2\.$/);
  expect(captionOf(tolerant(0, 1), tolerant(1, 2))).toContain("f: failures tolerated, 2 unless stated");
  expect(captionOf(run(0, { simulated: false, transport: "tcp" }))).toMatch(/^Measured on A processor \(2 cores\)/);
});

test("a sweep has a small table for each measure, with a column for each value", () => {
  const [{ setting, key }] = sectionsOf(sweepOf(2, { conflict: [0, 0.02] }));
  const latex = latexOf(compactTables(setting, key)[0], "x", ["Title"]);
  expect(latex).toMatch(/^\\begin\{table\}/);
  expect(latex).toContain(
    "conflict rate & 0~\\% & 2~\\% \\\\\n\\midrule\nProtocol 0 (tolerates 1 failure) & 12,345 & 12,345 \\\\\n",
  );
});

test("a large table is divided, and keeps each cell once and each row's name in every part", simulation, () => {
  const rows = Array.from({ length: 60 }, (_, row) => [
    `row${row}`,
    ...Array.from({ length: 20 }, (_no, i) => `${row}.${i}.00`),
  ]);
  const table = { columns: rows[0].map(() => plainColumn("x")), rows: rows.map((row) => row.map(plainCell)) };
  const latex = latexOf(table, "x", ["Title"]);
  expect(latex.match(/\\begin\{table\*\}/g)).toHaveLength(4);
  expect(latex.match(/\d+\.\d+\.00/g).sort()).toEqual(rows.flatMap((row) => row.slice(1)).sort());
  expect(latex.match(/^row59 /gm)).toHaveLength(2);
});

test("each part of a table of words begins with the name of its group", () => {
  const rows = Array.from({ length: 40 }, (_, row) => [row === 0 ? "group" : "", `row${row}`].map(plainCell));
  const latex = latexOf({ columns: ["a", "b"].map(plainColumn), rows, words: true }, "x", ["Title"]);
  expect(latex.match(/^group & \w+/gm)).toEqual(["group & row0", "group & row20"]);
});

test(
  "every file has the caveats, the bytes repeat, and only files of an earlier call are removed",
  simulation,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-paper-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const rendered = async (wanted) => {
      const sections = sectionsOf(oddRun).map((one) => ({
        ...one,
        figures: one.figures.filter(({ name }) => name === wanted),
      }));
      const files = await renderPaper([oddRun], sections, folder);
      return new Map(files.map((file) => [file, readFileSync(join(folder, file), "latin1")]));
    };
    const files = await rendered("throughput");
    const captions = [...files].filter(([file]) => /-caption|table-/.test(file));
    expect(captions.length).toBeGreaterThan(5);
    for (const [, text] of captions)
      for (const caveat of ["Simulated", "other programs", "not saturated", "failed checks: same order", "incomplete"])
        expect(text).toContain(caveat);
    expect(await rendered("throughput")).toEqual(files);

    writeFileSync(join(folder, "paper/mine.tex"), "");
    await rendered("none");
    expect(readdirSync(join(folder, "paper")).filter((file) => !file.startsWith("table-"))).toEqual([
      "mine.tex",
      "sample.tex",
    ]);
  },
);

const tableOf = (some) => sectionsOf(sourceOf(decidedBy("throughput", some)))[0].answer.parts[0].table;

const repeats = (conflict) =>
  [90, 100, 160].flatMap((rate, seed) =>
    [0, 1].map((id) => run(id, { seed, repeat: seed, varied: { conflict }, throughputOpsPerSec: rate + 10 * id })),
  );

test("the table of an answer has its numbers in line and the best in bold, and its caption gives no advice", () => {
  const runs = [83.7, 123].map((throughputOpsPerSec, id) => run(id, { throughputOpsPerSec }));
  const latex = latexOf({ ...gridOf(tableOf(runs)), name: "x", title: "" }, "x", ["Title"]);
  expect(latex).toContain("{@{}lr@{}}");
  expect(latex).toContain(String.raw`Protocol B & {\fontseries{b}\selectfont 123}\phantom{.0} \\`);
  const { caption } = tableOf([0, 1].flatMap(repeats));
  expect(caption.at(-1)).toBe("~ marks a value that is too close to call against the best");
});
