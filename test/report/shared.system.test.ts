/** Tests results from an untrusted source: moved, saved by another system, or written to do harm. */
import { cpSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { expect, test } from "vitest";
import { readFolder } from "../../src/bench/read-result.ts";
import { renderReport } from "../../src/report/index.ts";
import { runCommand } from "../support/terminal.ts";
import { folderWith } from "../support/saved.ts";

const paxbench = (words: string[]) => runCommand(words, ".");
const harm = `=SUM(1);@X\n| row |\u001b[2J<img src=x onerror=go()>[link](//x)"'</script>/../`;

test("a sweep is read without its protocol, its place and its line ends, and its texts stay texts", async () => {
  const home = folderWith({ "f.yaml": "name: faults\nsteps: [{ at: 100ms, crash: 2 }]" });
  const at = (name: string) => join(home, name);
  cpSync(new URL("../../protocols/raft", import.meta.url), at("mine"), { recursive: true });
  const flags =
    "--transport sim --vary records=10,20 --workload ycsb --duration 200ms --warmup 0 --clients 1 --set think=5ms --repeat 1 --costs even --threshold response.p99<1s";
  const made = await paxbench([
    "sweep",
    "-p",
    at("mine"),
    "--scenario",
    at("f.yaml"),
    "--out",
    at("made"),
    ...flags.split(" "),
  ]);
  expect(made.code).toBe(0);
  const before = readFolder(at("made"), ".");
  expect(readFileSync(at("made/tables/kinds.csv"), "utf8")).toMatch(
    /^protocol,records,seed,kind,operations,.*\nRaft,10,1,READ,[1-9]/,
  );

  rmSync(at("mine"), { recursive: true });
  renameSync(at("made"), at("moved"));
  const text = readFileSync(at("moved/result.json"), "utf8");
  for (const file of globSync(at("moved/**/*.{json,hgrm,hlog}")))
    writeFileSync(file, `\ufeff${readFileSync(file, "utf8").replaceAll("\n", "\r\n")}`);
  expect(readFolder(at("moved"), ".")).toEqual({ ...before, folder: expect.any(String) });
  writeFileSync(at("moved/result.json"), JSON.stringify({ ...JSON.parse(text), runs: [], incomplete: true }));
  expect(readFolder(at("moved"), ".").result.runs).toEqual(before.result.runs);

  writeFileSync(at("moved/result.json"), text.replace(/"commit": "/, "$&../"));
  expect(() => readFolder(at("moved"), ".")).toThrow(/allowed: a file within the result's folder/);

  const kept = /^(?:paxbench\.result\/1|unknown|log|crash|heal|restart|records)$|\.(?:hgrm|hlog)$/;
  const harmed = JSON.stringify(JSON.parse(text), (_, value) =>
    typeof value === "string" && !kept.test(value) ? harm + value : value,
  );
  writeFileSync(at("moved/result.json"), harmed.replaceAll('"records"', JSON.stringify(harm)));
  const { files } = await renderReport([readFolder(at("moved"), ".")], at("report"));
  const texts = (ending: RegExp) =>
    files.filter((file) => ending.test(file)).map((file) => readFileSync(at(`report/${file}`), "utf8"));
  expect(files.filter((file) => !/^(?:plots\/|tables\/)?[^/\\]+$/.test(file))).toEqual([]);
  const cells = texts(/csv$/).flatMap((csv) => parse(csv).flat());
  expect(cells.filter((cell) => cell.includes("SUM")).length).toBeGreaterThan(10);
  expect(cells.filter((cell) => /(?:^|;)[=@]|\p{Cc}/u.test(cell))).toEqual([]);
  expect(
    texts(/md$/)
      .join("")
      .match(/(?<!\\)(?:\| row|<img|\]\((?!plots\/))/g),
  ).toBeNull();
  expect(
    texts(/html$|svg$/)
      .join("")
      .match(/<img|'<\/script>/g),
  ).toBeNull();
  const { stdout } = await paxbench(["compare", at("moved"), at("moved")]);
  expect(stdout).toContain("SUM");
  expect(stdout).not.toContain("\u001b[2J");
});
