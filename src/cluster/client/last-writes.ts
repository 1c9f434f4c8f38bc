import { lengthOf, type EarlierWrite } from "../../check/recorded-history.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import type { KeyOperation, Operation, OperationResult } from "../../sdk/core/operation.ts";
import { hashText } from "../../sdk/core/random.ts";

/** Between half of this many keys and all of them are followed. */
export const maxKeys = 256;
/** After this many appends in a row, a key's value counts as unknown until it is overwritten. */
const maxAppends = 256;
/** Keys fall into buckets, each of which is watched for this many writes. One in 64 is watched longer, for loads with many rare keys. */
const [buckets, shortWatch, longWatch] = [4096, 256, 16_384];

/** Returns how long before the end of a load all buckets are watched again. */
export const tailOf = (duration: Micros): Micros => Math.min(duration, Math.max(20_000, Math.floor(duration / 50)));

/** Every write pays for this, so it looks only at the end of the key, where the keys of most workloads differ. */
const bucketOf = (key: string): number => {
  const { length } = key;
  if (length < 3) return hashText(key) % buckets;
  return (key.charCodeAt(length - 1) + 17 * key.charCodeAt(length - 2) + 289 * key.charCodeAt(length - 3)) % buckets;
};

/** The load generators of one machine use this to put their writes into one order. */
export interface Pool {
  /** Reads a clock that all of them share. */
  time(): Micros;
  numberOf(index: number): number;
}

/** In a pool, events are numbered by the time. Their order within a µs is arbitrary, but no round trip is that short. */
const eventsPerMicro = 64;

/** This is what one generator knows of a key; see `FollowedKey`. */
interface KnownWrites {
  readonly writes: readonly EarlierWrite[];
  readonly droppedAt: number;
  readonly overwrittenAt: number;
}

/** This plain data has what one generator knows of its last writes; see `LastWrites`. */
export interface WritesSummary {
  readonly keys: ReadonlyMap<string, KnownWrites>;
  readonly mask: number;
  readonly watched: Int32Array;
  readonly tailFrom: number;
  readonly spansKeys: boolean;
}

/** A summary must fit into a message, so writes beyond this many bytes count as unknown. Each takes some besides its value. */
const [maxSummaryBytes, writeOverhead] = [2 ** 22, 128];

interface Write extends EarlierWrite {
  readonly of: FollowedKey;
  /** This is false if the write only appends. */
  overwrites: boolean;
  returned: number;
  returnedAt: Micros;
  /** This is the write of another key in the same transaction. */
  readonly next: Write | null;
}

class FollowedKey {
  /** These are the writes in the order of their returns. Those before `first` have certainly been overwritten. */
  writes: Write[] = [];
  first = 0;
  appends = 0;
  /** Writes that had returned by this event were dropped, or -1. They matter unless a later write has overwritten the key. */
  droppedAt = -1;
  /** This is the latest call among the writes that have overwritten the key. */
  overwrittenAt = 0;

  add(write: Write): void {
    const { writes } = this;
    writes.push(write);
    if (write.overwrites) {
      while (writes[this.first]!.returned < write.called) this.first++;
      this.overwrittenAt = Math.max(this.overwrittenAt, write.called);
      this.appends = 0;
    } else if (++this.appends > maxAppends) [this.first, this.droppedAt] = [writes.length, write.returned];
    if (2 * this.first < writes.length) return;
    // Moving the rest within the list, and only when half of it is dead, takes constant time for each write.
    for (let at = this.first; at < writes.length; at++) writes[at - this.first] = writes[at]!;
    for (; this.first > 0; this.first--) writes.pop();
  }
}

/**
 * Keeps the writes of the load that can have determined the final values of some keys, for the final sample to read them
 * back. A write is forgotten once another one, which began after it had returned, has overwritten the key.
 *
 * A key is followed if the lowest bits of its hash are 0, and one more bit counts whenever there are too many such keys (P.
 * Gibbons, "Distinct Sampling", VLDB 2001). So all keys have the same chance, however often and whenever they are written,
 * and a key that is followed at the end has been followed from the start.
 *
 * Noting each write of a busy key would slow the load by a tenth. So its writes are skipped until shortly before the end, when
 * it is overwritten anyway.
 */
