/**
 * Carries what a replica executed to the coordinator's ledger. Each access to a key is one record of three words, so
 * checking costs the same at any conflict rate. Keys are named by their numbers in the replica's store.
 */
import { Accesses } from "../../../check/accesses.ts";
import type { Ledger } from "../../../check/ledger.ts";
import { Reader, Writer } from "../../../sdk/core/bytes.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { RequestTable } from "../../../sdk/core/request-table.ts";
import type { Executed } from "../../../sdk/core/sequence-sets.ts";
import { maxClients } from "../client-numbers.ts";

export interface ExecutionChunk {
  /** Each record is: key number × 4, plus the bits of `accessKind`; client; sequence. */
  readonly words: Uint32Array<ArrayBuffer>;
  /** The numbers and the encodings of the keys that no earlier chunk has named. */
  readonly newNumbers: Uint32Array;
  readonly newKeys: Uint8Array;
}

const wordsEach = 3;
/** This first word marks a scan. */
const scan = 0xffff_ffff;
/** A replica that is killed loses the records of its open chunk, so chunks are small. */
const chunkWords = wordsEach * 4096;

const noKeys = { newNumbers: new Uint32Array(0), newKeys: new Uint8Array(0) };

const isFurther = (head: number): boolean => head !== scan && (head & 2) === 2;

/**
 * Cuts a chunk into chunks of about this many records. The records of a request stay together, here and in the log, because the
 * ledger counts it as executed from its first one on, and may then check a snapshot that covers it.
 */
export const partsOf = (chunk: ExecutionChunk, records: number): ExecutionChunk[] => {
  const { words } = chunk;
  const parts: ExecutionChunk[] = [];
  for (let start = 0, end = 0; start < words.length; start = end) {
    end = start + records * wordsEach;
    while (end < words.length && isFurther(words[end]!)) end += wordsEach;
    const { newNumbers, newKeys } = start === 0 ? chunk : noKeys;
    parts.push({ words: words.subarray(start, end), newNumbers, newKeys });
  }
  return parts;
};

export class ExecutionLog {
  readonly #deliver: (chunk: ExecutionChunk) => void;
  readonly #writeKey: (writer: Writer, key: number) => void;
  /** The entry of a key number is 1 if a chunk has named the key. */
  #named = new Uint8Array(0);
  #newNumbers: number[] = [];
  readonly #newKeys = new Writer();
  #words = new Uint32Array(chunkWords);
  #length = 0;
  #delivered = 0;

  /** A chunk's words are overwritten once `deliver` has returned. */
  constructor(deliver: (chunk: ExecutionChunk) => void, writeKey: (writer: Writer, key: number) => void) {
    this.#deliver = deliver;
    this.#writeKey = writeKey;
  }

