/**
 * Draws a short walk in which two replicas try to finish the same request, and never hear of each other. One is its owner, and the
 * other must recover it. Their quorums overlap as little as they can. Each is interrupted while the replies to one of its phases are
 * on their way. The voters that they share then restart, and both go on, so only the voters' journals keep them from disagreeing.
 *
 * A phase is recognised by the type of its replies and not by its records, because a missing record is the mistake to be found.
 */
import { membersOf, type ReplicaId } from "../../sdk/core/ids.ts";
import { shuffled } from "../../sdk/core/random.ts";
import { Rivals } from "./rivals.ts";
import { typeOf } from "./rounds.ts";
import { never, ShortWalk } from "./short-walk.ts";
import type { Step } from "./step.ts";
import { Timeouts } from "./timeouts.ts";
import { quorumOf } from "./tolerance.ts";
import type { Flight } from "./walk.ts";

const chance = {
  /** The idle cluster times out, which shows the messages of its failure detector. Not every walk does so, because it may also start ballots. */
  idleTimeouts: 0.7,
  /** The proposal is lost, so that the owner must repeat or recover it. */
  lostProposal: 0.7,
  /** The other replica has a conflicting request, so that it recovers other dependencies than the owner has collected. */
  conflict: 0.8,
  /** That request is decided first, so that the phase which is interrupted belongs to the recovery. */
  conflictFirst: 0.85,
  /** A replica is interrupted in the phase that it has reached. The first phase matters most, because it has the promises. */
  interrupted: 0.8,
  /** The owner goes on first. Its ballot is usually the lower one, which the voters have promised to refuse. */
  ownerFirst: 0.85,
};

/** A failure detector may need many timeouts before a recovery begins. Repeating a lost message takes fewer. */
const timeouts = { idle: 2, toBegin: 8, toGoOn: 2 };

/** A quorum, whose first replica acts. */
type Side = readonly [ReplicaId, ...ReplicaId[]];

export class Duel extends ShortWalk {
  readonly #timeouts = new Timeouts(this.walk, this.random);
  readonly #rivals = new Rivals(this.walk, this.random);
  /** The types of message that the cluster sends without any request. They belong to no phase. */
  readonly #routine = new Set<number>();

  *steps(): Generator<Step> {
    const [owner, other] = this.#sides();
    yield* this.#idle(this.of(owner));
    const { sent } = this.walk;
    yield* this.#rivals.request(owner[0]);
    if (this.is(chance.lostProposal)) this.#loseSince(sent);
    yield* this.#untilDecision(this.#begin(owner));
    if (this.is(chance.conflict)) {
      yield* this.#rivals.request(other[0]);
      if (this.is(chance.conflictFirst)) yield* this.#untilDecision(this.#goOn(other));
    }
    yield* this.#begin(other);
    for (const voter of owner.slice(1)) if (other.includes(voter)) yield* this.restart(voter);
    const [first, second] = this.is(chance.ownerFirst) ? [owner, other] : [other, owner];
    yield* this.#untilDecision(this.#goOn(first));
    yield* this.#goOn(second);
  }

  #sides(): [Side, Side] {
    const { operator, settings } = this.walk;
    const order = shuffled(membersOf(operator.members), this.random);
    const voters = quorumOf(settings.protocol, settings.options, order.length) - 1;
    const sideOf = ([actor, ...others]: ReplicaId[]): Side => [actor!, ...others.slice(0, voters)];
    return [sideOf(order), sideOf(order.toReversed())];
  }

  *#idle(replica: ReplicaId): Generator<Step> {
    for (let left = this.is(chance.idleTimeouts) ? timeouts.idle : 0; left > 0; left--)
      yield* this.#timeouts.of(replica);
    for (const step of this.arrivals(() => true)) {
      for (const flight of this.walk.flights) this.#routine.add(typeOf(flight));
      yield step;
    }
  }

  /** Once the actor is interrupted, the remaining voters still get its messages, but it hears nothing more. */
  *#begin(side: Side): Generator<Step> {
    const [actor] = side;
    const passed = new Set(this.#routine);
    let isDeaf = false;
    for (let left = timeouts.toBegin; ; left--) {
      for (const step of this.arrivals((flight) => isWithin(side, flight) && !(isDeaf && flight.to === actor))) {
        const { sent } = this.walk;
        yield step;
        for (const reply of this.sentSince(sent)) {
          const type = typeOf(reply);
          if (reply.to !== actor || passed.has(type)) continue;
          isDeaf ||= this.is(chance.interrupted);
          passed.add(type);
        }
      }
      if (isDeaf || left === 0) return;
      yield* this.#timeouts.of(actor);
    }
  }

  *#goOn(side: Side): Generator<Step> {
    for (let left = timeouts.toGoOn; ; left--) {
      yield* this.arrivals((flight) => isWithin(side, flight));
      if (left === 0) return;
      yield* this.#timeouts.of(side[0]);
    }
  }

  /** The messages of the deciding step never arrive, because they would end the contest. */
  *#untilDecision(steps: Iterable<Step>): Generator<Step> {
    const { walk } = this;
    const decided = walk.positions.size;
    for (const step of steps) {
      const { sent } = walk;
      yield step;
      if (walk.positions.size > decided) return this.#loseSince(sent);
    }
  }

  #loseSince(sent: number): void {
    for (const flight of this.sentSince(sent)) flight.heldIn = never;
  }
}

const isWithin = (side: Side, { from, to }: Flight): boolean => side.includes(from) && side.includes(to);
