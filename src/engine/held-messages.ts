import { Writer } from "../core/bytes.ts";
import type { Codec } from "../core/codec.ts";
import { hasReplica, noReplicas, withoutReplica, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { Tagged } from "../core/protocol.ts";
import type { Slice } from "../core/slice.ts";
import type { EngineHost } from "./host.ts";

interface Held {
  /** It waits for so many records to be durable. */
  readonly barrier: number;
  readonly others: ReplicaSet;
  /** Null: it goes to no other replica. */
  readonly frame: Slice | null;
  /** To the replica itself it stays an object. Null: it does not go there. */
  readonly own: Tagged | null;
}

/** Messages that wait for the journal, in order. */
export class HeldMessages {
  readonly #self: ReplicaId;
  readonly #codec: Codec<Tagged>;
  readonly #host: EngineHost;
  readonly #loopback: Tagged[];
  readonly #frames = new Writer();
  #held: Held[] = [];

  /** `loopback` gets what the replica sends to itself. */
  constructor(self: ReplicaId, codec: Codec<Tagged>, host: EngineHost, loopback: Tagged[]) {
    this.#self = self;
    this.#codec = codec;
    this.#host = host;
    this.#loopback = loopback;
  }

  /** Until the first `barrier` records are durable. */
  add(barrier: number, to: ReplicaSet, message: Tagged): void {
    const others = withoutReplica(to, this.#self);
    const frame = others === noReplicas ? null : this.#encode(message);
    this.#held.push({ barrier, others, frame, own: hasReplica(to, this.#self) ? message : null });
  }

  /** So many records are durable. */
  release(durable: number): void {
    let released = 0;
    while (released < this.#held.length && this.#held[released]!.barrier <= durable) {
      const { others, frame, own } = this.#held[released++]!;
      if (own !== null) this.#loopback.push(own);
      if (frame !== null) this.#host.transmit(others, frame.bytes, frame.start, frame.end);
    }
    if (released > 0) this.#held = this.#held.slice(released);
  }

  #encode(message: Tagged): Slice {
    this.#codec.write(this.#frames.begin(), message);
    return this.#frames.take();
  }
}
