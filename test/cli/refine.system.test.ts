/** `sweep --refine` with the other features of sweeps. */
import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runCommand } from "../support/terminal.ts";
import { expectRefusal } from "../support/refusal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-refine-")));
afterAll(() => rmSync(folder, { recursive: true }));

const wordsOf = (flags: string) => `sweep ${flags} --no-report --quiet --json`.split(" ");
const attempt = (flags: string) => runCommand(wordsOf(flags), folder);
const sweep = async (flags: string) => {
  const { code, stdout, stderr } = await attempt(flags);
  expect([code, stderr]).toEqual([0, ""]);
  return JSON.parse(stdout);
};

const pair = "-p majority=multipaxos,flexible=multipaxos --transport sim --clients 1 --warmup 1s --duration 3s";

it("only a panel that has a crossing gets points, with whole numbers and every seed, and they resume", async () => {
  // Where all distances are equal, the size of a quorum makes no difference.
  const axes = "--vary flexible.phase2Quorum=2,4 --vary topology=epaxos5-aws-2020,even-20ms --vary seed=1,2";
  const { runs } = await sweep(`${pair} --replicas 5 ${axes} --refine --out whole`);
  const added = runs.filter(({ refined, protocol }) => refined && protocol === "flexible");
  expect(added.map(({ options, topology, seed }) => [options.phase2Quorum, topology, seed])).toEqual([
    [3, "epaxos5-aws-2020", 1],
    [3, "epaxos5-aws-2020", 2],
  ]);
  rmSync(join(folder, `whole/runs/${runs.length - 1}.json`));
  expect((await sweep("--resume whole")).runs).toEqual(runs);
});

it("a sweep over times gets points with a unit", async () => {
  const flags = "-p raft,epaxos --transport sim --replicas 5 --conflict 1 --clients 1 --warmup 500ms --duration 2s";
  // With long pauses the clients' commands rarely meet, so EPaxos stays on its fast path.
  const { runs } = await sweep(`${flags} --topology even-10ms --set think=0ms,0.1s --repeat 1 --refine --out times`);
  const added = runs.filter(({ refined }) => refined);
  expect(added.length).toBeGreaterThan(0);
  expect(added.map(({ varied }) => varied.think)).toEqual(added.map(({ options }) => `${options.think}ms`));
});

it("a finished sweep can be refined, unless its files have changed", async () => {
  const file = join(folder, "crash.json");
  const write = (crash: number) =>
    writeFileSync(file, JSON.stringify({ name: "crash", steps: [{ at: "1ms", crash }] }));
  write(1);
  await sweep(`${pair} --topology even-20ms --scenario ${file} --vary conflict=0,1 --repeat 1 --out later`);
  write(2);
  expectRefusal(await attempt("--resume later --refine"), "--refine");
  write(1);
  expect((await sweep("--resume later --refine")).incomplete).toBe(false);
});

it.each([
  `${pair} --vary conflict=0,1 --shard 1/2`,
  `${pair} --vary ask=nearest,leader`,
  "-p raft --transport sim --vary conflict=0,1",
  "-p raft,epaxos --vary conflict=0,1 --no-paired",
])("%s is refused before anything is written", async (flags) => {
  expectRefusal(await attempt(`${flags} --refine --out refused`), "--refine");
  expect(existsSync(join(folder, "refused"))).toBe(false);
});
