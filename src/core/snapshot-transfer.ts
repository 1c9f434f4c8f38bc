import { bytes, list, uint } from "./codec.ts";
import {
  hasReplica,
  millisecond,
  noReplicas,
  withoutReplica,
  withReplica,
  type Micros,
  type ReplicaId,
} from "./ids.ts";
import { mebibyte, wholeNumber } from "./option.ts";
import type { Env, Outbox } from "./protocol.ts";
import { SendWindow } from "./send-window.ts";

/** The messages of `SnapshotTransfer`, to be spread into a protocol's own. */
export const snapshotMessages = {
  /** A part of the state at `place`, from byte `at` on; it has `length` bytes in all. */
  snapshotPart: { place: list(uint), length: uint, at: uint, part: bytes },
  /** The first `length` bytes of the state at `place` are here. */
  snapshotReceived: { place: list(uint), length: uint },
};
export type SnapshotMessage =
  | {
      readonly type: "snapshotPart";
      readonly place: readonly number[];
      readonly length: number;
      readonly at: number;
      readonly part: Uint8Array;
    }
  | { readonly type: "snapshotReceived"; readonly place: readonly number[]; readonly length: number };

/** A replica's state, and where it stands: what that is belongs to the protocol, such as a log index and its term. */
export interface PlacedState {
  readonly place: readonly number[];
  readonly state: Uint8Array;
}

/** The options of `SnapshotTransfer`, to be spread into a protocol's own. */
export const snapshotOptions = {
  snapshotPart: {
    ...wholeNumber(65_536, 16, 16 * mebibyte, "bytes of a snapshot that travel in one message"),
    tries: [64, 256],
  },
};
export interface SnapshotOptions {
  readonly snapshotPart: number;
}

/** Without an answer for so long, parts are sent again, and after some times no more: it will ask if it comes back. */
const silence = 1000 * millisecond;
const mostSilences = 10;

/** A state on its way to one replica. */
interface Outgoing extends PlacedState {
  received: number;
  sent: number;
  readonly window: SendWindow;
  /** When the parts that are under way left, the oldest first. */
  readonly left: Micros[];
  heard: Micros;
  silences: number;
}

interface Incoming {
  readonly place: readonly number[];
  /** Empty once it is installed. */
  bytes: Uint8Array;
  received: number;
}

/**
 * Brings a replica's state to one that lacks commands which others have forgotten. It goes in parts, and no more of them
 * are under way than the link takes in a moment: a state sent whole would hold up heartbeats for as long as it takes,
 * and cost the leader its place.
 */
export class SnapshotTransfer {
  readonly #env: Env;
  readonly #effects: Outbox<SnapshotMessage>;
  readonly #take: (to: ReplicaId) => PlacedState;
  readonly #install: (state: PlacedState) => void;
  readonly #partBytes: number;
  readonly #outgoing = new Map<ReplicaId, Outgoing>();
  /** When a replica last said that it has one whole. */
  readonly #delivered = new Map<ReplicaId, Micros>();
  readonly #incoming = new Map<ReplicaId, Incoming>();
  #unlinked = noReplicas;

  /** `take`: the state of this moment, for that replica. `install`: a whole one has come, which may be older than what is here. */
  constructor(
    env: Env,
    effects: Outbox<SnapshotMessage>,
    take: (to: ReplicaId) => PlacedState,
    install: (state: PlacedState) => void,
    { snapshotPart = snapshotOptions.snapshotPart.default }: Partial<SnapshotOptions> = {},
  ) {
    this.#partBytes = snapshotPart;
    this.#env = env;
    this.#effects = effects;
    this.#take = take;
    this.#install = install;
  }

