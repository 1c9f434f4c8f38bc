import { isReadOnly, type Operation, type OperationResult } from "../core/operation.ts";
import type { ReadKind, Seen } from "../core/read-kind.ts";
import type { Request } from "../engine/requests.ts";

/** How clients ask for reads, and what hears of them and of all answers. */
export interface Reading {
  readonly by: ReadKind;
  began(client: number, operation: Operation): void;
  answered(client: number, operation: Operation, result: OperationResult, seen: Seen): void;
}

/** A client's side of its session: it names requests, and remembers how much the client has seen. */
export class Session {
  readonly #client: number;
  readonly #reading: Reading | undefined;
  #logged = 0;
  #reads = 0;
  #seen = 0;
  /** Requests of the log that were answered; unless one was abandoned, all those with a lower sequence number. */
  acknowledged = 0;

  /** Without `reading` reads go through the log. */
  constructor(client: number, reading?: Reading) {
    this.#client = client;
    this.#reading = reading;
  }

  /** Requests so far. */
  get requests(): number {
    return this.#logged + this.#reads;
  }

  request(operation: Operation): Request {
    const client = this.#client;
    if (this.#reading !== undefined && isReadOnly(operation)) {
      const { by } = this.#reading;
      this.#reading.began(client, operation);
      if (by !== "log") return { client, sequence: -++this.#reads, operation, read: { by, seen: this.#seen } };
    }
    return { client, sequence: this.#logged++, operation };
  }

  answered({ sequence, operation }: Request, result: OperationResult, seen: Seen | undefined): void {
    if (sequence >= 0) this.acknowledged++;
    if (seen === undefined) return;
    if (seen.position > this.#seen) this.#seen = seen.position;
    this.#reading?.answered(this.#client, operation, result, seen);
  }
}
