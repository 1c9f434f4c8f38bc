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
import type { Latency, RankedKind, Statistic } from "./row.ts";
import { estimateIn } from "./target.ts";
import { together } from "./together.ts";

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

type Range = readonly [low: number, high: number];

export const overlap = (a: Range, b: Range): boolean => a[0] <= b[1] && b[0] <= a[1];

/** Returns the values of a figure that the sampling error of a run allows. They are infinite if a response is missing. */
export function boundsIn(run: RunResult, sites: readonly string[], name: Statistic): Range {
  const [low, high] = extremesOf(run).map((extreme) => measuredIn(extreme, sites)?.[name] ?? Infinity);
  return [low!, high!];
}

/**
 * Returns a figure of each seed. If a seed's own sampling error explains why it lies outside the bounds of all seeds together,
 * it counts as being on that bound. Otherwise one unlucky p99 would make a choice look as if it had a slower level.
 */
export function bySeedIn(runs: readonly RunResult[], sites: readonly string[], name: Statistic): number[] {
  const [low, high] = boundsIn(together(runs), sites, name);
  return runs.map((run) => {
    const own = measuredIn(run, sites)?.[name] ?? Infinity;
    return overlap(boundsIn(run, sites, name), [low, high]) ? Math.min(Math.max(own, low), high) : own;
  });
}

/** Returns the highest value that a figure may have: its upper bound in all seeds together, or that of a seed on a slower level. */
export const upperBoundIn = (runs: readonly RunResult[], sites: readonly string[], name: Statistic): number =>
  Math.max(boundsIn(together(runs), sites, name)[1], ...bySeedIn(runs, sites, name));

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
