/**
 * The parts that all short walks share. Such a walk begins with a fresh cluster, in which a few replicas at a time exchange messages.
 *
 * The rules know no protocol. They see only that a replica sends a message, writes a record, decides, or becomes the leader.
 */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import { indexOnLink, requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** See `Flight.heldIn`. */
export const [fresh, never] = [0, Infinity];

/** This share of the restarts reads a compacted journal, which is written by other code. */
const compacted = 0.5;

/** An exchange needs a limit, because some protocols always have a message in flight. */
const maxStepsPerReplica = 20;

export abstract class ShortWalk {
  readonly walk: Walk;
  readonly random: Random;
  #requests = 0;

  constructor(walk: Walk, random: Random) {
    this.walk = walk;
    this.random = random;
  }

  abstract steps(): Generator<Step>;

  request(replica: ReplicaId): Step {
    return requestOf(this.walk, this.random, this.#requests++ % this.walk.clients.length, replica);
  }

  /** Delivers such messages, oldest first, until none is left. All disks sync in between. */
  protected *arrivals(arrives: (flight: Flight) => boolean): Generator<Step> {
    const { walk } = this;
    for (let left = maxStepsPerReplica * walk.nodes.length; left > 0; left--) {
      for (const { id, unsynced } of walk.nodes)
        if (unsynced > 0) yield { type: "sync", replica: id, records: unsynced };
      const flight = walk.flights.find((each) => each.heldIn !== never && arrives(each));
      if (flight === undefined) return;
      const step = { type: "message", from: flight.from, to: flight.to, place: indexOnLink(walk, flight) } as const;
      yield this.insteadOf(step) ?? step;
    }
  }

  /** The replica loses its memory, its unsynced records and the messages to it. */
  protected *restart(replica: ReplicaId): Generator<Step> {
    yield { type: "crash", replica, records: 0 };
    yield { type: "restart", replica, compacts: this.is(compacted) };
  }

  /** Only a `run` step delivers what clients and agents send by themselves, as with partitions. */
  protected *serveAgents(reach: readonly ReplicaId[]): Generator<Step> {
    const { walk } = this;
    if (walk.agents.hasRequests([]) && this.is(0.5))
      yield { type: "run", rounds: 2, asleep: walk.groups[0]!.spec.nodes.filter((node) => !reach.includes(node)) };
  }

  /** If messages cannot overtake each other, returns the step that must come before this delivery. */
  insteadOf({ from, to, place }: Extract<Step, { type: "message" }>): Step | undefined {
    const { excludes } = this.walk;
    if (place === 0 || !excludes.includes("reorder")) return undefined;
    return { type: excludes.includes("loss") || this.is(0.5) ? "message" : "loss", from, to, place: 0 };
  }

  /** Returns the messages that have left since `Walk.sent` had that value. */
  sentSince(sent: number): Flight[] {
    return this.walk.sent > sent ? this.walk.flights.slice(sent - this.walk.sent) : [];
  }

  of<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)]!;
  }

  is(probability: number): boolean {
    return probability > 0 && this.random.unit() < probability;
  }
}
