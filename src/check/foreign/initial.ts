/** Supports `--initial`, for histories of stores in which a key that was never written reads as "" or 0. */
import { UsageError } from "../../sdk/core/errors.ts";
import type { Access, HistoryOperation, Value } from "../history.ts";

const accessesIn = (operation: HistoryOperation): readonly Access[] =>
  operation.f === "scan" || operation.mismatch ? [] : operation.f === "txn" ? operation.value : [operation];

/** Parses the argument of `--initial` as a JSON scalar, or else takes it as a string. */
export const initialOf = (text: string): Value => {
  // The reader of histories spells an integer beyond 2^53 in this way.
  if (/^-?[1-9]\d*$/.test(text) && !Number.isSafeInteger(Number(text))) return `${text}N`;
  try {
    const value: unknown = JSON.parse(text === "nil" ? "null" : text);
    return typeof value === "object" && value !== null ? text : (value as Value);
  } catch {
    return text;
  }
};

/** Replaces `initial` with "absent" throughout, since no client can distinguish them. May throw a `UsageError`. */
export const withInitial = (operations: readonly HistoryOperation[], initial: Value): HistoryOperation[] => {
  const plain = (value: Value): Value => (value === initial ? null : value);
  const replaced = <A extends Access>(access: A): A[] => {
    const { f, value, expected, result } = access;
    if (f !== "append")
      return [{ ...access, value: plain(value), expected: plain(expected), result: plain(result), recorded: access }];
    if (initial !== "") throw new UsageError(`--initial ${JSON.stringify(initial)}: the history appends; allowed: ""`);
    return value === "" ? [] : [access];
  };
  return operations.flatMap((operation): HistoryOperation[] => {
    if (operation.f === "txn") return [{ ...operation, value: operation.value.flatMap(replaced) }];
    if (operation.f !== "scan") return replaced(operation);
    if (operation.result === null) return [operation];
    const result = operation.result.filter(([, value]) => value !== initial);
    return [
      { ...operation, result, value: operation.value - (operation.result.length - result.length), recorded: operation },
    ];
  });
};

/** Returns "" or 0 if an operation saw that before it was written. */
export const initialSeen = (operations: readonly HistoryOperation[]): Value | undefined => {
  // The versioned model already reads "" as an absent key.
  if (operations.some((operation) => "version" in operation && operation.version !== undefined)) return undefined;
  for (const initial of ["", 0, "0"]) {
    const written = new Map<string, number>();
    for (const operation of operations) {
      for (const { key, value } of accessesIn(operation))
        if (value === initial) written.set(key, Math.min(operation.called, written.get(key) ?? Infinity));
    }
    const isSeenEarly = (operation: HistoryOperation): boolean =>
      accessesIn(operation).some(
        ({ key, result, expected }) =>
          (result === initial || expected === initial) && operation.returned < (written.get(key) ?? Infinity),
      );
    if (operations.some(isSeenEarly)) return initial;
  }
  return undefined;
};
