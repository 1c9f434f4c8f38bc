/**
 * The parts that all short walks share. A walk is a series of turns, in each of which a few replicas exchange messages.
 *
 * The rules know no protocol. They see only that a replica sends a message, writes a record, decides, or becomes the leader.
 */
import { membersOf, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import { indexOnLink, requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import { Timeouts } from "./timeouts.ts";
import type { Flight, Walk } from "./walk.ts";

/** These are values of `Flight.waitsUntil`. A message is fresh during the turn in which it was sent. */
export const [fresh, late, never] = [0, 1, Infinity];

/** A turn needs a limit, because some protocols always have a message in flight. */
const maxStepsPerReplica = 15;

/** Says how an exchange of messages goes. */
interface Exchange {
  /** These replicas take part. It is the turn of the first one, the actor. */
  readonly reach: ReplicaId[];
  /** It ends once this many messages have caused a record or a decision. Others, such as heartbeats, are not counted. */
  writes: number;
  /** The actor times out this often when no message is left, because an election may need several timeouts. */
  timeouts: number;
  /** If this is true, it also ends with the first election or decision. */
  readonly endsEarly: boolean;
  /** This replica's disk does not sync. */
  readonly slow?: ReplicaId | undefined;
}

export abstract class ShortWalk {
  protected readonly walk: Walk;
  protected readonly random: Random;
  protected readonly timeouts: Timeouts;
  /** Each walk draws its own probabilities, and many are 0, because one kind of fault often undoes the effect of another. */
  protected rates = calm;
  #requests = 0;
  /** The replica that made the latest decision. */
  protected decider: ReplicaId | null = null;

  constructor(walk: Walk, random: Random) {
    this.walk = walk;
    this.random = random;
    this.timeouts = new Timeouts(walk, random);
  }

  abstract steps(): Generator<Step>;

  protected request(replica: ReplicaId): Step {
    return requestOf(this.walk, this.random, this.#requests++ % this.walk.clients.length, replica);
  }

  /** Only a `run` step delivers what clients and agents send by themselves, as with partitions. */
  protected *serveAgents(reach: readonly ReplicaId[]): Generator<Step> {
    const { walk } = this;
    if (walk.agents.hasRequests([]) && this.is(0.5))
      yield { type: "run", rounds: 2, asleep: walk.groups[0]!.spec.nodes.filter((node) => !reach.includes(node)) };
  }

  protected *exchange(exchange: Exchange): Generator<Step> {
    const { walk } = this;
    const { reach, endsEarly, slow } = exchange;
    const actor = reach[0]!;
    const milestones = walk.decisions + walk.elected.length;
    for (let left = maxStepsPerReplica * reach.length; left > 0 && exchange.writes > 0; left--) {
      if (walk.settings.syncsAtOnce !== true) {
        for (const replica of reach) {
          const records = walk.nodes[replica]!.unsynced;
          if (records > 0 && replica !== slow) yield { type: "sync", replica, records };
        }
      }
      const straggler = this.is(this.rates.straggler) ? this.pick(late, null, [actor]) : undefined;
      const flight = straggler ?? this.pick(fresh, reach, reach);
      if (flight === undefined) {
        if (exchange.timeouts-- === 0) return;
        yield* this.timeouts.of(actor);
        continue;
      }
      const { written, decisions } = walk;
      const earlier = walk.sent;
      yield this.delivery(flight);
      const replies = walk.sent - earlier;
      if (walk.decisions > decisions) this.#decided(flight.to, replies);
      if (walk.written > written || walk.decisions > decisions) exchange.writes--;
      if (endsEarly && walk.decisions + walk.elected.length > milestones) return;
      if (flight.to === actor && replies > 0 && this.is(this.rates.otherPeer)) this.#changePeer(reach, replies);
    }
  }

  protected delivery(flight: Flight): Step {
    const { from, to } = flight;
    const { excludes } = this.walk;
    const place = indexOnLink(this.walk, flight);
    // If messages cannot overtake each other, the oldest one must go first.
    if (place > 0 && excludes.includes("reorder"))
      return { type: excludes.includes("loss") || this.is(0.5) ? "message" : "loss", from, to, place: 0 };
    if (!this.is(this.rates.duplicate)) return { type: "message", from, to, place };
    flight.waitsUntil = late;
    return { type: "message", from, to, place, again: true };
  }

  /** The messages of the deciding step usually never arrive, because they would end the contest. */
  #decided(replica: ReplicaId, replies: number): void {
    this.decider = replica;
    if (replies > 0 && this.is(this.rates.unannounced))
      for (const flight of this.walk.flights.slice(-replies)) flight.waitsUntil = never;
  }

  /** The actor's next phase goes to another quorum, in which one replica has missed the earlier phases. */
  #changePeer(reach: ReplicaId[], replies: number): void {
    const { flights, operator } = this.walk;
    const others = membersOf(operator.members).filter((replica) => !reach.includes(replica));
    if (others.length === 0 || reach.length === 1) return;
    reach[1 + this.random.below(reach.length - 1)] = this.of(others);
    for (const flight of flights.slice(0, -replies)) if (flight.waitsUntil === fresh) flight.waitsUntil = late;
  }

  /** Draws one of the messages of that age between these replicas. With null, it may be from any replica. */
  protected pick(
    age: number,
    senders: readonly ReplicaId[] | null,
    receivers: readonly ReplicaId[],
  ): Flight | undefined {
    const found = this.walk.flights.filter(
      ({ waitsUntil, from, to }) => waitsUntil === age && receivers.includes(to) && senders?.includes(from) !== false,
    );
    return found.length === 0 ? undefined : this.of(found);
  }

  protected of<T>(choices: readonly T[]): T {
    return choices[this.random.below(choices.length)]!;
  }

  protected is(probability: number): boolean {
    return probability > 0 && this.random.unit() < probability;
  }
}

/** These are the probabilities before the first turn. */
const calm = {
  /** A turn begins with the restart of a replica. */
  crash: 0,
  /** A turn begins with a link that breaks and is healed. */
  cut: 0,
  /** The actor is asked to change the members. */
  change: 0,
  /** A message arrives, and may arrive again later. */
  duplicate: 0,
  /** A late message reaches the actor in the middle of its turn. */
  straggler: 0,
  /** See `#changePeer`. */
  otherPeer: 0,
  /** A turn leaves out the replica that made the latest decision. */
  withoutDecider: 0,
  /** See `#decided`. */
  unannounced: 0,
};
