/** Resolves `--leader`, which names a replica or asks for the best or the worst place in the topology. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { majorityOf, type Micros, type ReplicaId } from "../../../sdk/core/ids.ts";
import { spelled } from "../../../sdk/core/spelling.ts";
import { clientTrip, distancesFrom, type Spread } from "../../../cluster/network/closed-forms.ts";
import { clientSites, roundTrip, type Topology } from "../../../cluster/network/topology.ts";
import { replicaNamed } from "./replica-name.ts";

export const leaderPlaces = ["best", "worst"] as const;

/** `sites` are those of the members. A site's name takes precedence over a place. May throw a `UsageError`. */
export function leaderOf(
  text: string,
  sites: readonly string[],
  topology: Topology | null,
  ask: Spread["ask"],
  totalClients?: number,
): ReplicaId {
  const replica = replicaNamed(text, sites);
  if (replica !== undefined) return replica;
  const place = spelled(text, leaderPlaces);
  if (place === undefined)
    throw new UsageError(
      `--leader ${text}: allowed: a site (${sites.join(", ")}) or a replica in 0..${sites.length - 1}, or best or worst`,
    ).about("leader");
  if (topology === null) return 0;
  const means = meansOf({ topology, replicas: sites.length, ask }, totalClients);
  const wanted = place === "best" ? Math.min(...means) : Math.max(...means);
  const tied = sites.filter((_, each) => means[each] === wanted);
  // The order in which the sites were typed must not decide, unless they are interchangeable.
  return sites.indexOf((areEquidistant(topology, sites.length) ? tied : tied.sort())[0]!);
}

const areEquidistant = ({ rttMs }: Topology, replicas: number): boolean =>
  new Set(rttMs.slice(0, replicas).flatMap((row, from) => row.slice(0, replicas).toSpliced(from, 1))).size < 2;

/** Returns the mean latency over all shares with each leader. With few clients in total, only the first sites have any. */
function meansOf({ topology, replicas, ask }: Omit<Spread, "leader">, totalClients?: number): Micros[] {
  const shares = clientSites(topology, replicas);
  const sites = shares.filter((site) => shares.indexOf(site) < (totalClients ?? Infinity));
  const meanWith = (leader: ReplicaId) => totalLatency({ topology, replicas, leader, ask }, sites) / sites.length;
  return Array.from({ length: replicas }, (_, leader) => meanWith(leader));
}

/** Adds up, over `sites`, the round trip to the leader and the leader's round trip to a majority. */
function totalLatency(spread: Spread, sites: readonly number[]): Micros {
  const { topology, replicas, leader } = spread;
  return sites.reduce((sum, site) => {
    const distances = distancesFrom(spread, site);
    const toLeader = clientTrip(spread, site) + roundTrip(topology, distances.self, leader);
    return sum + toLeader + distances.quorumTrip(leader, majorityOf(replicas));
  }, 0);
}
