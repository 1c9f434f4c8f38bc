import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import { Path, type Senders } from "../../cluster/network/path.ts";

/**
 * The delays of all messages of a run, with which it can be replayed even after the random streams have changed. Each
 * link ("0>1") has an entry for each message in the order of sending: one delay for each copy, and none if it was lost.
 * The requests and replies on a link have a list of their own ("0>1 of clients").
 */
export type RecordedSchedule = Readonly<Record<string, readonly (readonly Micros[])[]>>;

export const linkName = (from: ReplicaId, to: ReplicaId): string => `${from}>${to}`;

/** Records the delays of a path. */
export class RecordedPath extends Path {
  readonly times: Micros[][] = [];
  readonly #path: Path;

  constructor(path: Path, random: Random) {
    // The connections of clients take the packet loss from their link.
    super(path.trip, random, 0, 0, path.packetLoss);
    this.#path = path;
  }

  override copies(): 0 | 1 | 2 {
    this.#path.condition = this.condition;
    this.times.push([]);
    return this.#path.copies();
  }

  override arrival(now: Micros, bytes: number, inCards?: Micros): Micros {
    const arrival = this.#path.arrival(now, bytes, inCards);
    this.times.at(-1)!.push(arrival - now);
    return arrival;
  }

  override leaves(now: Micros, bytes: number, senders?: Senders): Micros {
    return this.#path.leaves(now, bytes, senders);
  }

  override clear(): void {
    this.#path.clear();
  }
}

/**
 * Replays recorded delays. A message beyond the recording takes the path's usual time. A changed protocol sends other
 * messages, so they are lost, duplicated or reordered only while the link has that fault. Otherwise a replay could fail a
 * correct protocol.
 */
export class PlayedPath extends Path {
  readonly #times: readonly (readonly Micros[])[];
  #sent = 0;
  #copy = 0;
  #lastInOrder: Micros = 0;

  constructor(trip: Micros, random: Random, times: readonly (readonly Micros[])[]) {
    super(trip, random);
    this.#times = times;
  }

  override copies(): 0 | 1 | 2 {
    this.#copy = 0;
    const copies = this.#times[this.#sent++]?.length;
    const { cut, loss, duplicate } = this.condition;
    if (copies === undefined || cut) return super.copies();
    if (copies === 0 && loss > 0) return 0;
    return copies === 2 && duplicate > 0 ? 2 : 1;
  }

  override arrival(now: Micros, bytes: number, inCards?: Micros): Micros {
    const time = this.#times[this.#sent - 1]?.[this.#copy++];
    const arrival = time === undefined ? super.arrival(now, bytes, inCards) : now + time;
    return this.condition.reorder > 0 ? arrival : (this.#lastInOrder = Math.max(arrival, this.#lastInOrder));
  }

  override clear(): void {
    super.clear();
    this.#lastInOrder = 0;
  }
}
