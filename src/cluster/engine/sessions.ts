/**
 * Client sessions: records which requests of each client have been executed, so that a retry is answered and not
 * executed again. A client has one request open at a time, so only its latest result is kept. Sessions are replicated
 * state: they change only when commands are executed or a snapshot is installed.
 */
import type { Reader, Writer } from "../../sdk/core/bytes.ts";
import { readIntervals, writeIntervals } from "../../sdk/core/interval-set.ts";
import { done, readResult, writeResult, type OperationResult } from "../../sdk/core/operation.ts";
import { absent, type RequestTable } from "../../sdk/core/request-table.ts";
import { SequenceSets, type Executed } from "../../sdk/core/sequence-sets.ts";

/** No run has this many clients. Lower client numbers index an array. */
const denseLimit = 2 ** 21;

/**
 * Returns the result that a session should keep. Clients with high numbers come and go while their cluster runs, and each of their
 * sessions would keep a whole shared buffer alive for good.
 */
export const resultToKeep = (client: number, result: OperationResult): OperationResult =>
  client < denseLimit || !("value" in result) || result.value === null
    ? result
    : { ok: result.ok, value: result.value.slice() };

export interface LatestRequest {
  readonly client: number;
  readonly sequence: number;
  readonly result: OperationResult;
}

export class Sessions {
  /**
   * Maps a client to its session plus 1, or to 0 if it has none. A run usually has its cluster to itself, and numbers
   * its clients from 0.
   */
  readonly #dense: number[] = [];
  /** Does the same for higher numbers. A run on a shared cluster numbers its clients far from all others. */
  readonly #sparse = new Map<number, number>();
  #count = 0;
  /** The indexes below `#count` whose sessions have been forgotten. */
  readonly #free: number[] = [];
  readonly #executed = new SequenceSets();
  /**
   * The result for each session's highest sequence number. Few results are needed again, so a `get` of a table leaves only
   * the buffer that has its value, and the value's start and end in `#bounds`.
   */
  readonly #results: (OperationResult | Uint8Array)[] = [];
  readonly #bounds: number[] = [];

  /** Returns the index of the client's session, which it creates if necessary. */
  of(client: number): number {
    return this.find(client) ?? this.#create(client);
  }

