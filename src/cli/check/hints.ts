/** Suggests another way to read a history, if that would remove the violation which was found. */
import type { HistoryVerdict } from "../../check/check-history.ts";
import { initialSeen, withInitial } from "../../check/foreign/initial.ts";
import { nilHint, withoutNilReads } from "../../check/foreign/nil.ts";
import type { HistoryOperation } from "../../check/history.ts";
import type { HistoryReader } from "../../check/history-reader.ts";
import { kv } from "../../check/linearizability/kv.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import type { CheckRequest } from "./verdict.ts";

type Operations = readonly HistoryOperation[];

export interface Reading {
  readonly request: CheckRequest;
  readonly reader: HistoryReader;
  readonly operations: Operations;
  readonly check: (operations: Operations) => HistoryVerdict;
}

const isOnLists = (operation: HistoryOperation): boolean =>
  operation.f === "txn" && operation.value.every(({ f }) => f === "read" || f === "append");

/** Throws a `UsageError` if only the user can say whether there is a violation. */
export function hintOn({ witness }: Pick<HistoryVerdict, "witness">, reading: Reading): string | null {
  const { request, reader, operations, check } = reading;
  const keys = new Set(witness?.keys);
  const onShownKeys = (all: Operations): Operations => {
    const keysOf = kv.keysIn(all);
    return witness ? all.filter((one) => keysOf(one).some((key) => keys.has(key))) : all;
  };
  const shown = onShownKeys(operations);
  // A history may have a real violation after the one that the flag removes.
  const helps = (reread: (operations: Operations) => Operations): boolean => {
    try {
      const { violations, limit, witness: next } = check(onShownKeys(reread(operations)));
      if (violations.length === 0) return limit === undefined;
      return next !== undefined && witness !== undefined && next.culprit.returned > witness.culprit.returned;
    } catch (error) {
      if (error instanceof UsageError) return false;
      throw error;
    }
  };
  const initial = request.initial === undefined ? initialSeen(shown) : undefined;
  if (initial !== undefined && helps((some) => withInitial(some, initial))) {
    const text = JSON.stringify(initial);
    const flag = `--initial ${initial === "0" ? `'${text}'` : text}`;
    // Our own format says that an absent key reads as null. Other tools leave that to a model, which is not in the file.
    if (reader.isOfJepsen || reader.isOfPorcupine)
      throw new UsageError(
        `${request.files[0]}: ${text} is seen before it is written; allowed with ${flag} if an absent key reads as that, or else with --initial null`,
      );
    return `${text} is seen before it is written. If an absent key reads as that, say so: ${flag}`;
  }
  const aboutNil = request.nil === undefined && reader.isOfJepsen ? nilHint(shown) : null;
  if (aboutNil !== null && helps(withoutNilReads)) return aboutNil;
  return reader.hasLists && operations.every(isOnLists)
    ? "These transactions append to lists. --model list-append names the anomaly, and with --html draws its cycle."
    : null;
}
