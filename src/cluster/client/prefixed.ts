/** Gives a run its own keys on a cluster that also serves others. */
import type { KeyOperation, Operation, OperationResult, ScanResult } from "../../sdk/core/operation.ts";
import type { OperationSource } from "../../sdk/core/workload.ts";

/**
 * Returns a prefix that sorts after those of all earlier runs, so that no replica spends time on their keys in a scan. Up to
 * 0.4.0 prefixes began with a digit or a letter. `drawn` keeps runs apart whose clocks show the same time.
 */
export const keyPrefixAt = (epochMs: number, drawn: number): string =>
  `~${epochMs.toString(36).padStart(9, "0")}${(drawn % 36 ** 2).toString(36).padStart(2, "0")}/`;

export const prefixed = (source: OperationSource, prefix: string): OperationSource => ({
  next: (sequence, slot) => {
    const draw = source.next(sequence, slot);
    const operation = renamed(draw.operation, prefix);
    if (operation.type !== "scan") return { ...draw, operation };
    return {
      ...draw,
      operation,
      ...(draw.onResult && { onResult: (result) => draw.onResult!(unprefixed(result, prefix)) }),
      ...(draw.audit && { audit: (result) => draw.audit!(unprefixed(result, prefix)) }),
    };
  },
});

export const renamed = (operation: Operation, prefix: string): Operation => {
  if (operation.type !== "txn") return { ...operation, key: prefix + operation.key };
  return {
    type: "txn",
    operations: operation.operations.map((each): KeyOperation => ({ ...each, key: prefix + each.key })),
  };
};

/** Drops the keys of others from the result of a scan. It finds some if the clock of an earlier run was ahead. */
export const ownPart = (result: OperationResult, prefix: string): OperationResult =>
  "entries" in result ? { ...result, entries: result.entries.filter(({ key }) => key.startsWith(prefix)) } : result;

/** Returns the result of a scan as its workload would see it on a cluster of its own. */
const unprefixed = (result: OperationResult, prefix: string): ScanResult => ({
  ok: true,
  entries: (ownPart(result, prefix) as ScanResult).entries.map(({ key, value }) => ({
    key: key.slice(prefix.length),
    value,
  })),
});
