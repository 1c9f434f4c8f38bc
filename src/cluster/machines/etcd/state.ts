/**
 * The replicated state behind etcd's API: its keys and its leases. It has no clock. A keep-alive gives its lease a new stamp, and a
 * gateway that has seen one stamp for the lease's whole TTL asks to expire it. So a lease never ends early, on any protocol.
 */
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import { checksumOf } from "../../../sdk/core/checksum.ts";
import { bool, decode, encode, list, struct, text, uint, type Infer } from "../../../sdk/core/codec.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { entryBytes } from "../../engine/machine.ts";
import { call, callVersion, emptyStatus, everything, isWithin, noLease, reply } from "./calls.ts";
import type { KeyValue, Operation, Request, Response, Span, Status } from "./calls.ts";
import { deletionOf, Execution, Failure } from "./execution.ts";
import { Revisions, sizeOf, storedRevisions } from "./revisions.ts";

/** Each grant and each keep-alive of the store gets a higher stamp than all before. */
const lease = struct({ id: text, ttl: uint, stamp: uint });
export type Lease = Infer<typeof lease>;

const stored = struct({ position: uint, stamps: uint, isFull: bool, leases: list(lease), revisions: storedRevisions });

/** A lease counts as this many bytes of the quota. */
const leaseSize = 500;

/** One query returns about this many bytes of events, and looks at no more than this many revisions. */
const [maxEventBytes, maxRevisions] = [mebibyte, 10_000];

/** A replica keeps this many bytes of the events that it has compacted last. */
const maxLingeringBytes = 4 * mebibyte;

/** A restore skips at least this many revisions, in case a clock is wrong. Journals depend on this number. */
const minSkip = 1e9;

export interface Event {
  readonly change: KeyValue;
  /** This is undefined if the key was absent, or if that revision has been compacted. */
  readonly previous: KeyValue | undefined;
}

export const sizeOfEvents = (events: readonly Event[]): number =>
  events.reduce((sum, { change, previous }) => sum + sizeOf(change) + (previous?.value.length ?? 0), 0);

/** The reads that one replica answers from its own state, and their answers. */
export interface Queries {
  /** The operation must not write. */
  read(operation: Operation): Response;
  /** Returns the events from revision `first` up to `last`, in whole revisions, or null if `first` has been compacted. */
  events(asked: Span & { readonly first: number }): { readonly last: number; readonly events: readonly Event[] } | null;
  /** Is like `events`, but also finds those that were compacted last, so that a compaction does not overtake a running watch. */
  recentEvents(asked: Parameters<Queries["events"]>[0]): ReturnType<Queries["events"]>;
  /** Returns the leases whose stamps are above the given one. */
  leases(after: number): readonly Lease[];
  lease(asked: {
    readonly id: string;
    readonly withKeys: boolean;
  }): (Lease & { readonly keys: readonly string[] }) | null;
}

export type Query<K extends keyof Queries = keyof Queries> = {
  readonly [Name in K]: { readonly name: Name; readonly asked: Parameters<Queries[Name]>[0] };
}[K];

export interface Answer<K extends keyof Queries = keyof Queries> {
  readonly status: Status;
  readonly found: ReturnType<Queries[K]>;
}

export class EtcdState implements Queries {
  #position: number;
  #stamps: number;
  #isFull: boolean;
  /** The version of the latest call. */
  #version = callVersion;
  readonly #store: Revisions;
  readonly #leases = new Map<string, Lease & { readonly keys: Set<string> }>();
  /** The events of the revisions just before the compaction point. No command reads them, so snapshots leave them out. */
  #lingering: (readonly Event[])[] = [];

