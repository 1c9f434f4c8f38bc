import { join } from "node:path";
import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import type { RunFlags } from "../../../../src/bench/plan/flags.ts";
import { planOf } from "../../../../src/bench/plan/plan.ts";
import { siteChoiceOf } from "../../../../src/bench/plan/topology.ts";
import { placementCount } from "../../../../src/extras/studies/rank/placements.ts";
import { rank } from "../../../../src/extras/studies/rank/rank.ts";
import { rankSummary } from "../../../../src/extras/studies/rank/summary.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";
import { folderWith } from "../../../support/saved.ts";
import { simulatedResult } from "../../../support/simulated-result.ts";
import { sampled, wide } from "../../../support/wide.ts";

const simulate = async (jobs, results) => {
  for (const { index, plan } of jobs) results.set(index, await simulatedResult(plan));
  return true;
};

const ranked = async (given: Partial<RunFlags>, by: "mean" | "p99" = "mean") => {
  const flags = flagsOf({ conflict: "0", ...given });
  const choice = siteChoiceOf(flags);
  const plan = await planOf({ ...flags, ...choice?.flags }, ".");
  const search = given.replicas === undefined ? undefined : choice;
  const ranking = await rank(plan, ["log"], "best", simulate, { by, search, fitsLength: true });
  return { ...ranking, ...rankSummary(plan, ranking, Infinity) };
};

const fileOf = (rttMs: number[][]) => {
  const sites = rttMs.map((_, site) => "ABCDEF"[site]);
  return join(folderWith({ "sites.json": JSON.stringify({ name: "sites", sites, rttMs }) }), "sites.json");
};
const onLine = (...places: number[]) => fileOf(places.map((a) => places.map((b) => Math.abs(a - b))));

test.each([1, 2])("no placement and leader beats the chosen one, with seed %i", wide, async (seed) => {
  const [random, sites] = [createRandom(seed, "places"), ["A", "B", "C", "D", "E", "F"]];
  const places = sites.map(() => [random.below(200), random.below(200)] as const);
  const topology = fileOf(places.map(([x, y]) => places.map(([u, v]) => Math.hypot(x - u, y - v))));
  const triples = sites.flatMap((a, i) =>
    sites.slice(i + 1).flatMap((b, j) => sites.slice(i + j + 2).map((c) => [a, b, c])),
  );
  const best = { mean: Infinity, p99: Infinity };
  for (const triple of triples)
    for (const leader of triple) {
      const flags = {
        topology: `${topology}@${sites.join("+")}`,
        sites: triple.join(),
        leader,
        clients: "1",
        duration: "2s",
      };
      const all = (await simulatedResult(await planOf(flagsOf(flags), "."))).sites.map(
        ({ latencyMs }) => latencyMs.response,
      );
      best.mean = Math.min(best.mean, all.reduce((sum, { mean }) => sum + mean, 0) / 6);
      best.p99 = Math.min(best.p99, Math.max(...all.map(({ p99 }) => p99)));
    }
  for (const by of ["mean", "p99"] as const)
    expect((await ranked({ topology, replicas: "3" }, by)).rows[0]!.simulated![by] / best[by]).toBeCloseTo(1, 2);
});

const within = (bound: string) =>
  ranked({
    topology: onLine(0, 20, 40, 160, 180, 340),
    replicas: "3",
    threshold: [`worstSite.response.p99<${bound}`],
  });

test("a target leads to a placement with a higher mean, or else to the nearest one", simulation, async () => {
  expect((await within("210ms")).advice[0]).toMatch(/within the target, choose raft in .* leader at [DE]/);
  expect((await within("150ms")).advice).toEqual([expect.stringMatching(/^No row meets the target.*: 200 ms for/)]);
});

test("losing the leader's region counts the worst successor, and losing a majority stops", simulation, async () => {
  const topology = onLine(0, 10, 100);
  const [best] = (await ranked({ topology })).rows;
  expect(best).toMatchObject({ leader: "B", worstLoss: { region: "B", simulated: { mean: expect.closeTo(150, 0) } } });
  expect((await ranked({ topology, sites: "A,A,C" })).advice[0]).toMatch(/to lose is A: the cluster stops/);
});

test("a search also advises the best placement that survives the loss of a region", simulation, async () => {
  const { advice } = await ranked({ topology: onLine(0, 30, 100), sites: "A,A,B,B,C", replicas: "3" });
  expect(advice[1]).toMatch(/^To survive the loss of any region, choose raft in A, B and C/);
});

test("among equals, the advice names the protocol that tolerates more failures", simulation, async () => {
  const { advice } = await ranked({ topology: "epaxos5-aws-2020", protocol: ["atlas", "epaxos"] });
  expect(advice[0]).toMatch(/choose epaxos: .* tolerating 2 failures/);
});

sampled(test, [[[0, 0.2, 0.4]], [[0, 0.2, 100]], [[0, 150, 300]]])(
  "sites at %j all get a bounded number of samples",
  simulation,
  async (places) => {
    const [run] = (await ranked({ topology: onLine(...places) })).results;
    for (const { latencyMs } of run!.sites) {
      expect(latencyMs.response.count).toBeGreaterThanOrEqual(400);
      expect(latencyMs.response.count).toBeLessThan(10_000);
    }
  },
);

test("placements are counted without listing them, and too many are refused", async () => {
  expect(placementCount(["a", "a", "b", "b", "c"], 3)).toBe(5);
  const search = ranked({ topology: "fantoch-gcp-20", replicas: "9", protocol: ["all"] });
  await expect(search).rejects.toThrow(/167,960 placements among 20 sites; allowed/);
});

test("the replicas of a region are as near as in lan, and a scenario's steps reach them all", async () => {
  const steps =
    "[{ at: 1s, crash: A }, { at: 1s, restart: 0 }, { at: 2s, partition: [[A], [C]] }, { at: 3s, cut: [C, A] }]";
  const scenario = join(folderWith({ "steps.yaml": `name: steps\nsteps: ${steps}` }), "steps.yaml");
  const plan = await planOf(flagsOf({ topology: onLine(0, 10, 100), sites: "A,C,a", scenario }), ".");
  expect(plan.sites).toEqual(["A", "C", "A#2"]);
  expect(plan.topology!.rttMs[2]).toEqual([0.427, 100, 0]);
  expect(plan.scenario!.steps.map(({ fault }) => JSON.stringify(Object.values(fault)))).toEqual([
    '["crash",0]',
    '["crash",2]',
    '["restart",0]',
    '["partition",[[0,2],[1]]]',
    '["cut",1,0]',
    '["cut",1,2]',
  ]);
});
