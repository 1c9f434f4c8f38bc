/** Estimates the size of a sweep's files before it runs, because each is written and read as one string. */
import { timelineWindow } from "../../cluster/measure/recorder.ts";
import { inputLimits } from "../../sdk/core/limits.ts";
import { sum } from "../../sdk/core/lists.ts";
import type { Plan } from "../plan/planned.ts";
import type { SweepPlan } from "./plan.ts";

/** New runs may take half of what can be read. The rest is for what no plan shows, such as elections and warnings. */
export const plannedBytes = inputLimits.result / 2;

/** Returns about how many bytes of a large `result.json` a run takes. */
const bytesOfRun = (plan: Plan): number => {
  const { sites, replicas, spares, duration, partitioning, topology, scenario, typed } = plan;
  const groups = (partitioning?.splits.length ?? 0) + 1;
  const nodes = (replicas + spares) * (partitioning?.spread ? groups : 1);
  const timeline = 5 * (duration / timelineWindow);
  return (
    6000 +
    timeline +
    // Each site has a count and a latency for each window.
    (scenario ? 2 * timeline * sites.length : 0) +
    Math.max(sites.length, nodes / 2) * (typed.explain ? 3000 : 1200) +
    (partitioning ? groups * (600 + timeline) : 0) +
    (topology?.mbps ? 45 * nodes * replicas : 0)
  );
};

const runsAt = ({ protocols, repeats }: Plan): number => protocols.length * repeats;

/** Returns why the sweep would exceed `maxBytes`, or null if it fits. All shards count, because they are merged. */
export const excessOf = ({ points, rounds = [] }: SweepPlan, maxBytes: number): string | null => {
  const plans = [...points, ...rounds.flat()].map(({ plan }) => plan);
  const runs = sum(plans.map(runsAt));
  const ofResult = sum(plans.map((plan) => runsAt(plan) * bytesOfRun(plan)));
  // In sweep.json, each point has its own copy of the topology and the scenario.
  const ofPlan = sum(plans.map((plan) => JSON.stringify(plan).length));
  const allowed = Math.floor((runs * maxBytes) / Math.max(ofResult, ofPlan));
  return runs > allowed
    ? `the sweep has ${runs} runs in all, too many for one result; allowed with these sites and this duration: ${allowed}`
    : null;
};
