/** Maps the names in another tool's history to ours, and tracks which fields of a record a reader has used. */
import { UsageError } from "../../sdk/core/errors.ts";
import { excerpt } from "../../sdk/core/spelling.ts";
import { plainName, wordOf } from "../../sdk/history/events.ts";
import { textOf } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import type { Fields } from "../../sdk/history/records.ts";
import { functions } from "../history.ts";

/**
 * Gives the file's names for our fields, operations and outcomes, as in `{ value: "Val", delete: 3 }`. `nemesis` names
 * the process that injects faults, and `ignore` the fields that have no bearing on the check.
 */
export type FieldMap = Readonly<Record<string, string | number | readonly (string | number)[]>>;

const fields =
  "process type f key value time position call return input output result expected new error status success found unknown version before mismatch kind id".split(
    " ",
  );
const etcdFields =
  "range txn start end revision put leaseid hash kvs operationsonsuccess operationsonfailure failure results clienterror".split(
    " ",
  );
const outcomes = ["invoke", "ok", "fail", "info"];
/** A record is ambiguous if it has one of these in two spellings. */
const essential = new Set("process type f key value call return input output".split(" "));

/** Parses the arguments of `--fields`. May throw a `UsageError`. */
export const fieldMapOf = (lists: readonly string[]): FieldMap => {
  const map = new Map<string, string[]>();
  for (const pair of lists.flatMap((list) => list.split(","))) {
    const [, ours, theirs] = /^\s*([^=\s]+)\s*=\s*(\S.*?)\s*$/.exec(pair) ?? [];
    if (ours === undefined)
      throw new UsageError(
        `--fields ${excerpt(pair)}: allowed: OURS=THEIRS with commas, as in value=Val,return=finish`,
      );
    map.set(ours, [...(map.get(ours) ?? []), theirs!]);
  }
  return Object.fromEntries(map);
};

export class Names {
  /** This is true if nothing is mapped. */
  readonly isEmpty: boolean;

  /** Formats a mapping as the caller would write it. */
  readonly spell: (ours: string, theirs: string) => string;
  readonly #fields = new Map<string, string>();
  readonly #operations = new Map<string, string>();
  readonly #outcomes = new Map<string, string>();
  readonly #injectors = new Set<string>();

  /** May throw a `UsageError`. */
  constructor(map: FieldMap = {}, spell = (ours: string, theirs: string) => `--fields ${ours}=${theirs}`) {
    this.spell = spell;
    for (const [given, all] of Object.entries(map))
      for (const theirs of [all].flat()) this.#add(plainName(given), String(theirs));
    this.isEmpty = Object.keys(map).length === 0;
  }

  #add(ours: string, theirs: string): void {
    if (ours === "nemesis") return void this.#injectors.add(theirs.replace(/^:/, ""));
    const f = wordOf(ours) as string;
    const isOperation = functions.some((name) => name === f);
    const isField = ours === "ignore" || fields.includes(ours) || etcdFields.includes(ours);
    if (!isOperation && !isField && !outcomes.includes(ours)) {
      const allowed = `a field (${fields.join(", ")}), an operation, ${outcomes.join(", ")}, nemesis or ignore`;
      throw new UsageError(`${this.spell(excerpt(ours), excerpt(theirs))}: allowed as our name: ${allowed}`);
    }
    // `put`, `delete` and `txn` are both operations and fields of etcd.
    if (isOperation) this.#operations.set(keyOf(theirs), f);
    if (outcomes.includes(ours)) this.#outcomes.set(keyOf(theirs), ours);
    if (!isField && f !== "delete") return;
    const before = this.#fields.getOrInsert(plainName(theirs), ours);
    if (before !== ours)
      throw new UsageError(`${this.spell(ours, theirs)}: it is also given for ${before}; give each field one meaning`);
  }

  /** Returns our name for a field, or "ignore". */
  field(name: string): string {
    const plain = plainName(name);
    return this.#fields.get(plain) ?? plain;
  }

  /** Returns the operation that a word or code is mapped to, if any. */
  operation(given: unknown): string | undefined {
    return this.#operations.size === 0 ? undefined : this.#operations.get(keyOf(given));
  }

  /** Returns the type of event that a word or code is mapped to, if any. */
  outcome(given: unknown): string | undefined {
    return this.#outcomes.size === 0 ? undefined : this.#outcomes.get(keyOf(given));
  }

  /** Returns whether the caller has said which field has this meaning. */
  isMapped(ours: string): boolean {
    return this.#fields.values().some((each) => each === ours);
  }

  isInjector(client: unknown): boolean {
    return this.#injectors.size > 0 && this.#injectors.has(String(client).replace(/^:/, ""));
  }

  /** Returns the record with our names. A mapped field replaces one that already has that name. May throw a `ParseError`. */
  renamed(record: Fields): Fields {
    let isRenamed = false;
    for (const name in record) isRenamed ||= this.field(name) !== name;
    if (!isRenamed) return record;
    const renamed: Record<string, unknown> = {};
    for (const name in record) {
      const ours = this.field(name);
      if (!Object.hasOwn(renamed, ours) || ours !== plainName(name)) renamed[ours] = record[name];
      else if (essential.has(ours) && !this.isMapped(ours) && textOf(renamed[ours]) !== textOf(record[name]))
        reject(`${excerpt(name)} repeats ${ours} with another value; spell each field in one way`);
    }
    return renamed;
  }
}

/** Normalizes a word. A number keeps its sign. */
const keyOf = (given: unknown): string => (/^-\d/.test(String(given)) ? String(given) : plainName(String(given)));

/** A field that the reader has not used. */
export interface Unused {
  /** The name as the file spells it. */
  readonly name: string;
  /** The normalized name. */
  readonly plain: string;
  readonly value: unknown;
}

/** A record, or a mapping inside one, that remembers which of its fields were taken. */
export class Scope {
  /** The fields under our names. */
  readonly fields: Fields;
  readonly #record: Fields;
  readonly #names: Names;
  readonly #taken = ["ignore"];

  constructor(record: Fields, names: Names) {
    this.fields = names.renamed(record);
    this.#record = record;
    this.#names = names;
  }

  /** Returns the value of the first of `names` that the record has and that is not yet taken, or undefined. */
  take(...names: readonly string[]): unknown {
    for (const name of names) {
      if (this.fields[name] === undefined || this.#taken.includes(name)) continue;
      this.#taken.push(name);
      return this.fields[name];
    }
    return undefined;
  }

  /** Takes those of `names` that are empty. Go writes every field of a struct, also for operations that have no use for it. */
  takeEmpty(names: readonly string[]): void {
    for (const name of names) if (isEmpty(this.fields[name])) this.take(name);
  }

  /** Returns the fields that are neither taken nor among `used`. */
  unused(used?: ReadonlySet<string>): Unused[] {
    const unused: Unused[] = [];
    for (const name in this.#record) {
      const plain = this.#names.field(name);
      if (used?.has(plain) !== true && !this.#taken.includes(plain))
        unused.push({ name, plain, value: this.#record[name] });
    }
    return unused;
  }
}

/** Returns whether a value is missing, or is one that Go's `omitempty` omits. */
export const isEmpty = (value: unknown): boolean =>
  value === undefined || value === null || value === "" || value === 0 || value === false;
