/** Converts a topology into the `Distances` that `Protocol.closedForm` takes. */
import { type Distances } from "../../sdk/core/closed-form.ts";
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import { nearestFirst, oneWay, roundTrip, type Topology } from "./topology.ts";

/** The positions of the replicas and the leader. */
export interface Spread {
  readonly topology: Topology;
  readonly replicas: number;
  readonly leader: ReplicaId;
  /** The replica that clients ask first. */
  readonly ask: "nearest" | "leader";
}

/** Returns the replica that the clients at `site` ask. */
const askedFrom = ({ topology, replicas, leader, ask }: Spread, site: number): ReplicaId =>
  ask === "leader" ? leader : nearestFirst(topology, replicas, site)[0]!;

/** Returns the round trip from a site to the replica that its clients ask. */
export const clientTrip = (spread: Spread, site: number): Micros =>
  roundTrip(spread.topology, site, askedFrom(spread, site));

/** Returns the distances as seen from the replica that the clients at `site` ask. */
export const distancesFrom = (spread: Spread, site: number): Distances => {
  const { topology, replicas, leader } = spread;
  return {
    replicas,
    self: askedFrom(spread, site),
    leader,
    oneWay: (from, to) => oneWay(topology, from, to),
    detour: (asked, answers) =>
      oneWay(topology, site, asked) + oneWay(topology, answers, site) - clientTrip(spread, site),
    quorumTrip: (from, size) => roundTrip(topology, from, nearestFirst(topology, replicas, from)[size - 1]!),
  };
};
