/**
 * A second implementation of etcd's keys and leases, for the requests that etcd-load.ts draws. It shares no code with the replicas'
 * state, copies all keys for each revision, and forgets nothing.
 */
import { noLease, sortTargets } from "../../cluster/machines/etcd/calls.ts";
import type {
  ErrorName,
  KeyValue,
  Operation,
  OperationResponse,
  Request,
  Response,
  Span,
} from "../../cluster/machines/etcd/calls.ts";
import type { Event, Lease } from "../../cluster/machines/etcd/state.ts";

type Keys = ReadonlyMap<string, KeyValue>;

/** The state of the model between two calls. */
export interface Moment {
  readonly revision: number;
  readonly compacted: number;
  readonly leases: ReadonlyMap<string, Lease>;
}

/** The changes of one request. They are dropped if it has an error. */
interface Draft {
  readonly keys: Map<string, KeyValue>;
  readonly changes: KeyValue[];
  error?: ErrorName;
}

/** These many bytes are counted for a lease, and besides the key and value of a version that is stored or returned. */
const [leaseBytes, versionBytes, returnedBytes] = [500, 300, 32];

const noSpace: Response = { type: "error", name: "noSpace" };

export class EtcdModel {
  now: Moment = { revision: 1, compacted: 0, leases: new Map() };
  /** These two are indexed by revision. */
  readonly #keys: Keys[] = [new Map(), new Map()];
  readonly #changes: (readonly KeyValue[])[] = [[], []];
  #stamps = 0;

