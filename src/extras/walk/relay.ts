/**
 * Draws a walk of the mode `steps` in which unfinished work is handed on, as in a relay race, to test recovery. Each replica of a
 * minority begins a command and vanishes. Then one bare majority after the other takes over what it finds, and is
 * usually interrupted in some phase. Finally the messages that are still in flight arrive in reverse order.
 */
import { majorityOf, membersOf, type ReplicaId } from "../../sdk/core/ids.ts";
import type { FaultKind } from "../../sdk/core/protocol.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import { Rivals } from "./rivals.ts";
import { deliver, timeout, typeOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** A leg needs a limit, because some protocols always have a message in flight. */
const maxRounds = 40;
/** One of the first message types of a leg is held back. This many cover a failure detector and a recovery. */
const phases = 8;

export class Relay {
  readonly #walk: Walk;
  readonly #random: Random;
  readonly #mayOvertake: boolean;
  readonly #mayHurry: boolean;
  readonly #rivals: Rivals;
  /** The messages of the replica that was interrupted last are held back. */
  #unheard: ReplicaId | null = null;

  constructor(walk: Walk, random: Random, excludes: readonly FaultKind[]) {
    this.#walk = walk;
    this.#random = random;
    this.#rivals = new Rivals(walk, random);
    this.#mayOvertake = !excludes.includes("reorder");
    this.#mayHurry = !excludes.includes("clock");
  }

  *steps(): Generator<Step> {
    const random = this.#random;
    const members = shuffled(membersOf(this.#walk.operator.members), random);
    const present = members.slice(0, majorityOf(members.length));
    const away = members.slice(present.length);
    yield* this.#leg(members, 0);
    for (const replica of away) {
      yield* this.#rivals.request(replica);
      // Usually only the last of them lives long enough to retry.
      const asksAgain = (replica === away.at(-1)) === random.below(8) > 0;
      yield* this.#leg([replica], asksAgain ? 2 : 0);
    }
    // The replica that will know most acts first, so that most is lost with it.
    const mailOf = (replica: ReplicaId): number =>
      away.filter((sender) => this.#walk.flights.some(({ from, to }) => from === sender && to === replica)).length;
    present.sort((a, b) => mailOf(b) - mailOf(a));
    for (let left = random.below(4) > 0 ? 1 : 2; left > 0 && away.length > 0; left--) {
      yield* this.#leg(present, 2 * members.length, random.below(phases));
      // It vanishes, and the replica that vanished last comes back.
      this.#unheard = present.shift()!;
      present.splice(random.below(present.length + 1), 0, away.pop()!);
      away.push(this.#unheard);
    }
    yield* this.#leg(present, 2 * members.length);
    if (this.#mayOvertake) yield* deliver(this.#walk, this.#walk.flights.toReversed(), members);
  }

  /**
   * Delivers the messages to the `present` replicas round after round. When none is left, a timer of the first of them
   * fires. Types are numbered as they turn up. Messages of the type `held` wait for a later leg, and so do those that
   * may not overtake them.
   */
  *#leg(present: readonly ReplicaId[], timers: number, held?: number): Generator<Step> {
    const { nodes, flights } = this.#walk;
    const [actor] = present as [ReplicaId];
    const types: number[] = [];
    const waiting: Flight[] = [];
    const arrives = (flight: Flight): boolean => {
      if (!present.includes(flight.to) || flight.from === this.#unheard) return false;
      if (!types.includes(typeOf(flight))) types.push(typeOf(flight));
      if (types.indexOf(typeOf(flight)) === held) waiting.push(flight);
      if (this.#mayOvertake) return waiting.at(-1) !== flight;
      return !waiting.some(({ from, to }) => from === flight.from && to === flight.to);
    };
    for (let round = 0, left = timers; round < maxRounds; round++) {
      for (const replica of present) {
        const records = nodes[replica]!.unsynced;
        if (records > 0) yield { type: "sync", replica, records };
      }
      waiting.length = 0;
      const arriving = flights.filter(arrives);
      const { wait } = nodes[actor]!;
      if (arriving.length > 0) yield* deliver(this.#walk, arriving, shuffled(present, this.#random));
      else if (left-- === 0 || wait === Infinity || (wait > 0 && !this.#mayHurry)) return;
      else yield* timeout(this.#walk, actor);
    }
  }
}
