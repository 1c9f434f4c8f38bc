/**
 * The executed batches, and the checkpoints that they lead to (§4.3).
 *
 * The paper makes checkpoints cheap by copy-on-write and incremental digests. Here most checkpoints only hash the batches since
 * the previous one. A checkpoint takes a snapshot once the batches since the last snapshot are as large as that, so the cost per
 * request does not grow with the state. The latest snapshot with a proof is the *base*, and all batches after it are kept.
 * Every checkpoint's digest covers the latest snapshot, because a traitor may keep the snapshot's own checkpoint from becoming stable.
 */
import { invariant, type Digest } from "paxbench";
import { firstStable } from "./evidence.ts";
import type { Batch, JournalRecord, RecordOf, Stable, Summary } from "./messages.ts";
import type { State } from "./state.ts";

export interface Decided {
  readonly digest: Digest;
  readonly batch: Batch;
}

interface Contents {
  readonly summary: Summary;
  /** The snapshot that the summary names. */
  readonly state: Uint8Array;
}

interface Checkpoint extends Contents {
  readonly digest: Digest;
}

/** The chain of batches begins with this after each snapshot. */
const noBatches = firstStable.digest;

/** All replicas must compute the same size, because it decides when they take a snapshot. */
export const sizeOfBatch = (batch: Batch): number => batch.reduce((sum, { payload }) => sum + payload.length + 8, 64);

export class History {
  /** This is null until the first checkpoint is stable. */
  base: RecordOf<"installed"> | null = null;
  /** This replica's checkpoints that are not stable yet, by slot. */
  readonly checkpoints = new Map<number, Checkpoint>();
  readonly #state: State;
  #batches: Decided[] = [];
  /** These are the latest batches up to the base. They spare a peer that has missed only a few of them the whole state. */
  #older: Decided[] = [];
  /** This is null until the first checkpoint, which takes a snapshot. */
  #latest: Contents | null = null;
  /** The next checkpoint takes a snapshot if this is 0 or less. */
  #bytesUntilSnapshot = 0;

  constructor(state: State) {
    this.#state = state;
  }

  get baseSlot(): number {
    return this.base?.summary.snapshotSlot ?? 0;
  }

  /** The last slot that is executed. */
  get executed(): number {
    return this.baseSlot + this.#batches.length;
  }

  /** Returns the last slot whose batch has been dropped. */
  get trimmed(): number {
    return this.baseSlot - this.#older.length;
  }

  /** Returns undefined unless the slot is executed, and is not trimmed. */
  at(slot: number): Decided | undefined {
    return slot > this.baseSlot ? this.#batches[slot - this.baseSlot - 1] : this.#older[slot - this.trimmed - 1];
  }

  /** Drops the batches up to the base. */
  trim(): void {
    this.#older = [];
  }

  /** Adds the batch that has just been executed. Returns the digest of its checkpoint, or null if it has none. */
  append(decided: Decided): Digest | null {
    const { options, evidence } = this.#state;
    this.#batches.push(decided);
    this.#bytesUntilSnapshot -= sizeOfBatch(decided.batch);
    if (this.executed % options.checkpoint !== 0) return null;
    const latest = (this.#latest = this.#bytesUntilSnapshot > 0 ? this.#extended(this.#latest!) : this.#takeSnapshot());
    const digest = evidence.digestOf({ type: "summary", summary: latest.summary });
    this.checkpoints.set(this.executed, { ...latest, digest });
    this.discardUpTo(this.#state.stable);
    return digest;
  }

  /** Drops the checkpoints up to a stable one, whose snapshot becomes the base. */
  discardUpTo(stable: Stable): void {
    const own = this.checkpoints.get(stable.slot);
    for (const slot of this.checkpoints.keys()) if (slot <= stable.slot) this.checkpoints.delete(slot);
    if (own === undefined) return;
    invariant(own.digest === stable.digest, "correct replicas have the same state at a checkpoint");
    const { summary, state } = own;
    if (summary.snapshotSlot === this.baseSlot) return;
    // A peer may be fetching the previous base, and then needs these. Earlier ones stay until the state is much the smaller.
    const covered = this.#batches.splice(0, summary.snapshotSlot - this.baseSlot);
    let room = covered.reduce((left, { batch }) => left - sizeOfBatch(batch), 2 * state.length);
    const dropped = this.#older.findLastIndex(({ batch }) => (room -= sizeOfBatch(batch)) < 0);
    this.#older = [...this.#older.slice(dropped + 1), ...covered];
    this.base = { type: "installed", stable, summary, state };
  }

  installed(base: RecordOf<"installed">): void {
    this.base = base;
    this.checkpoints.clear();
    this.#batches = [];
    this.trim();
    this.#latest = { summary: { ...base.summary, batches: noBatches }, state: base.state };
    this.#bytesUntilSnapshot = base.state.length;
  }

  *compacted(): Generator<JournalRecord> {
    if (this.base !== null) yield this.base;
    for (const { digest, batch } of this.#batches) yield { type: "executed", digest, batch };
  }

  #takeSnapshot(): Contents {
    const { effects, evidence } = this.#state;
    const state = effects.snapshot();
    this.#bytesUntilSnapshot = state.length;
    return {
      summary: { snapshotSlot: this.executed, snapshot: evidence.digestOfState(state), batches: noBatches },
      state,
    };
  }

  #extended({ summary, state }: Contents): Contents {
    const { options, evidence } = this.#state;
    const digests = this.#batches.slice(-options.checkpoint).map(({ digest }) => digest);
    const batches = evidence.digestOf({ type: "chain", previous: summary.batches, batches: digests });
    return { summary: { ...summary, batches }, state };
  }
}
