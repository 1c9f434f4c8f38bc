/**
 * Delivers the messages of a walk of reigns. Those that a reign does not need are held, and return just when a correct replica
 * must ignore them. A correct protocol loses nothing by that, so every walk does it.
 */
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { indexOnLink, typeOf } from "../rounds.ts";
import { fresh, never, type ShortWalk } from "../short-walk.ts";
import type { Step } from "../step.ts";
import type { Flight } from "../walk.ts";
import type { Faults } from "./faults.ts";
import type { Succession } from "./succession.ts";

/** An exchange needs a limit, because some protocols always have a message in flight. */
const maxStepsPerReplica = 20;

export class Messages {
  /** If the protocol's model allows it, a message that has arrived stays in flight, so that there are always old ones to bring back. */
  readonly #keeps: boolean;
  readonly #short: ShortWalk;
  readonly #succession: Succession;
  readonly #faults: Faults;
  /** For each type of message, this has the types that have been seen to answer it. */
  readonly #answers: number[][] = [];

  constructor(short: ShortWalk, succession: Succession, faults: Faults) {
    this.#short = short;
    this.#succession = succession;
    this.#faults = faults;
    this.#keeps = !short.walk.excludes.some((fault) => fault === "duplicate" || fault === "reorder");
  }

  /**
   * Delivers the fresh messages within a group, whose first replica is the candidate or the leader, until `isOver`.
   * `onNewRound` is called when a reply has made that replica write to all its peers.
   */
  *exchange(group: readonly ReplicaId[], isOver: () => boolean, onNewRound?: () => void): Generator<Step> {
    const [short, { reign, members, number }] = [this.#short, this.#succession];
    for (let left = isOver() ? 0 : maxStepsPerReplica * group.length; left > 0 && !reign.isCutOff; left--) {
      const flight = this.#next(group);
      if (flight === undefined) return;
      const { sent } = short.walk;
      yield* this.#deliver(flight);
      const replies = short.sentSince(sent);
      const answers = (this.#answers[typeOf(flight)] ??= []);
      for (const reply of replies) if (!answers.includes(typeOf(reply))) answers.push(typeOf(reply));
      if (flight.to === group[0] && replies.length >= members.length - 1) {
        onNewRound?.();
        if (!isOver()) yield* this.oldReplies(flight.to);
      }
      if (!isOver()) continue;
      // The news of a decision would end the contest, and the rest of a campaign would reach the replicas that are to miss it.
      if (reign.proposing > 0) for (const reply of replies) reply.heldIn = never;
      else this.hold(number, replies.length);
      return;
    }
  }

  /** Holds all fresh messages as part of the reign with that number, except that many of the newest. */
  hold(number = this.#succession.number, except = 0): void {
    const { flights } = this.#short.walk;
    for (let at = flights.length - except - 1; at >= 0; at--)
      if (flights[at]!.heldIn === fresh) flights[at]!.heldIn = number;
  }

  /** The replies from a leader's earlier rounds arrive just when it waits for new ones of their type. */
  *oldReplies(leader: ReplicaId): Generator<Step> {
    const [{ flights }, { leaders }] = [this.#short.walk, this.#succession];
    const asked = flights.filter(({ from, heldIn }) => from === leader && heldIn === fresh);
    const awaited = new Set(asked.flatMap((flight) => this.#answers[typeOf(flight)] ?? []));
    for (const flight of flights.filter(({ to, heldIn }) => to === leader && leaders[heldIn - 1] === leader))
      if (awaited.has(typeOf(flight))) yield* this.#deliver(flight);
  }

  /** A leader's old messages reach the replicas that have moved on. One that stores something because of them may have lost what it knew. */
  *oldRequests(): Generator<Step> {
    const [short, { leaders, knowledge, reign, number: latest }] = [this.#short, this.#succession];
    const { walk, random } = short;
    // Most often they are those of the leader that has just been replaced.
    const number = short.of([latest, latest - 1, latest - 1, latest - 1, 1 + random.below(latest)]);
    const old = walk.flights.filter(
      ({ from, to, heldIn }) => heldIn === number && from === leaders[number - 1] && reign.writers.has(to),
    );
    // The present leader's later messages would repair what its earlier ones have undone.
    if (number === latest) old.length = random.below(old.length + 1);
    for (const flight of old) {
      const { written } = walk;
      yield* this.#deliver(flight);
      if (walk.written > written) knowledge.storedOldMessage(flight.to, number);
      this.hold(walk.written > written ? number : never);
    }
  }

  /** One peer is served after the other, so that the fewest know of a decision when it is made. */
  #next(group: readonly ReplicaId[]): Flight | undefined {
    const firstReceiver = this.#succession.reign.isDeaf ? 1 : 0;
    let next: Flight | undefined;
    for (const flight of this.#short.walk.flights) {
      if (flight.heldIn !== fresh || !group.includes(flight.from)) continue;
      const rank = group.indexOf(flight.to);
      if (rank >= firstReceiver && (next === undefined || rank < group.indexOf(next.to))) next = flight;
    }
    return next;
  }

  /** If messages cannot overtake each other and this one is not the first on its link, the first arrives or is lost instead. */
  *#deliver(flight: Flight): Generator<Step> {
    const { from, to } = flight;
    const place = indexOnLink(this.#short.walk, flight);
    if (place < 0) return;
    const step = { type: "message", from, to, place, again: this.#keeps } as const;
    const earlier = this.#short.insteadOf(step);
    if (earlier !== undefined) return yield* this.#faults.input(earlier, to);
    if (flight.heldIn === fresh) flight.heldIn = this.#succession.number;
    yield* this.#faults.input(step, to, typeOf(flight));
  }
}
