/**
 * Refuses a command that SQLite would run with other values than its client meant. Only `keys` calls this, because a command
 * that is already in a journal must keep its effect.
 */
import type { Statement } from "./database.ts";
import { tokensOf } from "./parse.ts";

export const refuseOtherFields = (given: object, allowed: readonly string[]): void => {
  const other = Object.keys(given).find((field) => !allowed.includes(field));
  if (other !== undefined) throw new Error(`no field ${other.slice(0, 40)} here; allowed: ${allowed.join(", ")}`);
};

export const validate = (statement: Statement): void => {
  refuseOtherFields(statement, ["sql", "parameters", "tables"]);
  const words = tokensOf(statement.sql).map(([text]) => text);
  const parameters = statement.parameters ?? [];
  if (!Array.isArray(parameters)) throw new Error("parameters is not a list; allowed: one value for each ?");
  // SQLite takes NULL for a missing parameter. A bare ? has the number after the highest one so far.
  const needed = words
    .filter((word) => word.startsWith("?"))
    .reduce((highest, word) => (word === "?" ? highest + 1 : Math.max(highest, Number(word.slice(1)))), 0);
  if (parameters.length < needed)
    throw new Error(`parameter ${parameters.length + 1} is missing; allowed: one value for each ?`);
  const unsafe = parameters.findIndex(isUnsafeInteger);
  if (unsafe >= 0)
    throw new Error(
      `parameter ${unsafe + 1} is an integer beyond 2^53; allowed: its digits in quotes, with CAST(? AS INTEGER)`,
    );
  const large = words.find((_, at) => overflows(words, at));
  if (large !== undefined)
    throw new Error(
      `${large.slice(0, 40)} would be rounded; allowed: an integer of 64 bits, a text, or a number with a point`,
    );
};

/** From 1e21 on, JSON has an exponent, so the number is taken for a REAL. */
const isUnsafeInteger = (value: unknown): boolean =>
  typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) < 1e21;

/** SQLite reads an integer literal of more than 64 bits as a REAL. */
const overflows = (words: readonly string[], at: number): boolean => {
  if (!/^\d[\d_]*$/.test(words[at]!) || words[at - 1] === "." || words[at + 1] === ".") return false;
  const digits = words[at]!.replaceAll("_", "").replace(/^0+/, "");
  return digits.length > 19 || BigInt(digits) > 2n ** 63n - (words[at - 1] === "-" ? 0n : 1n);
};
