/**
 * Translates paxbench's operations into etcd's calls (see KV in etcd's v3 API reference). In responses,
 * revisions are strings, and zero or empty fields are left out.
 */
import type { KeyOperation, Operation, OperationResult } from "paxbench";
import { effectOf } from "paxbench/external";

/** These are numbers of etcd's enum for what a comparison looks at. */
const targets = { version: 0, modified: 2, value: 3 };

interface KeyValue {
  readonly key: Buffer;
  readonly value?: Buffer;
  readonly modified: string;
}

interface Range {
  readonly found?: readonly KeyValue[];
}

/** The fields of responses that the calls below read. */
export interface Response extends Range {
  readonly header?: { readonly revision?: string };
  readonly previous?: KeyValue;
  readonly succeeded?: boolean;
  readonly responses?: readonly {
    readonly range?: Range;
    readonly put?: Pick<Response, "previous">;
  }[];
}

/** One call to etcd. An operation takes one or more, in sequence. */
export interface Call {
  readonly method: string;
  readonly message: object;
  /** If this is true and no response comes, it is unknown whether the call took effect. */
  readonly writes: boolean;
  /** Returns the operation's result, or the next call. */
  readonly read: (answer: Response) => OperationResult | Call;
}

export const isCall = (next: OperationResult | Call): next is Call => "method" in next;

const done: OperationResult = { ok: true, value: null };
const notSwapped: OperationResult = { ok: false, value: null };

/**
 * Returns an operation's first call. `prefix` precedes all keys of the run. With `serializable` the member answers a
 * read from its own state. A scan is in UTF-8 order, which differs from paxbench's for keys with characters beyond the
 * Basic Multilingual Plane.
 */
export const callOf = (operation: Operation, prefix: string, serializable = false): Call => {
  const how = serializable ? { serializable } : {};
  switch (operation.type) {
    case "get":
      return reading({ ...rangeOf(prefix + operation.key), ...how }, ({ found }) => ({
        ok: true,
        value: valueOf(found?.[0]),
      }));
    case "scan": {
      const range = {
        ...rangeOf(prefix + operation.key),
        end: Buffer.from(endOf(prefix)),
        limit: Math.max(1, operation.limit), // A limit of 0 would mean no limit.
        ...how,
      };
      const entryOf = (found: KeyValue) => ({ key: found.key.toString().slice(prefix.length), value: valueOf(found)! });
      // Keys come sorted anyway. If sorting is requested, etcd reads the whole range before it applies the limit.
      return reading(range, ({ found = [] }) => ({ ok: true, entries: found.slice(0, operation.limit).map(entryOf) }));
    }
    case "put":
      return writing("Put", putOf(prefix, operation), () => done);
    case "swap":
      return writing("Put", { ...putOf(prefix, operation), previous: true }, ({ previous }) => ({
        ok: true,
        value: valueOf(previous),
      }));
    case "delete":
      return writing("DeleteRange", rangeOf(prefix + operation.key), () => done);
    case "cas": {
      const message = {
        compare: [conditionOf(prefix, operation)],
        success: [{ put: putOf(prefix, operation) }],
      };
      return writing("Txn", message, ({ succeeded }) => (succeeded === true ? done : notSwapped));
    }
    case "append":
      return optimistic(operation, [operation.key], prefix);
    case "txn":
      return isOneTxn(operation.operations)
        ? txnOf(operation.operations, prefix, how)
        : optimistic(operation, [...new Set(operation.operations.map(({ key }) => key))], prefix);
  }
};

/** Returns the call that deletes all keys below a prefix, for the end of a run. */
export const removalOf = (prefix: string): Call =>
  writing("DeleteRange", { ...rangeOf(prefix), end: Buffer.from(endOf(prefix)) }, () => done);

const reading = (message: object, read: Call["read"]): Call => ({ method: "KV/Range", message, writes: false, read });

const writing = (name: "Put" | "DeleteRange" | "Txn", message: object, read: Call["read"]): Call => ({
  method: `KV/${name}`,
  message,
  writes: true,
  read,
});

/**
 * Returns whether the operations fit into one Txn. A Txn writes each key once, evaluates its comparisons first, and
 * reads its own writes.
 */
const isOneTxn = (operations: readonly KeyOperation[]): boolean => {
  const writes = operations.filter(({ type }) => type !== "get");
  return writes.every(({ type }) => type !== "append") && new Set(writes.map(({ key }) => key)).size === writes.length;
};

const txnOf = (operations: readonly KeyOperation[], prefix: string, how: object): Call => {
  const compare = operations.flatMap((each) => (each.type === "cas" ? [conditionOf(prefix, each)] : []));
  const success = operations.map((each) => {
    if ("value" in each) return { put: { ...putOf(prefix, each), previous: each.type === "swap" } };
    const where = rangeOf(prefix + each.key);
    return each.type === "get" ? { range: { ...where, ...how } } : { deleteRange: where };
  });
  return {
    method: "KV/Txn",
    message: { compare, success },
    writes: operations.some(({ type }) => type !== "get"),
    read: ({ succeeded = false, responses = [] }) => ({
      ok: succeeded,
      results: responses.map((each) => ({
        ok: true,
        value: valueOf(each.range?.found?.[0] ?? each.put?.previous),
      })),
    }),
  };
};

const conditionOf = (prefix: string, { key, expected }: Extract<KeyOperation, { type: "cas" }>): object => ({
  ...rangeOf(prefix + key),
  ...(expected === null ? { target: targets.version, version: 0 } : { target: targets.value, value: expected }),
});

/**
 * Emulates an operation that etcd has no request for. It reads the keys at one revision, computes the effect, and
 * writes that if no key has changed. Otherwise it starts again with the new values, which the same response contains.
 */
const optimistic = (operation: Operation, keys: readonly string[], prefix: string): Call => {
  const ranges = keys.map((key) => ({ range: rangeOf(prefix + key) }));

  const attempt = ({ responses = [] }: Response): OperationResult | Call => {
    const found = keys.map((_, i) => responses[i]?.range?.found?.[0]);
    const { result, changes } = effectOf(operation, new Map(keys.map((key, i) => [key, valueOf(found[i])])));
    if (changes.length === 0) return result;
    const success = changes.map(([key, value]) => {
      const where = rangeOf(prefix + key);
      return value === null ? { deleteRange: where } : { put: { ...where, value } };
    });
    const compare = keys.map((key, i) => ({
      ...rangeOf(prefix + key),
      target: targets.modified,
      modified: found[i]?.modified ?? "0",
    }));
    return writing("Txn", { compare, success, failure: ranges }, (answer) =>
      answer.succeeded === true ? result : attempt(answer),
    );
  };

  return { method: "KV/Txn", message: { success: ranges }, writes: false, read: attempt };
};

const rangeOf = (key: string): { readonly key: Buffer } => ({ key: Buffer.from(key) });

const putOf = (prefix: string, { key, value }: Extract<KeyOperation, { value: Uint8Array }>): object => ({
  ...rangeOf(prefix + key),
  value,
});

const valueOf = (found: KeyValue | undefined): Uint8Array | null =>
  found === undefined ? null : (found.value ?? Buffer.alloc(0));

/** Returns the first key after all that begin with the prefix. */
const endOf = (prefix: string): string =>
  prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
