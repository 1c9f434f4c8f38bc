/**
 * Checks that a read sees, of each key, at least the version that any client had seen before the read began. Each key is checked
 * separately, because a protocol need not order writes of different keys, or make a read wait for them.
 *
 * Only the order of calls and responses matters. So they are queued and checked many at a time, which lets the cache misses of
 * their keys overlap.
 */
import { Reader, Writer } from "../sdk/core/bytes.ts";
import { keysOf, type Operation, type OperationResult } from "../sdk/core/operation.ts";
import { writeText } from "../sdk/core/text.ts";
import { KeyNumbers } from "./key-numbers.ts";

/**
 * An event is its kind, the index of its client, and a count. A call has that many keys, which are queued separately. A response is
 * followed by that many versions, and that of a scan has as many keys too.
 */
const [writeCalled, readCalled, answered, scanAnswered] = [0, 1, 2, 3];
/** The queue is checked when it has this many words. */
const queueWords = 1024;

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
  readonly #events: number[] = [];
  #length = 0;
  readonly #queuedKeys = new Writer();
  /** The numbers of the queued keys, while they are being checked. */
  readonly #numbers: number[] = [];

  readonly #keys = new KeyNumbers();
  #shown = new Float64Array(0);
  #answers = 0;
  /** These two are indexed by client. */
  #open = new Float64Array(0);
  readonly #further = new Map<number, Float64Array>();
  /** Stops V8 from removing the prefetching reads. */
  prefetched = 0;

  constructor(found: (read: StaleRead) => void) {
    this.#found = found;
  }

  /** Records a call. Clients have small indexes, and one request open each. */
  called(client: number, operation: Operation, isRead: boolean): void {
    const { type } = operation;
    const kind = isRead ? readCalled : writeCalled;
    if (type === "txn" || type === "scan") return this.#queueWithKeys(kind, client, keysOf(operation) ?? []);
    this.#queue(kind, client, 1);
    writeText(this.#queuedKeys, operation.key);
  }

  /** Records the response to the client's latest call. */
  answered(client: number, result: OperationResult, versions: readonly number[]): void {
    // A traitor's wrong result may have fewer keys than versions.
    const found = "entries" in result ? result.entries.slice(0, versions.length).map(({ key }) => key) : null;
    const count = found?.length ?? versions.length;
    if (found === null) this.#queue(answered, client, count);
    else this.#queueWithKeys(scanAnswered, client, found);
    for (let i = 0; i < count; i++) this.#events[this.#length++] = versions[i]! | 0;
  }

  /** Checks all events so far. */
  check(): void {
    const length = this.#length;
    if (length === 0) return;
    this.#length = 0;
    this.#lookUpKeys();
    this.#prefetchAnswers(length);
    const events = this.#events;
    for (let at = 0, key = 0; at < length;) {
      const kind = events[at++]!;
      const client = events[at++]!;
      const count = events[at++]!;
      const row = this.#rowOf(client);
      if (kind <= readCalled) this.#onCall(row, client, kind === readCalled, key, count);
      else if (kind === answered) this.#onAnswer(row, client, at, count);
      else this.#onScanAnswer(row, client, at, key, count);
      if (kind !== answered) key += count;
      if (kind > readCalled) at += count;
    }
  }

  // --- The queue. ---

  #queue(kind: number, client: number, count: number): void {
    if (this.#length >= queueWords) this.check();
    const events = this.#events;
    const at = this.#length;
    events[at] = kind;
    events[at + 1] = client;
    events[at + 2] = count;
    this.#length = at + 3;
  }

  #queueWithKeys(kind: number, client: number, keys: readonly string[]): void {
    this.#queue(kind, client, keys.length);
    for (const key of keys) writeText(this.#queuedKeys, key);
  }

  #lookUpKeys(): void {
    const numbers = this.#numbers;
    const count = this.#keys.readAll(new Reader(this.#queuedKeys.bytes, 0, this.#queuedKeys.length), numbers);
    this.#queuedKeys.reset();
    if (this.#keys.count * shownWords > this.#shown.length) {
      const larger = new Float64Array(2 * this.#keys.count * shownWords);
      larger.set(this.#shown);
      this.#shown = larger;
    }
    const shown = this.#shown;
    let sum = 0;
    for (let i = 0; i < count; i++) sum ^= shown[numbers[i]! * shownWords + clientAt]!;
    this.prefetched = sum;
  }

  /** Brings into the cache what clients have seen of the first key of each response. */
  #prefetchAnswers(length: number): void {
    const events = this.#events;
    const open = this.#open;
    const shown = this.#shown;
    let sum = 0;
    for (let at = 0; at < length; at += events[at]! > readCalled ? 3 + events[at + 2]! : 3) {
      const row = events[at + 1]! * openWords;
      if (events[at] === answered && row < open.length)
        sum ^= shown[(open[row + keyAt]! | 0) * shownWords + clientAt] ?? 0;
    }
    this.prefetched = sum;
  }

  // --- The check. ---

  /** `first` is the index in `#numbers` of the first key. */
  #onCall(row: number, client: number, isRead: boolean, first: number, count: number): void {
    const open = this.#open;
    open[row + answersAt] = isRead ? this.#answers : 0;
    open[row + countAt] = count;
    if (count > 0) this.#note(this.#numbers[first]!, open, row + keyAt);
    if (count < 2) return;
    let further = this.#further.get(client);
    if (further === undefined || further.length < (count - 1) * keyWords)
      this.#further.set(client, (further = new Float64Array((count - 1) * keyWords)));
    for (let i = 1; i < count; i++) this.#note(this.#numbers[first + i]!, further, (i - 1) * keyWords);
  }

  #note(key: number, words: Float64Array, at: number): void {
    const shown = this.#shown;
    words[at] = key;
    for (let word = 0; word < shownWords; word++) words[at + 1 + word] = shown[key * shownWords + word]!;
  }

  /** `versions` is the index in `#events` of the first version. */
  #onAnswer(row: number, client: number, versions: number, count: number): void {
    const open = this.#open;
    const keys = Math.min(count, open[row + countAt]!);
    for (let i = 0; i < keys; i++) {
      const words = i === 0 ? open : this.#further.get(client)!;
      const at = i === 0 ? row + keyAt : (i - 1) * keyWords;
      this.#onVersion(words[at]! | 0, client, this.#events[versions + i]!, words, at + 1, open[row + answersAt]!);
    }
    this.#answers++;
  }

  /** Only the response reveals the keys of a scan, so it is compared with the latest response that showed each. */
  #onScanAnswer(row: number, client: number, versions: number, first: number, count: number): void {
    const answers = this.#open[row + answersAt]!;
    for (let i = 0; i < count; i++) {
      const key = this.#numbers[first + i]!;
      this.#onVersion(key, client, this.#events[versions + i]!, this.#shown, key * shownWords, answers);
    }
    this.#answers++;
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

  /** Returns the offset of the client's words in `#open`. */
  #rowOf(client: number): number {
    if (client * openWords >= this.#open.length) {
      const larger = new Float64Array(2 * (client + 1) * openWords);
      larger.set(this.#open);
      this.#open = larger;
    }
    return client * openWords;
  }
}

/** Compares versions, which wrap around at 2³². */
const isBelow = (version: number, other: number): boolean => ((version - other) | 0) < 0;
