/** Counts the work that a node does, by the kinds that cost CPU time. Cost profiles give each kind a price. */
import type { Crypto } from "../../sdk/core/crypto.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";

/**
 * docs/inputs.md defines each kind. Those from `turn` to `write` are the fixed costs of doing anything at all, and the
 * others are the costs of one more item.
 */
export const workKinds = [
  "turn",
  "read",
  "write",
  "receive",
  "send",
  "byteIn",
  "byteOut",
  "request",
  "execute",
  "record",
  "sync",
] as const;
export type WorkKind = (typeof workKinds)[number];

/** Only the replicas of a Byzantine protocol count these kinds, which are the uses of `Env.crypto`. */
export const cryptoKinds = ["sign", "verify", "digest", "byteDigested"] as const;

/** A node counts these kinds only if its run has them. `calibrate` times them directly, because its loads may not. */
export const rareKinds = [...cryptoKinds, "scan"] as const;
export type RareKind = (typeof rareKinds)[number];

/** How often a node did each kind of work. */
export type Work = Readonly<Record<WorkKind, number> & Partial<Record<RareKind, number>>>;

/** A node's work, and the CPU time in µs that it took. */
export interface WorkDone {
  readonly cpu: number;
  readonly done: Work;
}

const nothing: Work = {
  turn: 0,
  read: 0,
  write: 0,
  receive: 0,
  send: 0,
  byteIn: 0,
  byteOut: 0,
  request: 0,
  execute: 0,
  record: 0,
  sync: 0,
};

/** Returns the work between two readings. */
export const workSince = (earlier: WorkDone, later: WorkDone): WorkDone => ({
  cpu: later.cpu - earlier.cpu,
  done: Object.fromEntries(
    Object.entries(later.done).map(([kind, times]) => [kind, times - (earlier.done[kind as keyof Work] ?? 0)]),
  ) as Work,
});

/** Counts a replica's work, turn by turn. */
export class WorkCounter {
  readonly #done: Record<WorkKind, number> & { scan?: number } = { ...nothing };
  /** The node number of the clients. Replicas have the lower numbers. */
  readonly #clients: number;
  /** The latest turn in which each node was read from, and written to. */
  readonly #read: Float64Array;
  readonly #written: Float64Array;
  #persisted = false;

  constructor(replicas: number) {
    this.#clients = replicas;
    this.#read = new Float64Array(replicas + 1).fill(-1);
    this.#written = this.#read.slice();
  }

  /** The work so far, including the current turn. */
  get done(): Work {
    return this.#done;
  }

  snapshot(): Work {
    return { ...this.#done };
  }

  received(from: number, bytes: number, messages = 1): void {
    this.#readFrom(from);
    this.#done.receive += messages;
    this.#done.byteIn += bytes;
  }

  requested(bytes: number, requests = 1): void {
    this.#readFrom(this.#clients);
    this.#done.request += requests;
    this.#done.byteIn += bytes;
  }

  sent(to: number, bytes: number, messages = 1): void {
    this.#writeTo(to);
    this.#done.send += messages;
    this.#done.byteOut += bytes;
  }

  replied(result: OperationResult | null = null): void {
    this.#writeTo(this.#clients);
    this.carried(result);
  }

  /** A reply with this result was written or read. */
  carried(result: OperationResult | null): void {
    if (result !== null && "entries" in result) this.scanned(result.entries.length);
  }

  scanned(records: number): void {
    this.#done.scan = (this.#done.scan ?? 0) + records;
  }

  executed(requests = 1): void {
    this.#done.execute += requests;
  }

  get inputs(): number {
    return this.#done.receive + this.#done.request;
  }

  persisted(bytes: number): void {
    if (!this.#persisted) this.#done.sync++;
    this.#persisted = true;
    this.#done.record++;
    this.#done.byteOut += bytes;
  }

  /** Returns a `Crypto` that does the same, and counts its calls here. */
  counting(crypto: Crypto): Crypto {
    const done = this.#done as Record<keyof Work, number>;
    for (const kind of cryptoKinds) done[kind] ??= 0;
    return {
      digest(bytes) {
        done.digest++;
        done.byteDigested += bytes.length;
        return crypto.digest(bytes);
      },
      sign(bytes) {
        done.sign++;
        return crypto.sign(bytes);
      },
      verify(signer, bytes, signature) {
        done.verify++;
        return crypto.verify(signer, bytes, signature);
      },
    };
  }

  endTurn(): void {
    this.#done.turn++;
    this.#persisted = false;
  }

  #readFrom(node: number): void {
    if (this.#read[node] !== this.#done.turn) this.#done.read++;
    this.#read[node] = this.#done.turn;
  }

  #writeTo(node: number): void {
    if (this.#written[node] !== this.#done.turn) this.#done.write++;
    this.#written[node] = this.#done.turn;
  }
}
