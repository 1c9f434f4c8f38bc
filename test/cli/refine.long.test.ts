/** `sweep --refine` with the other features of sweeps, and the runs that could refute its crossings. */
import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { crossingSentences } from "../../src/report/findings/refinement.ts";
import { createRandom, shuffled } from "../../src/sdk/core/random.ts";
import { launcher, runNode } from "../support/command.ts";
import { runCommand } from "../support/terminal.ts";
import { seeds } from "../support/tiers.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-refine-")));
afterAll(() => rmSync(folder, { recursive: true }));

const wordsOf = (flags: string) => `sweep ${flags} --no-report --quiet --json`.split(" ");
const attempt = (flags: string) => runCommand(wordsOf(flags), folder);
const sweep = async (flags: string) => {
  const { code, stdout, stderr } = await attempt(flags);
  expect([code, stderr], flags).toEqual([0, ""]);
  return JSON.parse(stdout);
};

const pair = "-p omnipaxos,epaxos --transport sim --topology epaxos5-aws-2020 --warmup 1s";

const siteMean = (which: string) => (run) => run.sites.reduce((sum, site) => sum + site.latencyMs.response[which], 0);
const costs = {
  throughput: (run) => -run.throughputOpsPerSec,
  median: siteMean("p50"),
  p99: siteMean("p99"),
  mean: siteMean("mean"),
};

it.each(seeds(2, 2))("runs with another seed agree on both sides of each crossing (seed %d)", async (seed) => {
  const random = createRandom(seed, "crossings");
  const pick = (...choices: string[]) => shuffled(choices, random)[0];
  const load = seed % 2 ? `--rate ${pick("200", "400")}` : `--set think=${pick("0ms", "20ms")}`;
  const sites = pick("CA,VA,EU,OR,JP", "OR,CA,VA,EU,JP", "VA,CA,OR,EU,JP", "CA,VA,EU,JP");
  const flags = `${pair} --sites ${sites} ${load} --duration 4s${pick("", " --costs even")}`;
  const sentences = crossingSentences(await sweep(`${flags} --vary conflict=0,0.3,1 --refine`));
  expect(sentences, flags).not.toEqual([]);
  const claims = sentences.flatMap((text) => {
    const [, metric, loser, from, to] = /^In (\w+).*, (\S+) falls .* rate ([\d.]+) and ([\d.]+)/.exec(text);
    return [from, to].map((x) => ({ text, cost: costs[metric], loser, x: Number(`${x}e-2`), isBehind: x === to }));
  });
  const { runs } = await sweep(`${flags} --seed 77 --vary conflict=${[...new Set(claims.map(({ x }) => x))].join()}`);
  for (const { text, cost, loser, x, isBehind } of claims) {
    const [, worst] = runs.filter(({ varied }) => varied.conflict === x).sort((a, b) => cost(a) - cost(b));
    expect.soft(worst.title === loser, `${flags}: ${text} At ${x}`).toBe(isBehind);
  }
});

it("each panel gets whole numbers of its own, with every seed, and an interrupted sweep ends alike", async () => {
  const flags = `${pair} --duration 3s --vary clients=1,8 --vary conflict=0,0.3 --vary seed=1,2 --leader OR`;
  await sweep(`${flags} --out later`);
  const { runs } = await sweep("--resume later --refine");
  const added = runs.filter(({ refined }) => refined);
  expect(new Set(added.map(({ varied, seed }) => `${varied.conflict} ${seed}`))).toEqual(new Set(["0.3 1", "0.3 2"]));
  expect(added.map((run) => run.clientsPerSite)).toEqual(added.map(({ varied }) => varied.clients));

  const isRefining = () => existsSync(join(folder, "cut/runs/16.json"));
  await runNode([launcher, ...wordsOf(`${flags} --refine --out cut`)], folder, isRefining);
  expect((await sweep("--resume cut")).runs).toEqual(runs);
});

it("a sweep whose files have changed is not refined", async () => {
  const file = join(folder, "late.json");
  const write = (crash: number) => writeFileSync(file, JSON.stringify({ name: "late", steps: [{ at: "1ms", crash }] }));
  write(1);
  await sweep(`${pair} --clients 1 --duration 100ms --scenario ${file} --vary conflict=0,1 --out changed`);
  write(2);
  const refusal = { code: 2, stderr: expect.stringContaining("a file that the sweep names has changed") };
  expect(await attempt("--resume changed --refine")).toMatchObject(refusal);
});

it.each([
  [`${pair} --vary conflict=0,1 --shard 1/2`, "after merging"],
  [`${pair} --vary think=0ms,5ms`, "without a unit"],
  ["-p raft --transport sim --vary conflict=0,1", "two or more"],
  ["-p raft,epaxos --vary conflict=0,1", "--paired"],
])("%s is refused before anything is written", async (flags, remedy) => {
  const { code, stderr } = await attempt(`${flags} --refine --out refused`);
  expect([code, existsSync(join(folder, "refused"))]).toEqual([2, false]);
  expect(stderr).toMatch(new RegExp(`^paxbench: --refine: .*; allowed .*${remedy}.*\n$`));
});