  add(key: number, readOnly: boolean, client: number, sequence: number, further = false): void {
    if (this.#length >= chunkWords) this.#makeRoom(further);
    if (key >= this.#named.length || this.#named[key] === 0) this.#name(key);
    this.#push(key * 4 + (further ? 2 : 0) + (readOnly ? 1 : 0), client, sequence);
  }

  /** Adds the rows of this run's clients, whose numbers begin at `firstClient`. */
  addTable({ clients, sequences, gets, cells, count }: RequestTable, firstClient: number): void {
    if (this.#length + count * wordsEach > chunkWords) this.flush();
    const words = this.#words;
    let at = this.#length;
    for (let row = 0; row < count; row++) {
      const client = clients[row]! - firstClient;
      const key = cells[row]!;
      if (client < 0 || client >= maxClients) continue;
      if (key >= this.#named.length || this.#named[key] === 0) this.#name(key);
      words[at++] = key * 4 + gets[row]!;
      words[at++] = client;
      words[at++] = sequences[row]!;
    }
    this.#length = at;
  }

  addScan(client: number, sequence: number): void {
    if (this.#length >= chunkWords) this.flush();
    this.#push(scan, client, sequence);
  }

  /** The number of records so far. */
  get size(): number {
    return this.#delivered + this.#length / wordsEach;
  }

  /** Delivers the open chunk. */
  flush(): void {
    if (this.#length === 0) return;
    this.#deliver({
      words: this.#words.subarray(0, this.#length),
      newNumbers: new Uint32Array(this.#newNumbers),
      newKeys: this.#newKeys.copy(),
    });
    this.#delivered = this.size;
    this.#length = 0;
    this.#newNumbers = [];
    this.#newKeys.reset();
  }

  /** A full chunk still takes the further keys of its last request. */
  #makeRoom(further: boolean): void {
    if (!further) return this.flush();
    if (this.#length < this.#words.length) return;
    const larger = new Uint32Array(2 * this.#length);
    larger.set(this.#words);
    this.#words = larger;
  }

  #name(key: number): void {
    if (key >= this.#named.length) {
      const named = new Uint8Array(2 * (key + 1));
      named.set(this.#named);
      this.#named = named;
    }
    this.#named[key] = 1;
    this.#newNumbers.push(key);
    this.#writeKey(this.#newKeys, key);
  }

  #push(head: number, client: number, sequence: number): void {
    const words = this.#words;
    const at = this.#length;
    words[at] = head;
    words[at + 1] = client;
    words[at + 2] = sequence;
    this.#length = at + wordsEach;
  }
}

/** All readers share this table. */
const accesses = new Accesses();

/** Enters one replica's executions into the ledger. */
export class ExecutionReader {
  readonly #ledger: Ledger;
  readonly #replica: ReplicaId;
  /** Maps the replica's key numbers to the ledger's. */
  #ledgerKeys = new Int32Array(1);
  /** An installed snapshot that cannot be entered yet, and all that the replica has executed since. */
  #held: (Executed | ExecutionChunk)[] = [];

  constructor(ledger: Ledger, replica: ReplicaId) {
    this.#ledger = ledger;
    this.#replica = replica;
  }

  /** The caller may overwrite a chunk's words afterwards. */
  take(chunk: ExecutionChunk | Executed): void {
    if ("words" in chunk && this.#held.length === 0) return this.#enter(chunk);
    this.#held.push("words" in chunk ? { ...chunk, words: chunk.words.slice() } : chunk);
    this.release();
  }

  /**
   * Enters all that can be entered. A snapshot may cover executions whose reports from other replicas are still in
   * flight. It waits for those, unless there is `nothingMore` to come.
   */
  release(nothingMore = false): void {
    let entered = 0;
    for (const held of this.#held) {
      if (!("words" in held)) {
        if (!nothingMore && !this.#ledger.knows(held)) break;
        this.#ledger.installed(this.#replica, held);
      } else this.#enter(held);
      entered++;
    }
    this.#held.splice(0, entered);
  }

  #enter({ words, newNumbers, newKeys }: ExecutionChunk): void {
    const reader = new Reader(newKeys);
    for (let i = 0; i < newNumbers.length; i++) this.#name(newNumbers[i]!, this.#ledger.readKey(reader));
    for (let at = 0; at < words.length;) {
      if (words[at] === scan) {
        this.#ledger.scanned(this.#replica, words[at + 1]!, words[at + 2]!);
        at += wordsEach;
      } else {
        at = this.#fill(words, at);
        this.#ledger.executedAll(this.#replica, accesses);
      }
    }
  }

  #name(key: number, ledgerKey: number): void {
    if (key >= this.#ledgerKeys.length) {
      const larger = new Int32Array(2 * key);
      larger.set(this.#ledgerKeys);
      this.#ledgerKeys = larger;
    }
    this.#ledgerKeys[key] = ledgerKey;
  }

  /** Fills the table with the records from `start` up to the next scan, and returns where it has stopped. */
  #fill(words: Uint32Array, start: number): number {
    const { keys, kinds, clients, sequences } = accesses;
    const ledgerKeys = this.#ledgerKeys;
    const end = Math.min(words.length, start + wordsEach * keys.length);
    let at = start;
    let row = 0;
    for (; at < end && words[at] !== scan; at += wordsEach, row++) {
      const head = words[at]!;
      keys[row] = ledgerKeys[head >>> 2]!;
      kinds[row] = head & 3;
      clients[row] = words[at + 1]!;
      sequences[row] = words[at + 2]!;
    }
    accesses.count = row;
    return at;
  }
}
