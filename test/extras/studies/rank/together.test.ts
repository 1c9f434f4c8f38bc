/** Gives `rank` runs with known distributions, and checks what it concludes from all seeds together. */
import { expect, test } from "vitest";
import { siteChoiceOf } from "../../../../src/bench/plan/draft/site-choice.ts";
import { extremesOf, samplingOf } from "../../../../src/bench/result/sampling.ts";
import { checkThresholds } from "../../../../src/bench/analysis/threshold.ts";
import { createHistogram } from "../../../../src/cluster/measure/histograms.ts";
import { merged, summarize } from "../../../../src/cluster/measure/latency.ts";
import { rank } from "../../../../src/extras/studies/rank/rank.ts";
import { plansOf } from "../../../../src/extras/studies/rank/search.ts";
import { rankSummary } from "../../../../src/extras/studies/rank/summary.ts";
import { together, withSamples } from "../../../../src/extras/studies/rank/together.ts";
import { run } from "../../../report/fixture.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";

const template = run(0);

function figuresOf(histogram) {
  const response = summarize(histogram);
  const latencyMs = { ...template.latencyMs, response, byOperation: { read: { count: 0 }, write: response } };
  return { latencyMs, sampling: samplingOf(histogram), throughputOpsPerSec: 100 };
}

/** `counts` maps a latency in ms to the requests of each site that take it. */
function resultOf(plan, counts) {
  const histogram = createHistogram();
  for (const [ms, count] of Object.entries(counts)) if (count > 0) histogram.recordValueWithCount(1000 * ms, count);
  const all = merged(plan.sites.map(() => histogram));
  const result = {
    ...template,
    ...figuresOf(all),
    durationMs: (plan.doubt?.usual ?? plan.duration) / 1000,
    sites: plan.sites.map((site) => ({ site, ...figuresOf(histogram) })),
  };
  const recorder = { latencies: (_, site) => (site === undefined ? all : histogram) };
  const thresholds = checkThresholds(plan.thresholds, result);
  return withSamples({ ...result, thresholds }, plan, { recorder, measured: plan.duration });
}

async function ranked(given, countsOf, kinds = ["log"]) {
  const flags = flagsOf({ sites: "us-east-1,eu-west-1,ap-northeast-1", protocol: ["epaxos"], ...given });
  const choice = siteChoiceOf(flags);
  const plans = await plansOf(flags, [], choice, ".");
  const jobs = [];
  const simulate = (more, results) => {
    for (const { index, plan, run: one } of more) {
      const job = { protocol: one.protocol.name, lost: plan.scenario?.name.split("@")[1], nth: one.seed - 1, plan };
      jobs.push(job);
      results.set(index, resultOf(plan, countsOf(job)));
    }
    return Promise.resolve(true);
  };
  const ranking = await rank(plans, kinds, "best", simulate, { by: "p99", choice, fitsLength: true });
  return { ...ranking, ...rankSummary(plans, ranking, Infinity), jobs };
}

/** Returns a thousand requests, of which ten may be slow without moving the p99. */
const withSlow = (slow, usual = 100) => ({ [usual]: 1000 - slow, 300: slow });
const target = { threshold: ["worstSite.response.p99<200ms"] };

test.each([
  [[6, 6, 6, 6, 6], "met", 100],
  [[9, 9, 9, 9, 9], "open", 100],
  [[2, 2, 12, 2, 2], "open", 100],
  [[12, 12, 12, 12, 8], "open", 300],
  [[14, 14, 14, 14, 14], "missed", 300],
  [[0, 0, 20, 0, 0], "missed", 300],
])("with %j slow requests of a thousand, a bound on the p99 is %s, at %i ms", simulation, async (slow, verdict, ms) => {
  const figures = [{ measured: expect.closeTo(ms, 0) }];
  const { rows, jobs } = await ranked(target, ({ nth }) => withSlow(slow[nth]));
  expect(rows).toMatchObject([{ target: verdict, thresholds: figures, worstLoss: { target: verdict } }]);
  expect(rows[0].worstLoss.decidedBy?.thresholds ?? []).toMatchObject(verdict === "met" ? [] : figures);
  // The choice and each of its three losses run once with each seed.
  expect(jobs).toHaveLength(4 * 5);
});

test.each([
  [12, "atlas"],
  [30, "epaxos"],
])("if one seed of Atlas has %i slow requests of a thousand, the advice is %s", simulation, async (slow, advised) => {
  const { rows, advice } = await ranked({ protocol: ["atlas", "epaxos"] }, ({ protocol, nth, lost }) =>
    protocol === "epaxos" ? withSlow(0, 120) : withSlow(nth === 2 && !lost ? slow : 2),
  );
  expect(advice[0]).toContain(`choose ${advised}:`);
  expect(rows[0].atMost === undefined).toBe(advised === "atlas");
});

test.each([
  [11, "us-east-1"],
  [20, "ap-northeast-1"],
])(
  "with %i slow requests after one loss and a higher mean after another, %s is the worst",
  simulation,
  async (slow, worst) => {
    const after = { "ap-northeast-1": withSlow(slow), "us-east-1": { 100: 500, 150: 500 } };
    const { rows } = await ranked({}, ({ lost }) => ({
      ...(after[lost] ?? withSlow(0)),
      150: lost === "us-east-1" ? 500 : 2,
    }));
    expect(rows[0].worstLoss.region).toBe(worst);
  },
);

