/**
 * Checks that a read sees, of each key, at least the version that any client had seen before the read began. Each key is checked
 * separately, because a protocol need not order writes of different keys, or make a read wait for them.
 */
import { keysOf, type Operation, type OperationResult, type ScanResult } from "../sdk/core/operation.ts";
import { KeyNumbers } from "./key-numbers.ts";

/**
 * The words that record what clients have seen of a key: the highest version in any response, the index of the client that got it,
 * and that response's number, which starts at 1 and is 0 if there was none.
 */
const [versionAt, clientAt, answerAt, shownWords] = [0, 1, 2, 3];

/**
 * The words of a client's open request: the number of responses before it began, which is 0 for a write, and its number of keys.
 * Its first key follows with its number, and with what clients had seen of it then. Further keys have the same words in `#further`.
 */
const [answersAt, countAt, keyAt, keyWords] = [0, 1, 2, 1 + shownWords];
const openWords = keyAt + keyWords;

/** Describes a read that has returned an older version than `other`, an earlier response, did. Clients are named by their indexes. */
export interface StaleRead {
  readonly key: string;
  readonly client: number;
  readonly version: number;
  readonly other: { readonly client: number; readonly version: number };
}

export class LinearizableReads {
  /** This is the number of versions in reads that were compared with an earlier response. */
  examined = 0;
  readonly #found: (read: StaleRead) => void;
  readonly #keys = new KeyNumbers();
  #shown = new Float64Array(0);
  #answers = 0;
  /** These two are indexed by client. */
  #open = new Float64Array(0);
  readonly #further: Float64Array[] = [];

  constructor(found: (read: StaleRead) => void) {
    this.#found = found;
  }

  /** Records a call. Clients have small indexes, and one request open each. */
  called(client: number, operation: Operation, isRead: boolean): void {
    const row = client * openWords;
    if (row >= this.#open.length) this.#open = grown(this.#open, row + openWords);
    const open = this.#open;
    open[row + answersAt] = isRead ? this.#answers : 0;
    const { type } = operation;
    if (type === "txn" || type === "scan") return this.#noteAll(client, keysOf(operation) ?? []);
    open[row + countAt] = 1;
    this.#note(operation.key, open, row + keyAt);
  }

  /** Checks the response to the client's latest call. */
  answered(client: number, result: OperationResult, versions: readonly number[]): void {
    const open = this.#open;
    const row = client * openWords;
    const answers = open[row + answersAt]!;
    const keys = open[row + countAt]!;
    if (keys === 0 && "entries" in result) this.#onScanAnswer(client, result, versions, answers);
    for (let i = 0; i < keys && i < versions.length; i++) {
      const words = i === 0 ? open : this.#further[client]!;
      const at = i === 0 ? row + keyAt : (i - 1) * keyWords;
      this.#onVersion(words[at]! | 0, client, versions[i]!, words, at + 1, answers);
    }
    this.#answers++;
  }

  #noteAll(client: number, keys: readonly string[]): void {
    const row = client * openWords;
    const count = (this.#open[row + countAt] = keys.length);
    if (count > 0) this.#note(keys[0]!, this.#open, row + keyAt);
    if (count < 2) return;
    let further = this.#further[client];
    if (further === undefined || further.length < (count - 1) * keyWords)
      further = this.#further[client] = new Float64Array((count - 1) * keyWords);
    for (let i = 1; i < count; i++) this.#note(keys[i]!, further, (i - 1) * keyWords);
  }

  #note(key: string, words: Float64Array, at: number): void {
    const row = (words[at] = this.#numberOf(key)) * shownWords;
    const shown = this.#shown;
    words[at + 1 + versionAt] = shown[row + versionAt]!;
    words[at + 1 + clientAt] = shown[row + clientAt]!;
    words[at + 1 + answerAt] = shown[row + answerAt]!;
  }

  /** Only the response reveals the keys of a scan, so it is compared with the latest response that showed each. */
  #onScanAnswer(client: number, { entries }: ScanResult, versions: readonly number[], answers: number): void {
    // A traitor's wrong result may have fewer keys than versions.
    for (let i = 0; i < entries.length && i < versions.length; i++) {
      const key = this.#numberOf(entries[i]!.key);
      this.#onVersion(key, client, versions[i]!, this.#shown, key * shownWords, answers);
    }
  }

  /** Compares a version with the words of `floor` from `at` on, if those are from one of the first `answers` responses. */
  #onVersion(key: number, client: number, version: number, floor: Float64Array, at: number, answers: number): void {
    const answer = floor[at + answerAt]!;
    const isComparable = answer > 0 && answer <= answers;
    if (isComparable) this.examined++;
    if (isComparable && isBelow(version, floor[at + versionAt]!)) {
      const other = { client: floor[at + clientAt]!, version: floor[at + versionAt]! >>> 0 };
      this.#found({ key: this.#keys.keyOf(key), client, version: version >>> 0, other });
    }
    const shown = this.#shown;
    const row = key * shownWords;
    if (shown[row + answerAt] !== 0 && !isBelow(shown[row + versionAt]!, version)) return;
    shown[row + versionAt] = version;
    shown[row + clientAt] = client;
    shown[row + answerAt] = this.#answers + 1;
  }

  #numberOf(key: string): number {
    const number = this.#keys.of(key);
    if (number * shownWords === this.#shown.length) this.#shown = grown(this.#shown, (number + 1) * shownWords);
    return number;
  }
}

const grown = (words: Float64Array, needed: number): Float64Array<ArrayBuffer> => {
  const larger = new Float64Array(2 * needed);
  larger.set(words);
  return larger;
};

/** Compares versions, which wrap around at 2³². */
const isBelow = (version: number, other: number): boolean => ((version - other) | 0) < 0;
