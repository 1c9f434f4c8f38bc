/** The files of `report --paper` in pdflatex and poppler's tools, which have to be on the PATH. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { renderPaper } from "../../src/report/paper/index.ts";
import { sectionsOf } from "../report/fixture.ts";
import { oddRun, sweepOf } from "../report/paper/sources.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled, wide } from "../support/wide.ts";

/** Compiles the sample document, checks its layout and its fonts, and returns its text. */
const compiled = (folder) => {
  const cwd = join(folder, "paper");
  const output = (program, ...args) => execFileSync(program, args, { cwd, encoding: "utf8" });
  const { status, stdout } = spawnSync("pdflatex", ["-interaction=nonstopmode", "sample"], { cwd, encoding: "utf8" });
  expect(stdout.split("\n").filter((line) => /^!|Overfull|too large|multiply/.test(line))).toEqual([]);
  expect(status).toBe(0);
  const log = readFileSync(join(cwd, "sample.log"), "latin1");
  expect(log).not.toContain("Missing character");
  expect(log.match(/^File: .*\.pdf/gm)).toHaveLength(globSync("*-caption.tex", { cwd }).length);
  const fonts = output("pdffonts", "sample.pdf").trim().split("\n").slice(2);
  expect(fonts.filter((font) => !/(?:Type 1|CID TrueType) +\S+ +yes/.test(font))).toEqual([]);
  expect(output("pdfimages", "-list", "sample.pdf").trim().split("\n")).toHaveLength(2);
  return output("pdftotext", "-raw", "sample.pdf", "-");
};

sampled(test, [
  ["odd names, faults and caveats", oddRun, "far too long"],
  ["two axes with repeats", sweepOf(8, { clients: [1, 16], conflict: [0, 0.02, 1], seed: [1, 2] }), "2 % conflicts"],
  ["words", sweepOf(2, { mix: ["a_b", "50%"] }), "a_b"],
])("the sample document of %s compiles", { timeout: 300_000 }, async (_, source, text) => {
  const folder = folderWith({});
  await renderPaper([source], sectionsOf(source), folder);
  expect(compiled(folder)).toContain(text);
});

test("so does that of a ramp with a label and results of both releases", { ...wide, timeout: 300_000 }, async () => {
  const folder = folderWith({});
  const paxbench = async (...words) => {
    const { code, stdout, stderr } = await runCommand(words, folder);
    expect([code, stderr.replace(/.* is incomplete.*\n/, "")]).toEqual([0, ""]);
    return stdout;
  };
  const stored = ["0.2.0/sweep", "0.3.0/run"];
  for (const name of stored)
    cpSync(fileURLToPath(new URL(`../released/${name}`, import.meta.url)), join(folder, name), { recursive: true });
  const ramp = "saturate -p raft --transport sim --topology lan --costs even-serial --duration 200ms --warmup 100ms";
  await paxbench(...ramp.split(" "), "--no-report", "--out", "ramp");
  const printed = await paxbench("report", "ramp", ...stored, "--paper", "--label", "raft=R&D 100%", "--out", "report");
  const [first] = /[\w-]+\.pdf/.exec(readFileSync(join(folder, "report/paper/sample.tex"), "utf8"));
  expect(printed).toContain(`answers the question: report/paper/${first}`);
  expect(compiled(join(folder, "report"))).toContain("R&D 100%");
});
