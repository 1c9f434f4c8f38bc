/**
 * Reads the Input and the Output of Porcupine's histories. Each project defines its own, so this accepts the usual
 * names, reports what it assumes about omitted fields, and leaves all other names to `Gaps`.
 */
import { wordOf } from "../../sdk/history/events.ts";
import { json } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import { isMapping, type Fields } from "../../sdk/history/records.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { excerpt } from "../../sdk/core/spelling.ts";
import { isKey, isLikely, someOf, type Gaps } from "./gaps.ts";
import { isEmpty, Scope, type Names, type Unused } from "./names.ts";
import { deniesSuccess, flagOf, isFalseFlag, isOutcome, isTrouble, outcomeOf, replyOf } from "./outcomes.ts";
import { isVersion, type VersionFacts } from "./versions.ts";

/** What an event says beyond the fields of our format. */
export interface Facts extends VersionFacts {
  /** This pairs a call with its return, in place of the process. */
  readonly id?: string;
  /** See `ScanOperation.end`. */
  readonly before?: string | undefined;
  /** This is true for a `fail` whose condition did not hold. */
  readonly mismatch?: boolean;
  /** The success flag, or null if its record reports no outcome. */
  readonly flag?: boolean | null | undefined;
}

export interface Asked {
  readonly f: unknown;
  readonly key: unknown;
  /** This is undefined if the record has none. */
  readonly value: unknown;
  readonly version: number | undefined;
  /** The mapping that holds the arguments, unless they are at the top level. */
  readonly input: Scope | undefined;
}

export interface Answer {
  /** The value that the operation saw. It is undefined if the record has none. */
  readonly value: unknown;
  readonly version: number | undefined;
  readonly error: unknown;
  readonly status: unknown;
  readonly flag: boolean | undefined;
  readonly found: boolean | undefined;
  readonly unknown: boolean | undefined;
  /** The mapping that holds the results, unless they are at the top level. */
  readonly output: Scope | undefined;
}

/** The operation codes of Porcupine's own key-value model, and of the labs of MIT's 6.5840. */
const numbered = ["read", "write", "append"];
const newValues = ["new", "newvalue", "to"];
const oldValues = ["expected", "old", "oldvalue", "from"];
const flags = ["success", "ok", "succeeded"];
const parameters = ["value", "version", ...newValues, ...oldValues];
const results = ["result", "value", "version", "swapped"];
const outcomeNames = new Set([...results, ...flags, "error", "err", "status", "outcome"]);
const observing = new Set<unknown>(["read", "swap", "scan", "txn"]);
const withValue = new Set<unknown>(["write", "append", "swap", "cas", "scan", "txn"]);

/** If no put succeeds, and this many have an unfamiliar error, it may be the tool's word for success. */
const minSuspicious = 3;

/** Returns whether a record says in some way that its operation did not complete. */
export const reportsFailure = ({ value, error, status, flag, unknown }: Answer): boolean =>
  flag === false || unknown === true || [value, error, status].some((word) => isTrouble(word) || isMapping(word));

const isFlag = ({ value }: Unused): boolean => typeof value === "boolean";

export class Payloads {
  readonly #names: Names;
  readonly #gaps: Gaps;
  readonly #remarks: Set<string>;
  /** The errors that were taken for unknown outcomes. */
  readonly #errors = new Set<string>();
  /** The position of the first put without a value, or null once a put has had one. */
  #valueless: string | null | undefined;
  /** The first unfamiliar error of a put, and the number of such puts. It is null once a put has succeeded. */
  #doubted: { readonly where: string; readonly error: unknown; count: number } | null | undefined;

  constructor(names: Names, gaps: Gaps, remarks: Set<string>) {
    this.#names = names;
    this.#gaps = gaps;
    this.#remarks = remarks;
  }

