/**
 * Reads a trace whose operations have the form of a history's calls (docs/histories.md): `f`, `key`, `value` and
 * `process`. A history is therefore a valid trace, and its responses are ignored. A plain list may omit `process`, and
 * the value of a write, which then gets a unique one.
 */
import { streamEvents, UsageError, type LargeInput, type RecordedEvent } from "paxbench";
import { describe, entryOf, textOf } from "./entry.ts";
import { excerpt, meaningOf, refuseAbsent, refuseMissing, soundsLike } from "./fields.ts";
import type { Mapping, Meaning, Role, Unknown } from "./fields.ts";
import type { Entry } from "./recording.ts";

/** The meanings of this many names of fields are kept. */
const maxMeanings = 1000;

/**
 * Passes each call to `take` until that returns false. Returns the name of the format, followed by remarks on how it was
 * interpreted. Throws a `UsageError` that names the line.
 */
export const readEventEntries = (input: LargeInput, mapping: Mapping, take: (entry: Entry) => boolean): string[] => {
  const meanings = new Map<string, Meaning>();
  /** The fields of the current record. */
  let fields: Partial<Record<Role, unknown>> = {};
  let unknown: Unknown[] = [];
  const seen = { replies: false, keyed: false, keyless: false, sizes: false };
  const mayBeProcess = processDetector();
  const values = new ValueSuspects();

  const renamed = (record: Readonly<Record<string, unknown>>): typeof fields => {
    [fields, unknown] = [{}, []];
    for (const name in record) {
      let meaning = meanings.get(name);
      if (meaning === undefined) {
        meaning = meaningOf(name, mapping, false);
        if (meanings.size < maxMeanings) meanings.set(name, meaning);
      }
      if (meaning === "unknown") unknown.push([name, record[name]]);
      else if (meaning !== "unused") fields[meaning] = record[name];
    }
    return fields;
  };

  const remarks = streamEvents(input, renamed, (event, line) => {
    if (event.type === "ok" || event.type === "fail" || event.type === "info") return (seen.replies = true);
    refuseGuesses(event, fields, unknown, mayBeProcess);
    if (unknown.length > 0) values.add(event, fields.size !== undefined, unknown, line);
    if (event.f !== "txn" && event.f !== "scan" && fields.key !== null) {
      seen[event.key === null ? "keyless" : "keyed"] = true;
      if (seen.keyless && seen.keyed)
        throw new UsageError(
          `key is missing ${event.key === null ? "here" : "above"}; allowed: a key in all operations, or in none`,
        );
    }
    const owner = event.process === undefined ? null : textOf(event.process);
    const entry = entryOf(event, owner, fields.size ?? undefined, fields.count);
    seen.sizes ||= typeof entry.size === "number";
    return entry.count === 0 || take(entry);
  });
  values.settle();
  if (meanings.size > 0) refuseAbsent(mapping, [...meanings.keys()]);
  const unused = [...meanings].filter(([, meaning]) => meaning.startsWith("un")).map(([name]) => excerpt(name));
  return [
    ...remarks,
    seen.keyless && "there are no keys, so all operations use one register",
    seen.sizes && "written values are generated with the record's size",
    seen.replies && "replies are left out",
    unused.length > 0 && `not used: ${unused.slice(0, 20).join(", ")}`,
  ].filter((text) => text !== false);
};

