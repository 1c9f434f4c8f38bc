/** Writes histories in the formats of other tools, as records that a test can edit before it turns them into lines. */
import type { Random } from "paxbench";
import type { KeyOperation, Value } from "../../src/check/history.ts";
import { linearizableHistory } from "./linearizability/histories.ts";

export type Json = Record<string, unknown>;

export interface Format {
  readonly name: string;
  readonly history: (random: Random) => KeyOperation[];
  readonly records: (history: readonly KeyOperation[]) => Json[];
  readonly line?: (record: Json) => string;
}

const plain =
  (mix: readonly KeyOperation["f"][], keys = 2) =>
  (random: Random): KeyOperation[] =>
    linearizableHistory(random, { operations: 12, clients: 3, keys, mix, value: (_, n) => `v${n}`, unknown: 0.1 });

/** Simulates a store with versioned puts. Replies may be lost, and clients guess versions near the current one. */
export const versionedHistory = (random: Random, operations: number, keys: number): KeyOperation[] => {
  const store = new Map<string, { value: Value; version: number }>();
  const open = new Map<number, { operation: KeyOperation; isApplied: boolean }>();
  const history: KeyOperation[] = [];
  for (let at = 1, calls = 0; calls < operations || open.size > 0; at++) {
    const client = random.below(3);
    const current = open.get(client);
    if (current === undefined) {
      if (calls++ >= operations) continue;
      const key = `k${random.below(keys)}`;
      const version = Math.max(0, (store.get(key)?.version ?? 0) + [0, 0, 0, -1, 1][random.below(5)]!);
      const call = { client, key, called: at, returned: Infinity, calledAt: null, returnedAt: null };
      const asked =
        random.below(5) < 2
          ? ({ f: "read", value: null } as const)
          : ({ f: "write", value: `v${random.below(3)}` } as const);
      open.set(client, { operation: { ...call, ...asked, expected: null, result: null, version }, isApplied: false });
    } else if (!current.isApplied) {
      const { f, key, value, version } = current.operation;
      const there = store.get(key) ?? { value: null, version: 0 };
      const matches = f === "write" && version === there.version;
      if (matches) store.set(key, { value, version: there.version + 1 });
      const error = matches ? undefined : there.version === 0 ? "ErrNoKey" : "ErrVersion";
      const outcome =
        f === "read"
          ? { result: there.value, version: there.version }
          : { reply: random.below(4) === 0 ? "ErrMaybe" : error };
      open.set(client, { operation: { ...current.operation, ...outcome } as KeyOperation, isApplied: true });
    } else {
      history.push(
        random.below(12) === 0 ? { ...current.operation, result: null } : { ...current.operation, returned: at },
      );
      open.delete(client);
    }
  }
  return history;
};

const isOpen = ({ returned }: KeyOperation): boolean => returned === Infinity;

/** An operation that never returns keeps its process busy, so it gets one of its own. */
const processOf = (operation: KeyOperation): number => (isOpen(operation) ? 1000 + operation.called : operation.client);

const events = (
  history: readonly KeyOperation[],
  of: (operation: KeyOperation, isReturn: boolean, at: number) => Json,
): Json[] =>
  history
    .flatMap((operation) => [[operation.called, operation] as const, [operation.returned, operation] as const])
    .filter(([at]) => at < Infinity)
    .sort(([a], [b]) => a - b)
    .map(([at, operation]) => of(operation, at === operation.returned, at));

const valueOf = ({ f, value, expected, result }: KeyOperation, isReturn: boolean): unknown =>
  f === "cas" ? [expected, value] : isReturn && (f === "read" || f === "swap") ? result : value;

const jepsen = (operation: KeyOperation, isReturn: boolean): Json => ({
  process: processOf(operation),
  type: isReturn ? "ok" : "invoke",
  f: operation.f,
});

const ours = (history: readonly KeyOperation[]): Json[] =>
  events(history, (operation, isReturn, at) => ({
    ...jepsen(operation, isReturn),
    key: operation.key,
    value: valueOf(operation, isReturn),
    time: 1000 * at,
  }));

const tuples = (history: readonly KeyOperation[]): Json[] =>
  events(history, (operation, isReturn, at) => ({
    ...jepsen(operation, isReturn),
    value: [operation.key, valueOf(operation, isReturn)],
    index: at,
    node: `n${at % 3}`,
  }));

const ednOf = (value: unknown): string => JSON.stringify(value).replaceAll(",", " ").replaceAll("null", "nil");
const fieldOf = ([name, value]: [string, unknown]): string =>
  name === "type" || name === "f" ? `:${value as string}` : ednOf(value);
const edn = (record: Json): string =>
  `{${Object.entries(record)
    .map((field) => `:${field[0]} ${fieldOf(field)}`)
    .join(", ")}}`;

const timed = (operation: KeyOperation, Input: Json, Output: Json): Json => ({
  ClientId: operation.client,
  Input,
  Call: operation.called,
  Output,
  Return: isOpen(operation) ? -1 : operation.returned,
});

