/** The methods of etcd's API, by their names in api.proto. They know nothing of gRPC. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { noLease, type Operation, type OperationResponse } from "../../../cluster/machines/etcd/calls.ts";
import type { Cluster } from "./cluster.ts";
import { deletionOf, Elections, type Claim, type Leader } from "./elections.ts";
import { codes, etcdError, invalid, RpcError } from "./errors.ts";
import { Feed } from "./feed.ts";
import type { LeaseTimers } from "./leases.ts";
import { bytesOf, countOf, deleteRangeOf, isSerializable, keyOf, keyValueMessage, putOf, rangeOf } from "./messages.ts";
import { partsIn, responseMessage, txnOf, valueOf, type Message } from "./messages.ts";
import type { EtcdStore, IsReady, Reading } from "./store.ts";
import { WatchStream, type Outlet } from "./watch-stream.ts";

export interface Call {
  /** The size of the request. */
  readonly bytes: number;
  readonly isReady: IsReady;
  /** This aborts when the client has gone. */
  readonly signal: AbortSignal;
}

/** Handles the requests of a stream. The stream is not read further while many of its promises are pending. */
export interface StreamHandler {
  request(message: Message): Promise<void>;
  close?(): void;
}

export interface Services {
  readonly unary: Readonly<Record<string, (request: Message, call: Call) => Promise<Message>>>;
  readonly streams: Readonly<Record<string, (outlet: Outlet, signal: AbortSignal) => StreamHandler>>;
  /** Answers a request that is not gRPC. */
  page(path: string): Promise<{ readonly status: number; readonly body: object }>;
}

/**
 * Clients choose their calls by this version of etcd. From 3.5.13 on, Kubernetes trusts that a watch answers a progress request, and
 * only after all earlier events.
 */
const [version, clusterVersion] = ["3.5.13", "3.5.0"];
/** An operation or comparison in a transaction takes about this many bytes as an object, however short its message is. */
const bytesPerPart = 200;
/** A Lock or Campaign call without a lease gets one of this many seconds, as in etcd. */
const sessionTtl = 60;
/** These are etcd's bounds for a lease with its default timeouts, in seconds. */
const [minTtl, maxTtl] = [2, 9_000_000_000];
/** After this many ms without a quorum, the status says that there is no leader. */
const statusTimeout = 1000;
/** A health check waits this many ms for its read. */
const healthTimeout = 2000;
const [listAlarms, activateAlarm, noSpace] = [0, 1, 1];