/** Counts the runs of each protocol after a loss that may go on for the target. */
const goingOn = async (countsOf) => {
  const { jobs } = await ranked({ ...target, protocol: ["atlas", "epaxos"] }, countsOf);
  const some = jobs.filter(({ plan, lost }) => lost && plan.doubt.thresholds.length > 0);
  for (const { plan, lost } of some) expect(plan.doubt.sites).not.toContain(lost);
  return Object.fromEntries(
    Array.from(
      Map.groupBy(some, ({ protocol }) => protocol),
      ([name, own]) => [name, own.length],
    ),
  );
};

// A loss costs what the closed form expects, so the two protocols stay in one line.
const alike = ({ lost }) => withSlow(0, lost ? 136 : 100);

test("only the runs that can change the advice go on while the target is in doubt", simulation, async () => {
  expect(await goingOn(alike)).toEqual({ atlas: 15 });
  const missed = (job) => (job.protocol === "atlas" && job.lost === "us-east-1" ? withSlow(50) : alike(job));
  expect(await goingOn(missed)).toEqual({ atlas: 3, epaxos: 15 });
});

test("a protocol's best choice gets all seeds although its first leaves the target open", simulation, async () => {
  const { rows, jobs } = await ranked(
    { protocol: ["epaxos", "raft"], threshold: ["worstSite.response.p99<299ms"] },
    ({ protocol, plan }) =>
      protocol === "epaxos" ? withSlow(0) : plan.typed.leader === "us-east-1" ? withSlow(6, 216) : withSlow(0, 270),
  );
  expect(rows[1]).toMatchObject({ protocol: "raft", leader: "us-east-1", target: "met" });
  const most = (protocol) => jobs.find((job) => job.protocol === protocol && job.nth === 4).plan.doubt.replies[1];
  expect([most("epaxos"), most("raft")]).toEqual([3000, 1500].map((count) => expect.closeTo(count)));
});

test("of the losses that miss the target alike, the advice names the worst", async () => {
  const after = { "ap-northeast-1": { 100: 900, 214: 100 }, "us-east-1": { 150: 900, 213: 100 } };
  const { advice } = await ranked(target, ({ lost }) => after[lost] ?? withSlow(0));
  expect(advice[0]).toMatch(/to lose is us-east-1: .* Without us-east-1, the target is missed: 213 ms/);
});

const usualFor = async (bound) =>
  (await ranked({ threshold: [bound] }, () => ({ 100: 2000 }))).jobs[0].plan.doubt.usual;

test("a bound on a metric without a sampling error gets the most samples from the start", simulation, async () => {
  expect((await usualFor("response.max<1s")) / (await usualFor("response.p99<1s"))).toBeCloseTo(3, 2);
});

test("a first run that is far slower than its closed form is replaced, and all seeds get a fitting warm-up", async () => {
  const { jobs } = await ranked({}, ({ plan }) => ({ 2000: Math.round((10 * plan.doubt.usual) / 2_000_000) }));
  const [first, ...others] = jobs.filter(({ lost }) => !lost);
  expect(first.plan.warmup).toBeLessThan(2_000_000);
  expect(others.map(({ nth }) => nth)).toEqual([0, 1, 2, 3, 4]);
  for (const { plan } of others) expect(plan.warmup).toBeGreaterThan(5 * 2_000_000);
});

test("among fast reads, a run may go on until the few writes have their samples too", async () => {
  const { jobs } = await ranked({ protocol: ["craq"], set: ["reads=0.9"] }, () => ({ 20: 5000 }), ["lease"]);
  expect(jobs[0].plan.doubt.replies[1]).toBeGreaterThan(3 * 1500);
});

test("more seeds do not narrow the bounds of a throughput whose window may miss a wave of replies", async () => {
  const [plan] = await plansOf(flagsOf({ sites: "us-east-1,eu-west-1,ap-northeast-1" }), [], undefined, ".");
  const one = resultOf(plan, { 100: 100 });
  const [alone, joined] = [one, together([one, one, one])].map((each) => extremesOf(each)[0].throughputOpsPerSec);
  expect(alone).toBeLessThan(one.throughputOpsPerSec);
  expect(joined).toBeCloseTo(alone, 6);
});

const errorOfMean = ({ latencyMs, sampling }) => latencyMs.response.mean - sampling.mean[0];

test("under packet loss, more seeds narrow the bounds of the mean, because their times add up", async () => {
  const flags = flagsOf({ sites: "us-east-1,eu-west-1,ap-northeast-1", set: ["packetLoss=0.01"] });
  const [plan] = await plansOf(flags, [], undefined, ".");
  const one = resultOf({ ...plan, duration: 10_000_000 }, { 100: 5000, 300: 5000 });
  expect(errorOfMean(together([one, one, one, one])) / errorOfMean(together([one, one]))).toBeCloseTo(Math.SQRT1_2, 2);
});