const inputOf = ({ f, key, value }: KeyOperation): Json => ({ Op: f === "read" ? 0 : 1, Key: key, Value: value ?? "" });
const withoutEmpty = (record: Json): Json => Object.fromEntries(Object.entries(record).filter(([, value]) => value));

export const labRecords = (history: readonly KeyOperation[]): Json[] =>
  history.map((operation) => {
    const { f, version, result, reply } = operation;
    const [sent, seen] = f === "read" ? [0, version] : [version, 0];
    const Err = f === "read" && version === 0 ? "ErrNoKey" : (reply ?? "OK");
    return timed(operation, { ...inputOf(operation), Version: sent }, { Value: result ?? "", Version: seen, Err });
  });

const etcd = (operation: KeyOperation): Json => {
  const { f, key: Key, value, result } = operation;
  if (f === "read") {
    const KVs = result === null ? [] : [{ Key, Value: { Value: result }, ModRevision: 2 }];
    const request = { Type: "range", Range: { Start: Key, End: "", Limit: 0, Revision: 0 }, Txn: null };
    return timed(operation, request, { Range: { KVs, Count: KVs.length }, Revision: 2, Error: "" });
  }
  const step =
    f === "delete"
      ? { Type: "delete-operation", Delete: { Key } }
      : { Type: "put-operation", Put: { Key, Value: { Value: value }, LeaseID: 0 } };
  const request = {
    Type: "txn",
    Range: null,
    Txn: { Conditions: null, OperationsOnSuccess: [step], OperationsOnFailure: null },
  };
  return timed(operation, request, { Txn: { Failure: false, Results: [{ KVs: null, Deleted: 0 }] }, Error: "" });
};

const registers = plain(["read", "read", "write", "cas", "swap"]);
const getsAndPuts = plain(["read", "write"]);

export const formats: readonly Format[] = [
  { name: "our events", history: registers, records: ours },
  {
    name: "concatenated logs",
    history: getsAndPuts,
    records: (history) => ours(history).sort((a, b) => (a["process"] as number) - (b["process"] as number)),
  },
  { name: "EDN", history: plain(["read", "write", "cas"]), records: tuples, line: edn },
  {
    name: "Elle",
    history: getsAndPuts,
    records: (history) =>
      events(history, (operation, isReturn) => ({
        process: processOf(operation),
        type: isReturn ? "ok" : "invoke",
        value: [[operation.f === "append" ? "append" : operation.f[0], operation.key, valueOf(operation, isReturn)]],
      })),
    line: edn,
  },
  {
    name: "a text log",
    history: plain(["read", "write", "cas"], 1),
    records: (history) =>
      events(history, (operation, isReturn) => ({
        ...jepsen(operation, isReturn),
        value: valueOf(operation, isReturn),
      })),
    line: (record) => Object.entries(record).map(fieldOf).join("\t"),
  },
  {
    name: "Porcupine's operations",
    history: getsAndPuts,
    records: (history) => history.map((operation) => timed(operation, inputOf(operation), { Value: operation.result })),
  },
  {
    name: "Porcupine's operations with omitempty",
    history: getsAndPuts,
    records: (history) =>
      history.map((operation) => {
        const Output = withoutEmpty({ Value: operation.result, Err: isOpen(operation) ? "connection lost" : "" });
        const record = timed(operation, withoutEmpty({ ...inputOf(operation), Op: operation.f }), Output);
        return withoutEmpty({ ...record, Return: isOpen(operation) ? operation.called + 1 : operation.returned });
      }),
  },
  {
    name: "flat operations",
    history: plain(["read", "write", "cas"]),
    records: (history) =>
      history.flatMap((operation) => {
        const { client, f, key, value, expected, result, called, returned } = operation;
        const record = {
          client,
          op: f,
          key,
          value: value ?? result,
          start: called,
          ...(returned < Infinity && { end: returned }),
        };
        // Each cas has a twin that failed.
        return f === "cas"
          ? [
              { ...record, expected, ok: true },
              { ...record, expected: "other", ok: false },
            ]
          : [record];
      }),
  },
  {
    name: "Porcupine's events",
    history: getsAndPuts,
    records: (history) =>
      events(history, (operation, Kind) => ({
        ClientId: 0,
        Kind,
        Value: Kind ? { Value: operation.result } : inputOf(operation),
        Id: operation.called,
      })),
  },
  {
    name: "Porcupine's model of etcd",
    history: plain(["read", "read", "write", "cas"], 1),
    records: (history) =>
      history.map((operation) => {
        const { f, value, expected, result, called } = operation;
        const Output = {
          Ok: f === "cas" && !isOpen(operation),
          Exists: result !== null,
          Value: result ?? "",
          Unknown: isOpen(operation),
        };
        const record = timed(
          operation,
          { Op: f, Value: f === "cas" ? "" : (value ?? ""), From: expected, To: f === "cas" ? value : "" },
          Output,
        );
        return isOpen(operation) ? { ...record, Return: called + 1 } : record;
      }),
  },
  { name: "versioned puts", history: (random) => versionedHistory(random, 12, 2), records: labRecords },
  {
    name: "etcd",
    history: plain(["read", "read", "write", "write", "delete"]),
    records: (history) => history.map(etcd),
  },
];