export class LastWrites {
  /** This is set by each scan and each transaction. */
  spansKeys = false;
  readonly #clock: { readonly now: Micros };
  readonly #pool: Pool | undefined;
  readonly #keys = new Map<string, FollowedKey>();
  /** These are the writes of followed keys in each client's open request. */
  readonly #open: (Write | null)[];
  /** This holds the number of writes for which each bucket is still watched. */
  readonly #watched = new Int32Array(buckets).map((_, bucket) => (bucket % 64 === 0 ? longWatch : shortWatch));
  /** This keeps their state at `beginTail`. Writes were skipped in the buckets that had run out. */
  #watchedBeforeTail = this.#watched;
  /** No write has been skipped since this event. It is -1 before `beginTail`. */
  #tailFrom = -1;
  readonly #others: WritesSummary[] = [];
  #mask = 0;
  #events = 0;

  constructor(clients: number, clock: { readonly now: Micros }, pool?: Pool) {
    this.#open = Array.from({ length: clients }, () => null);
    this.#clock = clock;
    this.#pool = pool;
  }

  called(client: number, operation: Operation): void {
    this.#open[client] = null;
    if (operation.type !== "txn" && operation.type !== "scan") return this.#note(client, operation, operation);
    this.spansKeys = true;
    if (operation.type === "txn") for (const each of operation.operations) this.#note(client, operation, each);
  }

  returned(client: number, result: OperationResult): void {
    for (let write = this.#open[client] as Write | null; write !== null && result.ok; write = write.next) {
      write.returned = this.#nextEvent();
      write.returnedAt = this.#clock.now;
      write.of.add(write);
    }
  }

