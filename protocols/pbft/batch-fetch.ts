/**
 * Fetches the batches that others have executed. All peers send digests, and f+1 equal ones prove a batch, so that one copy of it
 * suffices. Each peer is asked for other batches, as many at a time as its link carries.
 */
import { hasReplica, mebibyte, millisecond, noReplicas, SendWindow, withReplica } from "paxbench";
import type { Micros, ReplicaId, ReplicaSet } from "paxbench";
import type { Execution } from "./execution.ts";
import { sizeOfBatch, type History } from "./history.ts";
import type { Claim, Message, MessageOf } from "./messages.ts";
import type { State } from "./state.ts";
import type { Statuses } from "./statuses.ts";

/** One message gets batches of about this size in reply. */
export const maxBytes = 4 * mebibyte;
/** One message has at most this many claims. */
const maxClaims = 2 ** 13;
/** Claims of further slots are ignored, so that a traitor cannot fill the memory. */
const maxSlotsAhead = 2 ** 16;

/** Represents a committed batch that this replica lacks. `askedAt` is when `asked` last grew. */
interface Wanted extends Claim {
  asked: ReplicaSet;
  askedAt: Micros;
}

interface Source {
  readonly window: SendWindow;
  request: { readonly round: number; readonly at: Micros } | null;
  /** This says how long its latest reply took. */
  roundTrip: Micros;
  /** This says how many bytes it has been sent since the last tick. */
  served: number;
}

export class BatchFetch {
  readonly #state: State;
  readonly #history: History;
  readonly #execution: Execution;
  readonly #statuses: Statuses;
  /** For each slot that is not proven yet, this says what each peer claims to have executed. */
  readonly #claims = new Map<number, Claim[]>();
  readonly #wanted = new Map<number, Wanted>();
  readonly #sources: Source[];

  constructor(state: State, history: History, execution: Execution, statuses: Statuses) {
    this.#state = state;
    this.#history = history;
    this.#execution = execution;
    this.#statuses = statuses;
    this.#sources = state.env.nearest.map(() => ({
      window: new SendWindow(undefined, state.options.status * millisecond),
      request: null,
      roundTrip: state.options.status * millisecond,
      served: 0,
    }));
  }

  /** Returns whether this replica has the slot's committed batch, or can fetch it. */
  knows(slot: number): boolean {
    return !this.#execution.lacks(slot) || this.#wanted.has(slot);
  }

  /** Returns the last slot up to which it knows all batches. */
  get known(): number {
    let slot = this.#execution.executed;
    while (this.knows(slot + 1)) slot++;
    return slot;
  }

  tick(): void {
    for (const source of this.#sources) source.served = 0;
    for (const slots of [this.#claims, this.#wanted])
      for (const slot of slots.keys()) if (!this.#execution.lacks(slot)) slots.delete(slot);
  }

  // --- The replica that is behind. ---

  /** A batch has committed if f+1 replicas have executed it. If this replica has seen it commit, one claim suffices. */
  onExecuted(from: ReplicaId, { first, claims }: MessageOf<"executed">): void {
    const state = this.#state;
    for (const [offset, { digest, size }] of claims.entries()) {
      const slot = first + offset;
      if (this.knows(slot) || slot > this.#execution.executed + maxSlotsAhead) continue;
      const all = this.#claims.get(slot) ?? [];
      all[from] = { digest, size };
      this.#claims.set(slot, all);
      if (state.log.get(slot)?.committed?.digest === digest) state.env.probe?.("missing batch fetched");
      else if (all.filter((claim) => claim.digest === digest && claim.size === size).length <= state.f) continue;
      this.#claims.delete(slot);
      const batch = state.batchOf(slot, digest);
      if (batch === null) this.#wanted.set(slot, { digest, size, asked: noReplicas, askedAt: -Infinity });
      else this.#execution.committed(slot, digest, batch);
    }
    for (const peer of this.#statuses.latest.keys()) this.ask(peer);
  }

  /**
   * Asks the peer for the next batches, unless its reply to an earlier request may still come. It takes over those for which
   * another peer needs much longer than it would, so a traitor can hold up each batch only once, and only briefly.
   */
  ask(peer: ReplicaId): void {
    const { env, effects, options } = this.#state;
    const source = this.#sources[peer]!;
    if (source.request !== null && !this.#statuses.isSettled(peer, source.request.round)) return;
    const { trimmed, executed } = this.#statuses.latest.get(peer)!.status;
    const overdue = env.now - 2 * (source.roundTrip + options.status * millisecond);
    const slots: number[] = [];
    let room = Math.min(source.window.bytes, maxBytes);
    for (const [slot, wanted] of this.#wanted) {
      if (slot <= trimmed || slot > executed || !this.#execution.lacks(slot)) continue;
      if (!hasReplica(wanted.asked, peer)) {
        if (wanted.askedAt > overdue) continue;
        [wanted.asked, wanted.askedAt] = [withReplica(wanted.asked, peer), env.now];
      }
      slots.push(slot);
      room -= wanted.size;
      if (room <= 0) break;
    }
    source.request = slots.length === 0 ? null : { round: this.#statuses.round, at: env.now };
    if (slots.length > 0) effects.send(peer, { type: "fetchBatches", slots });
  }

  onBatches(from: ReplicaId, { batches }: MessageOf<"batches">): void {
    const { env, evidence } = this.#state;
    const source = this.#sources[from]!;
    let bytes = 0;
    for (const { slot, batch } of batches) {
      const wanted = this.#wanted.get(slot);
      if (wanted === undefined || wanted.digest !== evidence.digestOfBatch(batch)) continue;
      bytes += sizeOfBatch(batch);
      this.#wanted.delete(slot);
      this.#execution.committed(slot, wanted.digest, batch);
    }
    // A peer whose reply was of no use is asked again only after a further status.
    if (source.request === null || bytes === 0) return;
    source.roundTrip = env.now - source.request.at;
    source.window.acknowledged(source.roundTrip, bytes);
    source.request = null;
    this.ask(from);
  }

  // --- Its peers. ---

  /** Yields this replica's claims about these executed slots, if it still has the first. */
  *claims(first: number, last: number): Generator<Message> {
    if (first <= this.#history.trimmed || first > last) return;
    const claims = Array.from({ length: Math.min(last - first + 1, maxClaims) }, (_, offset) => {
      const { digest, batch } = this.#history.at(first + offset)!;
      return { digest, size: sizeOfBatch(batch) };
    });
    yield { type: "executed", first, claims };
  }

  /** The bytes between two ticks are limited, because a traitor can ask as often as it likes. */
  onFetchBatches(from: ReplicaId, { slots }: MessageOf<"fetchBatches">): void {
    const source = this.#sources[from]!;
    const batches = slots.flatMap((slot) => {
      const batch = this.#history.at(slot)?.batch;
      if (batch === undefined || source.served >= 2 * maxBytes) return [];
      source.served += sizeOfBatch(batch);
      return { slot, batch };
    });
    if (batches.length > 0) this.#state.effects.send(from, { type: "batches", batches });
  }
}
