import type { Reader, Writer } from "../core/bytes.ts";
import { readIntervals, writeIntervals } from "../core/interval-set.ts";
import { readResult, writeResult, type OperationResult } from "../core/operation.ts";
import { SequenceSets, type Executed } from "../core/sequence-sets.ts";
import { putRow, type Puts } from "./puts.ts";

const row = putRow;

/** More clients than a run has. */
const near = 2 ** 21;

/**
 * Which requests of each client took effect, so that a retry is answered and not executed again. A client has one of
 * them open at a time: only the latest result is kept. Part of the replicated state: it changes only by executing, in
 * the order in which the protocol executes.
 */
export class Sessions {
  /**
   * A client's place in what follows, from 1 on; 0: none. Nearly always a run has its cluster for itself, and numbers
   * its clients from 0 on.
   */
  readonly #places: number[] = [];
  /** Of clients with higher numbers: each run on a cluster that serves others, too, numbers its own far from theirs. */
  readonly #farPlaces = new Map<number, number>();
  #count = 0;
  readonly #executed = new SequenceSets();
  readonly #latest: number[] = [];
  readonly #results: OperationResult[] = [];

  /** The client's session, as a number. */
  of(client: number): number {
    const session = this.find(client);
    if (session !== undefined) return session;
    this.#count++;
    if (client >= near) {
      this.#farPlaces.set(client, this.#count);
    } else {
      while (this.#places.length <= client) this.#places.push(0);
      this.#places[client] = this.#count;
    }
    return this.#count - 1;
  }

  /** Undefined while nothing of the client was executed. */
  find(client: number): number | undefined {
    const place = (client < near ? this.#places[client] : this.#farPlaces.get(client)) ?? 0;
    return place === 0 ? undefined : place - 1;
  }

  executed(session: number, sequence: number): boolean {
    return this.#executed.has(session, sequence);
  }

  /** Undefined when the request has not been executed, or a later one has: then its client is not waiting for it. */
  result(session: number, sequence: number): OperationResult | undefined {
    return sequence === this.#latest[session] ? this.#results[session] : undefined;
  }

  /** Clients of which something was executed, and their sessions. */
  *#all(): Generator<readonly [client: number, session: number]> {
    for (const [client, place] of this.#places.entries()) if (place > 0) yield [client, place - 1];
    for (const [client, place] of this.#farPlaces) yield [client, place - 1];
  }

  write(writer: Writer): void {
    writer.uint(this.#count);
    for (const [client, session] of this.#all()) {
      writer.uint(client);
      writeIntervals(writer, this.#executed.intervalsOf(session));
      writer.uint(this.#latest[session]!);
      writeResult(writer, this.#results[session]!);
    }
  }

  /**
   * What `write` wrote takes the place of what there is of the same clients. Answers which of each client's requests
   * took effect.
   */
  replace(reader: Reader): Executed {
    const executed = new Map<number, readonly number[]>();
    for (let left = reader.uint(); left > 0; left--) {
      const client = reader.uint();
      const session = this.of(client);
      const intervals = readIntervals(reader);
      this.#executed.set(session, intervals);
      this.#latest[session] = reader.uint();
      this.#results[session] = readResult(reader);
      executed.set(client, intervals);
    }
    return executed;
  }

  /** Those at the beginning that have not taken effect before do so now, with this result. Answers how many. */
  recordAll({ rows, count }: Puts, result: OperationResult): number {
    for (let i = 0; i < count; i++) {
      const session = this.of(rows[i * row.words + row.client]!);
      const sequence = rows[i * row.words + row.sequence]!;
      if (!this.#executed.add(session, sequence)) return i;
      this.#keep(session, sequence, result);
    }
    return count;
  }

  /** How many at the beginning have not taken effect. */
  unexecuted({ rows, count }: Puts): number {
    for (let i = 0; i < count; i++) {
      const session = this.find(rows[i * row.words + row.client]!);
      if (session !== undefined && this.executed(session, rows[i * row.words + row.sequence]!)) return i;
    }
    return count;
  }

  record(session: number, sequence: number, result: OperationResult): void {
    this.#executed.add(session, sequence);
    this.#keep(session, sequence, result);
  }

  #keep(session: number, sequence: number, result: OperationResult): void {
    if (sequence < (this.#latest[session] ?? 0)) return;
    this.#latest[session] = sequence;
    // Writes have one result, and to store it again would be work for the collector.
    if (this.#results[session] !== result) this.#results[session] = result;
  }
}