  #create(client: number): number {
    const session = this.#free.pop() ?? this.#count++;
    if (this.#bounds.length < 2 * this.#count) this.#bounds.push(0, 0);
    if (client >= denseLimit) {
      this.#sparse.set(client, session + 1);
    } else {
      while (this.#dense.length <= client) this.#dense.push(0);
      this.#dense[client] = session + 1;
    }
    return session;
  }

  /** Returns undefined if no request of the client has been executed. */
  find(client: number): number | undefined {
    const entry = (client < denseLimit ? this.#dense[client] : this.#sparse.get(client)) ?? 0;
    return entry === 0 ? undefined : entry - 1;
  }

  executed(session: number, sequence: number): boolean {
    return this.#executed.has(session, sequence);
  }

  /**
   * Returns undefined if the request has not been executed, or if a later one has, so that the client no longer waits.
   */
  result(session: number, sequence: number): OperationResult | undefined {
    return sequence === this.#executed.highest(session) ? this.#latestResult(session) : undefined;
  }

  #latestResult(session: number): OperationResult {
    const result = this.#results[session]!;
    if (!(result instanceof Uint8Array)) return result;
    return { ok: true, value: result.subarray(this.#bounds[2 * session], this.#bounds[2 * session + 1]) };
  }

  /** Returns the latest request of each client with a high number. The next two methods take only such clients. */
  latestOfSparse(): LatestRequest[] {
    return Array.from(this.#sparse, ([client, entry]) => ({
      client,
      sequence: this.#executed.highest(entry - 1),
      result: this.#latestResult(entry - 1),
    }));
  }

  replaceResult(client: number, result: OperationResult): void {
    this.#results[this.find(client)!] = result;
  }

  /** Forgets the intervals of requests that end before `sequence`, and with the last of them the session. */
  forgetBefore(client: number, sequence: number): void {
    const session = this.find(client)!;
    const kept = this.#executed.intervalsOf(session).filter((_, at, bounds) => bounds[at | 1]! >= sequence);
    this.#executed.set(session, kept);
    if (kept.length > 0) return;
    this.#results[session] = done;
    this.#sparse.delete(client);
    this.#free.push(session);
  }

  *#all(): Generator<readonly [client: number, session: number]> {
    for (const [client, entry] of this.#dense.entries()) if (entry > 0) yield [client, entry - 1];
    // The order must not depend on the order of execution, because all replicas encode a range that moves.
    for (const [client, entry] of [...this.#sparse].sort(([a], [b]) => a - b)) yield [client, entry - 1];
  }

  write(writer: Writer): void {
    writer.uint(this.#count - this.#free.length);
    for (const [client, session] of this.#all()) {
      writer.uint(client);
      writeIntervals(writer, this.#executed.intervalsOf(session));
      writer.uint(this.#executed.highest(session));
      writeResult(writer, this.#latestResult(session));
    }
  }

  /** Replaces the sessions of the clients that `write` wrote. Returns which requests of each have been executed. */
  replace(reader: Reader): Executed {
    const executed = new Map<number, readonly number[]>();
    for (let left = reader.uint(); left > 0; left--) {
      const client = reader.uint();
      const session = this.of(client);
      const intervals = readIntervals(reader);
      this.#executed.set(session, intervals);
      reader.uint(); // The intervals already contain the highest sequence number.
      this.#results[session] = resultToKeep(client, readResult(reader));
      executed.set(client, intervals);
    }
    return executed;
  }

  /** Records the rows before the first one that has already been executed, with the result `done`, and returns their number. */
  recordAll(table: RequestTable): number {
    const { clients, sequences, count } = table;
    for (let row = 0; (row = this.#recordNext(table, row)) < count; row++) {
      const session = this.of(clients[row]!);
      if (!this.record(session, sequences[row]!, done)) return row;
    }
    return count;
  }

  /** Adds the values that the gets of a recorded table have found. */
  recordValues({ clients, sequences, gets, found, valueStarts, valueLengths, count }: RequestTable): void {
    const bounds = this.#bounds;
    for (let row = 0; row < count; row++) {
      if (gets[row] === 0 || valueLengths[row] === absent) continue;
      const session = this.find(clients[row]!)!;
      if (sequences[row] !== this.#executed.highest(session)) continue;
      this.#results[session] = found[row]!;
      bounds[2 * session] = valueStarts[row]!;
      bounds[2 * session + 1] = valueStarts[row]! + valueLengths[row]!;
    }
  }

  /** Returns the number of rows before the first one that has been executed. */
  unexecuted({ clients, sequences, count }: RequestTable): number {
    for (let row = 0; row < count; row++) {
      const session = this.find(clients[row]!);
      if (session !== undefined && this.executed(session, sequences[row]!)) return row;
    }
    return count;
  }

  /** Returns false, and changes nothing, if the request has been recorded before. */
  record(session: number, sequence: number, result: OperationResult): boolean {
    if (!this.#executed.add(session, sequence)) return false;
    // All writes share one result object, and storing it again would cost a write barrier.
    if (this.#results[session] !== result && sequence === this.#executed.highest(session))
      this.#results[session] = result;
    return true;
  }

  /**
   * The fast path of `recordAll`, for rows that directly follow a request of their client. Returns the first
   * row that does not. In a small loop without calls, V8 checks each array only once.
   */
  #recordNext({ clients, sequences, count }: RequestTable, first: number): number {
    const dense = this.#dense;
    const results = this.#results;
    const executed = this.#executed;
    for (let row = first; row < count; row++) {
      const client = clients[row]!;
      const session = client < dense.length ? dense[client]! - 1 : -1;
      if (session < 0 || !executed.addNext(session, sequences[row]!)) return row;
      if (results[session] !== done) results[session] = done;
    }
    return count;
  }
}
