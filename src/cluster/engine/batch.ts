/**
 * Collects requests into one command, whose payload is their encodings in order and whose keys are the union of theirs.
 */
import { Writer, type Reader } from "../../sdk/core/bytes.ts";
import { maxBatchBytes, type Command, type CommandId } from "../../sdk/core/command.ts";
import { Footprint } from "../../sdk/core/footprint.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import type { RequestTable } from "../../sdk/core/request-table.ts";
import { writeRequest, type Request } from "../../sdk/core/request.ts";

/** Requests of one command that arrived at the same time, as most do. They share one latency measurement. */
export interface Arrival {
  readonly at: Micros;
  requests: number;
}

export class Batch {
  /** While this is true, a batch of several requests has the single key `everyKey`. It may change at any time. */
  ignoresKeys: boolean;
  readonly #maxRequests: number;
  readonly #payload = new Writer();
  readonly #footprint = new Footprint();
  #arrivals: Arrival[] = [];
  #requests = 0;
  /** This is true if a request's client has reads that bypass the log. The command then needs its keys. */
  #wantsVersions = false;

  /** See `Protocol.ignoresKeys`. */
  constructor(maxRequests: number, ignoresKeys = false) {
    this.#maxRequests = maxRequests;
    this.ignoresKeys = ignoresKeys;
  }

  /** The number of requests. */
  get size(): number {
    return this.#requests;
  }

  get full(): boolean {
    return this.#requests === this.#maxRequests || this.#payload.length - this.#payload.start >= maxBatchBytes;
  }

  add(request: Request, now: Micros): void {
    const { client, sequence, operation, wantsVersions = false, failedOver = false } = request;
    this.#wantsVersions ||= wantsVersions;
    this.#footprint.add(request.operation);
    // These two options concern only this replica, and the executor expects requests without options.
    writeRequest(this.#payload, wantsVersions || failedOver ? { client, sequence, operation } : request);
    this.#arrived(now);
  }

  /**
   * Copies the encoded request that begins at `start`. `reader` is at its operation. If this throws a `DecodeError`,
   * the request has not been added.
   */
  addEncoded(reader: Reader, start: number, now: Micros): void {
    this.#footprint.addEncoded(reader);
    this.#payload.raw(reader.bytes, reader.position - start, start);
    this.#arrived(now);
  }

  /** Adds the rows from `first` up to `end`, until the batch is full. Returns the first row that it has not added. */
  addRows(table: RequestTable, first: number, end: number, now: Micros): number {
    const { starts, gets } = table;
    const start = starts[first]!;
    const full = start + maxBatchBytes - (this.#payload.length - this.#payload.start);
    const limit = Math.min(end, first + this.#maxRequests - this.#requests);
    let next = first;
    let reads = 0;
    while (next < limit && starts[next]! < full) reads += gets[next++]!;
    if (this.ignoresKeys) this.#footprint.touchEveryKey(reads === next - first);
    else for (let row = first; row < next; row++) this.#footprint.touch(table.keyOf(row), gets[row] === 1);
    this.#payload.raw(table.bytes, starts[next]! - start, start);
    this.#arrived(now, next - first);
    return next;
  }

  /** Returns the batch as a command with this id, and empties it. */
  take(id: CommandId): { readonly command: Command; readonly arrivals: readonly Arrival[] } {
    if (this.ignoresKeys && !this.#wantsVersions && this.#requests > 1) this.#footprint.touchEveryKey(true);
    const { readOnly, keys } = this.#footprint.take();
    // The fields are in the codec's order, so that all commands have one hidden class.
    const command = { id, readOnly, keys, payload: this.#payload.take() };
    const arrivals = this.#arrivals;
    this.#arrivals = [];
    this.#requests = 0;
    this.#wantsVersions = false;
    return { command, arrivals };
  }

  #arrived(now: Micros, requests = 1): void {
    this.#requests += requests;
    const last = this.#arrivals.at(-1);
    if (last?.at === now) last.requests += requests;
    else if (last === undefined) this.#arrivals = [{ at: now, requests }]; // `push` would allocate spare capacity.
    else this.#arrivals.push({ at: now, requests });
  }
}