  /** Takes the arguments from `given`, which is a mapping or only the value, and otherwise from the record. */
  asked(record: Scope, given: unknown): Asked {
    const input = given instanceof Scope ? given : undefined;
    const from = input ?? record;
    const op = from.take("op", "operation", "f", "type", "kind") ?? record.take("op", "operation", "f");
    const key = input !== undefined && "key" in input.fields ? input.take("key") : record.take("key");
    if (op === undefined) {
      for (const name of parameters) from.take(name);
      const unused = [...(input?.unused() ?? []), ...record.unused(outcomeNames)];
      const nested = unused.filter(({ value }) => isMapping(value));
      if (input === undefined && nested.length > 0) this.#gaps.refuse("input", nested);
      if (unused.length > 0) this.#gaps.refuse("f", unused);
      reject("Input has no Op; allowed: a mapping with Op, Key and Value; Go writes only fields with a capital");
    }
    const f = this.#names.operation(op) ?? this.#numbered(op) ?? wordOf(op);
    const bare = input === undefined ? given : undefined;
    let value: unknown;
    if (f === "cas") value = this.#pairIn(from, bare);
    else if (withValue.has(f)) {
      const name = ["value", ...newValues].find((each) => !isEmpty(from.fields[each]));
      value = bare !== undefined ? bare : name === undefined ? from.take("value", ...newValues) : from.take(name);
      if (bare === undefined && value !== undefined && name !== "value" && value !== from.fields["value"])
        this.#remarks.add("a put without a value writes its new value");
    }
    const version = f === "write" ? versionIn(from, input !== undefined) : undefined;
    input?.takeEmpty(parameters);
    return { f, key, value, version, input };
  }

  /** Returns `[expected, new]`. The new value is undefined if it is missing. */
  #pairIn(from: Scope, bare: unknown): unknown {
    const [next, expected] = [from.take(...newValues), from.take(...oldValues)];
    if (next !== undefined && expected !== undefined) return [expected, next];
    const value = bare ?? from.take("value");
    if (expected !== undefined && value === "") this.#remarks.add("a cas without a new value writes its empty value");
    if (expected !== undefined) return [expected, value];
    if (next === undefined && Array.isArray(value)) return value;
    // Some projects have two general arguments, which the user has then mapped to the value and the new value.
    if (next === undefined || value === undefined || !this.#names.isMapped("new"))
      return this.#gaps.refuse("expected", from.unused(outcomeNames));
    this.#remarks.add("the value of a cas is the expected one");
    return [value, next];
  }

