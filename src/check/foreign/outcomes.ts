/** Interprets the errors, statuses and flags with which other tools report the outcome of an operation. */
import { excerpt } from "../../sdk/core/spelling.ts";
import { plainName } from "../../sdk/history/events.ts";
import { json } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import { isMapping } from "../../sdk/history/records.ts";
import type { Reply } from "../history.ts";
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

/** Returns whether a field holds an error, as `err_msg` does. A count of errors or the last one belongs to earlier attempts. */
export const namesError = (plain: string): boolean =>
  /^(?:err|exception|fail(?:ed|ure)(?:$|reason))(?!.*(?:count|rate))|(?<!last)error$/.test(plain);

/**
 * Returns whether an unused field contradicts a success. An error does unless it says that there is none, while a status
 * has too many words for success. `mayBeAbsent` says that the operation can succeed without finding its key.
 */
export const deniesSuccess = ({ plain, value }: Omit<Unused, "name">, mayBeAbsent: boolean, names: Names): boolean => {
  const isStatus = /^(?:status|outcome)/.test(plain);
  if (!namesError(plain)) {
    if (isMapping(value))
      return (
        (isStatus || /^(?:res|reply|output)/.test(plain)) &&
        Object.entries(value).some(([name, inner]) =>
          deniesSuccess({ plain: names.field(name), value: inner }, mayBeAbsent, names),
        )
      );
    if (!isStatus || value === undefined || typeof value === "object") return false;
    const word = wordIn(value);
    if (!trouble.test(word) && !word.startsWith("not") && !(Number(value) < 0) && names.outcome(value) === undefined)
      return false;
    if (word === "false") return true;
  }
  const outcome = outcomeOf("error", value, names);
  return outcome !== "ok" && !(outcome === "absent" && mayBeAbsent);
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
