/**
 * The state machine of a partition: the ranges that its group serves, has frozen, or is receiving. Its operations are the
 * calls of move-calls.ts. The requests of clients go to the shards in this table, through range-router.ts.
 */
import { invariant } from "../../sdk/core/assert.ts";
import { DecodeError, Reader, Writer } from "../../sdk/core/bytes.ts";
import { checksumOf } from "../../sdk/core/checksum.ts";
import { bytes, decode, encode, list, uint, union } from "../../sdk/core/codec.ts";
import { readOperation, type OperationResult } from "../../sdk/core/operation.ts";
import type { RangeId, Tenure } from "../../sdk/core/ranges.ts";
import type { EngineState, RangeObserver } from "./host.ts";
import { etcdFormat, plainFormat, type StateMachine } from "./machine.ts";
import { moveCall, moveReply, type MoveCall, type MoveReply } from "./move-calls.ts";
import type { Shard } from "./shard.ts";

export interface HostedRange {
  readonly shard: Shard;
  readonly observer: RangeObserver;
}

export interface RangeHost {
  /** Returns an empty shard for the tenure. */
  open(tenure: Tenure): HostedRange;
  /** A shard has been discarded. */
  closed(): void;
  reached(state: EngineState): void;
}

/** A group's part in one range. `epoch` is that of the tenure which it has, receives, or has handed over. */
type Slot = { readonly epoch: number } & (
  | ({ readonly type: "serving" } & HostedRange)
  | { readonly type: "frozen"; readonly image: Uint8Array; readonly checksum: number }
  | { readonly type: "loading"; readonly parts: Uint8Array[]; length: number }
  | { readonly type: "dropped" }
);

const place = { range: uint, epoch: uint };
const storedSlots = list(
  union({
    serving: { ...place, image: bytes },
    frozen: { ...place, image: bytes },
    loading: { ...place, image: bytes },
    dropped: place,
  }),
);

const done: MoveReply = { type: "done" };

export class RangeTable implements StateMachine {
  /** The shard of each range that the group serves. */
  readonly shards: (Shard | undefined)[] = [];
  readonly #host: RangeHost;
  readonly #slots = new Map<RangeId, Slot>();

  /** A new group serves the range `first`. */
  constructor(host: RangeHost, first: RangeId) {
    this.#host = host;
    this.#set(first, { type: "serving", epoch: 0, ...host.open({ range: first, epoch: 0 }) });
  }

  /** Returns the latest epoch of the range that this group has heard of. */
  epochOf(range: RangeId): number {
    return this.#slots.get(range)?.epoch ?? 0;
  }

  apply(encoded: Reader): OperationResult {
    const operation = readOperation(encoded);
    // A change of members is an empty transaction.
    if (operation.type === "txn" && operation.operations.length === 0) return { ok: true, results: [] };
    if (operation.type !== "swap") throw new DecodeError(`an agent's ${operation.type} in a partition`);
    return { ok: true, value: encode(moveReply, this.#run(decode(moveCall, operation.value))) };
  }

  read(): never {
    throw new DecodeError("an agent's read in a partition");
  }

  lastVersions(): readonly number[] {
    return [];
  }

  /** Calls report no keys, so no number can stand for one. */
  keyOf(): never {
    throw new RangeError("a table of ranges has no keys");
  }

  writeKey(): never {
    return this.keyOf();
  }

  /** Leaves out the ranges in transit, which an operator may be moving while a run is checked. Checksums cover those. */
  digest(): string {
    return this.#sorted
      .flatMap(([range, slot]) =>
        slot.type === "serving" ? `range ${range}.${slot.epoch}: ${slot.shard.machine.digest()}` : [],
      )
      .join("; ");
  }

  snapshot(writer: Writer, canonical = false): void {
    const stored = this.#sorted.map(([range, slot]) =>
      slot.type === "dropped"
        ? { type: slot.type, range, epoch: slot.epoch }
        : { type: slot.type, range, epoch: slot.epoch, image: bytesOf(slot, canonical) },
    );
    storedSlots.write(writer, stored);
  }

  install(reader: Reader): void {
    for (const stored of storedSlots.read(reader)) {
      const { range, epoch } = stored;
      if (stored.type === "dropped") this.#set(range, { type: "dropped", epoch });
      else if (stored.type === "serving") this.#installShard({ range, epoch }, stored.image);
      else {
        this.#host.reached(`${stored.type === "frozen" ? "frozen" : "partly copied"} range restored from a snapshot`);
        const image = stored.image.slice(); // The copy lets the snapshot be freed.
        if (stored.type === "frozen") this.#set(range, { type: "frozen", epoch, image, checksum: checksumOf(image) });
        else this.#set(range, { type: "loading", epoch, parts: [image], length: image.length });
      }
    }
  }

  // --- The steps of a move. A slot's epoch never falls, so a late call of an earlier move changes nothing. ---

  #run(call: MoveCall): MoveReply {
    const { range, epoch } = call;
    const slot = this.#slots.get(range);
    const current = slot?.epoch === epoch ? slot : undefined;
    switch (call.type) {
      case "probe":
      case "load":
        if (slot === undefined || slot.epoch < epoch) {
          invariant(slot === undefined || slot.type === "dropped", "a range moves to a group that has nothing of it");
          return call.type === "load" ? this.#load(call, { type: "loading", epoch, parts: [], length: 0 }) : wanting(0);
        }
        if (current?.type !== "loading") return done;
        return call.type === "load" ? this.#load(call, current) : wanting(current.length);
      case "freeze":
        if (slot?.type === "serving" && slot.epoch === epoch - 1) return this.#freeze(call, slot);
        return current?.type === "frozen" ? frozen(current) : done;
      case "fetch":
        if (current?.type !== "frozen") return done;
        return { type: "part", part: current.image.subarray(call.offset, call.offset + call.limit) };
      case "drop":
        if (current?.type === "frozen") this.#set(range, { type: "dropped", epoch });
        return done;
    }
  }