export const servicesOf = (
  store: EtcdStore,
  cluster: Cluster,
  timers: LeaseTimers,
  implementation: string,
): Services => {
  const feed = new Feed(store);
  const elections = new Elections(store, feed);
  const header = (revision: number): Message => cluster.header(revision);
  const watching = { store, feed, header, used: { watches: 0, bytes: 0 } };

  const run = async (operation: Operation, bytes: number, reading?: Reading): Promise<Message> => {
    const response = await store.execute<OperationResponse["type"]>(operation, bytes, reading);
    return responseMessage(response, header(response.revision));
  };
  const leaderMessage = ({ revision, found }: Leader): Message => ({
    header: header(revision),
    found: keyValueMessage(found!),
  });
  const leaseOrNew = async (lease: string): Promise<string> => {
    if (lease !== noLease) return lease;
    const id = randomLeaseId();
    await store.execute({ type: "grant", id, ttl: sessionTtl });
    return id;
  };
  const campaign = async ({ name, lease, value }: Message, signal: AbortSignal) =>
    elections.campaign(keyOf(name), await leaseOrNew(String(lease)), valueOf(value), signal).catch((error: unknown) => {
      // These two services of etcd pass on the text of this error, but not its code.
      throw error instanceof RpcError && error.code === codes.notFound ? new RpcError("unknown", error.message) : error;
    });

  return {
    unary: {
      Range: (request, { bytes, isReady }) =>
        run(rangeOf(request), bytes, { isSerializable: request["serializable"], isReady }),
      Put: (request, { bytes }) => run(putOf(request), bytes),
      DeleteRange: (request, { bytes }) => run(deleteRangeOf(request), bytes),
      Txn: (request, { bytes, isReady }) =>
        run(txnOf(request), bytes + bytesPerPart * partsIn(request), {
          isSerializable: isSerializable(request),
          isReady,
        }),
      Compact: async (request) => ({
        header: header((await store.execute({ type: "compact", revision: countOf(request["revision"]) })).revision),
      }),

      async LeaseGrant(request) {
        const ttl = Math.max(countOf(request["ttl"]), minTtl);
        if (ttl > maxTtl) throw etcdError("outOfRange", "too large lease TTL");
        const id = String(request["id"]) === noLease ? randomLeaseId() : String(request["id"]);
        return { header: header((await store.execute({ type: "grant", id, ttl })).revision), id, ttl };
      },
      LeaseRevoke: async ({ id }) => ({
        header: header((await store.execute({ type: "revoke", id: String(id) })).revision),
      }),
      async LeaseTimeToLive({ id, withKeys }) {
        const { status, found } = await store.query("lease", { id: String(id), withKeys });
        const lease =
          found === null ? { left: -1 } : { left: timers.left(found), ttl: found.ttl, keys: found.keys.map(bytesOf) };
        return { header: header(status.revision), id, ...lease };
      },
      async LeaseLeases() {
        const { status, found } = await store.query("leases", 0);
        return { header: header(status.revision), leases: found };
      },

      async Alarm({ action }) {
        if (action === activateAlarm) throw new RpcError("unimplemented", "only the store raises alarms");
        const { revision, isFull } = await store.status();
        if (isFull && action !== listAlarms) await store.execute({ type: "disarm" });
        return { header: header(revision), alarms: isFull ? [{ member: cluster.ownId, alarm: noSpace }] : [] };
      },
      // A compaction has freed the memory already.
      Defragment: () => Promise.resolve({}),
      async Status() {
        const latest = await Promise.race([
          store.status().catch(() => null),
          sleep(statusTimeout, null, { ref: false }),
        ]);
        const { revision, position, size } =
          latest ?? (await store.query("lease", { id: noLease, withKeys: false }, {})).status;
        const led = latest === null ? { errors: ["etcdserver: no leader"] } : { leader: cluster.leaderId };
        // etcdctl divides by the size.
        const sizes = { size: size + 1, sizeInUse: size + 1, quota: store.settings.quota };
        return {
          header: header(revision),
          version,
          implementation,
          ...sizes,
          ...led,
          index: position,
          applied: position,
          term: 1,
        };
      },
      MemberList: async () => ({ header: header(0), members: await cluster.members() }),
      async MemberRemove({ id }) {
        await cluster.remove(Number(String(id)), store.settings.timeout);
        return { header: header(0), members: await cluster.members() };
      },
      // Clients that were given a user go on without one after this error.
      Authenticate: () => Promise.reject(etcdError("failedPrecondition", "authentication is not enabled")),

      async Lock(request, { signal }) {
        const { key, revision } = await campaign(request, signal);
        return { header: header(revision), key: bytesOf(key) };
      },
      async Unlock({ name }) {
        if (name.length === 0) throw invalid("key is not provided");
        return { header: header((await store.execute(deletionOf(keyOf(name)))).revision) };
      },
      async Campaign(request, { signal }) {
        const { revision, ...claim } = await campaign(request, signal);
        return { header: header(revision), leader: { ...claim, name: request["name"], key: bytesOf(claim.key) } };
      },
      Proclaim: async ({ leader, value }) => ({
        header: header(await elections.proclaim(claimOf(leader), valueOf(value))),
      }),
      Resign: async ({ leader }) => ({ header: header(await elections.resign(claimOf(leader))) }),
      async Leader({ name }) {
        const leader = await elections.leader(keyOf(name));
        if (leader.found === undefined) throw new RpcError("unknown", "election: no leader");
        return leaderMessage(leader);
      },
    },

    streams: {
      Watch: (outlet) => new WatchStream(watching, outlet),
      LeaseKeepAlive: (outlet) => {
        let sent: Promise<unknown> = Promise.resolve();
        return {
          // Renewals pass even when the store refuses other requests, because a lease must not end for that.
          async request({ id }) {
            const both = Promise.all([store.write({ type: "keepAlive", id: String(id) }), sent]);
            sent = both.catch(() => {});
            const [response] = await both;
            if (response.type === "done") outlet.send({ header: header(response.revision), id, ttl: response.ttl });
          },
        };
      },
      Observe: (outlet, signal) => ({
        async request({ name }) {
          for await (const leader of elections.observe(keyOf(name), signal)) {
            outlet.send(leaderMessage(leader));
            await outlet.drained();
          }
        },
      }),
    },

    async page(path) {
      if (path === "/version") return { status: 200, body: { etcdserver: version, etcdcluster: clusterVersion } };
      if (path !== "/health") {
        const message = "this port has no JSON gateway; allowed: gRPC, /health and /version";
        return { status: 404, body: { error: message, message, code: codes.unimplemented } };
      }
      const status = await Promise.race([
        store.query("lease", { id: noLease, withKeys: false }).then(
          (answer) => answer.status,
          () => null,
        ),
        sleep(healthTimeout, null, { ref: false }),
      ]);
      const reason = status === null ? "no linearizable read succeeds" : status.isFull ? "ALARM NOSPACE" : "";
      return { status: reason === "" ? 200 : 503, body: { health: String(reason === ""), reason } };
    },
  };
};

const randomLeaseId = (): string => String((randomBytes(8).readBigUInt64BE() >> 1n) | 1n);

const claimOf = (leader: Message | null): Claim => {
  if (leader === null) throw new RpcError("unknown", '"leader" field must be provided');
  if (leader["key"].length === 0) throw invalid("key is not provided");
  return { key: keyOf(leader["key"]), created: countOf(leader["created"]), lease: String(leader["lease"]) };
};
