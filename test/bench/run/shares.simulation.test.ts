/** Each mention of a site among the clients is one share of the load, in the run and in all that is derived from it. */
// @module-tag simulation
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runAsLoaded, wordsAsLoaded } from "../../../src/bench/plan/migrations/equal-loads.ts";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { generatorCounts } from "../../../src/bench/plan/check/generators.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { siteChoiceOf } from "../../../src/bench/plan/draft/site-choice.ts";
import { readResult } from "../../../src/bench/read-result.ts";
import { answerFieldsOf } from "../../../src/bench/analysis/answer-fields.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { csvOf } from "../../../src/bench/result/result-csv.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { wordsIn } from "../../../src/bench/sweep/folder.ts";
import { measuredIn, theoryOf } from "../../../src/extras/studies/rank/latency.ts";
import { remainingSites } from "../../../src/extras/studies/rank/row.ts";
import { loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { sweptSettings } from "../../../src/report/series/families.ts";
import { stylesOf } from "../../../src/report/series/style.ts";
import { header } from "../../../src/report/terminal/header.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const aws = "epaxos5-aws-2020";
const skewed = `${aws}@VA+VA+VA+JP`;
const planFor = (flags: Partial<RunFlags>) =>
  planOf(
    flagsOf({ protocol: ["raft"], transport: "sim", clients: "1", warmup: "500ms", duration: "1s", ...flags }),
    ".",
  );
const simulated = async (flags: Partial<RunFlags>) => simulatedResult(await planFor(flags));

const file = (more: object) =>
  saved(
    JSON.stringify({
      sites: ["A", "B", "C@x"],
      rttMs: [
        [0, 10, 20],
        [10, 0, 30],
        [20, 30, 0],
      ],
      ...more,
    }),
    "three.json",
  );

test.each<[Partial<RunFlags> & { file?: object }, number[]]>([
  [{ topology: skewed, clients: "2" }, [0, 6, 0, 0, 2]],
  [{ topology: `${aws}@VA+va+1+JP` }, [0, 3, 0, 0, 1]],
  [{ topology: aws, sites: "VA,VA,CA@VA+JP+JP" }, [1, 0, 0, 2]],
  [{ sites: "us-east-1,eu-west-1@eu-west-1+us-east-1+eu-west-1" }, [1, 2]],
  [{ file: { clients: ["B", "A", "B"] } }, [1, 2, 0]],
  [{ file: { clients: ["B", "A", "B"] }, sites: "A,C@x" }, [1, 0, 2]],
  [{ file: { clients: ["B"] }, sites: "C@x,A@A+A" }, [0, 2]],
  [{ topology: `${aws}@VA+VA+VA+JP+JP+JP`, "total-clients": "8" }, [0, 4, 0, 0, 4]],
])("%j puts %j clients at the sites", async ({ file: own, ...flags }, counts) => {
  const run = await simulated({ ...flags, ...(own && { topology: file(own) }), duration: "3s" });
  expect(run.sites.map(({ clients }) => clients)).toEqual(counts);
  // By Little's law, the measurements show how many clients each site really had.
  const busy = run.sites.map((site) => (site.throughputOpsPerSec * site.latencyMs.response.mean) / 1000);
  expect(busy.map(Math.round)).toEqual(counts);
  expect([run.warnings, run.violations]).toEqual([[], []]);
});

test("a rate is divided by the shares", async () => {
  const run = await simulated({ topology: skewed, rate: "400", set: ["arrivals=fixed"] });
  expect(run.sites.map((site) => Math.round(site.throughputOpsPerSec / 10))).toEqual([0, 30, 0, 0, 10]);
});

test("all clients of a site have their turn together", async () => {
  const run = await simulated({ topology: "even-2ms@B+B+B+C", leader: "A", set: ["shift=100ms"] });
  expect(run.sites[1]!.throughputOpsPerSec / run.sites[2]!.throughputOpsPerSec).toBeCloseTo(3, 1);
  // A request takes 4 ms, and each of the two sites sends for half of the time.
  expect(run.sites[2]!.throughputOpsPerSec).toBeGreaterThan(120);
});

test("the latency that is averaged over sites is weighted by the shares, also in rank", async () => {
  const plan = await planFor({ topology: skewed, leader: "CA" });
  const run = await simulatedResult(plan);
  const [, va, , , jp] = run.sites.map(({ latencyMs }) => latencyMs.response.mean);
  const expected = (3 * va! + jp!) / 4;
  expect(expected).toBeCloseTo(133, 0);
  expect(answerFieldsOf(run).siteMean.mean).toBeCloseTo(expected, 2);
  expect(measuredIn(run, ["VA", "JP"])!.mean).toBeCloseTo(expected, 2);
  expect(theoryOf(plan, await loadProtocol(plan.protocols[0]!.url)).mean).toBeCloseTo(expected, 0);
  expect(header([run])).toMatch(/1 client per share, 4 clients in total[^]*clients at VA \(3 shares\), JP \(1 share\)/);
  const rows = csvOf([run], []).trim().split("\n");
  const column = rows[0]!.trim().split(",").toReversed().indexOf("shares");
  expect(
    rows.map((row) =>
      row
        .trim()
        .split(",")
        .at(-1 - column),
    ),
  ).toEqual(["shares", "4", "0", "3", "0", "0", "1"]);
});

test.each([
  ["VA+VA+VA+JP", "VA"],
  ["VA+JP+JP+JP", "JP"],
])("with the clients at %s, the best leader is at %s", async (clients, leader) => {
  const plan = await planFor({ topology: `${aws}@${clients}` });
  expect(plan.sites[plan.initialLeader]).toBe(leader);
});

test("rank keeps the shares in every placement, and after the loss of the only region with clients", () => {
  const choice = siteChoiceOf(flagsOf({ topology: aws, sites: "VA,CA,EU,OR@VA+JP+VA" }))!;
  expect(choice.flagsAt(["CA", "EU"])).toEqual({ topology: `${aws}@JP+VA+VA`, sites: "CA,EU" });
  expect(choice.topologyAt(["CA", "EU"]).clients).toEqual([3, 2, 3]);
  expect(remainingSites(["VA", "VA"], "VA")).toEqual(["VA", "VA"]);
});

test("a live run takes shares at its replicas, and gives each generator clients at all of them", async () => {
  const plan = await planFor({ transport: "inproc", topology: "even-2ms@A+A+A+B", replicas: "3", clients: "4" });
  expect(generatorCounts(plan)).toEqual([1, 3]);
});

test("there are at most 500 shares", async () => {
  await expect(planFor({ topology: file({ clients: Array(501).fill("A") }) })).rejects.toThrow(/501 shares; allowed/);
});

test("sweeps with different shares stay apart, also if both vary the topology", async () => {
  const values = ["even-10ms", "even-20ms"];
  const sweepWith = async (clients: string) => {
    const runs: RunResult[] = [];
    for (const topology of values)
      runs.push({ ...(await simulated({ topology, sites: `A,B,C@${clients}` })), varied: { topology } });
    const sweep = { vary: [{ key: "topology", values }] };
    return {
      folder: clients,
      curves: [],
      result: { schema: "paxbench.result/1" as const, incomplete: false, sweep, runs },
    };
  };
  const swept = sweptSettings([await sweepWith("A+A+B"), await sweepWith("A+B+B")], stylesOf([{ protocol: "raft" }]));
  expect(swept[0]!.settings.map(({ apart }) => apart)).toEqual([{ "clients-at": "A+A+B" }, { "clients-at": "A+B+B" }]);
});

test("a result of 2.0.0 that repeats a site has equal loads, and says so", async () => {
  const folder = fileURLToPath(new URL("../../released/2.0.0/repeated-site", import.meta.url));
  const { sweep, runs } = readResult(folder, ".");
  const [old, equal] = [runs[0]!, `${aws}@VA+JP`];
  expect([old.topology, old.varied!["topology"], sweep!.vary[0]!.values[0]]).toEqual([equal, equal, equal]);
  expect(old.replay).toContain(`--topology ${equal} `);
  expect(wordsIn(folder)).toContain(`topology=${equal},${aws}@EU`);
  expect(answerFieldsOf(old).siteMean.mean).toBeCloseTo(146, 0);
  const differencesTo = async (topology: string) =>
    compareResults([old], [await simulated({ topology, leader: "CA" })]).differences.map(({ name }) => name);
  expect([await differencesTo(equal), await differencesTo(skewed)]).toEqual([[], ["topology"]]);
});

test.each([
  ["x@VA+va+JP", ["VA", "JP"], "x@VA+JP"],
  ["x@1+1+4", ["VA", "JP"], "x@1+4"],
  ["x@VA+1+JP", ["VA", "JP"], "x@VA+JP"],
  ["x@VA+VA+JP", undefined, "x@VA+JP"],
  ["x@VA+VA+JP", ["VA", "JP", "VA"], "x@VA+VA+JP"],
  ["a file@home+office", ["VA"], "a file@home+office"],
])("the stored name %s with clients at %j is read as %s", (topology, clientSites, expected) => {
  expect(runAsLoaded({ topology, replay: "", ...(clientSites && { clientSites }) }).topology).toBe(expected);
});

test("a stored command keeps its repetitions only if they were shares", async () => {
  const [words, plan] = [["run", "--topology", skewed], await planFor({ topology: skewed })];
  const equal = await planFor({ topology: `${aws}@VA+JP` });
  expect([plan, equal].map((stored) => wordsAsLoaded(words, () => [stored])[2])).toEqual([skewed, `${aws}@VA+JP`]);
});

test("the header has the number of all clients, which grows with the shares", async () => {
  const halves = await simulated({ topology: `${aws}@VA+JP`, clients: "3" });
  const doubled = await simulated({ topology: `${aws}@VA+VA+JP+JP`, clients: "3" });
  expect(doubled.sites.map(({ clients }) => clients)).toEqual([0, 6, 0, 0, 6]);
  expect(header([doubled])).toContain("3 clients per share, 12 clients in total");
  expect(header([halves, doubled])).toContain("6 or 12 clients in total");
});

test.each([
  ...["A*12+B", "A:75+B:25", "A=3", "Ax3"].map((ratio) => [ratio, () => ({ topology: `even-40ms@${ratio}` })]),
  ["A*2 in --sites", () => ({ topology: "even-40ms", sites: "A,B,C@A*2" })],
  ...[["A*3"], [{ A: 3 }], { A: 3 }].map((clients) => [
    JSON.stringify(clients),
    () => ({ topology: file({ clients }) }),
  ]),
])("the refusal of %s says how to give a site more shares", (_, flags) =>
  expect(planFor(flags())).rejects.toThrow(/allowed: .*repeat it once for each share$/),
);
