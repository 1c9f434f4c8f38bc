/**
 * Delays the replicas' reports a little, so that the ledger gets the same executions of all replicas at about the same time. What
 * it keeps about their keys is then fetched from memory once, and not once for each replica. Reports of different replicas arrive
 * in any order anyway.
 */
import { partsOf, type ExecutionChunk, type ExecutionReader } from "../node/executions.ts";

/** Replicas take turns after this many records. */
const partRecords = 256;
/** At most this many parts wait, so a replica that lags or is down holds up nothing. */
const maxParts = 192;

interface Queue {
  readonly reader: Pick<ExecutionReader, "take">;
  readonly parts: ExecutionChunk[];
  /** The number of words that the reader has got. */
  entered: number;
}

export class ExecutionBacklog {
  readonly #queues = new Map<Queue["reader"], Queue>();
  #parts = 0;
  /** These are the buffers of chunks that have been entered. */
  readonly #spare: ArrayBuffer[] = [];

  /** Keeps a copy of the chunk's words. */
  add(reader: Queue["reader"], chunk: ExecutionChunk): void {
    if (!this.#queues.has(reader)) this.#queues.set(reader, { reader, parts: [], entered: 0 });
    const { length, byteLength } = chunk.words;
    const spare = this.#spare.pop();
    const words = new Uint32Array(
      spare !== undefined && spare.byteLength >= byteLength ? spare : new ArrayBuffer(byteLength),
      0,
      length,
    );
    words.set(chunk.words);
    const parts = partsOf({ ...chunk, words }, partRecords);
    this.#queues.get(reader)!.parts.push(...parts);
    this.#parts += parts.length;
    while (this.#parts > maxParts) this.#enterNext();
  }

  /** Call this before anything else reads or changes the ledger. */
  flush(): void {
    while (this.#parts > 0) this.#enterNext();
  }

  /** Enters a part of the replica that is furthest behind. */
  #enterNext(): void {
    let next: Queue | undefined;
    for (const queue of this.#queues.values())
      if (queue.parts.length > 0 && queue.entered < (next?.entered ?? Infinity)) next = queue;
    const part = next!.parts.shift()!;
    this.#parts--;
    next!.entered += part.words.length;
    next!.reader.take(part);
    if (next!.parts[0]?.words.buffer !== part.words.buffer) this.#spare.push(part.words.buffer);
  }
}
