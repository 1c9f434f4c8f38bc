/** Draws the calls that gateways of etcd's API send: on a few keys, a few leases, and one lock. */
import { encode } from "../../sdk/core/codec.ts";
import type { Operation as Outer } from "../../sdk/core/operation.ts";
import type { Random } from "../../sdk/core/random.ts";
import {
  call,
  callVersion,
  compareResults,
  compareTargets,
  etcdKey,
  noLease,
  sortOrders,
  sortTargets,
} from "../../cluster/machines/etcd/calls.ts";
import type { Operation, Range, Request, Span } from "../../cluster/machines/etcd/calls.ts";
import { allKeys, type Moment } from "./etcd-model.ts";

/** Each contender has a key in this range, and the one that was created first holds the lock. */
export const lockKeys: Span = { key: "lock/", end: "lock0" };
export const spans: readonly Span[] = [allKeys, lockKeys, { key: "a", end: "" }, { key: "b", end: "d" }];

const leaseIds = ["1", "2", "3"];
/** Without a quota of their own, runs send calls of version 1 with this one, which they never reach. */
const ampleQuota = 2 ** 30;

export const rangeOf = (span: Span, revision = 0, target: "key" | "created" = "key"): Range => ({
  type: "range",
  ...span,
  limit: 0,
  revision,
  order: sortOrders.indexOf("ascend"),
  target: sortTargets.indexOf(target),
  keysOnly: false,
  countOnly: false,
  minModified: 0,
  maxModified: 0,
  minCreated: 0,
  maxCreated: 0,
});

/** `known` is the latest state of any replica. Other calls may come first, so an expiry races with keep-alives as it does in a gateway. */
export const etcdOperationOf = (random: Random, known: Moment, value: Uint8Array, quota?: number): Outer => {
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const put = (key: string, lease: string): Operation => ({
    type: "put",
    key,
    value,
    lease,
    previous: true,
    keepsValue: false,
    keepsLease: false,
  });
  const nearRevision = (): number => Math.max(1, known.revision + 1 - random.below(8));

  const requestOf = (): Request => {
    const id = pick(leaseIds);
    const stamp = known.leases.get(id)?.stamp;
    if (stamp === undefined && random.below(2) === 0) return { type: "grant", id, ttl: 2 + random.below(9) };
    const own = { key: lockKeys.key + id, end: "" };
    const anyPut = (key: string): Operation => put(key, pick([noLease, ...leaseIds]));
    const lock = (): Request => {
      const [result, target] = [compareResults.indexOf("equal"), compareTargets.indexOf("created")];
      const queue = rangeOf(lockKeys, 0, "created");
      const compare = [{ ...own, result, target, number: "0", value }];
      // A contender that is there already may proclaim another value.
      return {
        type: "txn",
        compare,
        success: [put(own.key, id), queue],
        failure: pick([[queue], [put(own.key, id), queue]]),
      };
    };
    return pick<() => Request>([
      () => anyPut(pick(["a", "b", "c"])),
      () => ({ type: "txn", compare: [], success: [anyPut("c"), anyPut("a")], failure: [] }),
      () => ({ type: "deleteRange", ...pick([own, own, ...spans]), previous: true }),
      () => rangeOf(pick(spans), pick([0, nearRevision()])),
      lock,
      lock,
      () => ({ type: "keepAlive", id }),
      () => ({ type: "expire", id, stamp: Math.max(0, (stamp ?? 0) - random.below(3)) }),
      () =>
        pick<Request>([
          { type: "revoke", id },
          { type: "grant", id, ttl: 2 },
        ]),
      () => ({ type: "compact", revision: nearRevision() }),
    ])();
  };

  // A gateway reads the status before each linearizable read.
  if (random.below(6) === 0) return { type: "get", key: etcdKey };
  const requests = Array.from({ length: 1 + random.below(5) }, requestOf);
  const bounded = (operation: Request): Request =>
    operation.type === "txn" || "previous" in operation
      ? { type: "bounded", room: random.below(400), operation }
      : operation;
  const drawn =
    quota === undefined
      ? { quota: ampleQuota, requests }
      : { version: callVersion, quota, requests: requests.map(bounded) };
  return { type: "swap", key: etcdKey, value: encode(call, drawn) };
};
