/** Tells a cluster that was measured with replicas down from one whose failover was measured. */
import { harnessOptionOf } from "../result/harness-option.ts";
import { byChance } from "../result/interval.ts";
import type { Faults, RunResult } from "../result/result.ts";

type Observed = Omit<RunResult, "warnings" | "thresholds">;

type Event = Faults["events"][number];

const isCrashInWarmup = ({ fault, inWarmup }: Event): boolean => inWarmup === true && fault.type === "crash";

export const hadCrashInWarmup = ({ faults }: Pick<RunResult, "faults">): boolean =>
  faults?.events.some(isCrashInWarmup) === true;

/** Returns the events other than crashes in the warm-up. If only those came before it, a heal changes nothing. */
export function disturbancesOf({ faults }: Pick<RunResult, "faults">): readonly Event[] {
  const { events = [] } = faults ?? {};
  if (!events.some(isCrashInWarmup)) return events;
  const others = events.filter((event) => !isCrashInWarmup(event));
  return others.every(({ fault }) => fault.type === "heal") ? [] : others;
}

/** Returns what shows that the failover after a crash in the warm-up reached into the measured window, or null. */
export function signOfFailover(run: Observed): string | null {
  const { warmupMs, completed, openLoop, latencyMs, leaders, partitions = [] } = run;
  if (!hadCrashInWarmup(run) || completed === 0) return null;
  if (warmupMs === 0) return "there was no warm-up";
  const nextStepMs = Math.min(...disturbancesOf(run).flatMap(({ atMs, inWarmup }) => (inWarmup ? [] : atMs)));
  const elected = leaders ?? partitions.flatMap((partition) => partition.leaders);
  // Leaders may follow a load that moves.
  if (!harnessOptionOf(run, "shift") && elected.some(({ atMs }) => atMs > 0 && atMs < nextStepMs))
    return "a leader was elected only after the warm-up";
  // A later step can hold requests up too.
  if (nextStepMs === Infinity && latencyMs.response.max >= warmupMs) return "a request took longer than the warm-up";
  const hasBacklog = openLoop !== null && completed > 1.05 * openLoop.arrived + byChance(openLoop.arrived, 3);
  return hasBacklog ? "the cluster was still answering a backlog" : null;
}

/** Returns whether crashes in the warm-up were all of a run's steps, and the cluster had got over them in time. */
export const isDegraded = (run: Observed): boolean =>
  (run.faults?.events.length ?? 0) > 0 &&
  disturbancesOf(run).length === 0 &&
  run.completed > 0 &&
  signOfFailover(run) === null;

/** Returns whether no scenario explains elections, timeouts or changes of throughput in the measured window. */
export const isUndisturbed = (run: Observed): boolean => !run.faults || isDegraded(run);

export const hadFaults = (run: Observed): boolean =>
  (run.faults?.events.length ?? 0) > 0 && (!isDegraded(run) || strandsClients(run));

/** Clients that stay with their replica never adapt to its crash, so they go unserved at any load. */
export const strandsClients = ({ faults, options, sites }: Pick<RunResult, "faults" | "options" | "sites">): boolean =>
  options["ask"] === "own" &&
  (faults?.injected.crash ?? 0) > 0 &&
  sites.some((site) => site.throughputOpsPerSec === 0 && site.clients !== 0);
