import { expect, test } from "vitest";
import { runCommand } from "../support/terminal.ts";
import { folderWith } from "../support/saved.ts";
import { expectRefusal } from "../support/refusal.ts";

const folder = () =>
  folderWith({
    "line.csv": ",A,B,C\nA,0,10,100\nB,10,0,90\nC,100,90,0\n",
    "five.csv":
      ",Alder,Birch,Cedar,Dune,Elm\nAlder,0\nBirch,80,0\nCedar,140,95,0\nDune,200,150,60,0\nElm,33,70,120,45,0\n",
  });
const paxbench = (words: string) => runCommand(words.split(" "), folder());
const ranking = async (words: string) => JSON.parse((await paxbench(`rank --json ${words}`)).stdout).ranking;

test("the site in the middle should lead, and the best row of each protocol is simulated", async () => {
  const rows = await ranking("--topology line.csv -p raft,atlas --conflict 0 --clients 1 --duration 2s");
  expect(rows).toMatchObject([
    {
      protocol: "atlas",
      leader: null,
      theory: { bySite: { A: 10, B: 10, C: 90 } },
      simulated: { mean: expect.closeTo(36.7, 0) },
    },
    {
      protocol: "raft",
      leader: "B",
      theory: { bySite: { A: 20, B: 10, C: 100 } },
      simulated: { mean: expect.closeTo(43.3, 0) },
    },
    { leader: "A", simulated: null, replay: null },
    { leader: "C", simulated: null },
  ]);
  const again = await paxbench(`${rows[1].replay.replace("paxbench ", "")} --json --no-report`);
  expect(JSON.parse(again.stdout).runs).toMatchObject([{ protocol: "raft", leader: "B" }]);
});

test("each kind of read takes what its closed form says", async () => {
  const rows = await ranking(
    "--topology line.csv@C -p raft,atlas,mencius --set reads=1 --clients 1 --set think=5ms --duration 1s --simulate all",
  );
  expect(rows).toHaveLength(3 * 3 + 1 + 2 + 2);
  expect(rows[0]).toMatchObject({ leader: "C", readBy: "lease", theory: { mean: 0 } });
  for (const { theory, simulated } of rows) expect(simulated.mean).toBeCloseTo(theory.mean, 0);
});

test("--sites chooses among the sites of a user's matrix", async () => {
  const rows = await ranking("--topology five.csv --sites Birch,Dune,Elm -p raft --simulate none");
  expect(rows).toMatchObject([{ leader: "Elm", theory: { mean: 83.333 } }, { leader: "Dune" }, { leader: "Birch" }]);
});

test("the simulation decides the order where it contradicts the closed form", async () => {
  const words = "rank --topology epaxos5-aws-2020 --conflict 1 --clients 2 -p omnipaxos,atlas --duration 2s";
  const { stdout } = await paxbench(words);
  expect(stdout).toMatch(/^1 +omnipaxos +CA +2 +127 +201 +201$/m);
  expect(stdout).toMatch(/^\d +atlas +none +1 +1\d\d /m);
  expect((await paxbench(`${words} --simulate none`)).stdout).toMatch(/^1 +atlas +none +1 +88.4 /m);
});

test("a chosen placement and its worst loss replay exactly, and a missed target gives the exit code 1", async () => {
  const words =
    "rank --json --topology five.csv --sites Alder,Alder,Birch,Dune --replicas 3 -p epaxos --by p99 --clients 2 --duration 5s";
  const { stdout, code } = await paxbench(`${words} --threshold worstSite.response.p99<1ms`);
  expect(code).toBe(1);
  const row = JSON.parse(stdout).ranking.find(({ worstLoss }) => worstLoss);
  expect(row.placement).toHaveLength(3);
  for (const { replay, simulated } of [row, row.worstLoss]) {
    const [run] = JSON.parse(
      (await paxbench(`${replay.replaceAll(/^paxbench |'/g, "")} --json --no-report`)).stdout,
    ).runs;
    const means = run.sites.map(({ site, latencyMs }) => [site, Number(latencyMs.response.mean?.toFixed(3))]);
    expect(Object.fromEntries(means)).toMatchObject(simulated.bySite);
  }
});

test("five seeds together decide a target that each leaves open, and a fitted length replays exactly", async () => {
  const words = "--topology line.csv -p epaxos --clients 2 --threshold worstSite.response.p99<1s";
  expect(await ranking(`${words} --duration 5s`)).toMatchObject([{ target: "met" }]);
  const [{ replay, simulated }] = await ranking("--topology line.csv -p epaxos --clients 2 --conflict 0");
  const [run] = JSON.parse((await paxbench(`${replay.replace("paxbench ", "")} --json --no-report`)).stdout).runs;
  expect(run.sites.map(({ latencyMs }) => latencyMs.response.mean)).toEqual(Object.values(simulated.bySite));
  expect(Math.min(...run.sites.map(({ latencyMs }) => latencyMs.response.count))).toBeLessThan(250);
});

test("a target that the sampling error leaves open gives the exit code 3", async () => {
  const words =
    "rank --json --topology line.csv -p epaxos --clients 1 --duration 1s --threshold worstSite.response.p99<1s";
  const { stdout, code } = await paxbench(words);
  expect(JSON.parse(stdout).ranking).toMatchObject([{ thresholds: [{ held: true }], target: "open" }]);
  expect(code).toBe(3);
});

test.each([
  ["rank --topology line.csv --replicas 3,x", "--replicas"],
  ["rank --topology even-0ms", "--topology"],
  ["rank --topology line.csv --by p50", "--by p50"],
  ["rank --topology line.csv --threshold response.p99<1ms --simulate none", "--threshold"],
  ["rank", "--topology"],
  ["rank --topology line.csv@D", '"D"'],
  ["rank --topology line.csv -p floor", "closedForm"],
  ["rank --topology line.csv -p epaxos --read-by lease", "--read-by"],
  ["rank --topology line.csv -p atlas --set f=2", "f=2"],
  ["run -p mencius --set outOfOrder=true --read-by local", "local"],
])("%s is refused", async (words, subject) => {
  // The first line is a notice of how the matrix was read.
  const { stderr, ...ended } = await paxbench(words);
  expectRefusal({ ...ended, stderr: stderr.replace(/^paxbench: line.csv: .*\n(?=.)/, "") }, subject);
});