/** Throws a `UsageError` if the call lacks a field that it needs, or one that an unknown field may stand for. */
const refuseGuesses = (
  { f, key, value, type, process: owner }: RecordedEvent,
  fields: Partial<Record<Role, unknown>>,
  unknown: readonly Unknown[],
  mayBeProcess: (field: Unknown) => boolean,
): void => {
  const isPlain = type === undefined;
  if (f === undefined) refuseMissing(["f"], isPlain || type === "invoke" ? unknown : [["type", type], ...unknown]);
  if (!isPlain && type !== "invoke")
    throw new UsageError(`type is ${describe(type)}; allowed: invoke, ok, fail, info, or none`);
  const lacksKey = key === null && fields.key !== null && f !== "txn";
  if (unknown.length === 0) {
    // Only the history of a register has no keys.
    if (lacksKey && isPlain && f !== "scan") refuseMissing(["key"], []);
    return;
  }
  const types = isPlain ? unknown.filter(([, its]) => typeof its === "string" && /^:?invoke$/i.test(its)) : [];
  if (types.length > 0) refuseMissing(["type"], types, true);
  if (lacksKey) refuseMissing(["key"], unknown, !isPlain);
  // Go writes an empty field for one that was never set.
  const filled = (role: Role): Unknown[] => unknown.filter(([name, its]) => !isEmpty(its) && soundsLike(role, name));
  if (isPlain && isEmpty(key) && f !== "txn" && f !== "scan" && filled("key").length > 0)
    refuseMissing(["key"], filled("key"), true);
  if (takesValue(f) && (value === undefined ? fields.size === undefined : isEmpty(value))) {
    const likely = [...filled("value"), ...(value === undefined ? filled("size") : [])];
    if (likely.length > 0) refuseMissing(["value", "size"], likely, true);
  }
  const owners = owner === undefined ? unknown.filter((field) => !isPlain || mayBeProcess(field)) : [];
  if (owners.length > 0) refuseMissing(["process"], owners, true);
};

const isEmpty = (value: unknown): boolean => value === null || value === "";

const takesValue = (f: unknown): boolean => f !== "read" && f !== "delete";

/** What is known about a field that may be the value. */
interface Suspect {
  /** The line of the first write that has this field and no value. */
  line?: number;
  last: unknown;
  isBesideValue: boolean;
  isInReads: boolean;
  isConstant: boolean;
  isSerial: boolean;
}

/**
 * A write needs no value, so an unknown field beside it proves nothing by itself. The field is not the value if a write
 * has both, or if it is a constant or a serial number that reads have too.
 */
class ValueSuspects {
  readonly #suspects = new Map<string, Suspect>();

  add({ f, value }: RecordedEvent, hasSize: boolean, unknown: readonly Unknown[], line: number): void {
    for (const [name, its] of unknown) {
      let suspect = this.#suspects.get(name);
      if (isEmpty(its) || (suspect === undefined && this.#suspects.size === maxMeanings)) continue;
      if (suspect === undefined) {
        suspect = { last: its, isBesideValue: false, isInReads: false, isConstant: true, isSerial: true };
        this.#suspects.set(name, suspect);
      } else {
        suspect.isConstant &&= its === suspect.last;
        suspect.isSerial &&= typeof its === "number" && its > (suspect.last as number);
        suspect.last = its;
      }
      if (!takesValue(f)) suspect.isInReads = true;
      else if (value !== undefined || hasSize) suspect.isBesideValue = true;
      else suspect.line ??= line;
    }
  }

  /** Throws a `UsageError` if a field may stand for the value. */
  settle(): void {
    for (const [name, { line, isBesideValue, isInReads, isConstant, isSerial }] of this.#suspects)
      if (line !== undefined && !isBesideValue && !(isInReads && (isConstant || isSerial)))
        refuseMissing(["value", "size"], [[name, null]], true, `line ${line}: `);
  }
}

/** This many values of unknown fields are compared. */
const maxSamples = 10_000;

/**
 * A plain list needs no processes, and may have other fields. One of those counts as a process only if its name says
 * so, or if it has several integers that recur. A constant or a serial number would not change the clients' shares.
 */
const processDetector = (): ((field: Unknown) => boolean) => {
  const samples = new Map<string, { readonly values: Set<unknown>; count: number }>();
  let left = maxSamples;
  return ([name, value]) => {
    if (left-- <= 0) return false;
    if (!Number.isInteger(value)) return soundsLike("process", name);
    const sample = samples.getOrInsert(name, { values: new Set(), count: 0 });
    const { size } = sample.values.add(value);
    return (++sample.count > size && size > 1) || soundsLike("process", name);
  };
};
