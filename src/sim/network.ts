import type { ReplicaId } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import { healthy, type Condition } from "../network/condition.ts";
import { Path } from "../network/path.ts";
import { microsPerByte, oneWay } from "../network/topology.ts";
import { linkName, PlayedPath, RecordedPath, type RecordedSchedule } from "./schedule.ts";
import type { SimulationSettings } from "./world.ts";

type NetworkSettings = Pick<SimulationSettings, "topology" | "replicas" | "jitter" | "course">;

/** One direction between two nodes. */
export interface Link {
  readonly path: Path;
  /** This counts the link's connections, so that a message of a broken one can be dropped on arrival. */
  session: number;
}

/** The directed links between all nodes. A cut link loses what is in flight and what is sent later. */
export class Network {
  readonly #replicas: number;
  readonly #links: readonly Link[];
  /** One for each link, if the schedule is recorded. */
  readonly #recorded: readonly RecordedPath[] = [];

  constructor({ topology, replicas, jitter, course }: NetworkSettings, random: Random, recorded: boolean) {
    const paths = Array.from({ length: replicas * replicas }, (_, link): Path => {
      const [from, to] = [Math.floor(link / replicas), link % replicas];
      const trip = oneWay(topology, from, to);
      const times = course?.[linkName(from, to)];
      if (times !== undefined) return new PlayedPath(trip, random, times);
      return new Path(trip, random, jitter, microsPerByte(topology, from, to));
    });
    this.#replicas = replicas;
    if (recorded) this.#recorded = paths.map((path) => new RecordedPath(path, random));
    this.#links = (recorded ? this.#recorded : paths).map((path) => ({ path, session: 0 }));
  }

  /** The schedule of all messages so far, if it is recorded. */
  get course(): RecordedSchedule {
    const { length } = this.#recorded;
    return Object.fromEntries(
      Array.from(
        { length },
        (_, link) =>
          [linkName(Math.floor(link / this.#replicas), link % this.#replicas), this.#recorded[link]!.times] as const,
      ).filter(([, times]) => times.length > 0),
    );
  }

  link(from: ReplicaId, to: ReplicaId): Link {
    return this.#links[from * this.#replicas + to]!;
  }

  path(from: ReplicaId, to: ReplicaId): Path {
    return this.link(from, to).path;
  }

  isCut(from: ReplicaId, to: ReplicaId): boolean {
    return this.path(from, to).condition.cut;
  }

  /** Returns true if no link has a fault. */
  get isHealthy(): boolean {
    return this.#links.every(({ path }) => path.condition === healthy);
  }

  /** Sets the fields of the link's condition that `change` has. */
  impair(from: ReplicaId, to: ReplicaId, change: Partial<Condition>): void {
    const path = this.path(from, to);
    path.condition = { ...path.condition, ...change };
    if (change.cut === true) this.breakSession(from, to);
  }

  heal(from: ReplicaId, to: ReplicaId): void {
    this.path(from, to).condition = healthy;
  }

  /** Loses the messages in flight. */
  breakSession(from: ReplicaId, to: ReplicaId): void {
    this.link(from, to).session++;
    this.path(from, to).clear();
  }
}
