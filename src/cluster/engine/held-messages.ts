/**
 * The durability barrier: holds messages back, in order, until the records that were persisted before them are durable.
 */
import { Writer } from "../../sdk/core/bytes.ts";
import type { Codec } from "../../sdk/core/codec.ts";
import { hasReplica, noReplicas, withoutReplica, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Tagged } from "../../sdk/core/protocol.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import type { EngineHost } from "./host.ts";
import type { Loopback } from "./loopback.ts";
import { writeMessage } from "../../sdk/core/bad-field.ts";

interface Held {
  /** The number of records that must be durable first. */
  readonly barrier: number;
  readonly others: ReplicaSet;
  /** This is null if the message goes to no other replica. */
  readonly frame: Slice | null;
  /** A message to the replica itself is not encoded. This is null if the replica is not among the receivers. */
  readonly own: Tagged | null;
  /** See `EngineHost.holdCause`. */
  readonly resume: (() => void) | undefined;
}

export class HeldMessages {
  readonly #self: ReplicaId;
  readonly #codec: Codec<Tagged>;
  readonly #host: EngineHost;
  readonly #loopback: Loopback;
  readonly #frames = new Writer();
  #held: Held[] = [];

  /** Released messages to the replica itself are appended to `loopback`. */
  constructor(self: ReplicaId, codec: Codec<Tagged>, host: EngineHost, loopback: Loopback) {
    this.#self = self;
    this.#codec = codec;
    this.#host = host;
    this.#loopback = loopback;
  }

  /** Holds the message until the first `barrier` records are durable. */
  add(barrier: number, to: ReplicaSet, message: Tagged): void {
    const others = withoutReplica(to, this.#self);
    const frame = others === noReplicas ? null : this.#encode(message);
    const own = hasReplica(to, this.#self) ? message : null;
    this.#held.push({ barrier, others, frame, own, resume: this.#host.holdCause?.() });
  }

  /** Sends the messages that wait for no more than the first `durable` records. */
  release(durable: number): void {
    let released = 0;
    while (released < this.#held.length && this.#held[released]!.barrier <= durable) {
      const { others, frame, own, resume } = this.#held[released++]!;
      resume?.();
      if (own !== null) this.#loopback.add(own, resume);
      if (frame !== null) this.#host.transmit(others, frame.bytes, frame.start, frame.end);
    }
    if (released > 0) this.#held = this.#held.slice(released);
  }

  #encode(message: Tagged): Slice {
    writeMessage(this.#codec, this.#frames.begin(), message);
    return this.#frames.take();
  }
}
