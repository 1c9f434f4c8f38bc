/** Gives `rank` runs whose latency depends on the seed in known ways, and checks that its advice does not. */
import { expect, test } from "vitest";
import type { RunFlags } from "../../../../src/bench/plan/state/flags.ts";
import { siteChoiceOf } from "../../../../src/bench/plan/draft/site-choice.ts";
import type { RunResult } from "../../../../src/bench/result/result.ts";
import { checkThresholds, parseThreshold } from "../../../../src/bench/analysis/threshold.ts";
import type { Job } from "../../../../src/bench/run/job.ts";
import { preferred } from "../../../../src/extras/studies/rank/preference.ts";
import { rank } from "../../../../src/extras/studies/rank/rank.ts";
import { plansOf } from "../../../../src/extras/studies/rank/search.ts";
import { rankSummary } from "../../../../src/extras/studies/rank/summary.ts";
import { Goal } from "../../../../src/extras/studies/rank/target.ts";
import { run } from "../../../report/fixture.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";

const template = run(0);

/** Returns the mean latency of a run in ms, or that and its p99. */
type Latency = (job: Job) => number | readonly [mean: number, p99: number];

function resultOf(job: Job, latency: Latency): RunResult {
  const [mean, p99 = 300] = [latency(job)].flat();
  const response = { ...template.latencyMs.response, count: 1000, mean: mean!, p99 };
  const latencyMs = { ...template.latencyMs, response, byOperation: { read: { count: 0 }, write: response } };
  const sites = job.plan.sites.map((site) => ({ site, latencyMs }));
  const result = { ...template, latencyMs, sites, replay: `--seed ${job.run.seed}` } as unknown as RunResult;
  return { ...result, thresholds: checkThresholds(job.plan.thresholds, result) };
}

async function ranked(given: Partial<RunFlags>, latency: Latency, wanted: "best" | "all" = "best", changes = {}) {
  const flags = flagsOf({ sites: "us-east-1,eu-west-1,ap-northeast-1", protocol: ["epaxos", "raft"], ...given });
  const choice = siteChoiceOf(flags);
  const plans = await plansOf(flags, [], choice, ".");
  const simulate = (jobs: readonly Job[], results: Map<number, RunResult>) => {
    for (const job of jobs)
      results.set(job.index, { ...resultOf(job, latency), protocol: job.run.protocol.name, ...changes });
    return Promise.resolve(true);
  };
  const ranking = await rank(plans, ["log"], wanted, simulate, { choice });
  return { ...ranking, ...rankSummary(plans, ranking, Infinity) };
}

/** Each protocol cycles through its values from seed to seed. Raft is slow unless its leader is at the best site. */
const cycling =
  (values: Readonly<Record<string, readonly ReturnType<Latency>[]>>): Latency =>
  ({ plan, run: { protocol, seed } }) =>
    protocol.name === "raft" && plan.typed.leader !== "us-east-1"
      ? 280
      : values[protocol.name]![seed % values[protocol.name]!.length]!;

const seeds = ["1", "6", "11", "16"];
const firstChoices = async (flags: Partial<RunFlags>, latency: Latency) => {
  const all = await Promise.all(seeds.map((seed) => ranked({ ...flags, seed }, latency)));
  return [...new Set(all.map(({ advice }) => /(?:choose|nearest is) (.*?):/.exec(advice[0]!)![1]))];
};

test("a choice with two levels is not advised over a steady one between them", simulation, async () => {
  const latency = cycling({ epaxos: [60, 90], raft: [75] });
  expect(await firstChoices({}, latency)).toEqual(["raft with the leader at us-east-1"]);
  const { advice } = await ranked({ seed: "2" }, latency);
  expect(advice[0]).toContain("The seed decides whether epaxos is faster, at 60.0 to 90.0 ms.");
});

test.each([
  ["replica", 80, true],
  ["replica", 70, false],
  ["network", 80, false],
])(
  "with the limit %s, %d ms against 100 is within the error of the costs: %s",
  simulation,
  async (by, ms, isWithin) => {
    const changes = { costs: { name: "some", offBy: 0.3, micros: { inputs: 1 } }, limit: { by, detail: "" } };
    const { advice } = await ranked({}, cycling({ epaxos: [ms], raft: [100] }), "best", changes);
    expect(advice[0]!.includes("raft may be faster: the difference is within the 30 % error")).toBe(isWithin);
  },
);

test("a lower p99 within the error of the costs is no reason for an alternative", simulation, async () => {
  const latency = cycling({ epaxos: [[50, 300]], raft: [[100, 250]] });
  const changes = { costs: { name: "some", offBy: 0.3, micros: { inputs: 1 } }, limit: { by: "replica", detail: "" } };
  expect((await ranked({}, latency)).advice[1]).toContain("For a lower p99");
  expect((await ranked({}, latency, "best", changes)).advice[1]).not.toContain("For a lower p99");
});

test(
  "choices whose seeds overlap are told apart by their estimates, and a lead with every seed wins",
  simulation,
  async () => {
    expect(await firstChoices({}, cycling({ epaxos: [99, 101], raft: [100] }))).toEqual(["epaxos"]);
    expect(await firstChoices({}, cycling({ epaxos: [101, 102], raft: [100] }))).toEqual([
      expect.stringMatching(/^raft/),
    ]);
    const missed = { threshold: ["response.mean<50ms"] };
    expect(await firstChoices(missed, cycling({ epaxos: [99, 101], raft: [100] }))).toEqual(["epaxos"]);
  },
);

test("names break the last tie, in any order of the protocols", simulation, async () => {
  const latency = cycling({
    epaxos: [
      [99, 200],
      [101, 200],
    ],
    atlas: [100],
  });
  expect(await firstChoices({ protocol: ["epaxos", "atlas"] }, latency)).toEqual(["atlas"]);
});

