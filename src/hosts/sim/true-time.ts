/**
 * The clocks that clients read for the times of transactions (Corbett et al., Spanner, §3). A client reads the clock of a node at
 * its site. That clock is right at each synchronisation, and drifts from there in a random direction, to reach epsilon just before
 * the next. A `clock` fault takes the place of this drift until it is healed, so it can take a clock beyond epsilon.
 */
import { second, type Micros } from "../../sdk/core/ids.ts";
import { createRandom, mixBits } from "../../sdk/core/random.ts";
import type { NodeId } from "../../cluster/group/spec.ts";
import { nearestFirst } from "../../cluster/network/topology.ts";
import type { World } from "./world.ts";

/** Spanner's machines synchronise at this interval. */
const defaultSyncInterval: Micros = 30 * second;

/** Clocks begin at this time, so that a read in the past has a positive time from the start. */
export const origin: Micros = 86_400 * second;

export class TrueTime {
  readonly #world: World;
  readonly #epsilon: Micros;
  readonly #interval: Micros;
  /** For each node, the time since its last synchronisation when the run begins, and a seed for its directions. */
  readonly #drifts: readonly { readonly phase: Micros; readonly seed: number }[];
  /** For each site, the nodes of partitions there or at the nearest site with replicas. */
  readonly #nodesAt: readonly (readonly NodeId[])[];

  constructor(world: World) {
    const { settings, layout } = world;
    const { topology, replicas, seed, transactions, clockSync = defaultSyncInterval } = settings;
    const random = createRandom(seed, "true time");
    this.#world = world;
    this.#epsilon = transactions?.epsilon ?? 0;
    this.#interval = clockSync;
    this.#drifts = layout.sites.map(() => ({ phase: random.below(clockSync), seed: random.below(2 ** 30) }));
    this.#nodesAt = topology.sites.map((_, site) => {
      const [nearest] = nearestFirst(topology, replicas, site);
      return [...layout.sites.keys()].filter((node) => layout.sites[node] === nearest && !layout.isManager(node));
    });
  }

  /** The clients of a site take turns among its nodes. `rank` counts the clients of that site. */
  read(site: number, rank: number): Micros {
    const { queue, nodes, settings } = this.#world;
    const candidates = this.#nodesAt[site]!;
    const node = candidates[rank % candidates.length]!;
    const error = nodes[node]!.clock.faultAt(queue.now) ?? this.#driftOf(node, queue.now);
    const bound = settings.clocksKeepEpsilon === true ? this.#epsilon : Infinity;
    return origin + queue.now + Math.min(Math.max(error, -bound), bound);
  }

  #driftOf(node: NodeId, now: Micros): Micros {
    const { phase, seed } = this.#drifts[node]!;
    const periods = (now + phase) / this.#interval;
    const direction = mixBits(seed + Math.floor(periods)) & 1 ? 1 : -1;
    return direction * Math.floor(this.#epsilon * (periods % 1));
  }
}
