/** Parses the value of one flag. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { second, type Micros } from "../../../sdk/core/ids.ts";
import { parseDuration } from "../../../sdk/core/option.ts";
import { parseWhole, punctuationHint, spelled } from "../../../sdk/core/spelling.ts";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { keyOfFlag } from "./flags.ts";

/** Parses a choice, or throws a `UsageError`. */
export const oneOf = <const T extends string>(flag: string, text: string, allowed: readonly T[]): T => {
  const found = spelled(text, allowed);
  if (found === undefined)
    throw new UsageError(
      `${flag} ${text}: allowed: ${allowed.join(", ")}${text.includes(",") ? "" : didYouMean(text, allowed)}`,
    ).about(keyOfFlag(flag));
  return found;
};

export const wholeNumber = (flag: string, text: string, min: number, max: number): number => {
  const number = parseWhole(text, min, max);
  if (number !== undefined) return number;
  throw new UsageError(`${flag} ${text}: allowed: a whole number in ${min}..${max}${punctuationHint(text)}`).about(
    keyOfFlag(flag),
  );
};

export const longestTime = 86_400 * second;

export const duration = (flag: string, text: string, min: Micros): Micros => {
  const micros = parseDuration(text);
  if (micros !== undefined && micros >= min && micros <= longestTime) return micros;
  throw new UsageError(
    `${flag} ${text}: allowed: a time such as 500ms, 10s or 1m30s${min > 0 ? ", above 0" : ""}, at most a day`,
  ).about(keyOfFlag(flag));
};
