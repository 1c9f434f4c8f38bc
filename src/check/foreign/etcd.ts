/**
 * Reads the histories of etcd's robustness tests (etcd-io/etcd, tests/robustness/model). Only keys and values are
 * checked. Whatever depends on revisions or leases is given its weakest meaning, so that a reported violation is real.
 */
import { reject } from "../../sdk/history/parse-error.ts";
import { json } from "../../sdk/history/notation.ts";
import { isMapping, type Fields } from "../../sdk/history/records.ts";
import type { Gaps } from "./gaps.ts";
import { Scope, type Names } from "./names.ts";
import { outcomeOf } from "./outcomes.ts";

/** An operation with its outcome, in the terms of our history format. */
interface Completed {
  readonly f: unknown;
  readonly key?: unknown;
  readonly asked: unknown;
  readonly type: "ok" | "fail" | "info";
  readonly answered?: unknown;
}

const requests = new Set<unknown>(["range", "txn", "leaseGrant", "leaseRevoke", "defragment", "compact"]);

export const isOfEtcd = (input: Fields): boolean => requests.has(input["type"] ?? input["f"]);

/** The fields of etcd's structs that have no bearing on keys and values, or that belong to another type of request. */
const others = new Set(
  `type f range txn put delete leasegrant leaserevoke defragment compact conditions limit count deleted revision modrevision
   createrevision version lease error err persisted persistedrevision partialresponse`.split(/\s+/),
);

/** Translates one request and its response, which is null if there was none. May throw a `ParseError`. */
export const etcdOperations = (input: Scope, output: unknown, names: Names, gaps: Gaps): Completed[] =>
  new Translation(names, gaps).of(input, output);

class Translation {
  readonly #names: Names;
  readonly #gaps: Gaps;

  constructor(names: Names, gaps: Gaps) {
    this.#names = names;
    this.#gaps = gaps;
  }

  of(input: Scope, output: unknown): Completed[] {
    const type = input.take("type", "f");
    if (type !== "range" && type !== "txn") return [];
    const name = type === "range" ? "Range" : "Txn";
    const [request] = this.#fields(input, [name]);
    const response = this.#scope(output ?? {});
    const [answer, clientError] = this.#fields(response, [], [name, "ClientError"]);
    const hasError = ["error", "err"].some((field) => outcomeOf("error", response.fields[field], this.#names) !== "ok");
    const done = hasError ? null : answer;
    const isExplained = ["error", "err", "persisted", "partialresponse"].some((field) => response.fields[field]);
    if (output !== null && done === undefined && !clientError && !isExplained) this.#gaps.refuse(name, []);
    if (type === "txn") return clientError ? [] : this.#txn(request, done);
    const [start, end, revision] = this.#range(request, "Revision");
    if (!done || revision) return [];
    const entries = this.#entries(done);
    return end
      ? [{ f: "scan", key: start, asked: entries.length, type: "ok", answered: entries }]
      : [{ f: "read", key: start, asked: null, type: "ok", answered: entries[0]?.[1] ?? null }];
  }

  #txn(request: unknown, done: unknown): Completed[] {
    const branches = this.#fields(request, [], ["OperationsOnSuccess", "OperationsOnFailure"]).map(listOf);
    const [failure, results] = done ? this.#fields(done, [], ["Failure", "Results"]) : [];
    // Without a response, either branch may have been taken.
    return (done ? [branches[failure === true ? 1 : 0]!] : branches).flatMap((steps): Completed[] => {
      const found = listOf(results);
      if (done && found.length !== steps.length)
        reject(
          `a txn has ${steps.length} operations in its branch, and ${found.length} Results; there must be one for each`,
        );
      const leased: Completed[] = [];
      const micros = steps.flatMap((step, index) => this.#micros(step, found[index], leased));
      if (micros.length === 0) return [];
      return [{ f: "txn", asked: micros, type: done ? "ok" : "info", answered: micros }, ...leased];
    });
  }

  #micros(step: unknown, found: unknown, leased: Completed[]): unknown[][] {
    const [type] = this.#fields(step, ["Type"]);
    if (type === "delete-operation")
      return [["delete", this.#fields(this.#fields(step, ["Delete"])[0], ["Key"])[0], null]];
    if (type === "put-operation") {
      const [key, stored, lease] = this.#fields(this.#fields(step, ["Put"])[0], ["Key", "Value"], ["LeaseID"]);
      const value = this.#value(stored);
      // The lease may expire and remove the value at any time.
      if (lease) leased.push({ f: "cas", key, asked: [value, null], type: "info" });
      return [["write", key, value]];
    }
    if (type !== "range-operation")
      reject(`Type is ${json(type)}; allowed: range-operation, put-operation, delete-operation`);
    const [start, end] = this.#range(this.#fields(step, ["Range"])[0]);
    if (found === undefined) return [];
    const entries = this.#entries(found);
    return entries.length === 0 && !end ? [["read", start, null]] : entries.map((entry) => ["read", ...entry]);
  }

  #range(range: unknown, ...more: string[]): unknown[] {
    return this.#fields(range, ["Start"], ["End", ...more]);
  }

  #entries(found: unknown): [unknown, unknown][] {
    const scope = this.#scope(found);
    const [entries] = scope.fields["count"] ? this.#fields(scope, ["KVs"]) : this.#fields(scope, [], ["KVs"]);
    return listOf(entries).map((entry) => {
      const [key, stored] = this.#fields(entry, ["Key", "Value"]);
      return [key, this.#value(stored)];
    });
  }

  /** etcd records only the hash of a long value. */
  #value(stored: unknown): unknown {
    const [value = "", hash] = this.#fields(stored, [], ["Value", "Hash"]);
    return hash ? `hash ${json(hash)}` : value;
  }

  /** Returns the values of a struct's fields. An `optional` one may be omitted, unless an unknown field may stand for it. */
  #fields(struct: unknown, required: readonly string[], optional: readonly string[] = []): unknown[] {
    const scope = this.#scope(struct);
    const wanted = [...required, ...optional];
    const values = wanted.map((name) => scope.take(name.toLowerCase()));
    const unused = scope.unused(others).filter(({ value }) => value !== null);
    this.#gaps.note(unused);
    const lacking = wanted.filter((_, i) =>
      i < required.length ? (values[i] ?? null) === null : values[i] === undefined && unused.length > 0,
    );
    if (lacking.length > 0) this.#gaps.refuse(lacking[0]!, unused);
    return values;
  }

  #scope(struct: unknown): Scope {
    if (struct instanceof Scope) return struct;
    return isMapping(struct)
      ? new Scope(struct, this.#names)
      : reject(`${json(struct)} where etcd has a mapping; ${allowed}`);
  }
}

const allowed = "allowed: operations.json as etcd 3.6 writes it";

const listOf = (list: unknown): readonly unknown[] =>
  Array.isArray(list) ? list : (list ?? null) === null ? [] : reject(`${json(list)} where etcd has a list; ${allowed}`);