test("the seed does not order rows that look equal", async () => {
  const { rows } = await ranked({ protocol: ["epaxos", "atlas"] }, cycling({ epaxos: [110.1], atlas: [110.3] }));
  expect(rows.map(({ protocol }) => protocol)).toEqual(["atlas", "epaxos"]);
});

test("a row is the run nearest to the medians, and its command replays that run", async () => {
  const values = [
    [101, 300],
    [98, 300],
    [100, 600],
    [104, 300],
    [97, 300],
  ] as const;
  const { rows } = await ranked({ protocol: ["epaxos"], seed: "5" }, cycling({ epaxos: values }));
  expect(rows).toMatchObject([{ simulated: { mean: 101, p99: 300 }, replay: "--seed 5" }]);
});

test.each([
  [[200], /^For a lower p99/],
  [[200, 200, 290], /^Among the other protocols/],
])("a lower p99 is advised only if it is clearly lower with every seed: %j", simulation, async (p99s, second) => {
  const { advice } = await ranked({}, cycling({ epaxos: [80], raft: p99s.map((p99) => [100, p99] as const) }));
  expect(advice[1]).toMatch(second);
});

test("a target that one seed misses is missed, also after the loss of a region", simulation, async () => {
  const flags = { protocol: ["epaxos"], threshold: ["response.mean<100ms"] };
  const unlucky = cycling({ epaxos: [80, 80, 80, 120, 80] });
  expect((await ranked(flags, unlucky)).advice).toEqual([expect.stringMatching(/^No row meets .*: 120 ms for/)]);
  const { advice } = await ranked(flags, (job) => (job.plan.scenario ? unlucky(job) : 80));
  expect(advice[0]).toMatch(/the target is missed: 120 ms for/);
});

test("of equal losses, the region with the first name is the worst", simulation, async () => {
  for (const seed of seeds) {
    const latency: Latency = ({ index }) => 100 + ((Math.floor(index / 5) * Number(seed)) % 7) / 10;
    const { advice } = await ranked({ protocol: ["raft"], seed }, latency);
    expect(advice[0]).toContain("to lose is ap-northeast-1: the remaining");
  }
});

test("only contenders get five seeds, and one unlucky seed does not rule a choice out", async () => {
  const counts = new Map<unknown, number>();
  const { advice } = await ranked(
    { protocol: ["raft"] },
    ({ plan: { scenario, typed }, run: { seed } }) => {
      if (!scenario) counts.set(typed.leader, Math.max(seed, counts.get(typed.leader) ?? 0));
      return typed.leader === "ap-northeast-1" ? 280 : typed.leader === "eu-west-1" ? 165 : seed === 1 ? 170 : 145;
    },
    "all",
  );
  expect(Object.fromEntries(counts)).toEqual({ "us-east-1": 5, "eu-west-1": 5, "ap-northeast-1": 1 });
  expect(advice[0]).toContain("leader at us-east-1: 145 ms");
});

test("a protocol's choices are sifted with one seed, and its best gets five even if it is far behind", async () => {
  const jobs = [];
  const atSite = { "us-east-1": 290, "eu-west-1": 270, "ap-northeast-1": 280 };
  await ranked({}, (job) => {
    if (job.run.protocol.name !== "raft") return 80;
    if (!job.plan.scenario) jobs.push(`${job.plan.typed.leader} ${job.run.seed}`);
    return atSite[job.plan.typed.leader];
  });
  expect(jobs.toSorted((a, b) => a.localeCompare(b))).toEqual([
    "ap-northeast-1 1",
    ...[1, 2, 3, 4, 5].map((seed) => `eu-west-1 ${seed}`),
    "us-east-1 1",
  ]);
});

test(
  "a row that has missed the target gets more seeds only if it is the best of its protocol",
  simulation,
  async () => {
    const flags = flagsOf({ topology: "epaxos5-aws-2020", protocol: ["epaxos"], threshold: ["response.mean<150ms"] });
    const choice = siteChoiceOf(flags);
    const sizes = [];
    const simulate = (jobs, results) => {
      for (const job of jobs) {
        const result = resultOf(job, () => 100 * job.plan.replicas);
        results.set(job.index, result);
        if (!job.plan.scenario && job.run.seed === 5) sizes.push(job.plan.replicas);
      }
      return Promise.resolve(true);
    };
    const { rows } = await rank(await plansOf(flags, [3, 5], choice, "."), ["log"], "best", simulate, { choice });
    expect(rows.at(-1)).toMatchObject({ placement: { length: 5 }, target: "missed" });
    expect(new Set(sizes)).toEqual(new Set([3]));
  },
);

test("the closed forms break a tie before the names do", () => {
  const tie = { target: "met", targetAfterLoss: "met", miss: 0, score: 1, afterLoss: 2, failures: 1, mean: 1 } as const;
  const choices = [4, 3].map((inTheory, order) => ({ ...tie, inTheory, order }));
  expect(preferred(choices, (one) => one)).toBe(choices[1]);
});

test.each([
  [[90, 99], "met"],
  [[99, 99], "open"],
  [[90, 101], "open"],
  [[90, 110], "missed"],
])("with means of %j ms and an error of 5 ms, a bound of 100 ms is %s", (means, verdict) => {
  const runs = means.map((mean) =>
    run(0, {
      latencyMs: { ...template.latencyMs, response: { ...template.latencyMs.response, mean } },
      sampling: { mean: [mean - 5, mean + 5], p50: [0, null], p99: [0, null] },
    }),
  );
  expect(new Goal("mean", [parseThreshold("response.mean<100ms")]).verdictOn(runs)).toBe(verdict);
});
