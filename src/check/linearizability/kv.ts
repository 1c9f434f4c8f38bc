/** `kv`: the sequential specification of a key-value store, for the linearizability checker. */
import { asRecorded } from "../history.ts";
import { invariant } from "../../sdk/core/assert.ts";
import type { Access, HistoryOperation, KeyOperation, ScanOperation, Value } from "../history.ts";
import { KvMachine } from "./kv-machine.ts";
import { conditionsOf, covers, isOnOneKey, isScanResult, stepsIn } from "./kv-steps.ts";
import type { DescribedModel } from "./model.ts";
import { StoreMachine } from "./store-machine.ts";
import { Store } from "./store.ts";
import { afterVersioned, describeVersioned, isVersioned, Stored, VersionedMachine } from "./versioned.ts";

/** Compares the keys too, because a prefix of a multi-key history may not yet contain the operation that joins them. */
const areOnOneKey = (operations: readonly HistoryOperation[]): operations is readonly KeyOperation[] =>
  operations.every((operation) => isOnOneKey(operation) && operation.key === operations[0]!.key);

/**
 * A key-value store in which all keys start absent. The state is a value if the operations are on one key, and
 * otherwise a `Store`. An append treats an absent key as "". A key that is appended to must hold only strings. A key
 * with versioned operations follows versioned.ts.
 */
export const kv: DescribedModel<HistoryOperation> = {
  initial: (keys) => (keys.length === 1 ? null : Store.of(keys)),
  machine(operations) {
    if (!areOnOneKey(operations)) return new StoreMachine(operations);
    return operations.length > 0 && isVersioned(operations[0]!)
      ? new VersionedMachine(operations)
      : new KvMachine(operations);
  },

  keysIn(operations) {
    const stepsOf = stepsIn(operations);
    return (operation) => (isOnOneKey(operation) ? [operation.key] : stepsOf(operation).map(({ key }) => key));
  },

  projections(operations) {
    if (operations.every(isOnOneKey)) return [];
    // A mismatch with several conditions says nothing about any one of its keys.
    const definite = operations.filter((each) => !(each.f === "txn" && each.mismatch && conditionsOf(each).length > 1));
    const byKey = Map.groupBy(definite.flatMap(stepsIn(operations)), ({ key }) => key);
    return Array.from(byKey, ([key, operations]) => ({ key, operations }));
  },

  apply(state, operation) {
    const known = operation.returned < Infinity;
    const there = state as Value | Store;
    if (operation.mismatch && operation.f !== "scan") {
      const matches = conditionsOf(operation).map((cas) => accessed(there, cas, true) !== undefined);
      return matches.length === 0 || matches.includes(false) ? there : undefined;
    }
    switch (operation.f) {
      case "scan":
        return !known || (isScanResult(operation) && sameEntries(operation.result!, entriesSeen(there, operation)))
          ? there
          : undefined;
      case "txn": {
        let store: Value | Store = there;
        for (const access of operation.value) {
          const after = accessed(store, access, known);
          // If a cas fails, the transaction had no effect or never happened.
          if (after === undefined) return known ? undefined : there;
          store = after;
        }
        return store;
      }
      default: {
        if (isVersioned(operation)) return afterVersioned(state as Stored | null, operation);
        const after = accessed(there, operation, known);
        return after === undefined && !known ? there : after;
      }
    }
  },

  describe(given) {
    const operation = asRecorded(given);
    const known = operation.returned < Infinity && !operation.mismatch;
    const outcome = operation.mismatch ? " did not match" : "";
    switch (operation.f) {
      case "scan": {
        const end = operation.end === undefined ? "" : ` before ${show(operation.end)}`;
        const asked = `scan ${operation.value} from ${show(operation.key)}${end}`;
        return known ? `${asked} → ${showEntries(operation.result!)}` : asked;
      }
      case "txn":
        return `txn${outcome}: ${operation.value.map((access) => `${show(access.key)} ${describeAccess(access, known)}`).join(", ")}`;
      default:
        return isVersioned(operation) ? describeVersioned(operation, show) : describeAccess(operation, known) + outcome;
    }
  },

  describeState(state) {
    if (state instanceof Stored) return `${show(state.value)} v${state.version}`;
    return state instanceof Store ? showEntries(state.entries) : show(state as Value);
  },
};

/** Returns the model for a store in which an absent key reads as `initial`. */
export const kvWith = (initial: Value): DescribedModel<HistoryOperation> => ({
  ...kv,
  describe: (operation) => {
    // The steps into which a transaction or a scan was split have no line of their own in the file.
    if (initial === null || !isOnOneKey(operation) || operation.recorded) return kv.describe(operation);
    const { value, expected, result } = operation;
    return kv.describe({
      ...operation,
      value: value ?? initial,
      expected: expected ?? initial,
      result: result ?? initial,
    });
  },
  describeState: (state) =>
    kv.describeState(state ?? initial) +
    (state instanceof Store && initial !== null ? `, others ${show(initial)}` : ""),
});

/**
 * Returns the state after `access`. Returns undefined if a cas fails, or if the result is `known` and does not match.
 */
const accessed = (
  state: Value | Store,
  { f, key, value, expected, result }: Access,
  known: boolean,
): Value | Store | undefined => {
  const there = state instanceof Store ? state.get(key) : state;
  const put = (next: Value): Value | Store => (state instanceof Store ? state.with(key, next) : next);
  switch (f) {
    case "read":
      return known && there !== result ? undefined : state;
    case "write":
      return put(value);
    case "delete":
      return put(null);
    case "swap":
      return known && there !== result ? undefined : put(value);
    case "cas":
      return there === expected ? put(value) : undefined;
    case "append":
      invariant(there === null || typeof there === "string", "a key that is appended to holds strings");
      return put((there ?? "") + String(value));
  }
};

type Entries = NonNullable<ScanOperation["result"]>;

/** Returns what a scan sees. In a single-key partition, the key is the one in the result, or else it is absent. */
const entriesSeen = (state: Value | Store, scan: ScanOperation): Entries => {
  const { value: limit, result } = scan;
  if (state instanceof Store) return state.entries.filter(([key]) => covers(scan, key)).slice(0, limit);
  return state === null ? [] : [[result![0]?.[0] ?? "", state]];
};

const sameEntries = (some: Entries, others: Entries): boolean =>
  some.length === others.length && some.every(([key, value], i) => key === others[i]![0] && value === others[i]![1]);

const describeAccess = ({ f, value, expected, result }: Access, known: boolean): string => {
  switch (f) {
    case "read":
      return known ? `read → ${show(result)}` : "read";
    case "write":
    case "append":
      return `${f} ${show(value)}`;
    case "delete":
      return "delete";
    case "swap":
      return known ? `swap ${show(value)} → was ${show(result)}` : `swap ${show(value)}`;
    case "cas":
      return `cas ${show(expected)} → ${show(value)}`;
  }
};

const shown = 60;

/** Formats a value as JSON. Long strings lose their middle, and keep more of the end, where the last appends are. */
const show = (value: Value): string => (value === null ? "absent" : shortened(JSON.stringify(value)));

const showEntries = (entries: Entries): string =>
  shortened(`{${entries.map(([key, value]) => `${JSON.stringify(key)}: ${show(value)}`).join(", ")}}`);

const shortened = (text: string): string =>
  text.length <= shown ? text : `${text.slice(0, shown / 3)}…${text.slice((-2 * shown) / 3)}`;