  /** Parts are fetched through any replica, so all replicas must encode the same bytes. */
  #freeze({ range, epoch }: Tenure, { shard, observer }: HostedRange): MoveReply {
    const image = imageOf(shard, true);
    const slot = { type: "frozen", epoch, image, checksum: checksumOf(image) } as const;
    observer.released(slot.checksum);
    this.#set(range, slot);
    return frozen(slot);
  }

  #load(call: MoveCall & { type: "load" }, slot: Slot & { type: "loading" }): MoveReply {
    const { range, epoch, image, offset, part } = call;
    if (offset !== slot.length) return wanting(slot.length);
    slot.parts.push(part.slice()); // The copy lets the command be freed.
    slot.length += part.length;
    this.#set(range, slot);
    if (slot.length < image.length) return wanting(slot.length);
    const whole = bytesOf(slot);
    invariant(checksumOf(whole) === image.checksum, "all replicas of a range's source encode it alike");
    const hosted = this.#host.open({ range, epoch });
    hosted.observer.received(installImage(hosted.shard, whole), image.checksum);
    this.#set(range, { type: "serving", epoch, ...hosted });
    return done;
  }

  // --- Helpers. ---

  /** Keeps the shard of the same tenure, because its observer knows its keys by their numbers. */
  #installShard(tenure: Tenure, image: Uint8Array): void {
    const slot = this.#slots.get(tenure.range);
    const isSame = slot?.type === "serving" && slot.epoch === tenure.epoch;
    const { shard, observer } = isSame ? slot : this.#host.open(tenure);
    observer.installed(installImage(shard, image));
    this.#set(tenure.range, { type: "serving", epoch: tenure.epoch, shard, observer });
  }

  #set(range: RangeId, slot: Slot): void {
    const [before, after] = [this.shards[range], slot.type === "serving" ? slot.shard : undefined];
    this.#slots.set(range, slot);
    this.shards[range] = after;
    if (before !== undefined && before !== after) this.#host.closed();
  }

  get #sorted(): (readonly [RangeId, Slot])[] {
    return [...this.#slots].sort(([a], [b]) => a - b);
  }
}

const wanting = (offset: number): MoveReply => ({ type: "loading", offset });

const frozen = ({ image, checksum }: Slot & { type: "frozen" }): MoveReply => ({
  type: "frozen",
  length: image.length,
  checksum,
});

/** An encoded range begins with the snapshot format in which the machine's section is written. */
const imageOf = (shard: Shard, canonical: boolean): Uint8Array => {
  const writer = new Writer();
  writer.byte(shard.machine.snapshotFormat ?? plainFormat);
  shard.machine.snapshot(writer, canonical);
  shard.writeRest(writer);
  return writer.bytes.subarray(0, writer.length);
};

const installImage = (shard: Shard, image: Uint8Array): ReturnType<Shard["installRest"]> => {
  const reader = new Reader(image);
  const format = reader.byte();
  if (format < plainFormat || format > etcdFormat)
    throw new DecodeError(`a range of format ${format}: known are ${plainFormat} to ${etcdFormat}`);
  shard.machine.install(reader, format);
  return shard.installRest(reader);
};

const bytesOf = (slot: Exclude<Slot, { type: "dropped" }>, canonical = false): Uint8Array => {
  if (slot.type !== "loading") return slot.type === "frozen" ? slot.image : imageOf(slot.shard, canonical);
  const whole = new Uint8Array(slot.length);
  slot.parts.reduce((at, part) => (whole.set(part, at), at + part.length), 0);
  return whole;
};
