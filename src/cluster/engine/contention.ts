/**
 * Learns from the executed commands which keys the replicas compete for, so that the batcher can keep those keys apart.
 * A key is contended if its requests conflict with other replicas' commands so often that batching would slow down more
 * than one other request. Its heat therefore rises by the batch size when a request conflicts and misses the fast path,
 * and falls by one when a request does not conflict.
 */
import { keyOf, type Key } from "../../sdk/core/command.ts";
import type { RequestTable } from "../../sdk/core/request-table.ts";

/** The number of keys that are tracked. It is a power of two, and small enough for the CPU's cache. */
const slots = 4096;
/**
 * A slot has four words: the key's number, its heat, and the latest remote commands that accessed it and that wrote it.
 */
const wordsEach = 4;
const free = -1;

/** A key with more heat than this is contended. */
const warm = 8;

/** Describes a command that this replica has proposed. */
export interface ProposalInfo {
  /** The value of `Contention.now` when it was proposed. */
  readonly since: number;
  /** The number of requests that were proposed in the same turn, in any batch. */
  readonly batchSize: number;
  /** The protocol has reported the fast path, so any conflict cost nothing. */
  readonly fast: boolean;
}

export class Contention {
  readonly #nameOf: (key: number) => string;
  /** The table grows with the keys' numbers, which begin at 0. */
  #words = new Int32Array(4 * wordsEach).fill(free);
  readonly #contended = new Set<Key>();
  /** This rises when a read conflicts, or would conflict, only because it shares a command with a write. */
  #heatOfReads = 0;
  /** Counts the executed commands of other replicas. It may wrap around, because only differences are used. */
  #others = 0;
  /** Describes the command that is being executed. It is null for another replica's command. */
  #proposal: ProposalInfo | null = null;
  #readOnly = true;
  #requestInterferes = false;
  #reads = false;
  #readsMeet = false;
  /** The number of requests in the last executed command that conflicted with remote commands. */
  interfered = 0;
  /** The moving average of that number over this replica's commands. */
  conflictsPerCommand = 0;
  /** That command was slowed down by a conflict, even if only batching caused the conflict. */
  commandInterferes = false;

  /** `nameOf` returns the key for a number that `accessed` gets. */
  constructor(nameOf: (key: number) => string) {
    this.#nameOf = nameOf;
  }

  /** A logical clock, for `ProposalInfo.since`. */
  get now(): number {
    return this.#others;
  }

  get isQuiet(): boolean {
    return this.#contended.size === 0;
  }

  isContended(key: Key): boolean {
    return this.#contended.has(key);
  }

  /** This is true if reads often conflict because of the writes that share their commands. */
  get readsSuffer(): boolean {
    return this.#heatOfReads > warm;
  }

  /** Begins the execution of a command. `proposal` is null if another replica proposed it. */
  begin(readOnly: boolean, proposal: ProposalInfo | null): void {
    this.#proposal = proposal;
    this.#readOnly = readOnly;
    this.interfered = 0;
    this.commandInterferes = false;
    this.#reads = this.#readsMeet = false;
    if (proposal === null) this.#others = (this.#others + 1) | 0;
  }

  /** `further` is true if the previous call was for the same request. */
  accessed(key: number, readOnly: boolean, further: boolean): void {
    if (!further) this.#requestInterferes = false;
    const at = (key & (slots - 1)) * wordsEach;
    while (at >= this.#words.length) this.#widen();
    const words = this.#words;
    const proposal = this.#proposal;
    if (words[at] !== key) {
      if (proposal !== null) return;
      // A contended key keeps its slot until it has cooled down.
      if (words[at + 1]! > 0) return this.#heat(at, -1, Infinity);
      words[at] = key;
      words[at + 1] = 0;
      words[at + 3] = (this.#others - 1) | 0;
    }
    if (proposal === null) {
      words[at + 2] = this.#others;
      if (!readOnly) words[at + 3] = this.#others;
      return;
    }
    const { since, batchSize, fast } = proposal;
    const touched = ((words[at + 2]! - since) | 0) > 0;
    const interferes = touched && (!readOnly || ((words[at + 3]! - since) | 0) > 0);
    this.commandInterferes ||= !fast && (interferes || (touched && !this.#readOnly));
    if (interferes && !this.#requestInterferes) this.interfered++;
    this.#requestInterferes ||= interferes;
    this.#heat(at, !interferes ? -1 : fast ? 0 : batchSize, 4 * batchSize);
    if (!readOnly) return;
    this.#reads = true;
    // Reads in a read-only command count if they would have conflicted in a command with a write.
    this.#readsMeet ||= touched && !interferes && (!fast || this.#readOnly);
  }

  accessedAll({ cells, gets, count }: RequestTable): void {
    for (let row = 0; row < count; row++) this.accessed(cells[row]!, gets[row] === 1, false);
  }

  /** Ends the execution of the command, after its last access. */
  end(): void {
    if (this.#proposal === null) return;
    this.conflictsPerCommand += (this.interfered - this.conflictsPerCommand) / 16;
    if (!this.#reads) return;
    const { batchSize } = this.#proposal;
    this.#heatOfReads = heated(this.#heatOfReads, this.#readsMeet ? batchSize : -1, 4 * batchSize);
  }

  /** Call this when numbers of keys become invalid. */
  forgetKeys(): void {
    this.#words.fill(free);
    this.#contended.clear();
  }

  #widen(): void {
    const words = new Int32Array(4 * this.#words.length).fill(free);
    words.set(this.#words);
    this.#words = words;
  }

  #heat(at: number, change: number, hottest: number): void {
    const before = this.#words[at + 1]!;
    const after = heated(before, change, hottest);
    if (after === before) return;
    this.#words[at + 1] = after;
    if (after > warm === before > warm) return;
    const key = keyOf(this.#nameOf(this.#words[at]!));
    if (after > warm) this.#contended.add(key);
    else this.#contended.delete(key);
  }
}

/** `hottest` caps the heat, so that a key cools down soon after the load changes. */
const heated = (heat: number, change: number, hottest: number): number =>
  Math.max(0, change < 0 ? heat + change : Math.max(heat, Math.min(heat + change, warm + hottest)));
