import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { firstQuote, missingFrom } from "./docs/quotes.ts";
import { launcher, runNode } from "./support/command.ts";

test("the README's first command serves requests, passes its checks, prints what is quoted and writes a report", async () => {
  const readme = readFileSync(new URL("../README.md", import.meta.url), "utf8");
  const words = /npx paxbench ([^#\n]+)/.exec(readme)![1]!.trim().split(" ");
  const folder = mkdtempSync(join(tmpdir(), "paxbench-first-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const written = (name: string) => readFileSync(join(folder, "results/latest", name), "utf8");

  const ended = await runNode([launcher, ...words], folder);

  expect(ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/^✓ The replicas ended in the same state/m) });
  expect(firstQuote.words).toEqual(words);
  expect(missingFrom(ended.stdout, firstQuote.text), `paxbench printed:\n${ended.stdout}`).toEqual([]);
  const { runs } = JSON.parse(written("result.json"));
  expect(runs).toMatchObject([{ simulated: false, checks: { ledger: true, converged: true, exactlyOnce: true } }]);
  expect(runs[0].completed).toBeGreaterThan(0);
  expect(written("report.html")).toContain("<svg");
});
