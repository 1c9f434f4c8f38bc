/** Derives the sites of a running cluster, and where its clients are, from the round trips between its nodes. */
import type { ReplicaId } from "../../sdk/core/ids.ts";

/** The sites of the replicas come first, spares included. Each further one belongs to a load generator. */
export interface RoundTrips {
  /** The round trips between the sites in ms. It is null where none was measured. */
  readonly rttMs: readonly (readonly (number | null)[])[];
  /** The replicas that were members when the run began. */
  readonly members: readonly ReplicaId[];
  /** This is null if the clients are spread over the first members' sites, wherever their generators are. */
  readonly loads: readonly LoadSite[] | null;
  /** The generators that did not measure any round trip. */
  readonly silentLoads: readonly number[];
}

/** A generator has clients at one site for each replica that it asks. */
export interface LoadSite {
  readonly load: number;
  readonly site: number;
  /** The replica that these clients ask, and then all others by their round trip from the generator. */
  readonly nearest: readonly ReplicaId[];
}

/** Nodes within this many ms of each other are in one data centre or region. */
export const oneRegionMs = 5;
/** Long round trips may differ by this share through noise alone. */
const noise = 0.05;
/** A generator within this many ms of a replica is at its site. The simulator treats that delay as 0 ms. */
const oneSiteMs = 2;

const isBeside = (row: readonly number[], replica: ReplicaId): boolean => row[replica]! <= oneSiteMs;
const isAboutAsNear = (ms: number, shortest: number): boolean =>
  ms - shortest <= Math.max(oneRegionMs, noise * shortest);

/** `trip` gives the round trip from a replica or a generator to a replica, or null. Generators follow the replicas in its numbers. */
export function roundTripsOf(
  counts: { readonly replicas: number; readonly loads: number },
  members: readonly ReplicaId[],
  trip: (from: number, to: ReplicaId) => number | null,
): RoundTrips {
  const replicas = [...Array(counts.replicas).keys()];
  const between = (a: number, b: number): number | null =>
    a === b ? 0 : Math.min(a, b) < counts.replicas ? trip(Math.max(a, b), Math.min(a, b)) : null;
  const inOneRegion = (a: ReplicaId, b: ReplicaId): boolean => (between(a, b) ?? Infinity) <= oneRegionMs;
  const rows = Array.from({ length: counts.loads }, (_, load) =>
    replicas.map((to) => trip(counts.replicas + load, to) ?? Infinity),
  );
  const silentLoads = [...rows.keys()].filter((load) => rows[load]!.every((ms) => ms === Infinity));
  const heard = members.filter((to) => rows.some((row) => row[to]! < Infinity));
  const shortest = rows.map((row) => Math.min(...members.map((to) => row[to]!)));
  const isLan = rows.every((row) => members.every((to) => row[to]! <= oneRegionMs || row[to] === Infinity));
  const areAllAlike =
    heard.every((a) => heard.every((b) => inOneRegion(a, b))) &&
    members.every((a) => members.every((b) => (between(a, b) ?? 0) <= oneRegionMs)) &&
    isAboutAsNear(Math.max(...shortest), Math.min(...shortest));
  const isSpread = silentLoads.length > 0 || isLan || areAllAlike;
  const origins = [...replicas];
  const loads = (isSpread ? [] : rows).flatMap((row, load) => {
    const sorted = replicas.toSorted((a, b) => row[a]! - row[b]! || a - b);
    const first = sorted.find((to) => members.includes(to))!;
    // Replicas in one region count as equally near, because differences between their round trips are noise.
    const near = members.filter(
      (to) => row[to]! < Infinity && (isAboutAsNear(row[to]!, row[first]!) || inOneRegion(first, to)),
    );
    // A generator at a member's site does not ask members at other sites that have their own generator.
    const asked = near.filter(
      (to) => !isBeside(row, first) || isBeside(row, to) || !rows.some((other) => isBeside(other, to)),
    );
    // Without a choice among members, a generator may also be at the site of a spare.
    return (near.length > 1 || isBeside(row, first) ? asked : [sorted[0]!]).map((to) => ({
      load,
      site: isBeside(row, to) ? to : origins.push(counts.replicas + load) - 1,
      nearest: [to, ...sorted.filter((other) => other !== to)],
    }));
  });
  return {
    rttMs: origins.map((a) => origins.map((b) => between(a, b))),
    members,
    loads: isSpread ? null : loads,
    silentLoads,
  };
}

/** Returns the sites with clients, in ascending order. */
export const sitesWith = (loads: readonly LoadSite[]): number[] =>
  [...new Set(loads.map(({ site }) => site))].sort((a, b) => a - b);
