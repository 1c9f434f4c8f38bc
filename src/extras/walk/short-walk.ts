/**
 * The parts that all short walks share. Such a walk begins with a fresh cluster, in which a few replicas at a time exchange messages.
 *
 * The rules know no protocol. They see only that a replica sends a message, writes a record, decides, or becomes the leader.
 */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import { requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** See `Flight.heldIn`. */
export const [fresh, never] = [0, Infinity];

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
