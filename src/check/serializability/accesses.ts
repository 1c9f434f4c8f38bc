/** Parses the reads and writes of transactions, and refuses those that do not fit the model. */
import { wordOf } from "../../sdk/history/events.ts";
import { json, textOf } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import type { ValidEvent } from "../event-reader.ts";
import { linesOf } from "./describe.ts";
import { none, type Scalar, type Transactions } from "./transactions.ts";

type Micro = readonly [f: unknown, key: unknown, value?: unknown];

const functions = { "list-append": ["read", "append"], "rw-register": ["read", "write", "cas", "swap"] };

/** Returns the micro-operations of an event. A plain operation is a transaction with one of them. */
const microsOf = ({ f, givenKey: key = null, value }: ValidEvent<unknown>): readonly Micro[] => {
  if (key !== null) return [[f, key, value]];
  if (Array.isArray(value) && value.every(isMicro)) return value;
  return reject(`txn has value ${json(value)}; allowed: a list of [f, key, value]`);
};

const isMicro = (micro: unknown): micro is Micro => Array.isArray(micro) && (micro.length === 2 || micro.length === 3);

const isScalar = (value: unknown): value is Scalar => typeof value !== "object" && value !== undefined;

export class Accesses {
  readonly #history: Transactions;
  readonly #initial: Scalar | null;
  readonly #keys = new Map<unknown, number>();
  readonly #keyNames = new Set<string>();
  /** A list may be read as one string only if that can be split into its elements. */
  #hasTextReads = false;
  #unsplittable: Scalar | undefined;

  constructor(history: Transactions, initial: Scalar | null) {
    this.#history = history;
    this.#initial = initial;
  }

  /** Adds the accesses of a call. A `cas` or a `swap` is a read and a write. */
  add(event: ValidEvent<unknown>): void {
    const history = this.#history;
    for (const [name, keyName, argument] of microsOf(event)) {
      const [f, key] = [this.#functionOf(name), this.#keyOf(keyName)];
      if (f === "read" || f === "swap") this.#push(false, key, none);
      if (f === "cas") {
        if (!Array.isArray(argument) || argument.length !== 2)
          return reject(`cas has value ${json(argument)}; allowed: [expected, new]`);
        this.#push(false, key, this.#seen(key, argument[0]));
        this.#push(true, key, this.#written(f, key, argument[1]));
      } else if (f !== "read") this.#push(true, key, this.#written(f, key, argument));
    }
    history.firstAccess.push(history.operand.length);
  }

  /** Adds what the reads of a transaction returned. The rest of its completion must repeat the call. */
  complete(transaction: number, event: ValidEvent<unknown>): void {
    const { firstAccess, isWrite, accessKey, operand, value: values } = this.#history;
    const end = firstAccess[transaction + 1]!;
    let at = firstAccess[transaction]!;
    let isSame = true;
    for (const [name, keyName, value] of microsOf(event)) {
      const [f, key] = [this.#functionOf(name), this.#keyOf(keyName)];
      isSame &&= at < end && accessKey[at] === key && isWrite[at] === (f === "write" || f === "append");
      if (!isSame) break;
      if (f === "read" || f === "swap") {
        isSame = operand[at] === none;
        operand[at] = this.#seen(key, value);
      } else if (value !== null && value !== undefined) {
        isSame =
          f === "cas"
            ? Array.isArray(value) && this.#seen(key, value[0]) === operand[at] && value[1] === values[operand[at + 1]!]
            : value === values[operand[at]!];
      }
      at += f === "cas" || f === "swap" ? 2 : 1;
    }
    if (!isSame || at !== end)
      reject(`ok has value ${json(event.value)}; it must repeat what it invoked, with what its reads saw`);
  }

  /** Makes a transaction the writer of its versions. A failed one gives way, so its retry may write the same values. */
  claimWrites(transaction: number): void {
    const history = this.#history;
    const { firstAccess, isWrite, operand, writer, outcome } = history;
    for (let at = firstAccess[transaction]!; at < firstAccess[transaction + 1]!; at++) {
      if (!isWrite[at]) continue;
      const version = operand[at]!;
      const other = writer[version]!;
      if (other === none || outcome[other] === "fail") writer[version] = transaction;
      else if (outcome[transaction] !== "fail") {
        const what = `key ${history.keyName[history.accessKey[at]!]} gets ${json(history.value[version])} twice`;
        const where = `lines ${linesOf(history, other)} and ${linesOf(history, transaction)}`;
        reject(`${what}, on ${where}; write values that are unique for each key, or use --model kv`);
      }
    }
  }

  #push(isWrite: boolean, key: number, operand: number): void {
    this.#history.isWrite.push(isWrite);
    this.#history.accessKey.push(key);
    this.#history.operand.push(operand);
  }

  #functionOf(name: unknown): string {
    const { model } = this.#history;
    const f = wordOf(name) as string;
    if (functions[model].includes(f)) return f;
    const other = model === "list-append" ? "rw-register" : "list-append";
    const hint = `; or try --model ${functions[other].includes(f) ? other : "kv"}`;
    return reject(`f is ${json(name)}; allowed with --model ${model}: ${functions[model].join(", ")}${hint}`);
  }

  #keyOf(given: unknown): number {
    if (given === null) reject("key in txn is null; allowed: a string or a number");
    const id = isScalar(given) ? given : textOf(given);
    let key = this.#keys.get(id);
    if (key !== undefined) return key;
    if (this.#keyNames.has(String(id)))
      reject(`key ${json(given)} is written with and without quotes; allowed: one spelling a key`);
    this.#keyNames.add(String(id));
    this.#keys.set(
      id,
      (key = this.#history.addKey(typeof id === "string" && /^[\w:/.-]+$/.test(id) ? id : textOf(given))),
    );
    return key;
  }

  #written(f: string, key: number, value: unknown): number {
    if (!isScalar(value) || value === this.#initial)
      return reject(`${f} has value ${json(value)}; allowed: a string or a number that is new to its key`);
    if (f === "append" && this.#unsplittable === undefined && !(typeof value === "string" && /^[^ ]* $/.test(value))) {
      this.#unsplittable = value;
      this.#requireSplittable();
    }
    return this.#history.versionOf(key, value);
  }

  #seen(key: number, value: unknown): number {
    const history = this.#history;
    if (history.model === "rw-register") {
      if (value === null || value === this.#initial) return history.initial[key]!;
      if (isScalar(value)) return history.versionOf(key, value);
      const hint = Array.isArray(value) ? "; or try --model list-append" : "";
      return reject(`a read returns ${json(value)}; allowed: a string, a number or null${hint}`);
    }
    let list = history.emptyList[key]!;
    if (value === null) return list;
    if (typeof value === "string") {
      this.#hasTextReads = true;
      this.#requireSplittable();
      for (let start = 0; start < value.length;) {
        const end = value.indexOf(" ", start) + 1 || value.length;
        list = history.extended(key, list, value.slice(start, end));
        start = end;
      }
      return list;
    }
    if (!Array.isArray(value) || !value.every(isScalar))
      return reject(`a read returns ${json(value)}; allowed with --model list-append: a list of values, or null`);
    for (const element of value) list = history.extended(key, list, element);
    return list;
  }

  #requireSplittable(): void {
    if (!this.#hasTextReads || this.#unsplittable === undefined) return;
    const allowed = "reads that return lists, or appended strings whose only space is at the end";
    reject(`reads return strings, and ${json(this.#unsplittable)} is appended; allowed: ${allowed}`);
  }
}
