/** Converts the witness of a linearizability violation to the JSON that results and `check --json` contain. */
import { answerLine, asRecorded, callLine } from "../history.ts";
import type { HistoryOperation, KeyOperation, Value } from "../history.ts";
import { answerValue, callValue } from "../operation-json.ts";
import { Store } from "./store.ts";
import type { Witness } from "./witness.ts";

/** Only this many operations from the end of the prefix are kept: enough to draw, without copying the history. */
const shown = 200;

/** An operation in the terms of a history file. */
export interface OperationJson {
  readonly process: number;
  readonly f: HistoryOperation["f"];
  readonly key: string | null;
  /** The value of the call. For a cas it is [expected, new]. */
  readonly value: unknown;
  /** What a read, swap or scan found, or a transaction's list with its results. It is null for all others. */
  readonly result: unknown;
  /** The version that a versioned put requires or that a get saw, and the put's error. */
  readonly version?: KeyOperation["version"];
  readonly reply?: KeyOperation["reply"];
  /** This is set if the operation failed because a `cas` found another value. */
  readonly mismatch?: true;
  /** Line numbers. `returned` is null if the outcome is unknown. */
  readonly called: number;
  readonly returned: number | null;
  /** The recorded times in ns, or null. */
  readonly calledAt: number | null;
  readonly returnedAt: number | null;
}

/** See `Witness`. */
export interface WitnessJson {
  readonly keys: readonly string[];
  readonly exact: boolean;
  readonly prefixLength: number;
  /**
   * The end of the prefix. `resultKnown` is false for an operation that was still open and is needed only for its
   * effect.
   */
  readonly prefix: readonly (OperationJson & { readonly resultKnown: boolean; readonly stateAfter: unknown })[];
  /** The key's value or, for several keys, `{key: value}` of those that exist. */
  readonly state: unknown;
  readonly culprit: OperationJson;
  readonly cannotFollow: readonly OperationJson[];
  readonly open: readonly OperationJson[];
}

/** `initial` is the value of an absent key. */
export const witnessJson = (
  { keys, exact, prefix, state, culprit, cannotFollow, open }: Witness<HistoryOperation>,
  initial: Value = null,
): WitnessJson => ({
  keys,
  exact,
  prefixLength: prefix.length,
  prefix: prefix.slice(-shown).map(({ operation, returned, state }) => ({
    ...operationJson(operation),
    resultKnown: returned,
    stateAfter: stateJson(state ?? initial),
  })),
  state: stateJson(state ?? initial),
  culprit: operationJson(culprit),
  cannotFollow: cannotFollow.map(operationJson),
  open: open.map(operationJson),
});

export const operationJson = (given: HistoryOperation): OperationJson => {
  const operation = asRecorded(given);
  const { client, f, key, result, returned, calledAt, returnedAt, mismatch } = operation;
  return {
    process: client,
    f,
    key,
    value: callValue(operation),
    result: f === "txn" && returned < Infinity && !mismatch ? answerValue(operation) : result,
    ...("version" in operation && { version: operation.version, reply: operation.reply }),
    ...(mismatch && { mismatch }),
    called: callLine(operation),
    returned: returned === Infinity ? null : answerLine(operation),
    calledAt,
    returnedAt,
  };
};

const stateJson = (state: unknown): unknown => (state instanceof Store ? Object.fromEntries(state.entries) : state);
