import type { ReplicaId } from "../core/ids.ts";
import type { FaultKind } from "../core/protocol.ts";
import type { Random } from "../core/random.ts";
import { placeOf, typeOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** What happens to the messages of one type during a walk. */
interface Fate {
  /** No message of this type was sent while the cluster was healthy. */
  readonly isRare: boolean;
  readonly isDoubled: boolean;
  /** The probability with which the first of them on each link is put aside. */
  readonly straggles: number;
  /** A replica crashes before a link delivers this many of them. With 0 none does. */
  readonly interruptedAt: number;
  /** Messages so far, by link. */
  readonly counts: Map<number, number>;
}

/** Rounds of answers that a late message may cause before other messages move again. */
const maxReplies = 8;

/**
 * Delivers the messages of a walk in episodes. It draws a fate for each type of message rather than for each message,
 * so the few messages of a catch-up or a recovery are disturbed as often as the many of normal operation.
 */
export class Mail {
  /** While this is true nothing is disturbed, and the types that turn up count as common. */
  isHealthy = true;
  /** Messages that are put aside until `release` delivers them. */
  readonly stragglers = new Set<Flight>();
  readonly #walk: Walk;
  readonly #random: Random;
  readonly #mayReorder: boolean;
  readonly #doubles: boolean;
  readonly #fates = new Map<number, Fate>();

  constructor(walk: Walk, random: Random, excludes: readonly FaultKind[]) {
    this.#walk = walk;
    this.#random = random;
    this.#mayReorder = !excludes.includes("reorder");
    this.#doubles = !excludes.includes("duplicate") && random.below(3) === 0;
  }

  /** Delivers a message or puts it aside. Returns true, and does neither, if a crash is to come first. */
  *deliver(flight: Flight): Generator<Step, boolean> {
    const { from, to } = flight;
    const { isRare, isDoubled, straggles, interruptedAt, counts } = this.#fateOf(flight);
    if (!this.isHealthy) {
      const count = (counts.get(from * 32 + to) ?? 0) + 1;
      counts.set(from * 32 + to, count);
      if (count === interruptedAt) return true;
      if (count <= (isRare ? 2 : 1) && this.#random.unit() < straggles) {
        this.stragglers.add(flight);
        return false;
      }
    }
    const place = placeOf(this.#walk, flight);
    if (isDoubled && !this.isHealthy) yield { type: "message", from, to, place, again: true };
    if (this.#walk.flights.includes(flight)) yield { type: "message", from, to, place };
    return false;
  }

  /** Delivers a straggler, and the exchange that it starts between its two replicas. Nothing else moves meanwhile. */
  *release(straggler: Flight): Generator<Step> {
    const { flights, replicas } = this.#walk;
    const pair: readonly ReplicaId[] = [straggler.from, straggler.to];
    this.stragglers.delete(straggler);
    const earlier = new Set(flights);
    let arriving = [straggler];
    for (let round = 0; round < maxReplies && arriving.length > 0; round++) {
      for (const flight of arriving) {
        const place = placeOf(this.#walk, flight);
        if (place >= 0) yield { type: "message", from: flight.from, to: flight.to, place };
      }
      for (const replica of pair) {
        const records = replicas[replica]!.journal.unsynced;
        if (records > 0) yield { type: "sync", replica, records };
      }
      arriving = flights.filter((each) => pair.includes(each.from) && pair.includes(each.to) && !earlier.has(each));
    }
  }

  #fateOf(flight: Flight): Fate {
    const known = this.#fates.get(typeOf(flight));
    if (known !== undefined) return known;
    const of = (...choices: readonly number[]): number => choices[this.#random.below(choices.length)]!;
    const isRare = !this.isHealthy;
    const fate = {
      isRare,
      isDoubled: this.#doubles && this.#random.below(2) === 0,
      straggles: !this.#mayReorder ? 0 : isRare ? of(0, 0, 0.5, 1) : of(0, 0, 0, 0.3),
      interruptedAt: isRare ? of(0, 0, 0, 2, 3, 4) : 0,
      counts: new Map(),
    };
    this.#fates.set(typeOf(flight), fate);
    return fate;
  }
}
