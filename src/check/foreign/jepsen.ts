/** Examines events in Jepsen's form, which is also ours, that have other fields than the usual ones. */
import { json } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import { wordOf, type RecordedEvent } from "../../sdk/history/events.ts";
import type { Fields } from "../../sdk/history/records.ts";
import { parseTime } from "./dates.ts";
import { isHarmless, isKey, isLikely, isTime, type Gaps } from "./gaps.ts";
import { isEmpty, type Names, type Scope, type Unused } from "./names.ts";
import { Times } from "./order.ts";
import { deniesSuccess, flagName, flagOf, isFalseFlag, mayDenySuccess, replyOf } from "./outcomes.ts";
import type { Facts } from "./payloads.ts";
import { isVersion } from "./versions.ts";

const usual = new Set(["process", "type", "f", "key", "value", "time", "position", "index"]);
const errors = /^(?:err|error|status|outcome)$/;

export class UnusualEvents {
  readonly #names: Names;
  readonly #gaps: Gaps;
  readonly #needsProcess: boolean;
  /** The readings of a field that may be the time under another name, and the last one of each process. */
  readonly #times = new Times();
  readonly #last = new Map<unknown, number>();
  #timesRise = true;
  /** The unused fields that have been examined, and that could only stand for a key or a time. */
  readonly #examined = new Set<string>();

  constructor(names: Names, gaps: Gaps, needsProcess: boolean) {
    this.#needsProcess = needsProcess;
    this.#names = names;
    this.#gaps = gaps;
  }

  /** This is true if an unused field rises like a time, and shows that logs were concatenated. */
  get hasSeam(): boolean {
    return this.#timesRise && this.#times.stepBack?.isSeam === true;
  }

  /** Returns whether there is nothing to examine in a record. This keeps the common case fast. */
  isUsual(record: Fields): boolean {
    for (const name in record) {
      if (usual.has(name)) continue;
      const { process, f, key, value, time } = record;
      if (process === undefined || f === undefined || value === undefined) return false;
      if (record[name] === null || (isHarmless(name) && (name !== "exception" || wordOf(record["type"]) !== "ok")))
        continue;
      if (name === "mismatch" || !this.#examined.has(name)) return false;
      if ((key ?? null) === null && wordOf(f) !== "txn") return false;
      if (time === undefined && parseTime(record[name]) !== undefined) return false;
    }
    return "type" in record;
  }

  /** Compares the event that was read with the rest of its record. May throw a `ParseError`. */
  examine(record: Scope, event: RecordedEvent): Facts {
    const { type, f, key, value, time } = event;
    const gaps = this.#gaps;
    const hasVersion = (f === "read" || f === "write") && isVersion(record.fields["version"]);
    const version = hasVersion ? (record.take("version") as number) : undefined;
    const isBounded = f === "scan" && typeof record.fields["before"] === "string";
    const before = isBounded ? (record.take("before") as string) : undefined;
    const hasEnded = type === "fail" || type === "info";
    const mismatch =
      (f === "cas" || f === "txn" || f === undefined) && flagOf("mismatch", record.take("mismatch")) === true;
    if (mismatch && type !== "fail")
      reject(
        `type is ${String(type)}, but mismatch is true; allowed: type fail, or ${this.#names.spell("ignore", "mismatch")}`,
      );
    const all = record.unused(usual);
    // Jepsen says in `error` why an operation failed.
    const unused = all.filter(
      ({ plain, value }) => !errors.test(plain) || (!hasEnded && !isEmpty(value) && value !== "OK"),
    );
    // An Elle history needs no `f`, but then its transactions must be the value.
    if (f === undefined && value === undefined && all.some((field) => Array.isArray(field.value)))
      gaps.refuse("value", all);
    if (event.process === undefined && all.length > 0) {
      const mayBeRenamed =
        type === "invoke" && unused.some((field) => !isHarmless(field.plain) || isLikely("process", field));
      if (this.#needsProcess || mayBeRenamed) gaps.refuse("process", all);
    }
    for (const name of ["type", "f"] as const)
      if (event[name] === undefined && all.length > 0 && !(hasEnded && name === "f")) gaps.refuse(name, all);
    if (hasEnded) return { mismatch };

    const isCall = type === "invoke";
    const observes = f === "read" || f === "swap" || f === "scan" || f === "txn";
    const needsValue = isCall ? f !== "read" && f !== "delete" : observes;
    if (value === undefined && (needsValue ? unused.length > 0 : key === null && unused.some(isTuple)))
      gaps.refuse("value", unused);
    if (needsValue) gaps.refuseEmptyValue(value, unused);
    if (f !== "txn") gaps.expect(isCall ? "key" : "repeatedKey", key !== null, unused, isKey);
    gaps.expect("time", time !== undefined, unused, isTime);
    if (time === undefined) this.#follow(event, unused.find(isTime));
    if (f === (isCall ? "write" : "read"))
      gaps.expect(isCall ? "version" : "seenVersion", hasVersion, unused, (field) => isVersion(field.value));
    if (isCall && f === "write" && !hasVersion)
      gaps.expect("condition", false, unused, (field) => field.value === 0 && isLikely("version", field));

    const mayBeAbsent = f === "delete" || (observes && isEmpty(value));
    const stated = isCall
      ? undefined
      : unused.find(({ plain, value }) => errors.test(plain) && replyOf(value) !== undefined);
    const others = unused.filter((field) => field !== stated);
    gaps.note(others);
    for (const field of others) {
      const mayMatter =
        flagName.test(field.plain) ||
        mayDenySuccess(field.plain) ||
        isLikely("value", field) ||
        isLikely("version", field);

      if (!mayMatter && (key !== null || f === "txn") && field.value !== null && this.#examined.size < 100)
        this.#examined.add(field.name);
    }
    // A versioned put completes with its error as the reply.
    const contrary = all.find((field) =>
      isFalseFlag(field)
        ? f !== "read"
        : (field !== stated || f !== "write") && deniesSuccess(field, { value, mayBeAbsent }, this.#names),
    );
    if (type === "ok" && contrary !== undefined) {
      const ignored = this.#names.spell("ignore", contrary.name);
      reject(`type is ok, but ${contrary.name} is ${json(contrary.value)}; allowed: type fail or info, or ${ignored}`);
    }
    return { version, before, reply: replyOf(stated?.value) };
  }

  #follow({ process, type }: RecordedEvent, field: Unused | undefined): void {
    if (field === undefined || !this.#timesRise) return;
    const time = parseTime(field.value)!;
    if (type === "ok" && time <= (this.#last.get(process) ?? -Infinity)) this.#timesRise = false;
    this.#last.set(process, time);
    this.#times.add(process, time, this.#gaps.line);
  }
}

/** Returns whether a field may be Jepsen's `[key value]`. */
const isTuple = ({ value }: Unused): boolean => Array.isArray(value) && value.length === 2;
