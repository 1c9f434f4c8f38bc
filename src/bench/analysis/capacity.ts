/**
 * Defines capacity: the highest throughput of a closed loop whose mean latency stays within a bound. With batches a curve
 * has no peak, so throughputs compare only at a stated latency.
 */
import { hadAccident } from "./accidents.ts";
import type { NamedRuns } from "./caveats.ts";
import { mean } from "../../sdk/core/lists.ts";
import { type Lead, leadOf, sampleOf } from "./lead.ts";
import { latencyOf, metricNamed } from "../result/metric.ts";
import { pairingOf } from "./paired.ts";
import { isBaselineOf, type PairedRun } from "./paired-ratio.ts";
import type { CapacityResult, RunResult, Varied } from "../result/result.ts";
import { clientsIn } from "./silence.ts";

/** The capacity of one series. Each of its `runs` stands for the curve of one start, and has its capacity as throughput. */
export interface Capacity extends NamedRuns, Pick<CapacityResult, "opsPerSec" | "relativeTo" | "reachedBound"> {
  readonly lead: Lead;
}

/** A plan states its bound for cores of full speed. On slower ones, the same work takes longer. */
export const boundFor = ({ replicaCpu }: RunResult, boundMs: number): number => boundMs / (replicaCpu ?? 1);

/** A request without a reply is beyond any bound. */
export const meanLatencyOf = (run: RunResult): number => latencyOf("response", "mean")(run) ?? Infinity;

/** Returns what tells the curves of a sweep apart. Seeds are repeats. */
export const curveOf = ({
  varied: { clients: _clients, "total-clients": _total, seed: _seed, ...rest } = {},
}: Pick<RunResult, "varied">): Varied => rest;

const startOf = ({ folder, seed }: PairedRun): string => `${folder} ${seed}`;

/** Returns the capacity of one start, nothing if it is invalid, or null if even its lightest load is beyond the bound. `all` has the runs beside it. */
function measureCurve(runs: readonly RunResult[], all: readonly RunResult[], boundMs: number) {
  if (runs.some((run) => hadAccident(run) || run.violations.length > 0)) return [];
  const bound = boundFor(runs[0]!, boundMs);
  const curve = runs
    .toSorted((a, b) => clientsIn(a) - clientsIn(b))
    .map((run) => {
      // If memory has divided the protocols into groups, only their ratios to the first one are free of drift.
      const first = all.find((other) => other.seed === run.seed && isBaselineOf(run, other));
      const ratio = run.pairing?.ratios?.throughput;
      const opsPerSec = first && ratio ? ratio * first.throughputOpsPerSec : run.throughputOpsPerSec;
      return { run, opsPerSec, ms: meanLatencyOf(run) * (run.throughputOpsPerSec / opsPerSec || 1) };
    });
  const last = curve.findLastIndex(({ run }) => meanLatencyOf(run) <= bound);
  const [below, above] = [curve[last], curve[last + 1]];
  if (below === undefined) return null;
  const within = curve.flatMap(({ run, opsPerSec }) => (meanLatencyOf(run) <= bound ? opsPerSec : []));
  if (above !== undefined && above.ms < Infinity) {
    // Each further client adds about the same latency. By Little's law, throughput is then linear in 1 / latency.
    const part = Math.min(1, (1 / below.ms - 1 / bound) / (1 / below.ms - 1 / above.ms));
    if (part > 0) within.push(below.opsPerSec + part * (above.opsPerSec - below.opsPerSec));
  }
  const run: RunResult = { ...below.run, throughputOpsPerSec: Math.max(...within), varied: curveOf(below.run) };
  return [{ run, reachedBound: above !== undefined }];
}

/** Compares series whose runs differ only in their clients. One that missed the bound in some start is left out, because its other starts would flatter it. */
export function compareCapacities(series: readonly NamedRuns[], boundMs: number): Capacity[] {
  const all = series.flatMap(({ runs }) => runs);
  const measured = series.flatMap(({ name, runs: own }) => {
    const curves = Array.from(Map.groupBy(own, startOf).values(), (curve) => measureCurve(curve, all, boundMs));
    const starts = curves.every((curve) => curve !== null) ? curves.flat() : [];
    const runs = starts.map(({ run }) => run);
    const opsPerSec = Math.exp(mean(runs.map((run) => Math.log(run.throughputOpsPerSec))));
    return runs.length === 0 ? [] : { name, runs, opsPerSec, reachedBound: starts.every((one) => one.reachedBound) };
  });
  const bestFirst = measured.toSorted((a, b) => b.opsPerSec - a.opsPerSec);
  const best = bestFirst.find(({ runs }) => runs.some(ordersThroughLeader)) ?? bestFirst[0]!;
  const pairedWithBest = (run: RunResult): RunResult => {
    if (run.pairing === undefined) return run;
    const reference = best.runs.find((one) => startOf(one) === startOf(run));
    return { ...run, pairing: pairingOf(run, reference, best.runs[0]!.protocol, run.pairing.clusters) };
  };
  const samples = measured.map(({ runs }) => sampleOf(metricNamed("throughput"), runs.map(pairedWithBest)));
  return measured.map((one, index) => ({
    ...one,
    runs: samples[index]!.runs,
    relativeTo: best.name,
    lead: one === best ? level : leadOf(samples[index]!, samples[measured.indexOf(best)]!),
  }));
}

const level: Lead = { kind: "level", ratio: 1, interval: { ratio: 1, low: 1, high: 1 } };

/** A baseline may have a leader too, but it orders nothing. */
export const ordersThroughLeader = ({ leaders, partitions, checks }: RunResult): boolean =>
  checks.ledger === true && (leaders ?? partitions?.[0]?.leaders ?? []).length > 0;

/** Returns the section `capacity` of a result. */
export function capacityResults(runs: readonly RunResult[], boundMs: number): CapacityResult[] {
  return [...Map.groupBy(runs, (run) => JSON.stringify(curveOf(run))).values()].flatMap((own) => {
    const series = Array.from(
      Map.groupBy(own, ({ protocol }) => protocol),
      ([name, runs]) => ({ name, runs }),
    );
    return compareCapacities(series, boundMs).map(({ name, opsPerSec, relativeTo, lead, reachedBound }) => ({
      varied: curveOf(own[0]!),
      protocol: name,
      opsPerSec,
      relativeTo,
      ratio: (lead.interval ?? lead).ratio,
      low: lead.interval?.low ?? null,
      high: lead.interval?.high ?? null,
      latencyBoundMs: boundFor(own[0]!, boundMs),
      reachedBound,
    }));
  });
}
