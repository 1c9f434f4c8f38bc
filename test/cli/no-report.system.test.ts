import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { launcher, runNode } from "../support/command.ts";
import { hearsay } from "../support/hearsay.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-no-report-"));
afterAll(() => rmSync(folder, { recursive: true }));

// With this hook a command fails as soon as it imports the code that draws.
writeFileSync(
  join(folder, "no-drawing.mjs"),
  `import { registerHooks } from "node:module";
  registerHooks({ load(url, context, next) {
    if (/\\/src\\/report\\/index\\.ts$|\\/node_modules\\/vega/.test(url)) process.kill(process.pid, "SIGTERM");
    return next(url, context);
  } });`,
);

const withoutDrawing = (words: string) =>
  runNode(["--import", "./no-drawing.mjs", launcher, ...words.split(" ")], folder);

const short = "-p raft --transport sim --topology epaxos5-aws-2020 --duration 500ms --warmup 0s --clients 1";

const reportIn = (out: string): [string, string][] =>
  globSync(["report.html", "findings.md", "plots/*", "tables/*"], { cwd: join(folder, out) })
    .sort()
    .map((file) => [file, readFileSync(join(folder, out, file), "latin1")]);

const commands = [
  ["run", ""],
  ["sweep", " --vary seed=1,2"],
  ["saturate", " --costs ppm --from 100 --to 200"],
];

sampled(
  it,
  commands,
  (_, index) => index < 2,
)("%s --no-report writes the data without loading the report", async (command, more) => {
  const { code, stdout, stderr } = await withoutDrawing(`${command} ${short}${more} --no-report --out ${command}`);
  expect([code, stderr]).toEqual([0, ""]);
  expect(stdout).toContain(`results in ${command}: result.json, runs.csv, histograms/`);
  expect(existsSync(join(folder, command, "result.json"))).toBe(true);
  expect(reportIn(command)).toEqual([]);
});

it("sweep --resume takes --no-report", async () => {
  expect((await withoutDrawing("sweep --resume sweep --no-report")).code).toBe(0);
});

it("report draws from the data alone what the run would have drawn", async () => {
  expect((await runCommand(`run ${short} --out later`.split(" "), folder)).code).toBe(0);
  const drawn = reportIn("later");
  expect(drawn.length).toBeGreaterThan(4);
  for (const name of ["report.html", "findings.md", "plots", "tables"])
    rmSync(join(folder, "later", name), { recursive: true });
  expect((await runCommand(["report", "later"], folder)).code).toBe(0);
  expect(reportIn("later")).toEqual(drawn);
});

it("keeps the timeline of a history that is not linearizable, which report could not draw later", async () => {
  writeFileSync(join(folder, "hearsay.mjs"), hearsay);
  const { code, stdout } = await runCommand(
    "run -p ./hearsay.mjs --transport sim --topology epaxos5-aws-2020 --workload mixed --duration 100ms --warmup 0s --clients 2 --history --no-report --out stale".split(
      " ",
    ),
    folder,
  );
  expect(code).toBe(1);
  expect(stdout).toContain("not linearizable, as a timeline: stale/linearizability.html");
  expect(existsSync(join(folder, "stale/linearizability.html"))).toBe(true);
  expect(reportIn("stale")).toEqual([]);
});
