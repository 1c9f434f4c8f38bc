/** `paxbench report NAME.vl.json`, and what the next report does with an edited file. */
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { drawSpecFile } from "../../../src/report/paper/edited.ts";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { leaveResult } from "../../support/result-folder.ts";
import { notices } from "../../support/saved.ts";
import { runCommand } from "../../support/terminal.ts";
import { isValidSpec } from "../../support/vega-schema.ts";
import { resultOf, run } from "../fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-edited-"));
afterAll(() => rmSync(folder, { recursive: true }));
const paxbench = (words) => runCommand(words.split(" "), folder);
const read = (file) => readFileSync(join(folder, file), "latin1");
const write = (file, text) => writeFileSync(join(folder, file), text);

const bars = { data: { values: [{ a: 1 }] }, mark: "bar", encoding: { y: { field: "a", type: "quantitative" } } };
const draw = (spec) => {
  write("mine.vl.json", typeof spec === "string" ? spec : JSON.stringify(spec));
  return drawSpecFile(join(folder, "mine.vl.json"));
};
const pictures = (name = "mine") => ["svg", "png", "pdf"].map((ending) => read(`${name}.${ending}`));

async function refusalOf(spec) {
  await draw(bars);
  const earlier = pictures();
  const error = await draw(spec).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(pictures()).toEqual(earlier);
  return error.message;
}

beforeAll(async () => {
  leaveResult(join(folder, "r"), resultOf(run(0, { toleratedFailures: 1 }), run(1, { toleratedFailures: 2 })));
  await paxbench("report r --paper");
});

test("each figure of a paper has a valid file, which gives the same PDF", async () => {
  const names = readdirSync(join(folder, "r/paper")).flatMap((file) => /(.*)\.pdf$/.exec(file)?.[1] ?? []);
  expect(names.length).toBeGreaterThan(1);
  for (const name of names) {
    const text = readFileSync(join(folder, `r/paper/${name}.vl.json`), "utf8");
    expect(isValidSpec(JSON.parse(text)), `the file of ${name}`).toBe(true);
    await draw(text);
    expect(read("mine.pdf"), `the PDF of ${name}`).toBe(read(`r/paper/${name}.pdf`));
  }
});

test("the printed caption states a lower tolerance", () =>
  expect(read("r/paper/latency-cdf-caption.tex").split("\\label")[0]).toContain(
    "Failures tolerated: f=1 for Protocol A, otherwise 2.",
  ));

test("a file of plots/ gives the same SVG and PNG, also with a byte order mark and CRLF", async () => {
  const text = readFileSync(join(folder, "r/plots/latency-cdf.vl.json"), "utf8");
  write("copy.vl.json", `\ufeff${text.replaceAll("\n", "\r\n")}`);
  const { code, stdout, stderr } = await paxbench("report copy.vl.json --json");
  expect([code, stderr, JSON.parse(stdout).files]).toEqual([0, "", ["copy.svg", "copy.png", "copy.pdf"]]);
  expect(pictures("copy").slice(0, 2)).toEqual(["svg", "png"].map((ending) => read(`r/plots/latency-cdf.${ending}`)));
});

test.each([
  [undefined, []],
  ["Inter, serif", []],
  ["Times New Roman", ["Times New Roman"]],
  ['"Times New Roman", Inter', ["Times New Roman"]],
])("a figure with the font %j gets a notice for each of %j", async (font, named) => {
  const told = notices();
  await draw({ ...bars, config: { font } });
  expect(told).toEqual(named.map((name) => expect.stringContaining(`"${name}"`)));
});

test("the next report keeps edited files under another name, says so, and leaves copies alone", async () => {
  const edit = (file, to = file) => write(to, read(file).replace('"white"', '"ivory"'));
  edit("r/paper/latency-cdf.vl.json", "r/paper/copy.vl.json");
  for (const name of ["paper", "plots"]) edit(`r/${name}/latency-cdf.vl.json`);
  write("r/paper/latency-cdf.edited.vl.json", "earlier");
  const { stderr } = await paxbench("report r --paper");
  const kept = ["plots/latency-cdf.edited.vl.json", "paper/latency-cdf.edited-2.vl.json"];
  expect(stderr.trimEnd().split("\n")).toEqual(kept.map((file) => expect.stringContaining(file)));
  for (const file of [...kept, "paper/copy.vl.json"]) expect(read(`r/${file}`)).toContain("ivory");
  expect(read("r/paper/latency-cdf.edited.vl.json")).toBe("earlier");
  expect(read("r/paper/latency-cdf.vl.json")).not.toContain("ivory");
});

test("no URL and no other file is loaded", async () => {
  let connections = 0;
  const server = createServer((_, response) => response.end('[{"a":1}]')).on("connection", () => connections++);
  onTestFinished(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  write("data.json", '[{"a":1}]');
  const served = `http://127.0.0.1:${server.address().port}/data.json`;
  for (const url of [served, join(folder, "data.json"), `file://${folder}/data.json`]) {
    const image = { type: "image", width: 9, height: 9 };
    for (const change of [
      { data: { url } },
      { transform: [{ lookup: "a", from: { data: { url }, key: "a", fields: ["a"] } }] },
      { mark: { type: "bar", href: url } },
      { encoding: { ...bars.encoding, href: { value: { expr: `"" + "${url}"` } } } },
      { mark: { type: "line", point: { ...image, url } } },
      { mark: { type: "line", point: image }, config: { style: { image: { image: { src: url } } } } },
    ])
      expect(await refusalOf({ ...bars, ...change })).toContain("allowed: no URL and no other file");
    await draw({ ...bars, config: { font: url } });
    expect(read("mine.pdf")).toContain("+Inter-");
  }
  expect(connections).toBe(0);
  await fetch(served, { headers: { connection: "close" } });
  expect(connections).toBe(1);
});

test.each([
  ['{"mark": "bar"', "the file is cut off"],
  ["[1]", "mine.vl.json:1:1: not Vega-Lite"],
  [{ marks: [] }, "not Vega-Lite"],
  [{ layer: [{ mark: { type: "pie" } }] }, 'mine.vl.json:1:19: cannot draw the mark "pie"; allowed: arc,'],
  [{ ...bars, mark: "image" }, 'cannot draw the mark "image"'],
  [{ ...bars, transform: [{ filter: "datum.a >" }] }, '1:119: Unexpected end of input in "datum.a >"'],
  [{ ...bars, transform: [{ filter: "datum.b.c" }] }, "cannot be drawn"],
  [{ ...bars, width: 1e6 }, "allowed: 8000"],
])("%j is refused, and the earlier pictures stay", async (spec, message) =>
  expect(await refusalOf(spec)).toContain(message),
);

test.each([
  ["absent.vl.json", "absent.vl.json"],
  ["x.vl.json --out o", "--out: not for x.vl.json"],
  ["r x.vl.json", "is drawn alone"],
])("report %s gets one line", async (words, message) => {
  const { code, stderr } = await paxbench(`report ${words}`);
  expect([code, ...stderr.trimEnd().split("\n")]).toEqual([2, expect.stringContaining(message)]);
});
