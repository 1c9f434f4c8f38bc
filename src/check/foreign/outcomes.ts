/** Interprets the errors, statuses and flags with which other tools report the outcome of an operation. */
import { excerpt } from "../../sdk/core/spelling.ts";
import { plainName } from "../../sdk/history/events.ts";
import { json } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import { isMapping } from "../../sdk/history/records.ts";
import type { Reply } from "../history.ts";
import { isLikely } from "./gaps.ts";
import type { Names, Unused } from "./names.ts";

/** `absent` means that the key was not found. */
export type Outcome = "ok" | "absent" | "fail" | "info";

const fine = /^(?:ok|success(?:ful)?|succeeded|done|completed?|true|0|2\d\d)$/;
const noError = /^(?:|n\/a|<nil>|false|noerr(?:or)?|(?:e|err|error|status|code)?(?:ok|success|none|nil|null))$/;
const noKey = /^(?:errnokey|(?:key)?notfound|404)$/;
const trouble =
  /^(?:err|info$|false$|[345]\d\d$)|error|fail|timeout|timedout|deadline|refused|unknown|abort|unavailable|cancel|maybe|pending|conflict|mismatch|reject|indeterminate|connection/;

/** Go writes an error as a mapping, which is often empty. */
const wordIn = (value: unknown): string =>
  typeof value === "object" ? "error" : plainName(typeof value === "string" ? value : json(value));

/** Returns whether a value looks like the report of an error. */
export const isTrouble = (value: unknown): boolean => typeof value === "string" && trouble.test(wordIn(value));

/** Returns whether a value looks like the report of an outcome. */
export const isOutcome = (value: unknown): boolean =>
  typeof value === "string" &&
  (isTrouble(value) || fine.test(wordIn(value)) || noKey.test(wordIn(value))) &&
  !/^\d+$/.test(value);

/**
 * Interprets an `error` or a `status`. An error does not prove that the operation had no effect. Throws a `ParseError`
 * for a status that may mean success as well as failure.
 */
export const outcomeOf = (field: "error" | "status", value: unknown, names: Names): Outcome => {
  if (value === undefined || value === null || value === "" || (Array.isArray(value) && value.length === 0))
    return "ok";
  const mapped = names.outcome(value);
  if (mapped !== undefined && mapped !== "invoke") return mapped as Outcome;
  const word = typeof value === "number" && value < 0 ? "error" : wordIn(value);
  if (field === "error" ? noError.test(word) || (fine.test(word) && word !== "true") : fine.test(word)) return "ok";
  if (noKey.test(word)) return "absent";
  if (field === "error" || trouble.test(word)) return "info";
  const [ok, fail, info] = ["ok", "fail", "info"].map((ours) => names.spell(ours, excerpt(word)));
  return reject(
    `status is ${json(value)}; allowed: ${ok} for success, ${fail} for no effect, or ${info} for an unknown outcome`,
  );
};

/** A count of errors or the last one belongs to earlier attempts. */
const errorName = /(?:^err|(?<!last|std)err(?:or|$)|^exception|^fail(?:ed|ure)(?:$|reason))(?!.*(?:count|rate))/;
const statusName = /^(?:status|outcome)(?!time)|^code$/;
/** These may hold a status, but also the state of a node or a value. */
const otherName = /^(?:res|reply|output)|(?:status|state|code)$/;
/** These statuses agree with a success, but would not prove one. */
const effect =
  /^(?:2\d\d\D+|.*\.ok|(?:commit|appli|stor|creat|updat|delet|accept|execut|finish|pass|replicat|ack(?:nowledg)?)(?:t?ed)?|written|found|hit)$/;

export const flagName = /^(?:ok|success|succeeded|swapped|applied)\??$/;

export const isFalseFlag = ({ plain, value }: Unused): boolean =>
  flagName.test(plain) && /^(?:false|0)$/i.test(String(value));

export const mayDenySuccess = (plain: string): boolean =>
  [errorName, statusName, otherName].some((name) => name.test(plain));

interface Success {
  /** The value that the operation wrote or saw. A result may repeat it, whatever it says. */
  readonly value: unknown;
  /** The operation can succeed without finding its key. */
  readonly mayBeAbsent: boolean;
}

/**
 * Returns whether an unused field contradicts a success. An error or a status does unless it is known to agree, because
 * failures have too many names.
 */
export const deniesSuccess = (field: Unused, success: Success, names: Names): boolean => {
  const { plain, value } = field;
  // A fraction, as in `clock_error`, is a measurement.
  if (!mayDenySuccess(plain) || value === undefined || (typeof value === "number" && value % 1 !== 0)) return false;
  const inner = isMapping(value) ? Object.entries(value) : [];
  const isError = errorName.test(plain);
  if (isMapping(value) && (!isError || inner.length > 0))
    return inner.some(([name, value]) =>
      deniesSuccess({ name, plain: isError ? plain : names.field(name), value }, success, names),
    );
  if (!isError) {
    const word = names.outcome(value) ?? wordIn(value);
    const mayBeStatus = isLikely("value", field)
      ? isOutcome(value) && value !== success.value
      : /stat|code/.test(plain) && typeof value !== "object";
    if (!statusName.test(plain) && !(mayBeStatus && trouble.test(word))) return false;
    if (word === "true" || word === "false" || effect.test(word)) return word === "false";
  }
  const outcome = outcomeOf("error", value, names);
  return outcome !== "ok" && !(outcome === "absent" && success.mayBeAbsent);
};

/** Parses a boolean field. Returns undefined if it is missing. May throw a `ParseError`. */
export const flagOf = (field: string, value: unknown): boolean | undefined => {
  if (value === undefined || value === null) return undefined;
  const word = wordIn(value);
  if (/^(?:true|false|1|0)$/.test(word)) return word === "true" || word === "1";
  return reject(`${field} is ${json(value)}; allowed: true or false`);
};

const replies = new Map<unknown, Reply>([
  ["errversion", "ErrVersion"],
  ["errnokey", "ErrNoKey"],
  ["errmaybe", "ErrMaybe"],
]);

/** Recognizes the errors of a versioned put. */
export const replyOf = (value: unknown): Reply | undefined =>
  typeof value === "string" ? replies.get(plainName(value)) : undefined;
