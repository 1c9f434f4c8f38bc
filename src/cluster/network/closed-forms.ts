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
  readonly ask: "nearest" | "leader" | "own";
}

/** A search of placements asks for the same order millions of times. */
const orders = new WeakMap<Topology, ReplicaId[][]>();

const ordersIn = ({ topology, replicas }: Spread): ReplicaId[][] => {
  const known = orders.get(topology);
  if (known?.[0]!.length === replicas) return known;
  const all = topology.sites.map((_, site) => nearestFirst(topology, replicas, site));
  orders.set(topology, all);
  return all;
};

/** Returns the replica that the clients at `site` ask. */
const askedFrom = (spread: Spread, site: number): ReplicaId =>
  spread.ask === "leader" ? spread.leader : ordersIn(spread)[site]![0]!;

/** Returns the round trip from a site to the replica that its clients ask. */
export const clientTrip = (spread: Spread, site: number): Micros =>
  roundTrip(spread.topology, site, askedFrom(spread, site));

/** Returns the distances as seen from the replica that the clients at `site` ask. */
export const distancesFrom = (spread: Spread, site: number): Distances => {
  const { topology, replicas, leader } = spread;
  const [nearest, trip] = [ordersIn(spread), clientTrip(spread, site)];
  return {
    replicas,
    self: askedFrom(spread, site),
    leader,
    oneWay: (from, to) => oneWay(topology, from, to),
    detour: (asked, answers) => oneWay(topology, site, asked) + oneWay(topology, answers, site) - trip,
    quorumTrip: (from, size) => roundTrip(topology, from, nearest[from]![size - 1]!),
  };
};
