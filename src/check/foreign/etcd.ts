/**
 * Reads the histories of etcd's robustness tests (etcd-io/etcd, tests/robustness/model). Only keys and values are
 * checked. Whatever depends on revisions or leases is given its weakest meaning, so that a reported violation is real.
 */
import { reject } from "../../history/parse-error.ts";
import type { Fields } from "../../history/records.ts";

/** An operation with its outcome, in the terms of our history format. */
export interface Completed {
  readonly f: unknown;
  readonly key?: unknown;
  readonly asked: unknown;
  readonly type: "ok" | "fail" | "info";
  readonly answered?: unknown;
}

interface Stored {
  readonly Value?: string;
  readonly Hash?: number;
}

interface Range {
  readonly Start: string;
  readonly End?: string;
  readonly Revision?: number;
}

interface Step {
  readonly Type: string;
  readonly Range: Range;
  readonly Put: { readonly Key: string; readonly Value: Stored; readonly LeaseID?: number | bigint };
  readonly Delete: { readonly Key: string };
}

interface Found {
  readonly KVs?: readonly { readonly Key: string; readonly Value: Stored }[] | null;
}

interface Request {
  readonly Range?: Range | null;
  readonly Txn?: Partial<Record<"OperationsOnSuccess" | "OperationsOnFailure", readonly Step[] | null>> | null;
}

interface Response {
  readonly Range?: Found | null;
  readonly Txn?: { readonly Failure?: boolean; readonly Results?: readonly Found[] | null } | null;
  readonly ClientError?: string;
}

const requests = new Set<unknown>(["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"]);

export const isOfEtcd = (input: Fields): boolean => requests.has(input["Type"]);

/** Translates one request and its response. Throws a `ParseError` if a field is missing. */
export const etcdOperations = (input: Fields, output: unknown): Completed[] => {
  try {
    return operationsOf(input, output ?? {});
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return reject("a field of etcd's request or response is missing; allowed: operations.json as etcd 3.6 writes it");
  }
};

const operationsOf = ({ Range: range, Txn: txn }: Request, response: Response): Completed[] => {
  if (range && response.Range && !range.Revision) {
    const entries = entriesOf(response.Range);
    return range.End
      ? [{ f: "scan", key: range.Start, asked: entries.length, type: "ok", answered: entries }]
      : [{ f: "read", key: range.Start, asked: null, type: "ok", answered: entries[0]?.[1] ?? null }];
  }
  if (!txn || response.ClientError) return [];
  const branches = [txn.OperationsOnSuccess ?? [], txn.OperationsOnFailure ?? []];
  const done = response.Txn;
  // Without a response, either branch may have been taken.
  return (done ? [branches[done.Failure === true ? 1 : 0]!] : branches).flatMap((steps): Completed[] => {
    const micros = steps.flatMap((step, index) => microsOf(step, done?.Results?.[index]));
    const leased = steps.filter((step) => step.Type === "put-operation" && step.Put.LeaseID);
    return [
      ...(micros.length === 0
        ? []
        : [{ f: "txn", asked: micros, type: done ? "ok" : "info", answered: micros } as const]),
      // The lease may expire and remove the value at any time.
      ...leased.map(
        ({ Put }) => ({ f: "cas", key: Put.Key, asked: [valueOf(Put.Value), null], type: "info" }) as const,
      ),
    ];
  });
};

const microsOf = (step: Step, found: Found | undefined): unknown[][] => {
  if (step.Type === "put-operation") return [["write", step.Put.Key, valueOf(step.Put.Value)]];
  if (step.Type === "delete-operation") return [["delete", step.Delete.Key, null]];
  const { Start, End } = step.Range;
  if (found === undefined) return [];
  const entries = entriesOf(found);
  return entries.length === 0 && !End ? [["read", Start, null]] : entries.map((entry) => ["read", ...entry]);
};

const entriesOf = ({ KVs }: Found): [string, string][] => (KVs ?? []).map(({ Key, Value }) => [Key, valueOf(Value)]);

/** etcd records only the hash of a long value. */
const valueOf = ({ Value = "", Hash }: Stored): string => (Hash ? `hash ${Hash}` : Value);
