/** Computes the latency of a choice, from its protocol's closed form or from a run. */
import type { ClosedForm } from "../../../sdk/core/closed-form.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { clientTrip, distancesFrom } from "../../../cluster/network/closed-forms.ts";
import { clientSites } from "../../../cluster/network/topology.ts";
import { spreadOf, type Plan } from "../../../bench/plan/planned.ts";
import { median } from "../../../bench/result/interval.ts";
import { unansweredIn, weightOf } from "../../../bench/result/metric.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { extremesOf } from "../../../bench/result/sampling.ts";
import { areLevel } from "./preference.ts";
import type { Latency, RankedKind, Statistic } from "./row.ts";
import { estimateIn, type Goal } from "./target.ts";

export type Mix = Readonly<Record<"conflict" | "reads", number>>;

/** Returns the latencies in ms of a site whose round trip to its replica takes `trip` µs. */
export function atSite(form: ClosedForm, trip: number, readBy: RankedKind, { conflict, reads }: Mix) {
  const { log, conflicting = log } = form;
  // Every command on the shared key counts as conflicting, unless the workload only reads.
  const share = reads === 1 ? 0 : conflict;
  const write = log + share * (conflicting - log);
  const own = readBy === "local" ? 0 : readBy === "log" ? undefined : form[readBy];
  const logged = own === undefined ? 1 : 1 - reads;
  // The p99 is the latency of the slowest kind of request that at least one in a hundred are of.
  const tail = Math.max(logged < 0.01 ? 0 : logged * share > 0.01 ? conflicting : log, logged > 0.99 ? 0 : own!);
  return {
    mean: (trip + logged * write + (1 - logged) * (own ?? 0)) / 1000,
    read: (trip + (own ?? write)) / 1000,
    write: (trip + write) / 1000,
    p99: (trip + tail) / 1000,
  };
}

export function theoryOf(plan: Plan, protocol: Protocol): Latency {
  const mix = plan.workload.options as Mix;
  const spread = spreadOf(plan, plan.protocols[0]!);
  return overSites(
    clientSites(spread.topology, plan.replicas).map((site) => {
      const form = protocol.closedForm!(distancesFrom(spread, site), plan.protocols[0]!.options);
      const { read, write, ...rest } = atSite(form, clientTrip(spread, site), plan.readBy as RankedKind, mix);
      return {
        site: plan.sites[site]!,
        ...rest,
        read: mix.reads === 0 ? null : read,
        write: mix.reads === 1 ? null : write,
      };
    }),
  );
}

/** Returns null if one of these sites, or any request, got no response. */
export function measuredIn(run: RunResult, sites: readonly string[]): Latency | null {
  const asking = run.sites.filter(({ site }) => sites.includes(site));
  if (unansweredIn(run) > 0 || asking.some(({ latencyMs }) => latencyMs.response.count === 0)) return null;
  return overSites(
    asking.flatMap(({ site, latencyMs: { response, byOperation } }) => {
      const meanOf = (kind: "read" | "write") => (byOperation![kind].count === 0 ? null : byOperation![kind].mean);
      const own = { site, mean: response.mean, p99: response.p99, read: meanOf("read"), write: meanOf("write") };
      return Array.from({ length: weightOf(site, run) }, () => own);
    }),
  );
}

/**
 * Returns the run that stands for all seeds, so that one command replays the figures of a row. That is the run whose figures
 * are nearest to the medians, unless a run lacks a response.
 */
export function typicalOf(runs: readonly RunResult[], sites: readonly string[]): RunResult {
  const latencies = runs.map((run) => measuredIn(run, sites));
  if (latencies.includes(null)) return runs[latencies.indexOf(null)]!;
  const all = latencies.map((latency) => Object.values(estimateIn(latency!)));
  const medians = all[0]!.map((_, figure) => median(all.map((own) => own[figure]!)));
  const distances = all.map((own) => own.reduce((sum, ms, figure) => sum + Math.abs(ms - medians[figure]!), 0));
  return runs[distances.indexOf(Math.min(...distances))]!;
}

/** Returns the highest value that the figure which ranks may have: that of any seed, or more if no run's sampling error rules it out. */
export function upperBoundIn(runs: readonly RunResult[], sites: readonly string[], by: Statistic): number {
  const scoreOf = (run: RunResult): number => measuredIn(run, sites)?.[by] ?? Infinity;
  return Math.max(...runs.map(scoreOf), Math.min(...runs.map((run) => scoreOf(extremesOf(run)[1]))));
}

/**
 * Returns the indexes of the runs that are worth repeating with more time. One long run narrows the sampling error, so these are
 * only the typical run, and those that disagree with it or miss the target.
 */
export function doubtfulIn(runs: readonly RunResult[], sites: readonly string[], goal: Goal): number[] {
  const typical = typicalOf(runs, sites);
  const scoreOf = (run: RunResult): number => measuredIn(run, sites)?.[goal.by] ?? Infinity;
  const isDoubtful = (run: RunResult): boolean =>
    run === typical || !areLevel(scoreOf(run), scoreOf(typical)) || !goal.holdsIn(run);
  return runs.flatMap((run, index) => (isDoubtful(run) ? index : []));
}

const rounded = (ms: number): number => Number(ms.toFixed(3));

/** `sites` has an entry for each share of the load. */
function overSites(sites: readonly (Omit<Latency, "bySite"> & { readonly site: string })[]): Latency {
  const meanOf = (name: "mean" | "read" | "write"): number | null =>
    sites.some((site) => site[name] === null)
      ? null
      : rounded(sites.reduce((sum, site) => sum + site[name]!, 0) / sites.length);
  return {
    mean: meanOf("mean")!,
    bySite: Object.fromEntries(sites.map(({ site, mean }) => [site, rounded(mean)])),
    read: meanOf("read"),
    write: meanOf("write"),
    p99: rounded(Math.max(...sites.map(({ p99 }) => p99))),
  };
}
