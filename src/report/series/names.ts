/** The names that people read for things that JSON and CSV store under short keys. */
import { lan } from "../../bench/plan/state/flags.ts";
import { cached } from "./cached.ts";
import type { Limit, RunResult } from "../../bench/result/result.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import { hasShares, sharesOf } from "../../cluster/network/shares.ts";
import { distinct, plural } from "../../sdk/core/lists.ts";

export const transportNames: Readonly<Record<string, string>> = {
  sim: "simulated",
  inproc: "in threads",
  tcp: "over TCP",
};

export const connectionNames: Readonly<Record<string, string>> = {
  shared: "shared client connections",
  "per-client": "a connection per client",
};

export const durabilityNames: Readonly<Record<string, string>> = {
  none: "in memory",
  wal: "log written without fsync",
  fsync: "log written with fsync",
};

export const readNames: Readonly<Record<ReadKind, string>> = {
  log: "reads through the log",
  index: "ReadIndex reads",
  lease: "lease reads",
  quorum: "quorum reads",
  local: "local reads (which may be stale)",
  snapshot: "snapshot reads",
};

export const limitNames: Readonly<Record<Limit["by"] | "syncs", string>> = {
  generator: "limited by the load generator",
  replica: "limited by a replica's CPU",
  disk: "limited by the disk",
  syncs: "waiting for the disk's syncs, which more clients would share",
  network: "limited by the network's bandwidth",
  protocol: "limited by the protocol's bound on commands in flight",
  latency: "not saturated",
  unknown: "no clear bottleneck",
};

/** Results store `disk` for a disk that cannot take more writes, and for syncs, which take as long under any load. */
export const limitKindOf = ({ limit, environment }: RunResult): keyof typeof limitNames | undefined =>
  limit?.by === "disk" && environment.durability === "fsync" ? "syncs" : limit?.by;

/** Syncs saturate nothing either. So if only some repeats mostly waited for them, all have the limit that is true of each. */
export function limitKindsOf(runs: readonly RunResult[]): ReturnType<typeof limitKindOf>[] {
  const kinds = runs.map(limitKindOf);
  return kinds.map((kind) => (kind === "syncs" && kinds.includes("latency") ? "latency" : kind));
}

export const tooClose = "too close to call";

/** Returns false if all nodes were in one place, so that a reader knows of no sites. */
export const hasSites = ({ topology, clientSites }: RunResult): boolean =>
  clientSites !== undefined || (topology !== null && topology !== lan);

/** Returns what a group of clients belongs to in these runs. */
export const placeIn = cached((runs: readonly RunResult[]): "site" | "replica" =>
  runs.length > 0 && !runs.some(hasSites) ? "replica" : "site",
);

export const haveShares = cached((runs: readonly RunResult[]): boolean =>
  runs.some(({ clientSites }) => hasShares(clientSites)),
);

/** Returns what `--clients` counts the clients of in these runs. */
export const loadUnitIn = (runs: readonly RunResult[]): string => (haveShares(runs) ? "share" : placeIn(runs));

/** Returns "A, B", or "A (2 shares), B (1 share)" for a list that repeats a site. */
export const clientSitesText = (entries: readonly string[]): string =>
  distinct(entries)
    .map((site) => (hasShares(entries) ? `${site} (${plural(sharesOf(site, entries), "share")})` : site))
    .join(", ");

/** Returns the words for a latency that is computed for each site and then averaged. */
export const averaged = (runs: readonly RunResult[]): string => `averaged over ${placeIn(runs)}s`;

/** Returns the title that a run's workload gives to its value of a varied key, which may have the workload's name in front. */
export const titleIn = ({ workload, workloadTitles = {} }: RunResult, key: string): string | undefined =>
  Object.entries(workloadTitles).find(([option]) => [option, `${workload.name}.${option}`].includes(key))?.[1];

/** Returns the first run with each value of each varied key. */
const firstRunsIn = cached((runs: readonly RunResult[]) => {
  const first = new Map<string, Map<unknown, RunResult>>();
  for (const run of runs)
    for (const [key, value] of Object.entries(run.varied ?? {}))
      first.getOrInsert(key, new Map()).getOrInsert(value, run);
  return first;
});

/** Returns the title of a value of a varied key, or undefined if it has none. */
export function valueTitle(key: string, value: unknown, runs: readonly RunResult[]): string | undefined {
  const run = firstRunsIn(runs).get(key)?.get(value);
  return run && titleIn(run, key);
}

/** Returns the title of the workload, such as "YCSB A", or "" unless all runs have the same one. */
export function workloadTitle(runs: readonly RunResult[]): string {
  const [first = "", ...others] = runs.map(({ workloadTitles = {} }) => Object.values(workloadTitles).join(", "));
  return others.every((other) => other === first) ? first : "";
}
