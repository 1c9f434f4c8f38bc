/** Fits the length of a simulation to its latencies, so that it has enough samples and its cost does not depend on them. */
import { millisecond } from "../../../sdk/core/ids.ts";
import { whileInDoubt } from "../../../bench/plan/draft/enough.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { hasSamplingBounds, metricNamed } from "../../../bench/result/metric.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { type Candidate, sitesOf } from "./candidates.ts";
import { constants } from "./constants.ts";
import type { Latency } from "./row.ts";
import type { Goal } from "./target.ts";
import { harnessName, harnessOptionsIn } from "../../../bench/plan/state/precedence.ts";

const { rounds, largestRatio, shortestMs, shortestInFailoverMs } = constants;

/**
 * After the loss of a region, the new leader may be at a site that was slow before. A write there may take only the round trip
 * to the nearest replica, and a read no time at all.
 */
function fastestAfterLoss({ topology, replicas, readBy, workload }: Plan): number {
  const trips = topology!.rttMs.slice(0, replicas).flatMap((row, from) => row.slice(0, from));
  const localShare = readBy === "log" ? 0 : Number(workload.options["reads"] ?? 1);
  return (1 - localShare) * Math.min(...trips) || shortestMs;
}

const needsTail = (goal: Goal): boolean => goal.by === "p99" || goal.hasTarget;

/** Returns how many requests each client at the slowest site should complete: usually, and at most for a figure in doubt. */
function roundsFor({ clientsPerSite }: Plan, goal: Goal): readonly [usual: number, most: number] {
  const { usual, most } = needsTail(goal) ? constants.tailSamples : constants.samples;
  // A run cannot tell when it has had enough requests for a metric whose error is unknown.
  const isBlind = goal.thresholds.some(({ metric }) => !hasSamplingBounds(metricNamed(metric)));
  const atMost = Math.max(rounds, constants.samples.most / clientsPerSite) * (most / constants.samples.most);
  return [isBlind ? atMost : Math.max(rounds, usual / clientsPerSite), atMost];
}

/**
 * What a run can decide. Each goes on while a figure of its `row` is in doubt. The others also go on while the `target` is, and
 * the figures of the likely `advice` may take more samples, because the user relies on those.
 */
export type Stake = "row" | "target" | "advice";

/** Returns the plan of a run that has the usual length for these latencies. It changes only flags of `run`, so the replay repeats it. */
export function withLengthFor(candidate: Candidate, latency: Latency, goal: Goal, stake: Stake): Plan {
  const [usual, most] = roundsFor(candidate.plan, goal);
  const plan = withRounds(candidate.plan, latency, usual);
  const thresholds = stake === "row" ? [] : goal.thresholds;
  const factor = (thresholds.length > 0 ? constants.longer : constants.slower) * (most / usual);
  const duration = Math.ceil((factor * plan.duration) / millisecond) * millisecond;
  const clients = plan.clientsPerSite;
  // A round may be long enough for several requests of each client.
  const perRound = (clients * roundOf(latency, plan.harness.think)) / (slowestIn(latency) + plan.harness.think);
  const longer = whileInDoubt(
    { ...plan, duration, typed: { ...plan.typed, duration: `${duration / millisecond}ms` } },
    {
      usual: plan.duration,
      measure: "siteMean.mean",
      // Every row shows a p99, but a loss does so only if the goal is about the tail.
      others: candidate.region === undefined || needsTail(goal) ? ["worstSite.response.p99"] : [],
      thresholds,
      sites: sitesOf(candidate),
      replies: [
        constants.enoughSamples * usual * clients,
        (stake === "advice" ? constants.forAdvice : 1) * most * perRound,
      ],
      seeds: constants.seeds,
    },
  );
  return longer.doubt ? longer : plan;
}

/** Returns true if a run was so much slower than the latencies of its plan that the plan does not fit it. */
export function isMisfit(candidate: Candidate, plan: Plan, run: RunResult, goal: Goal): boolean {
  // Behind a full network card, the samples of a slow site would cost gigabytes of values at the others.
  if (run.violations.length > 0 || (run.cards && run.limit?.by === "network")) return false;
  const lengths = (run.durationMs * millisecond) / (plan.doubt?.usual ?? plan.duration);
  const fewest = (lengths * roundsFor(plan, goal)[0] * plan.clientsPerSite) / constants.slower;
  return run.sites.some(
    ({ site, latencyMs }) => sitesOf(candidate).includes(site) && latencyMs.response.count < fewest,
  );
}

/** Returns a plan for a command that states its length, and must therefore have the most samples. */
export const withFixedLength = ({ plan, choice }: Candidate, goal: Goal): Plan =>
  withRounds(plan, choice.theory, roundsFor(plan, goal)[1]);

const slowestIn = ({ bySite }: Latency): number => Math.max(shortestMs, ...Object.values(bySite));

/** Among fast reads, the few writes make up the mean and the tail, so they need samples of their own. */
const roundOf = (latency: Latency, think: number): number =>
  Math.max(slowestIn(latency) + think, (latency.write ?? 0) / 2);

function withRounds(plan: Plan, latency: Latency, count: number): Plan {
  const { bySite, write } = latency;
  const means = Object.values(bySite).map((ms) => Math.max(shortestMs, ms));
  const slowest = slowestIn(latency);
  const fastest = Math.min(...means, plan.scenario ? fastestAfterLoss(plan) : Infinity);
  const hasOwnPause = harnessOptionsIn(plan).includes("think");
  const cycle = Math.max(slowest / largestRatio, (write ?? 0) / 100, plan.scenario ? shortestInFailoverMs : 0);
  // A pause would decide a bound on throughput or on a count.
  const needsLoad = plan.thresholds.some(({ metric }) => metricNamed(metric).unit !== "ms");
  const pause = hasOwnPause || needsLoad ? 0 : Math.min(60_000, Math.max(0, Math.round(cycle - fastest)));
  const think = pause || plan.harness.think;
  const duration = Math.ceil(1.1 * count * roundOf(latency, think));
  // Even a read that takes no time needs a leader and its lease first, and the clients start within 100 ms.
  const warmup = Math.ceil(6 * Math.max(slowest, ...plan.topology!.rttMs.slice(0, plan.replicas).flat(), 25));
  const set = pause === 0 ? plan.typed.set : [...plan.typed.set, `${harnessName}.think=${pause}ms`];
  return {
    ...plan,
    typed: { ...plan.typed, duration: `${duration}ms`, warmup: `${warmup}ms`, set },
    harness: { ...plan.harness, think },
    duration: duration * millisecond,
    warmup: warmup * millisecond,
  };
}
