/** Estimates how long live runs take. A simulation's time depends on its number of requests, which only the run shows. */
import { extraWarmupOf } from "../bench/plan/planned.ts";
import type { Job } from "../bench/run/job.ts";
import { jobsIn, pairedGroups } from "../bench/run/pairing.ts";
import { clusterKeyOf } from "../bench/run/warm-clusters.ts";
import { shortestWarmup } from "../hosts/runtime/coordinator/warm-up-end.ts";
import { second } from "../sdk/core/ids.ts";
import { plural, sum } from "../sdk/core/lists.ts";

/** Starting, checking and stopping a cluster takes about this many seconds on two cores. */
const overhead = { inThreads: 1, inProcesses: 2.5 };
/** This is the overhead and the warm-up of a run in processes that an earlier one has used. */
const inWarmProcesses = 2;

/** Returns the seconds that the live ones of these jobs take on an idle machine. */
export function plannedSeconds(jobs: readonly Job[]): number {
  const live = jobs.filter(({ plan }) => plan.transport !== "sim");
  const { paired = [], alone = [] } = Object.groupBy(live, ({ plan }) => (plan.typed.paired ? "paired" : "alone"));
  // If the memory divides the protocols, the first one runs again beside each part.
  const started = pairedGroups(paired).flat().flatMap(jobsIn);
  const [automatic, warm] = [shortestWarmup(), new Set<string>()];
  return sum(
    [...started, ...alone].map((job) => {
      const { plan, run } = job;
      const key = plan.typed.paired === true ? clusterKeyOf(job) : null;
      // The code of a slowed replica is called less often, so V8 compiles it later.
      const slowness = (plan.replicaCpu ?? 1) < 1 ? 2 : 1;
      if (key !== null && warm.size === warm.add(key).size) return slowness * inWarmProcesses + plan.duration / second;
      const warmup = plan.untilSteady ? Math.min(slowness * automatic, plan.warmup) : plan.warmup;
      const start = plan.transport === "inproc" ? overhead.inThreads : overhead.inProcesses;
      return start + (warmup + extraWarmupOf(plan, run) + plan.duration) / second;
    }),
  );
}

/** A file or a pipe gets no progress line, so a command announces a long wait. Nobody needs to be told of a short one. */
export const isLongWait = (jobs: readonly Job[]): boolean => plannedSeconds(jobs) >= 60;

const roughly = (seconds: number): string =>
  seconds < 95 ? `${10 * Math.max(1, Math.round(seconds / 10))} s` : `${Math.round(seconds / 60)} minutes`;

/** Says how many runs there are, and how long they take. */
export function lengthText(jobs: readonly Job[]): string {
  const { simulated, live } = Object.groupBy(jobs, ({ plan }) => (plan.transport === "sim" ? "simulated" : "live"));
  const virtual = simulated?.reduce((total, { plan }) => total + (plan.warmup + plan.duration) / second, 0) ?? 0;
  return [
    ...(live
      ? [`${plural(live.length, "live run")}, in about ${roughly(plannedSeconds(live))} on an idle machine`]
      : []),
    ...(simulated
      ? [
          `${plural(simulated.length, "simulated run")} with up to ${roughly(virtual)} of virtual time; the real time depends on the number of requests, and the sweep estimates it once it has begun`,
        ]
      : []),
  ].join(", and ");
}
