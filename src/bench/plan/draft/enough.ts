/** Says when a simulation may end before its duration. Otherwise it would spend minutes on figures that it knows already. */
import { millisecond } from "../../../sdk/core/ids.ts";
import { hasSamplingBounds, metricNamed } from "../../result/metric.ts";
import { duration } from "../state/flag-values.ts";
import type { RunFlags } from "../state/flags.ts";
import type { Doubt, Plan } from "../planned.ts";

const measure = { requests: 200_000, rounds: 100 };
/** This is the same fraction of the measurement as with the default times. */
const warmUp = { requests: measure.requests / 5, rounds: measure.rounds / 5 };

/** Adds `Plan.enough`. The steps of a scenario and the turns of `shift` come at fixed times, so those need the whole duration. */
export const withEnoughRequests = (plan: Plan): Plan => {
  const { transport, typed, scenario, harness } = plan;
  if (transport !== "sim" || !typed.unstated?.includes("duration")) return plan;
  if ((scenario?.steps.length ?? 0) > 0 || harness.shift > 0) return plan;
  return { ...plan, enough: { measure, ...(typed.unstated.includes("warmup") && { "warm-up": warmUp }) } };
};

/** Makes the duration an upper bound, unless the run needs all of it or cannot estimate the error of the measure. */
export const whileInDoubt = (plan: Plan, doubt: Doubt): Plan => {
  const { transport, scenario, harness } = plan;
  const isTimed = harness.shift > 0 || scenario?.steps.some(({ inWarmup }) => !inWarmup) === true;
  const isEstimated = hasSamplingBounds(metricNamed(doubt.measure.replace(/^siteMean/, "response")));
  return transport === "sim" && doubt.usual < plan.duration && !isTimed && isEstimated ? { ...plan, doubt } : plan;
};

/**
 * Makes the duration of a point with `longer` an upper bound. `usual` are its flags without that. If the plan names no
 * measure, the answer ranks by throughput where work takes time and clients wait for replies, and otherwise by latency.
 */
export const longerWhileInDoubt = (plan: Plan, usual: RunFlags, named: string | undefined): Plan => {
  const { enough } = withEnoughRequests({ ...plan, typed: usual });
  return whileInDoubt(plan, {
    usual: duration("--duration", usual.duration, millisecond),
    ...(enough && { enough: enough.measure }),
    measure: named ?? (plan.costs && !plan.openLoop ? "throughput" : "siteMean.mean"),
  });
};
