/** Tells from its plan whether a live comparison will have too few runs to be ranked. */
import { enoughFailures } from "../bench/analysis/elections.ts";
import { farMs } from "../bench/analysis/lead.ts";
import { flagThatRanks, isAboutMachine } from "../bench/analysis/single-runs.ts";
import { isProtocol } from "../bench/plan/draft/system-under-test.ts";
import type { Plan } from "../bench/plan/planned.ts";
import { harnessOptionsIn } from "../bench/plan/state/precedence.ts";
import type { SweepJob } from "../bench/sweep/plan.ts";
import { isFailure } from "../cluster/faults/scenario.ts";
import { nearestMajority } from "../cluster/network/topology.ts";

type Job = Pick<SweepJob, "plan" | "run"> & Partial<Pick<SweepJob, "varied">>;

/** Returns the line that says so, with the flag that would help, or null. */
export function unrankedNotice(jobs: readonly Job[]): string | null {
  const seeds = new Set(jobs.map(({ run }) => run.seed)).size;
  // With one protocol, the answer ranks only settings that are no numbers.
  const compared = jobs.filter(
    ({ plan, varied = {} }) =>
      plan.transport !== "sim" &&
      (plan.protocols.length > 1 || Object.values(varied).some((value) => typeof value === "string")),
  );
  const unranked = compared.find(({ plan }) => Math.max(seeds, plan.repeats) < repeatsToRank(plan));
  if (unranked === undefined) return null;
  const { plan, varied = {} } = unranked;
  const needsMachine = plan.replicaCpu || [...harnessOptionsIn(plan), ...Object.keys(varied)].some(isAboutMachine);
  const flag = flagThatRanks(plan.scenario !== null && plan.protocols.every(isProtocol) && !needsMachine);
  return `paxbench: these live runs will be too few to rank; to rank them, use ${flag}`;
}

/** Between distant sites, the machine's changing speed may not matter. */
function repeatsToRank({ scenario, topology, replicas }: Plan): number {
  if (scenario?.steps.some(({ fault, inWarmup }) => !inWarmup && isFailure(fault))) return enoughFailures;
  return topology?.sites.every((_, site) => nearestMajority(topology, replicas, site) > 1000 * farMs) ? 1 : 2;
}