  /** `reader` has what `write` wrote. Throws a `DecodeError`. */
  constructor(reader?: Reader) {
    const state = reader && stored.read(reader);
    this.#position = state?.position ?? 0;
    this.#stamps = state?.stamps ?? 0;
    this.#isFull = state?.isFull ?? false;
    this.#store = new Revisions(state?.revisions);
    for (const each of state?.leases ?? []) this.#leases.set(each.id, { ...each, keys: new Set() });
    for (const { key, lease: id } of this.#store.within(everything, Infinity)) this.#leases.get(id)?.keys.add(key);
  }

  get status(): Status {
    const { revision, compacted } = this.#store;
    return { position: this.#position, revision, compacted, size: this.#size, isFull: this.#isFull };
  }

  /** The status after the latest call, with the size as that call has counted it. */
  get statusAfterCall(): Status {
    return { ...this.status, size: this.#countedSize };
  }

  /** Executes an encoded `call`, and returns its encoded `reply`. */
  execute(encoded: Uint8Array): Uint8Array {
    const { quota, requests, version = 1 } = decode(call, encoded);
    this.#version = version;
    const responses = requests.map((request) => this.#attempt(() => this.#run(request, quota)));
    return encode(reply, { position: ++this.#position, responses });
  }

  get isEmpty(): boolean {
    return this.#store.revision === emptyStatus.revision && this.#leases.size === 0;
  }

  /**
   * Turns the state of a backup into that of a new store, whose earlier calls have reached `position`. Old watches find their
   * revisions compacted. Leases get new stamps, so that gateways time them from the beginning.
   *
   * Both numbers must pass all that the former store has reached since the backup. No store makes a revision in each µs, so
   * the `time` of day does that, unless the backup's numbers are less than `minSkip` behind it. That is so for 17 minutes after
   * a restore, and all restores of a backup that was saved in that time may then begin at the same revision.
   */
  renew(position: number, time: number): void {
    this.#position = Math.max(this.#position, position) + 1;
    this.#store.skipTo(Math.max(time, this.#store.revision + minSkip));
    this.#stamps = Math.max(time, this.#stamps + minSkip);
    for (const [id, each] of this.#leases) this.#leases.set(id, { ...each, stamp: ++this.#stamps });
  }

  /** Estimates the length of what `write` writes. */
  snapshotBytes(): number {
    return this.#store.storedBytes() + 2 * entryBytes * this.#leases.size;
  }

  write(writer: Writer): void {
    stored.write(writer, this.#state);
  }

  digest(): string {
    return `revision ${this.#store.revision}, ${this.#leases.size} leases, ${checksumOf(encode(stored, this.#state)).toString(16)}`;
  }

  answer({ name, asked }: Query): Answer {
    return { status: this.status, found: this[name](asked as never) };
  }

  /** Returns about how many keys the answer has to visit. */
  visitsOf({ name, asked }: Query): number {
    return name === "read" ? this.#store.visitsOf(asked) : 0;
  }

  // --- Queries ---

  read(operation: Operation): Response {
    return this.#attempt(() => new Execution(this.#store, this.#leases).run(operation));
  }

  events(asked: Span & { readonly first: number }): ReturnType<Queries["events"]> {
    const store = this.#store;
    if (asked.first < store.compacted) return null;
    const events: Event[] = [];
    const end = Math.min(store.revision, asked.first + maxRevisions);
    let last = asked.first - 1;
    for (let bytes = 0; last < end && bytes < maxEventBytes;) {
      const found = this.#eventsAt(++last, asked);
      for (const each of found) events.push(each);
      bytes += sizeOfEvents(found);
    }
    return { last, events };
  }

  recentEvents(asked: Parameters<Queries["events"]>[0]): ReturnType<Queries["events"]> {
    const missed = this.#store.compacted - asked.first;
    if (missed <= 0 || missed > this.#lingering.length) return this.events(asked);
    const events = this.#lingering.slice(-missed).flat();
    return { last: this.#store.compacted - 1, events: events.filter(({ change }) => isWithin(asked, change.key)) };
  }

  leases(after: number): Lease[] {
    return [...this.#leases.values()].flatMap(({ id, ttl, stamp }) => (stamp > after ? { id, ttl, stamp } : []));
  }

  lease({ id, withKeys }: Parameters<Queries["lease"]>[0]): ReturnType<Queries["lease"]> {
    const found = this.#leases.get(id);
    return found === undefined ? null : { ...found, keys: withKeys ? [...found.keys].sort() : [] };
  }

  #eventsAt(revision: number, span: Span): Event[] {
    const changes = this.#store.changesOf(revision).filter(({ key }) => isWithin(span, key));
    // One transaction can delete a key and create it again.
    return changes.map((change) => ({
      change,
      previous: change.version === 1 ? undefined : this.#store.at(change.key, revision - 1),
    }));
  }

  // --- Requests ---

  #run(request: Request, quota: number): Response {
    const store = this.#store;
    switch (request.type) {
      case "compact":
        if (request.revision <= store.compacted && store.compacted > 0) throw new Failure("compacted");
        if (request.revision > store.revision) throw new Failure("future");
        this.#compact(request.revision);
        this.#isFull = false;
        return this.#done(0);
      case "grant":
        if (this.#leases.has(request.id)) throw new Failure("leaseExists");
        this.#requireSpace(quota - leaseSize);
        this.#leases.set(request.id, { id: request.id, ttl: request.ttl, stamp: ++this.#stamps, keys: new Set() });
        return this.#done(request.ttl);
      case "keepAlive": {
        const found = this.#leases.get(request.id);
        if (found !== undefined) this.#leases.set(request.id, { ...found, stamp: ++this.#stamps });
        return this.#done(found?.ttl ?? 0);
      }
      case "revoke":
        if (!this.#leases.has(request.id)) throw new Failure("leaseNotFound");
        this.#revoke(request.id);
        return this.#done(0);
      case "expire":
        if (this.#leases.get(request.id)?.stamp === request.stamp) this.#revoke(request.id);
        return this.#done(0);
      case "disarm":
        this.#isFull = false;
        return this.#done(0);
      case "bounded":
        return this.#operate(request.operation, quota, request.room);
      default:
        return this.#operate(request, quota, Infinity);
    }
  }

  #operate(operation: Operation, quota: number, room: number): Response {
    const store = this.#store;
    const execution = new Execution(store, this.#leases, this.#version > 1);
    const response = execution.run(operation);
    if (execution.responseBytes > room) {
      store.rollBack();
      return { type: "needsRoom", bytes: execution.responseBytes };
    }
    // Deletions always pass, because they are the way to make room.
    if (store.pending.some(({ version }) => version > 0)) this.#requireSpace(quota);
    this.#commit();
    return response;
  }

  #compact(revision: number): void {
    const { compacted } = this.#store;
    const kept: (readonly Event[])[] = [];
    for (let [each, bytes] = [revision - 1, 0]; each > 0; each--) {
      const events = each < compacted ? this.#lingering.at(each - compacted) : this.#eventsAt(each, everything);
      if (events === undefined || (bytes += sizeOfEvents(events)) > maxLingeringBytes) break;
      kept.push(events);
    }
    this.#lingering = kept.toReversed();
    this.#store.compact(revision);
  }

  /** All keys of the lease are deleted in one revision, in ascending order. */
  #revoke(id: string): void {
    for (const key of [...this.#leases.get(id)!.keys].sort())
      this.#store.add(deletionOf(key, this.#store.revision + 1));
    this.#commit();
    this.#leases.delete(id);
  }

  #commit(): void {
    const store = this.#store;
    for (const { key } of this.#leases.size === 0 ? [] : store.pending) {
      this.#leases.get(store.at(key, store.revision)?.lease ?? noLease)?.keys.delete(key);
      // A transaction can put a key and then delete it, so only its last version counts.
      this.#leases.get(store.at(key, store.revision + 1)?.lease ?? noLease)?.keys.add(key);
    }
    store.commit();
  }

  #requireSpace(quota: number): void {
    if (this.#countedSize <= quota) return;
    this.#isFull = true;
    throw new Failure("noSpace");
  }

  #attempt(run: () => Response): Response {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      this.#store.rollBack();
      return { type: "error", name: error.reason };
    }
  }

  #done(ttl: number): Response {
    return { type: "done", revision: this.#store.revision, ttl };
  }

  get #size(): number {
    return this.#store.size - this.#store.unreadableSize + leaseSize * this.#leases.size;
  }

  get #countedSize(): number {
    return this.#size + (this.#version === 1 ? this.#store.unreadableSize : 0);
  }

  get #state(): Infer<typeof stored> {
    const [position, stamps, isFull] = [this.#position, this.#stamps, this.#isFull];
    return { position, stamps, isFull, leases: this.leases(0), revisions: this.#store.stored };
  }
}
