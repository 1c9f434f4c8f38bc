/** What a reader must know about an experiment reaches the terminal, and a report that is drawn later. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runCommand } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-notes-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (line: string) => runCommand(line.split(" "), folder);
const quick = "-p epaxos --transport sim --clients 2 --duration 2s --warmup 0 --repeat 1 --no-report";

test("every output names the missing slow path, moving clients and the site that misses a pooled bound", async () => {
  const { code, stdout } = await paxbench(
    `sweep ${quick} --topology epaxos5-aws-2020 --sites CA+VA+OR,CA+OR+JP --conflict 0.3 --threshold response.p50<75ms --out moved`,
  );
  expect(code).toBe(0);
  expect(stdout).toContain("Mean latency (averaged over sites)");
  await paxbench("report moved --out later");
  for (const text of [
    stdout,
    ...["findings.md", "report.html"].map((file) => readFileSync(join(folder, "later", file), "utf8")),
  ].map((whole) => whole.replaceAll(/<\/?span[^>]*>/g, "").replaceAll("\n  ", " "))) {
    expect(text).toMatch(/with 3 replicas .* --replicas 5/);
    expect(text).toContain("clients move");
    expect(text).toMatch(/held for all sites pooled, but was missed at JP/);
  }
});

test("clients that the topology places do not move", async () => {
  const { code, stdout } = await paxbench(
    `sweep ${quick} --topology epaxos5-aws-2020@CA+EU --sites CA+VA+OR,CA+OR+JP --out kept`,
  );
  expect(code).toBe(0);
  expect(stdout).not.toMatch(/clients move|different sites/);
});
