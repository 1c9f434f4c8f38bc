// @module-tag simulation
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { View } from "vega";
import { foldedIn, rowsOf } from "../../src/report/page/section.ts";
import { renderReport } from "../../src/report/index.ts";
import { advance } from "../../src/report/figures/font.ts";
import { resultOf, run, silent, sourceOf, world } from "./fixture.ts";

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "paxbench-report-"));
});
afterEach(() => rm(folder, { recursive: true }));

const read = (file: string) => readFile(join(folder, file), "utf8");
const contentsOf = (files: string[]) => Promise.all(files.map((file) => readFile(join(folder, file), "base64")));

test("each figure as SVG, PNG and specification, with the labels one expects, without a warning, and in the same bytes each time", async () => {
  const warn = vi.spyOn(console, "warn");
  const { files } = await renderReport([sourceOf(world)], folder);
  expect(warn.mock.calls).toEqual([]);
  warn.mockRestore();

  expect(files.filter((file) => file.startsWith("plots/"))).toHaveLength(21);
  const sites = await read("plots/latency-by-site.svg");
  for (const label of ["Virginia", "São Paulo", "Protocol D", "majority RTT", "simulated latency (ms)"]) {
    expect(sites).toContain(label);
  }
  const distribution = await read("plots/latency-cdf.svg");
  for (const label of [">50<", ">90<", ">99<", ">99.9<", "Protocol D"]) expect(distribution).toContain(label);
  expect(await read("plots/throughput.svg")).toContain("12,345");
  expect(JSON.parse(await read("plots/throughput.vl.json"))).toMatchObject({
    $schema: expect.stringContaining("vega-lite"),
  });

  // Conditions stand once in a section, and above each figure in a file of its own.
  expect((await read("report.html")).match(/10 clients per site/g)).toHaveLength(1);
  expect(await read("plots/throughput.svg")).toContain("10 clients per site");

  // A PNG has twice the drawing's pixels.
  const [, width, height] = /width="(\d+)" height="(\d+)"/.exec(await read("plots/throughput.svg"))!.map(Number);
  const png = await readFile(join(folder, "plots/throughput.png"));
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([width! * 2, height! * 2]);

  const first = await contentsOf(files);
  expect(await contentsOf((await renderReport([sourceOf(world)], folder)).files), "a second time").toEqual(first);
});

test("a report without samples is a page without figures", async () => {
  const result = resultOf(silent(0));
  expect((await renderReport([sourceOf(result)], folder)).files).not.toContainEqual(expect.stringContaining("plots/"));
  const page = await read("report.html");
  expect(page).toContain("Protocol A");
  expect(page).not.toContain("<svg");
});

test("the page stands alone: every figure in it, nothing to fetch, one script of its own", async () => {
  const result = resultOf(run(0), run(1));
  await renderReport([sourceOf(result)], folder);
  const page = await read("report.html");
  expect(page.match(/"on-wide"><svg/g)).toHaveLength(7);
  expect(page).not.toMatch(/<link|<img|@import|src=|url\((?!#)|fetch|import\(|XMLHttp|http(?!:\/\/www\.w3\.org\/)/);
  expect(page.match(/<script/g)).toHaveLength(1);
  expect(page.replaceAll(/<\/?span[^>]*>/g, "")).toContain(result.runs[0]!.replay);
});

test("figures carry their values, and the page each protocol with its names in them", async () => {
  const broken = run(1, { checks: { ...run(1).checks, ledger: false } });
  const apart = [0, 0.5].map((conflict) => ({ workload: { name: "conflict", conflict } }));
  await renderReport([sourceOf(resultOf(run(0, apart[0]), run(1, apart[0]), { ...broken, ...apart[1] }))], folder);
  const page = await read("report.html");
  expect(page).toContain('data-series="Protocol A" data-tip="throughput&#xA;12,345 ops/s"');
  expect(page).toMatch(/data-points="\[\[0,\d+,&quot;percentile 0\\n[\d.]+ ms&quot;\],/);
  expect(page).toContain('data-label="Protocol B ✗\u00a0ledger"');
  // Both protocols send equally many messages, so they share that bar.
  const labels = ["Protocol B", "Protocol A, Protocol B", "Protocol B ✗\u00a0ledger"];
  expect(page).toContain(`value="${JSON.stringify(labels).replaceAll('"', "&#34;")}"`);
});

test("widths are those of the font", () => {
  expect(advance("iiii", 10)).toBeLessThan(advance("MMMM", 10) / 2);
  expect(advance("M", 20)).toBeCloseTo(2 * advance("M", 10));
});

test("a folded figure is laid out once for each width, and only the others are measured first", async () => {
  using layouts = vi.spyOn(View.prototype, "finalize");
  const { sections } = await renderReport([sourceOf(resultOf(run(0)))], folder);
  const [shown, folded] = [rowsOf(sections[0]).flat().length, foldedIn(sections[0]).length];
  expect(folded).toBeGreaterThan(shown);
  // A figure that is shown may need a second attempt to reach its height.
  expect(layouts.mock.calls.length).toBeLessThanOrEqual(4 * shown + 2 * folded);
});