  #numbered(op: unknown): string | undefined {
    const f = typeof op === "number" ? numbered[op] : undefined;
    if (f !== undefined)
      this.#remarks.add(this.#names.isEmpty ? "Op 0 is get, 1 put, 2 append" : `Op ${json(op)} is ${f}`);
    return f;
  }

  /** Takes the results from `given`, which is a mapping or only the value, and otherwise from the record. */
  answer(record: Scope, { f, value: argument }: Asked, given: unknown): Answer {
    const output = isMapping(given) ? new Scope(given, this.#names) : undefined;
    const from = output ?? record;
    const take = (...names: string[]): unknown => output?.take(...names) ?? record.take(...names);
    const [error, found, unknown] = [take("error", "err"), take("found", "exists"), take("unknown")];
    let [status, flag] = [take("status", "outcome"), take(...flags, ...(f === "cas" ? ["swapped"] : []))];
    // Beside `swapped`, another true flag says only that the call has completed.
    if (f === "cas" && flag === true) flag = take("swapped") ?? flag;
    // A top-level value is the argument, except in a read.
    const isOwn = output !== undefined || f === "read" || f === "scan";
    let value =
      output === undefined && given !== undefined ? given : isOwn ? from.take("result", "value") : from.take("result");
    if (!observing.has(f)) {
      // An operation that observes nothing may have its outcome as its result.
      if (typeof value === "boolean" && (f === "cas" || value !== argument)) flag ??= value;
      else if (value !== argument && isTrouble(value)) status ??= value;
      else if (value !== argument && !isEmpty(value) && !isOutcome(value))
        this.#remarks.add(`the value that ${f === "write" ? "put" : String(f)} returns is not checked`);
      value = undefined;
    }
    if (status === true || (status === false && flag !== true)) [status, flag] = [undefined, flag ?? status];
    const version = f === "read" || from.fields["version"] === 0 ? versionIn(from, false) : undefined;
    output?.takeEmpty(results);
    record.takeEmpty([...parameters, ...results]);
    return {
      value,
      version,
      error,
      status,
      flag: flagOf("success", flag),
      found: flagOf("found", found),
      unknown: flagOf("unknown", unknown),
      output,
    };
  }

  /** Returns the event of a call. `outer` has the unused fields at the top level. May throw a `ParseError`. */
  callOf({ f, key, value, version, input }: Asked, outer: readonly Unused[]): Fields & { readonly facts: Facts } {
    const inner = input?.unused() ?? [];
    const unused = [...inner, ...outer];
    const gaps = this.#gaps;
    gaps.note(inner);
    if (f !== "txn")
      gaps.expect(
        "key",
        key !== undefined,
        unused,
        (field) => isKey(field) && (input === undefined || inner.includes(field) || isLikely("key", field)),
      );
    if (withValue.has(f)) {
      if (value === undefined && f !== "write") gaps.refuse("value", unused);
      gaps.refuseEmptyValue(value, input === undefined ? outer : inner);
      if (f !== "cas")
        gaps.expect("value", (value ?? "") !== "", unused, (field) => field.value !== "" || value === undefined);
    }
    if (f === "cas") {
      const pair = value as unknown[];
      gaps.expect(pair[1] === undefined ? "value" : "new", (pair[1] ?? "") !== "", unused);
      if (pair.length === 2 && pair[1] === undefined) {
        this.#remarks.add("a cas without a new value deletes");
        pair[1] = null;
      }
    }
    if (f === "write") {
      if (value === undefined) this.#remarks.add("a put without a value deletes");
      if (this.#valueless !== null) this.#valueless = value === undefined ? (this.#valueless ?? gaps.where) : null;
      gaps.expect("version", version !== undefined, unused, (field) => isVersion(field.value));
      // An argument of this kind makes the put conditional.
      if (version === undefined) gaps.expect("condition", false, inner, (field) => isLikely("version", field));
    }
    return { type: "invoke", f, key, value: value ?? null, facts: { version, isArgument: input !== undefined } };
  }

  /** Returns the event of a return. `outer` has the unused fields at the top level. May throw a `ParseError`. */
  completionOf(
    { f, key, value: argument }: Asked,
    answer: Answer,
    outer: readonly Unused[],
  ): Fields & { readonly facts: Facts } {
    const { value, version, error, status, flag, found, unknown, output } = answer;
    const inner = output?.unused() ?? [];
    const unused = [...inner, ...outer];
    const gaps = this.#gaps;
    gaps.note(inner);
    const [first, second] = [outcomeOf("error", error, this.#names), outcomeOf("status", status, this.#names)];
    const [outcome, word] = first === "ok" ? [second, status] : [first, error];
    const isAbsent = f === "read" && (outcome === "absent" || found === false);
    const hasWord = error !== undefined || status !== undefined;
    const isSilent = !hasWord && flag === undefined;
    const named = this.#names.outcome(word) === undefined ? replyOf(word) : undefined;
    const reply = named ?? (isSilent ? "none" : error === "OK" || status === "OK" ? "OK" : "other");

    const isStated = (field: Unused): boolean =>
      inner.includes(field) && typeof field.value !== "number" && field.value !== "";
    const isError = (field: Unused): boolean =>
      typeof field.value !== "boolean" &&
      (isLikely("error", field) || isOutcome(field.value) || (isSilent && !observing.has(f) && isStated(field)));
    gaps.expect("error", hasWord, unused, isError);

    gaps.expect("success", flag !== undefined, unused, (field) =>
      f === "cas" ? isFlag(field) || (isSilent && isStated(field)) : isFlag(field) && isSilent,
    );
    if (flag === false && !hasWord) {
      if (f === "read") gaps.expect("found", found !== undefined, unused, isFlag);
      gaps.expect("unknown", unknown !== undefined, unused, isFlag);
    }

    let type = "ok";
    if (outcome === "fail") type = "fail";
    else if (f === "write" && named !== undefined) type = "ok";
    else if (unknown === true) type = this.#unknown("unknown: true");
    else if (outcome !== "ok" && !isAbsent) type = this.#unknown(json(word));
    else if (flag === false && f !== "read" && f !== "write") type = f === "cas" ? "fail" : this.#unknown("ok: false");
    if (type === "ok" && flag !== false && named === undefined) {
      const success = { value: value ?? argument, mayBeAbsent: f === "delete" || isAbsent };
      const contrary = unused.find((field) => deniesSuccess(field, success, this.#names));
      if (contrary !== undefined) reject(gaps.doubt("error", error === undefined ? "missing" : json(error), contrary));
      // Go also writes a false flag for operations that have no use for it, but its names have no question mark.
      const denial = unused.find(
        (field) => isFalseFlag(field) && (f === "cas" || (f !== "read" && field.plain.endsWith("?"))),
      );
      if (denial !== undefined) reject(gaps.doubt("success", String(flag ?? "missing"), denial));
    }
    const isUnfamiliar = outcome === "info" && typeof word === "string" && !reportsFailure(answer);
    if (type === "info" && isUnfamiliar && this.#names.outcome(word) === undefined) {
      if (f === "read" && !isEmpty(value)) reject(`error is ${json(word)} beside a result; ${this.#meanings(word)}`);
      if (f === "write" && this.#doubted !== null)
        (this.#doubted ??= { where: gaps.where, error: word, count: 0 }).count++;
    } else if (type === "ok" && f === "write") this.#doubted = null;
    if (isAbsent && !isEmpty(value)) this.#remarks.add("the value of a get that found no key is ignored");
    // `Flags` decides what a false flag means for a get or a put.
    const stated = isSilent ? null : flag;

    if (type === "ok" && observing.has(f) && !isAbsent) {
      gaps.refuseEmptyValue(value, output === undefined ? outer : inner);
      gaps.expect(f === "read" ? "read" : "result", value !== undefined, unused);
      if (value === undefined && (flag !== false || found === true))
        this.#remarks.add(`a ${f === "read" ? "get" : String(f)} without a result found nothing`);
      if (f === "read") gaps.expect("seenVersion", version !== undefined, unused, (field) => isVersion(field.value));
    }
    const hasFlag =
      f === "read"
        ? type === "ok" && flag !== undefined && !isAbsent
        : type === "ok" || (flag === false && f === "cas");
    return {
      type,
      f,
      key,
      value: isAbsent ? null : (value ?? null),
      facts: { version, reply: isAbsent ? "ErrNoKey" : reply, flag: hasFlag ? stated : undefined },
    };
  }

  #unknown(error: string): "info" {
    if (this.#errors.size < 100) this.#errors.add(error);
    return "info";
  }

  #meanings(error: unknown): string {
    const [ok, info] = ["ok", "info"].map((ours) => this.#names.spell(ours, excerpt(String(error))));
    return `allowed: ${ok} if it means success, or ${info} for an unknown outcome`;
  }

  /** Finishes the history. May throw a `UsageError`. */
  end(): void {
    if (typeof this.#valueless === "string")
      throw new UsageError(`${this.#valueless}: value is missing in every put; allowed: a field named value`);
    const { where, error, count = 0 } = this.#doubted ?? {};
    if (count >= minSuspicious)
      throw new UsageError(`${where}: error is ${json(error)}, and no put succeeds; ${this.#meanings(error)}`);
    if (this.#errors.size > 0) this.#remarks.add(`an error is an unknown outcome (${someOf([...this.#errors])})`);
  }
}

/** Takes a version. One that is no whole number stays unused, unless it `isRequired` to be one. */
const versionIn = (scope: Scope, isRequired: boolean): number | undefined => {
  const { version } = scope.fields;
  if (isVersion(version)) return scope.take("version") as number;
  if (isRequired && version !== undefined && version !== null)
    reject(`version is ${json(version)}; allowed: a whole number`);
  return undefined;
};