  /**
   * `to` lacks what this replica has forgotten. Nothing happens if a state is on its way there, or cannot be. Nor if it
   * has just got one: it may have said before that what it lacked.
   */
  offer(to: ReplicaId): void {
    const { now } = this.#env;
    const hasOne = now - (this.#delivered.get(to) ?? -Infinity) < silence;
    if (hasOne || this.#outgoing.has(to) || hasReplica(this.#unlinked, to)) return;
    const outgoing: Outgoing = {
      ...this.#take(to),
      received: 0,
      sent: 0,
      window: new SendWindow(this.#partBytes),
      left: [],
      heard: now,
      silences: 0,
    };
    this.#outgoing.set(to, outgoing);
    this.#send(to, outgoing);
  }

  /** Sends again what was lost. To be called at times, as with each heartbeat. */
  look(): void {
    for (const [to, outgoing] of this.#outgoing) {
      if (this.#env.now - outgoing.heard < silence) continue;
      if (++outgoing.silences > mostSilences) {
        this.#outgoing.delete(to);
        continue;
      }
      outgoing.heard = this.#env.now;
      outgoing.sent = outgoing.received;
      outgoing.window.lost();
      outgoing.left.length = 0;
      this.#send(to, outgoing);
    }
  }

  /** None is taken for a replica that is down: with a large store that would cost much, again and again. */
  onLink(peer: ReplicaId, up: boolean): void {
    this.#unlinked = up ? withoutReplica(this.#unlinked, peer) : withReplica(this.#unlinked, peer);
    this.#delivered.delete(peer);
    if (!up) this.#outgoing.delete(peer);
  }

  /** This replica brings nobody up to date any more. */
  stop(): void {
    this.#outgoing.clear();
  }

  /** True: the last part of a state has come. */
  onMessage(from: ReplicaId, message: SnapshotMessage): boolean {
    if (message.type === "snapshotPart") return this.#onPart(from, message);
    this.#onReceived(from, message);
    return false;
  }

  /** This replica needs no state any more: the sender stops. */
  decline(from: ReplicaId, { place, length }: SnapshotMessage & { type: "snapshotPart" }): void {
    this.#incoming.set(from, { place, bytes: nothing, received: length });
    this.#effects.send(from, { type: "snapshotReceived", place, length });
  }

  #onPart(from: ReplicaId, { place, length, at, part }: SnapshotMessage & { type: "snapshotPart" }): boolean {
    let incoming = this.#incoming.get(from);
    // A whole one that begins again is sent again: its sender was asked once more.
    const begins = at === 0 && incoming?.received === length;
    if (incoming === undefined || begins || !isSame(incoming.place, place)) {
      incoming = { place, bytes: new Uint8Array(at === 0 ? length : 0), received: 0 };
      if (at === 0) this.#incoming.set(from, incoming);
    }
    const isNext = at === incoming.received && at < length;
    if (isNext) {
      incoming.bytes.set(part, at);
      incoming.received += part.length;
    }
    const isWhole = isNext && incoming.received === length;
    if (isWhole) {
      const state = incoming.bytes;
      incoming.bytes = nothing;
      this.#install({ place, state });
    }
    // Nothing, if this replica was restarted meanwhile.
    this.#effects.send(from, { type: "snapshotReceived", place, length: incoming.received });
    return isWhole;
  }

  #onReceived(from: ReplicaId, { place, length }: SnapshotMessage & { type: "snapshotReceived" }): void {
    const outgoing = this.#outgoing.get(from);
    if (outgoing === undefined || !isSame(outgoing.place, place)) return;
    if (length === 0 || length === outgoing.state.length) this.#outgoing.delete(from);
    if (length === outgoing.state.length) this.#delivered.set(from, this.#env.now);
    if (length === 0) return this.offer(from);
    if (length <= outgoing.received || length === outgoing.state.length) return;
    const { now } = this.#env;
    const parts = Math.ceil((length - outgoing.received) / this.#partBytes);
    const took = now - (outgoing.left.splice(0, parts)[0] ?? now);
    outgoing.window.answered(took, length - outgoing.received);
    outgoing.received = length;
    outgoing.heard = now;
    outgoing.silences = 0;
    this.#send(from, outgoing);
  }

  #send(to: ReplicaId, outgoing: Outgoing): void {
    const { place, state, received, window } = outgoing;
    outgoing.sent = Math.max(outgoing.sent, received);
    while (outgoing.sent < state.length && outgoing.sent - received < window.bytes) {
      const at = outgoing.sent;
      const part = state.subarray(at, at + this.#partBytes);
      outgoing.sent += part.length;
      outgoing.left.push(this.#env.now);
      this.#effects.send(to, { type: "snapshotPart", place, length: state.length, at, part });
    }
  }
}

const nothing = new Uint8Array(0);

const isSame = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((value, i) => value === b[i]);
