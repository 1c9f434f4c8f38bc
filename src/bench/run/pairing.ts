/** Divides the jobs of a paired experiment into the groups that are up at the same time. */
import { usableMemory } from "../../hosts/runtime/coordinator/machine.ts";
import { createRandom, shuffled } from "../../sdk/core/random.ts";
import { generatorsOf } from "../plan/check/generators.ts";
import { memoryOf, valueBytesOf } from "../plan/check/memory.ts";
import type { Job } from "./job.ts";
import { clusterKeyOf } from "./warm-clusters.ts";

/** Runs of one point and repeat, which are compared with the first protocol. */
export interface PairedJobs {
  readonly baseline: Job;
  /** If this is true, another group or an earlier attempt has the baseline's result, and it runs only as a reference. */
  readonly isReference: boolean;
  readonly others: readonly Job[];
}

const mebibyte = 2 ** 20;

/** The limit does not depend on what is free, so that a command forms the same groups each time. */
export const memoryLimit = (): number => Math.min(4096 * mebibyte, usableMemory() / 2);

export const jobsIn = ({ baseline, others }: PairedJobs): Job[] => [baseline, ...others];

/** Transport and tuning set V8's options and the scheduling policy for this whole process, so a group must agree on them. */
const groupKeyOf = ({ plan, run }: Job): string => [run.repeat, plan.transport, plan.harness.tuning].join();

/**
 * All runs of a repeat form one group if they fit into `limit` bytes. Otherwise each repeat combines other points, so that
 * the machine's drift widens the spread of a curve instead of bending it. Points that can use the same processes go
 * into consecutive groups.
 */
export const pairedGroups = (jobs: readonly Job[], limit = memoryLimit()): PairedJobs[][] =>
  [...Map.groupBy(jobs, groupKeyOf).values()].flatMap((ofRepeat) => {
    const { seed } = ofRepeat[0]!.run;
    const points = shuffled([...Map.groupBy(ofRepeat, ({ plan }) => plan).values()], createRandom(seed, "groups"));
    // All points divide their protocols alike, or they could not use the same processes.
    const comparisons = points.flatMap((point) => comparisonsOf(shuffled(point, createRandom(seed, "parts")), limit));
    const groups: PairedJobs[][][] = [];
    let free = 0;
    for (const curve of curvesOf(comparisons)) {
      const comparison = curve[0]!;
      const { plan, run } = comparison.baseline;
      const needed = jobsIn(comparison).length * memoryOf(plan, generatorsOf(plan, run));
      if (needed > free) {
        groups.push([]);
        free = limit;
      }
      groups.at(-1)!.push(curve);
      free -= needed;
    }
    return groups.flatMap((curves) =>
      Array.from({ length: Math.max(...curves.map(({ length }) => length)) }, (_, step) =>
        curves.flatMap((curve) => curve[step] ?? []),
      ),
    );
  });

/**
 * Collects the comparisons that can use the same processes. The first has the one long warm-up. It has the largest values, so
 * that the memory has grown by then. Its load is a middle one, because V8 compiles only what it has called often, and under the
 * highest load the batches are too few for that.
 */
const curvesOf = (comparisons: readonly PairedJobs[]): PairedJobs[][] => {
  const keyOf = (one: PairedJobs) => (clusterKeyOf(one.baseline) === null ? one : jobsIn(one).map(clusterKeyOf).join());
  return [...Map.groupBy(comparisons, keyOf).values()].map((curve) => {
    const largest = Math.max(...curve.map(sizeOf));
    const rising = curve.filter((one) => sizeOf(one) === largest).sort((a, b) => loadOf(a) - loadOf(b));
    const first = rising[Math.floor((rising.length - 1) / 2)]!;
    return [first, ...curve.filter((one) => one !== first)];
  });
};

const loadOf = ({ baseline: { plan } }: PairedJobs): number =>
  plan.openLoop?.rate ?? plan.totalClients ?? plan.clientsPerSite;

const sizeOf = ({ baseline }: PairedJobs): number => valueBytesOf(baseline.plan);

/** If a point has more protocols than fit, the first one runs beside each part of them. */
const comparisonsOf = (point: readonly Job[], limit: number): PairedJobs[] => {
  const { plan, run } = point[0]!;
  const protocol = plan.protocols[0]!;
  const own = point.find((job) => job.run.protocol === protocol);
  const others = point.filter((job) => job !== own);
  const parts = Math.max(
    1,
    Math.ceil(others.length / Math.max(1, Math.floor(limit / memoryOf(plan, generatorsOf(plan, run))) - 1)),
  );
  return Array.from({ length: parts }, (_, part) => ({
    baseline: own ?? { ...point[0]!, run: { ...run, protocol } },
    isReference: own === undefined || part > 0,
    others: others.filter((_, index) => index % parts === part),
  }));
};
