import type { Micros } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import type { Layout } from "../group/layout.ts";
import type { NodeId } from "../group/spec.ts";
import { healthy, type Condition } from "../network/condition.ts";
import { Path } from "../network/path.ts";
import { microsPerByte, oneWay } from "../network/topology.ts";
import { linkName, PlayedPath, RecordedPath, type RecordedSchedule } from "./schedule.ts";
import type { SimulationSettings } from "./world.ts";

/**
 * A manager with more replicas than there are sites has several at one. Without a delay between them, time would stand still
 * while each takes the other for the leader, and they forward a command back and forth.
 */
const tripWithinSite: Micros = 50;

type NetworkSettings = Pick<SimulationSettings, "topology" | "jitter" | "course">;

/** One direction between two nodes. */
export interface Link {
  readonly path: Path;
  /** This counts the link's connections, so that a message of a broken one can be dropped on arrival. */
  session: number;
}

/** The directed links between the nodes. A cut link loses what is in flight and what is sent later. */
export class Network {
  readonly #nodes: number;
  /** This is indexed by `from × nodes + to`, and has only the links that exist. */
  readonly #links = new Map<number, Link>();
  /** One for each link, by its name, if the schedule is recorded. */
  readonly #recorded = new Map<string, RecordedPath>();

  constructor({ topology, jitter, course }: NetworkSettings, layout: Layout, random: Random, recorded: boolean) {
    this.#nodes = layout.nodes;
    const pathOf = (from: NodeId, to: NodeId): Path => {
      const sites = [layout.sites[from]!, layout.sites[to]!] as const;
      const trip = from !== to && sites[0] === sites[1] ? tripWithinSite : oneWay(topology, ...sites);
      const times = course?.[linkName(from, to)];
      if (times !== undefined) return new PlayedPath(trip, random, times);
      return new Path(trip, random, jitter, microsPerByte(topology, ...sites));
    };
    for (const from of layout.sites.keys()) {
      for (const to of layout.sites.keys()) {
        if (to !== from && !layout.areLinked(from, to)) continue;
        const path = recorded ? new RecordedPath(pathOf(from, to), random) : pathOf(from, to);
        if (path instanceof RecordedPath) this.#recorded.set(linkName(from, to), path);
        this.#links.set(from * this.#nodes + to, { path, session: 0 });
      }
    }
  }

  /** The schedule of all messages so far, if it is recorded. */
  get course(): RecordedSchedule {
    const used = [...this.#recorded].filter(([, { times }]) => times.length > 0);
    return Object.fromEntries(used.map(([name, { times }]) => [name, times]));
  }

  /** Returns the links from a node, by receiver. A hot path keeps this, to save the lookups of `link`. */
  linksFrom(from: NodeId): (Link | undefined)[] {
    return Array.from({ length: this.#nodes }, (_, to) => this.#links.get(from * this.#nodes + to));
  }

  link(from: NodeId, to: NodeId): Link {
    return this.#links.get(from * this.#nodes + to)!;
  }

  path(from: NodeId, to: NodeId): Path {
    return this.link(from, to).path;
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.path(from, to).condition.cut;
  }

  /** Returns true if no link has a fault. */
  get isHealthy(): boolean {
    return this.#links.values().every(({ path }) => path.condition === healthy);
  }

  /** Sets the fields of the link's condition that `change` has. */
  impair(from: NodeId, to: NodeId, change: Partial<Condition>): void {
    const path = this.path(from, to);
    path.condition = { ...path.condition, ...change };
    if (change.cut === true) this.breakSession(from, to);
  }

  heal(from: NodeId, to: NodeId): void {
    this.path(from, to).condition = healthy;
  }

  /** Loses the messages in flight. */
  breakSession(from: NodeId, to: NodeId): void {
    this.link(from, to).session++;
    this.path(from, to).clear();
  }
}
