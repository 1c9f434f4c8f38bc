/**
 * Moves a range from one group to another. The manager records the move. Then the source freezes the range, the mover
 * copies it to the target, the manager names the new owner, and the source deletes its copy.
 *
 * A mover keeps no state that the groups do not have, and every step may be repeated. So any node of the manager can
 * continue after a crash at any step, and several may work at once.
 */
import { decode, encode } from "../../sdk/core/codec.ts";
import type { KeyOperation, KeyResult } from "../../sdk/core/operation.ts";
import type { RangeId, Tenure } from "../../sdk/core/ranges.ts";
import { isExclusive, moveCall, moveKey, moveReply, type MoveCall, type MoveReply } from "../engine/move-calls.ts";
import {
  decodeMap,
  encodeMap,
  isMoving,
  mapKey,
  type MoveOrder,
  type RangeEntry,
  type RangeMap,
} from "../group/range-map.ts";
import type { GroupId } from "../group/spec.ts";

export interface Call {
  readonly group: GroupId;
  readonly operation: KeyOperation;
  /** See `Request.exclusive`. */
  readonly exclusive?: boolean;
}

/** A task yields one call at a time, and is resumed with its result. */
export type Task<T = void> = Generator<Call, T, KeyResult>;

export interface MoverSettings {
  readonly manager: GroupId;
  readonly ranges: number;
  readonly partBytes: number;
  readonly minParts: number;
  /** Gets each map that the mover reads or writes. */
  seen(map: RangeMap): void;
}

/** Moves one range. */
export class Mover {
  readonly #range: RangeId;
  readonly #settings: MoverSettings;
  /** How far another mover had come when `takeOver` last looked. */
  #progress = { epoch: 0, offset: 0 };

  constructor(range: RangeId, settings: MoverSettings) {
    this.#range = range;
    this.#settings = settings;
  }

  /** Records the move at the manager, and completes it. */
  *begin({ to, epoch }: MoveOrder): Task {
    const isValid = (entry: RangeEntry): boolean =>
      entry.epoch === epoch && !isMoving(entry) && entry.owner !== to && to < this.#settings.ranges;
    if (yield* this.#update((entry) => (isValid(entry) ? { ...entry, epoch: epoch + 1, to } : null)))
      yield* this.#complete();
  }

  /** Completes a move that another mover has begun, unless that one is making progress. */
  *takeOver({ epoch, to }: RangeEntry): Task {
    const reply = to === null ? null : yield* ask(to, { type: "probe", range: this.#range, epoch });
    const before = this.#progress.epoch === epoch ? this.#progress.offset : 0;
    if (reply?.type === "loading" && reply.offset > before) this.#progress = { epoch, offset: reply.offset };
    else yield* this.#complete();
  }

  *#complete(): Task {
    const range = this.#range;
    for (let tried = 0; ;) {
      const { owner, epoch, to, from } = (yield* this.#read()).map.ranges[range]!;
      if (to !== null) {
        // A copy fails only if the move is over, unless the manager has lost its journals. Repeating it would then never end.
        if (epoch === tried) return;
        tried = epoch;
        if (!(yield* this.#copy({ range, epoch }, owner, to))) continue;
        yield* this.#update((now) =>
          now.epoch === epoch && now.to !== null ? { owner: to, epoch, to: null, from: owner } : null,
        );
      } else if (from !== null) {
        yield* ask(from, { type: "drop", range, epoch });
        yield* this.#update((now) => (now.epoch === epoch && now.from !== null ? { ...now, from: null } : null));
      } else return;
    }
  }

  /** Returns true once the target serves the range, and false if the source shows that the move is over. */
  *#copy(tenure: Tenure, source: GroupId, target: GroupId): Task<boolean> {
    let wanted = yield* ask(target, { type: "probe", ...tenure });
    if (wanted.type !== "loading") return true;
    const frozen = yield* ask(source, { type: "freeze", ...tenure });
    if (frozen.type !== "frozen") return false;
    const limit = Math.min(this.#settings.partBytes, Math.ceil(frozen.length / this.#settings.minParts));
    while (wanted.type === "loading") {
      const offset: number = wanted.offset;
      const fetched = yield* ask(source, { type: "fetch", ...tenure, offset, limit });
      if (fetched.type !== "part") return false;
      wanted = yield* ask(target, { type: "load", ...tenure, image: frozen, offset, part: fetched.part });
    }
    return true;
  }

  /** Replaces the range's entry by what `change` returns. Returns false, and changes nothing, if that is null. */
  *#update(change: (entry: RangeEntry) => RangeEntry | null): Task<boolean> {
    for (;;) {
      const { stored, map } = yield* this.#read();
      const entry = change(map.ranges[this.#range]!);
      if (entry === null) return false;
      const next = { version: map.version + 1, ranges: map.ranges.with(this.#range, entry) };
      const operation = { type: "cas", key: mapKey, expected: stored, value: encodeMap(next) } as const;
      if (!(yield { group: this.#settings.manager, operation }).ok) continue;
      this.#settings.seen(next);
      return true;
    }
  }

  *#read(): Task<{ readonly stored: Uint8Array | null; readonly map: RangeMap }> {
    const { manager: group, ranges } = this.#settings;
    const { value: stored } = yield { group, operation: { type: "get", key: mapKey } };
    const map = decodeMap(stored, ranges);
    this.#settings.seen(map);
    return { stored, map };
  }
}

function* ask(group: GroupId, call: MoveCall): Task<MoveReply> {
  const operation = { type: "swap", key: moveKey, value: encode(moveCall, call) } as const;
  const { value } = yield { group, operation, exclusive: isExclusive(call) };
  return decode(moveReply, value!);
}
