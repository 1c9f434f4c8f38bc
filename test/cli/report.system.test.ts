import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { resultOf, run } from "../report/fixture.ts";
import { runCommand } from "../support/terminal.ts";
import { leaveResult } from "../support/result-folder.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-report-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (words: string) => runCommand(words.split(" "), folder);
const read = (file: string): string => readFileSync(join(folder, file), "utf8");

beforeAll(() => {
  leaveResult(join(folder, "results/a/1"), resultOf(run(0)));
  leaveResult(join(folder, "results/b/2"), { ...resultOf(run(1)), incomplete: true });
  leaveResult(join(folder, "results/none/3"), { ...resultOf(), incomplete: true });
  leaveResult(join(folder, "three"), resultOf(run(0), run(1), run(2)));
  writeFileSync(join(folder, "three/report.html"), "all three");
  symlinkSync("a/1", join(folder, "results/latest"));
  mkdirSync(join(folder, "report/plots"), { recursive: true });
  for (const file of ["report.html", "plots/earlier.svg"])
    writeFileSync(join(folder, "report", file), '<a href="plots/earlier.svg">');
  mkdirSync(join(folder, "report/paper"));
  writeFileSync(join(folder, "report/paper/sample.tex"), "");
  mkdirSync(join(folder, "full"));
  writeFileSync(join(folder, "full/precious"), "");
});

it("draws the latest result again, in its folder", async () => {
  const { code, stdout, stderr } = await paxbench("report");
  expect([code, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(/^report in results\/a\/1: \d+ files/m);
  expect(read("results/a/1/report.html")).toContain("Protocol A");
  expect(readdirSync(join(folder, "results/a/1/plots"))).toContain("latency-cdf.png");
});

it("of several folders makes one report instead of an earlier one, and says that one of them is incomplete", async () => {
  const { code, stdout, stderr } = await paxbench("report results/latest results/b/2 --out report --json");
  expect([code, ...stderr.trimEnd().split("\n")]).toEqual([
    0,
    "paxbench: results/b/2 is incomplete, with 1 run; the report says so",
    "paxbench: report/paper is from an earlier report; add --paper to draw it again",
  ]);
  const { schema, files, findings, incomplete } = JSON.parse(stdout) as {
    schema: string;
    files: string[];
    findings: { findings: { items: string[] }[] }[];
    incomplete: boolean;
  };
  expect([schema, incomplete]).toEqual(["paxbench.report/1", true]);
  expect(findings[0]!.findings[0]!.items[0]).toMatch(/Protocol A.* 93\.5 ms.* 23 %.*Protocol B/);
  expect(files.filter((file) => !existsSync(join(folder, "report", file)))).toEqual([]);
  expect(existsSync(join(folder, "report/plots/earlier.svg"))).toBe(false);
  for (const text of ["Protocol A", "Protocol B", "runs are missing (b/2)"])
    expect(read("report/report.html")).toContain(text);
});

it("-p and --label write a report of their own, and leave the result's report alone", async () => {
  const label = `Ω (f=2), "50 %" & <b>`;
  const words = ["report", "-p", "protocol-1,protocol-2", "--label", `protocol-1=${label}`, "three", "--json"];
  const { code, stdout } = await runCommand(words, folder);
  const report = JSON.parse(stdout);
  expect([code, report.folder]).toEqual([0, expect.stringMatching(/^results\/report\//)]);
  expect(read("three/report.html")).toBe("all three");
  expect(report.findings[0].findings[0].items[0]).toContain(`${label} has the lower mean latency`);
  expect(read(`${report.folder}/plots/throughput.svg`)).toContain(`>Ω (f=2), "50 %" &amp; &lt;b&gt;<`);
  const naming = report.files.filter((file) => read(`${report.folder}/${file}`).includes("Protocol A"));
  expect(naming).toEqual(["report.html", "findings.md"]);
});

it.each<readonly [string, RegExp]>([
  ["report three -p protocol-0 --out three", /^paxbench: --out three: the folder is not empty; allowed: /],
  ["report nowhere", /^paxbench: nowhere: no such folder; name a result folder$/],
  ["report results/a/1 results/latest --out twice", /^paxbench: results\/latest: is given twice; name each/],
  ["report results/none/3", /^paxbench: results\/none\/3: no runs to report on$/],
  ["report results/latest --out full", /^paxbench: --out full: the folder is not empty; allowed: /],
])("%s: one line, exit code 2", async (words, message) => {
  const { code, stdout, stderr } = await paxbench(words);
  expect([code, stdout]).toEqual([2, ""]);
  expect(stderr.trim()).toMatch(message);
});
