/** A region may hold several replicas. The first has the region's name as its site, and the others NAME#2, NAME#3 and so on. */
import type { Scenario } from "../../../cluster/faults/scenario.ts";
import { spelled } from "../../../sdk/core/spelling.ts";

export const sitesOf = (regions: readonly string[]): string[] =>
  regions.map((region, index) => {
    const { length } = regions.slice(0, index).filter((earlier) => earlier === region);
    return length === 0 ? region : `${region}#${length + 1}`;
  });

export function regionOf(site: string, sites: readonly string[]): string {
  const region = site.replace(/#\d+$/, "");
  return sites.includes(region) ? region : site;
}

export const downPrefix = "down@";

/** Returns the scenario `down@REGION`, in which the cluster has adapted before the measurement begins. */
export const regionDown = (region: string, sites: readonly string[]): Scenario => ({
  name: downPrefix + region,
  summary: `all replicas at ${region} are down from the start`,
  steps: sites.flatMap((site, replica) =>
    [site, regionOf(site, sites)].includes(region) ? { at: 0, inWarmup: true, fault: { type: "crash", replica } } : [],
  ),
});

/** These fields of a scenario's step take one replica, so a region means its first. */
const single = ["at", "transfer", "add", "remove", "replace"];
const sets = ["partition", "groups", "members", "peers"];

/** Turns a step of a scenario file that names a region into one step for each of its replicas. In a set, it names them all. */
export function forEachReplica(value: unknown, sites: readonly string[], key = ""): unknown[] {
  if (single.includes(key)) return [value];
  if (typeof value === "string") {
    const replicas = sites.filter((site) => regionOf(site, sites) === spelled(value, sites));
    return replicas.length > 1 ? replicas : [value];
  }
  if (typeof value !== "object" || value === null) return [value];
  if (Array.isArray(value) && (sets.includes(key) || Array.isArray(value[0])))
    return [value.flatMap((one) => forEachReplica(one, sites, key))];
  let products: [string, unknown][][] = [[]];
  for (const [name, field] of Object.entries(value))
    products = products.flatMap((before) =>
      forEachReplica(field, sites, name).map((one) => before.concat([[name, one]])),
    );
  return products.map((entries) =>
    Array.isArray(value) ? entries.map(([, one]) => one) : Object.fromEntries(entries),
  );
}
