/**
 * In an open loop, requests arrive whether or not earlier ones have been answered. Each open request of a client has a
 * session of its own, so retries, exactly-once execution and histories work as in a closed loop.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import type { Draw, OperationSource } from "../../sdk/core/workload.ts";
import type { Arrivals, ArrivalSettings } from "./arrivals.ts";

export interface OpenLoopSettings extends ArrivalSettings {
  /** The most requests that a client may have open. Further arrivals are dropped. */
  readonly outstanding: number;
  /**
   * This lower limit applies until the cluster has shown that it can keep up. One that cannot would never work off a backlog
   * that is sized for an outage, and its checks would stay undecided.
   */
  readonly overloaded?: number;
  /** The default from which both limits were raised. Requests beyond it are also limited in bytes. */
  readonly raisedFrom?: number;
}

/** A cluster has kept up if it has answered this many times the open requests since the last drop. */
const turnovers = 4;

export interface OpenLoopHost {
  /** The idle or new session with this index is to send a request, which was due at that time. */
  arrived(index: number, due: Micros): void;
  /** These requests were not sent, because their clients have too many open. The first was for `client`. */
  dropped(requests: number, client: number): void;
  /** Returns false if there is no memory for this new session of a client whose others are all busy. */
  reserve?(client: number, session: number): boolean;
}

/** Session s of client c has the index s × `stride` + c. */
export class OpenLoop {
  /** This is the number of open requests. */
  open = 0;
  readonly #arrivals: Arrivals;
  readonly #stride: number;
  readonly #outstanding: number;
  #limit: number;
  /** The requests that have ended since the last one was dropped. */
  #ended = 0;
  /** The requests that were open then. The first value keeps a few early replies from counting as evidence. */
  #backlog = 16;
  readonly #host: OpenLoopHost;
  /** For each client, a stack of the indexes of its idle sessions. */
  readonly #idle: readonly number[][];
  /** The number of sessions of each client. */
  readonly #sessions: Uint32Array;
  /** For each client, the session whose request a closed-loop client would be waiting for, or -1. */
  readonly #awaited: Int32Array;

  /** `stride` is at least `clients`. */
  constructor(
    arrivals: Arrivals,
    clients: number,
    stride: number,
    outstanding: number,
    host: OpenLoopHost,
    overloaded = outstanding,
  ) {
    this.#limit = overloaded;
    this.#arrivals = arrivals;
    this.#stride = stride;
    this.#outstanding = outstanding;
    this.#host = host;
    this.#idle = Array.from({ length: clients }, () => []);
    this.#sessions = new Uint32Array(clients);
    this.#awaited = new Int32Array(clients).fill(-1);
  }

  /** When the next request arrives. */
  get next(): Micros {
    return this.#arrivals.next;
  }

  start(now: Micros, commonTime?: () => Micros): void {
    this.#arrivals.start(now, commonTime);
  }

  stop(): void {
    this.#arrivals.stop();
  }

  /** Sends the requests that have arrived by `now`. */
  arrive(now: Micros): void {
    const arrivals = this.#arrivals;
    while (arrivals.next <= now) {
      const due = arrivals.next;
      const client = arrivals.take();
      const index = this.#idle[client]!.pop() ?? this.#newSession(client);
      if (index < 0) {
        const isFull = this.open === this.#idle.length * this.#limit;
        this.#host.dropped(isFull ? 1 + arrivals.skip(now) : 1, client);
        this.#ended = 0;
        this.#backlog = this.open;
        continue;
      }
      if (this.#awaited[client]! < 0) this.#awaited[client] = index;
      this.open++;
      this.#host.arrived(index, due);
    }
  }

  /**
   * Makes the session idle. Returns whether a closed-loop client would have sent its request, too: such a client sends
   * nothing while it waits for an earlier one. Those requests show what coordinated omission hides.
   */
  release(index: number): boolean {
    const client = index % this.#stride;
    this.open--;
    if (this.#limit < this.#outstanding && ++this.#ended >= turnovers * Math.max(this.open, this.#backlog))
      this.#limit = this.#outstanding;
    this.#idle[client]!.push(index);
    if (this.#awaited[client] !== index) return false;
    this.#awaited[client] = -1;
    return true;
  }

  #newSession(client: number): number {
    const session = this.#sessions[client]!;
    if (session === this.#limit || this.#host.reserve?.(client, session) === false) return -1;
    this.#sessions[client] = session + 1;
    return session * this.#stride + client;
  }
}

/** Lets the sessions of a client draw from its one sequence of operations. The result returns a session's source. */
export const shareable = (source: OperationSource): ((slot: number) => OperationSource) => {
  const shared = { source, sequence: 0 };
  return (slot) => new SlotSource(shared, slot);
};

/** This is a class, because a closure for each session would take three objects. */
class SlotSource implements OperationSource {
  readonly #shared: { readonly source: OperationSource; sequence: number };
  readonly #slot: number;

  constructor(shared: { readonly source: OperationSource; sequence: number }, slot: number) {
    this.#shared = shared;
    this.#slot = slot;
  }

  next(): Draw {
    return this.#shared.source.next(this.#shared.sequence++, this.#slot);
  }
}
