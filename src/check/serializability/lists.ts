/**
 * Examines the reads of lists. A read shows the order of all appends before it, so the longest read of a key gives the
 * order of its versions (K. Kingsbury and P. Alvaro, "Elle", VLDB 2020).
 */
import { idOf, keyText, readText, valueText } from "./describe.ts";
import { Observations } from "./observations.ts";
import { none, type Transactions } from "./transactions.ts";

export const observeLists = (history: Transactions): Observations => {
  const lists = new Lists(history);
  for (let key = 0; key < history.keyName.length; key++) lists.orderVersions(key);
  const visit = lists.examineRead.bind(lists);
  for (let reader = 0; reader < history.count; reader++)
    if (history.outcome[reader] === "ok") lists.seen.forEachRead(reader, visit);
  return lists.seen;
};

class Lists {
  readonly seen: Observations;
  readonly #history: Transactions;
  /** For each key, the longest list that was read. */
  readonly #longest: Int32Array;
  /** For each list, the first transaction that read it or an extension of it. */
  readonly #firstReader: Int32Array;
  readonly #isPrefixOfLongest: Uint8Array;
  /** For each version, its position in the longest list, starting at 1. It is 0 if the version is not there. */
  readonly #position: Int32Array;
  /** For each key, the last transaction that read it, and the list that it found before its own appends. */
  readonly #lastReader: Int32Array;
  readonly #lastRead: Int32Array;

  constructor(history: Transactions) {
    const { prefix, last, length, writer } = history;
    const seen = (this.seen = new Observations(history));
    this.#history = history;
    const longest = (this.#longest = Int32Array.from(history.emptyList));
    const firstReader = (this.#firstReader = new Int32Array(prefix.length).fill(none));
    this.#isPrefixOfLongest = new Uint8Array(prefix.length);
    this.#position = new Int32Array(writer.length);
    this.#lastReader = new Int32Array(longest.length).fill(none);
    this.#lastRead = new Int32Array(longest.length);

    const visit = (reader: number, key: number, list: number): void => {
      if (length[list]! > length[longest[key]!]!) longest[key] = list;
      for (let at = list; length[at]! > 0 && firstReader[at] === none; at = prefix[at]!) {
        firstReader[at] = reader;
        if (seen.isWritten(reader, key, last[at]!)) seen.isCommitted[writer[last[at]!]!] = 1;
      }
    };
    for (let reader = 0; reader < history.count; reader++) seen.forEachRead(reader, visit);
  }

  /** Links the versions in the longest list of a key. */
  orderVersions(key: number): void {
    const [history, seen, position] = [this.#history, this.seen, this.#position];
    const longest = this.#longest[key]!;
    const reader = this.#firstReader[longest]!;
    for (let list = longest; list !== none; list = history.prefix[list]!) this.#isPrefixOfLongest[list] = 1;
    let previous = history.initial[key]!;
    history.elementsOf(longest).forEach((version, i) => {
      const [writer, ownPrevious] = [history.writer[version]!, seen.ownPrevious[version]!];
      if (position[version] !== 0)
        return seen.report("duplicate-elements", [reader], () => `${seen.saw(reader, key, version)} twice`);
      position[version] = i + 1;
      if (writer === none || seen.isCommitted[writer] === 0) return;
      if (ownPrevious !== none && position[ownPrevious] === 0) {
        seen.report("incompatible-order", [writer, reader], () => {
          const missing = `${valueText(history, ownPrevious)} before it, which ${idOf(writer)} appended first`;
          return `${seen.saw(reader, key, version)} without ${missing}`;
        });
      }
      previous = seen.next[previous] = version;
    });
    // A transaction may have read its own first appends, while no read shows its last one.
    const final = seen.ownFinal[previous]!;
    if (final !== none && position[final] === 0) seen.next[previous] = final;
  }

  examineRead(reader: number, key: number, list: number, written: number, update: number): void {
    const [history, seen] = [this.#history, this.seen];
    let found = list;
    for (let own = written; own !== none; own = seen.ownPrevious[own]!) {
      if (history.last[found] !== own)
        return this.#reportInternal(reader, key, list, "which does not end with its own appends");
      found = history.prefix[found]!;
    }
    if (this.#isPrefixOfLongest[list] === 0) this.#reportDivergence(reader, key, list);
    if (this.#lastReader[key] === reader) {
      if (this.#lastRead[key] !== found)
        this.#reportInternal(reader, key, list, "which differs from its earlier read by more than its own appends");
      return;
    }
    this.#lastReader[key] = reader;
    this.#lastRead[key] = found;
    if (this.#isPrefixOfLongest[found] === 0) return;
    const length = history.length[found]!;
    for (let own = update; own !== none; own = seen.ownPrevious[own]!) {
      if (this.#position[own] !== 0 && this.#position[own]! <= length)
        return this.#reportInternal(reader, key, list, "which has an element before its own append of it");
    }
    // A version that is a duplicate, or that has no committed writer, has been reported and implies no dependency.
    const version = history.last[found]!;
    if (length === 0 || (this.#position[version] === length && seen.isCommitted[history.writer[version]!] === 1))
      seen.addRead(reader, key, version, update);
  }

  #reportInternal(reader: number, key: number, list: number, what: string): void {
    this.seen.report("internal", [reader], () => {
      return `${idOf(reader)} read ${readText(this.#history, list)} from key ${keyText(this.#history, key)}, ${what}`;
    });
  }

  #reportDivergence(reader: number, key: number, list: number): void {
    const [history, longest] = [this.#history, this.#longest[key]!];
    const other = this.#firstReader[longest]!;
    this.seen.report("incompatible-order", [reader, other], () => {
      const [ours, theirs] = [history.elementsOf(list), history.elementsOf(longest)];
      const at = ours.findIndex((version, i) => version !== theirs[i]);
      const instead = `${idOf(other)} saw ${valueText(history, theirs[at]!)}`;
      return `${this.seen.saw(reader, key, ours[at]!)} as element ${at + 1}, where ${instead}`;
    });
  }
}
