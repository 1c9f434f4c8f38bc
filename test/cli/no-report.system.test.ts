/** extras.system.test.ts shows that these commands do not even load the report. */
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { hearsay } from "../support/hearsay.ts";
import { runCommand } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-no-report-"));
afterAll(() => rmSync(folder, { recursive: true }));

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

it.each(commands)("%s --no-report writes the data and no report", async (command, more) => {
  const words = `${command} ${short}${more} --no-report --out ${command}`;
  const { code, stdout, stderr } = await runCommand(words.split(" "), folder);
  expect([code, stderr]).toEqual([0, ""]);
  expect(stdout).toContain(`result: ${command}/result.json`);
  expect(existsSync(join(folder, command, "result.json"))).toBe(true);
  expect(reportIn(command)).toEqual([]);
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
