/** Fits the length of a simulation to its latencies, so that it has enough samples and its cost does not depend on them. */
import { millisecond } from "../../../sdk/core/ids.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import type { Latency } from "./row.ts";

/** The slowest site should complete this many requests, and each of its clients this many. */
export const samples = 500;
const rounds = 20;
/** No site completes more than about this many times as many requests as the slowest. */
const largestRatio = 12;
/** A simulated request takes at least the first of these times. A failover takes seconds, which the second keeps cheap. */
const [shortestMs, shortestInFailoverMs] = [0.1, 5];

/** It changes only flags of `run`, so the replay repeats it. */
export function withLengthFor(plan: Plan, { bySite }: Latency, share = 1): Plan {
  const means = Object.values(bySite).map((ms) => Math.max(shortestMs, ms));
  const [fastest, slowest] = [Math.min(...means), Math.max(...means)];
  const hasOwnPause = plan.typed.set.some((setting) => /^\s*(?:\w+\.)?think\s*=/.test(setting));
  const cycle = Math.max(slowest / largestRatio, plan.scenario ? shortestInFailoverMs : 0);
  const pause = hasOwnPause ? 0 : Math.min(60_000, Math.max(0, Math.round(cycle - fastest)));
  const think = pause || plan.harness.think;
  const duration = Math.ceil(1.1 * share * Math.max(rounds, samples / plan.clientsPerSite) * (slowest + think));
  // Even a read that takes no time needs a leader and its lease first.
  const warmup = Math.ceil(6 * Math.max(slowest, ...plan.topology!.rttMs.slice(0, plan.replicas).flat(), 10));
  const set = pause === 0 ? plan.typed.set : [...plan.typed.set, `think=${pause}ms`];
  return {
    ...plan,
    typed: { ...plan.typed, duration: `${duration}ms`, warmup: `${warmup}ms`, set },
    harness: { ...plan.harness, think },
    duration: duration * millisecond,
    warmup: warmup * millisecond,
  };
}