  /** Returns the keys in ascending order. */
  keysAt(revision: number, span: Span): KeyValue[] {
    return within(this.#keys[revision]!, span);
  }

  /** Returns the events from revision `first` up to the moment. */
  events(span: Span, first: number, { revision, compacted }: Moment): Event[] {
    return this.#changes
      .slice(first, revision + 1)
      .flat()
      .filter(({ key }) => covers(span, key))
      .map((change) => ({
        change,
        previous: change.modified > compacted ? this.#keys[change.modified - 1]!.get(change.key) : undefined,
      }));
  }

  /** Returns what the quota counts: the keys at the compaction, all later changes, and the leases. */
  sizeAt({ revision, compacted, leases }: Moment): number {
    const versions = [...this.#keys[compacted]!.values(), ...this.#changes.slice(compacted + 1, revision + 1).flat()];
    return bytesOf(versions, versionBytes) + leaseBytes * leases.size;
  }

  run(request: Request, quota = Infinity): Response {
    const { revision, compacted, leases } = this.now;
    const lease = "id" in request ? leases.get(request.id) : undefined;
    switch (request.type) {
      case "compact":
        if (request.revision <= compacted) return { type: "error", name: "compacted" };
        if (request.revision > revision) return { type: "error", name: "future" };
        this.now = { ...this.now, compacted: request.revision };
        return this.#done(0);
      case "grant":
        if (lease !== undefined) return { type: "error", name: "leaseExists" };
        return this.sizeAt(this.now) + leaseBytes > quota ? noSpace : this.#renew(request);
      case "disarm":
        return this.#done(0);
      case "keepAlive":
        return lease === undefined ? this.#done(0) : this.#renew(lease);
      case "revoke":
        return lease === undefined ? { type: "error", name: "leaseNotFound" } : this.#end(lease);
      case "expire":
        return lease?.stamp === request.stamp ? this.#end(lease) : this.#done(0);
      default: {
        const draft = this.#draft();
        const response = this.#operate(request.type === "bounded" ? request.operation : request, draft);
        if (draft.error !== undefined) return { type: "error", name: draft.error };
        const bytes = bytesOf(returnedBy(response), returnedBytes);
        if (request.type === "bounded" && bytes > request.room) return { type: "needsRoom", bytes };
        const puts = draft.changes.some(({ version }) => version > 0);
        if (puts && this.sizeAt(this.now) + bytesOf(draft.changes, versionBytes) > quota) return noSpace;
        this.#commit(draft);
        return response;
      }
    }
  }

  #operate(operation: Operation, draft: Draft): OperationResponse {
    const { revision: before, compacted, leases } = this.now;
    const latest = (): number => (draft.changes.length > 0 ? before + 1 : before);
    switch (operation.type) {
      case "range": {
        const { revision, target } = operation;
        if (revision > before) draft.error ??= "future";
        else if (revision > 0 && revision < compacted) draft.error ??= "compacted";
        const found = within((revision > 0 && this.#keys[revision]) || draft.keys, operation);
        if (sortTargets[target] === "created") found.sort((a, b) => a.created - b.created);
        return { type: "range", revision: latest(), found, more: false, count: found.length };
      }
      case "put": {
        const { key, value, lease } = operation;
        if (lease !== noLease && !leases.has(lease)) draft.error ??= "leaseNotFound";
        const previous = draft.keys.get(key) ?? null;
        const { created = before + 1, version = 0 } = previous ?? {};
        const change = { key, value, created, modified: before + 1, version: version + 1, lease };
        draft.keys.set(key, change);
        draft.changes.push(change);
        return { type: "put", revision: latest(), previous };
      }
      case "deleteRange": {
        const previous = within(draft.keys, operation);
        this.#delete(previous, draft);
        return { type: "deleteRange", revision: latest(), deleted: previous.length, previous };
      }
      case "txn": {
        // The only comparison that is drawn says that a key is absent.
        const succeeded = operation.compare.every(({ key }) => !this.#keys[before]!.has(key));
        const responses = (succeeded ? operation.success : operation.failure).map((each) => this.#operate(each, draft));
        return { type: "txn", revision: latest(), succeeded, responses };
      }
    }
  }

  #renew({ id, ttl }: Pick<Lease, "id" | "ttl">): Response {
    this.now = { ...this.now, leases: new Map(this.now.leases).set(id, { id, ttl, stamp: ++this.#stamps }) };
    return this.#done(ttl);
  }

  #end({ id }: Lease): Response {
    const draft = this.#draft();
    const attached = within(draft.keys, allKeys).filter(({ lease }) => lease === id);
    this.#delete(attached, draft);
    this.#commit(draft);
    this.now = { ...this.now, leases: new Map([...this.now.leases].filter(([other]) => other !== id)) };
    return this.#done(0);
  }

  #delete(versions: readonly KeyValue[], { keys, changes }: Draft): void {
    const modified = this.now.revision + 1;
    for (const { key } of versions) {
      keys.delete(key);
      changes.push({ key, value: new Uint8Array(0), created: 0, modified, version: 0, lease: noLease });
    }
  }

  #draft(): Draft {
    return { keys: new Map(this.#keys.at(-1)), changes: [] };
  }

  #commit({ keys, changes }: Draft): void {
    if (changes.length === 0) return;
    this.#keys.push(keys);
    this.#changes.push(changes);
    this.now = { ...this.now, revision: this.now.revision + 1 };
  }

  #done(ttl: number): Response {
    return { type: "done", revision: this.now.revision, ttl };
  }
}

const bytesOf = (versions: readonly KeyValue[], overhead: number): number =>
  versions.reduce((sum, { key, value }) => sum + overhead + key.length + value.length, 0);

const returnedBy = (response: OperationResponse): readonly KeyValue[] => {
  if (response.type === "txn") return response.responses.flatMap(returnedBy);
  return response.type === "range" ? response.found : [response.previous ?? []].flat();
};

/** All keys that are drawn begin with a letter. */
export const allKeys: Span = { key: "a", end: "~" };

const covers = (span: Span, key: string): boolean => key === span.key || (key > span.key && key < span.end);

const within = (keys: Keys, span: Span): KeyValue[] =>
  [...keys.values()].filter(({ key }) => covers(span, key)).sort((a, b) => (a.key < b.key ? -1 : 1));