  /** Skips no further write. `open` has each client's open operation, whose call may have been skipped. */
  beginTail(open: readonly (Operation | undefined)[]): void {
    this.#tailFrom = this.#nextEvent();
    // A flag that each write tests would make V8 discard the optimized code of the clients inside the measured window.
    this.#watchedBeforeTail = this.#watchedBeforeTail.slice();
    this.#watched.fill(2 ** 30 - 1);
    open.forEach((operation, client) => {
      if (operation === undefined) return;
      const { called = 0, calledAt = 0 } = this.#open[client] ?? {};
      this.called(client, operation);
      for (let write = this.#open[client] as Write | null; write !== null; write = write.next)
        Object.assign(write, { called, calledAt });
    });
  }

  /** Returns the followed keys that the load has tried to write, in an order that does not depend on when it did. */
  get keys(): string[] {
    const all = new Set([this.#keys, ...this.#others.map(({ keys }) => keys)].flatMap((keys) => [...keys.keys()]));
    return [...all].sort((a, b) => hashText(a) - hashText(b));
  }

  /** Returns unconditional writes of the key alone that allow the same final values as the load, or null if they are unknown. */
  of(key: string): EarlierWrite[] | null {
    const own = this.#summaryWith(new Map([[key, this.#ownOf(key)]]));
    const parts = [own, ...this.#others].map((summary) => writesIn(summary, key));
    const overwrittenAt = Math.max(...parts.map((part) => part.overwrittenAt));
    if (parts.some(({ droppedAt }) => overwrittenAt <= droppedAt)) return null;
    return parts.flatMap(({ writes }) => writes).filter(({ returned }) => returned >= overwrittenAt);
  }

  /** Its times are those of the pool's clock. */
  summary(): WritesSummary {
    const keys = new Map<string, KnownWrites>();
    const origin = this.#origin();
    let room = maxSummaryBytes;
    for (const key of this.keys) {
      const own = shifted(this.#ownOf(key), origin);
      const bytes = own.writes.reduce((sum, { operation }) => sum + lengthOf(operation) + writeOverhead, 0);
      keys.set(key, bytes <= room ? own : { ...own, writes: [], droppedAt: this.#events });
      if (bytes <= room) room -= bytes;
    }
    return this.#summaryWith(keys);
  }

  /** Includes the writes of another generator, which has no request open. */
  add(summary: WritesSummary): void {
    const origin = this.#origin();
    const keys = new Map(Array.from(summary.keys, ([key, known]) => [key, shifted(known, -origin)]));
    this.#others.push({ ...summary, keys });
    this.spansKeys ||= summary.spansKeys;
  }

  #summaryWith(keys: WritesSummary["keys"]): WritesSummary {
    return {
      keys,
      mask: this.#mask,
      watched: this.#watchedBeforeTail,
      tailFrom: this.#tailFrom,
      spansKeys: this.spansKeys,
    };
  }

  #ownOf(key: string): KnownWrites {
    const { writes, first, droppedAt, overwrittenAt } = this.#keys.get(key) ?? new FollowedKey();
    const plain = writes.slice(first).map(({ client, operation, called, calledAt, returned, returnedAt }) => ({
      client: this.#pool?.numberOf(client) ?? client,
      operation: effectOn(key, operation),
      called,
      calledAt,
      returned,
      returnedAt,
    }));
    return { writes: plain, droppedAt, overwrittenAt };
  }

  /** Returns about when this generator's clock began, on that of the pool. No verdict depends on it. */
  #origin(): Micros {
    return this.#pool!.time() - this.#clock.now;
  }

  #nextEvent(): number {
    if (this.#pool === undefined) return ++this.#events;
    return (this.#events = Math.max(this.#events + 1, this.#pool.time() * eventsPerMicro));
  }

  #follows(key: string): boolean {
    return this.#mask === 0 || (hashText(key) & this.#mask) === 0;
  }

  #note(client: number, operation: Operation, access: KeyOperation): void {
    if (access.type === "get") return;
    const bucket = bucketOf(access.key);
    if (this.#watched[bucket] === 0) return;
    this.#watched[bucket]!--;
    if (this.#follows(access.key)) this.#begin(client, operation, access);
  }

  #begin(client: number, operation: Operation, { type, key }: KeyOperation): void {
    const of = this.#keys.get(key) ?? this.#follow(key);
    const next = this.#open[client] as Write | null;
    const overwrites = type !== "append";
    for (let write = next; write !== null; write = write.next)
      if (write.of === of) return void (write.overwrites ||= overwrites);
    const write = { client, operation, called: 0, calledAt: 0, returned: 0, returnedAt: 0, of, overwrites, next };
    // V8 must not take these fields for constants, because `beginTail` changes them.
    write.called = this.#nextEvent();
    write.calledAt = this.#clock.now;
    this.#open[client] = write;
  }

  #follow(key: string): FollowedKey {
    const followed = new FollowedKey();
    this.#keys.set(key, followed);
    if (this.#keys.size > maxKeys) {
      this.#mask = 2 * this.#mask + 1;
      for (const other of this.#keys.keys()) if (!this.#follows(other)) this.#keys.delete(other);
    }
    return followed;
  }
}

/** Writes that the generator has skipped, or has not followed, count as dropped. */
const writesIn = ({ keys, mask, watched, tailFrom }: WritesSummary, key: string): KnownWrites => {
  const known: KnownWrites = keys.get(key) ?? new FollowedKey();
  if ((hashText(key) & mask) !== 0) return { ...known, droppedAt: Infinity };
  if (watched[bucketOf(key)] !== 0) return known;
  return { ...known, droppedAt: tailFrom < 0 ? Infinity : Math.max(known.droppedAt, tailFrom) };
};

const shifted = (known: KnownWrites, by: Micros): KnownWrites => ({
  ...known,
  writes: known.writes.map((write) => ({
    ...write,
    calledAt: Math.max(0, write.calledAt + by),
    returnedAt: Math.max(0, write.returnedAt + by),
  })),
});

/** Returns what an operation that has succeeded did to one key, as plain data even if the workload's objects are not. */
const effectOn = (key: string, operation: Operation): Operation => {
  const operations = (operation.type === "txn" ? operation.operations : [operation as KeyOperation])
    .filter((each) => each.key === key && each.type !== "get")
    .map((each): KeyOperation =>
      each.type !== "delete" && "value" in each
        ? { type: each.type === "append" ? "append" : "put", key, value: each.value }
        : { type: "delete", key },
    );
  return operations.length === 1 ? operations[0]! : { type: "txn", operations };
};
