/**
 * Follows the store's revisions, and hands their events to the watchers that are up to date. It keeps no events. A watcher that is
 * behind, because it begins in the past or its client is slow, reads from a replica until it has caught up.
 */
import { everything, isWithin, type Span } from "../../../cluster/machines/etcd/calls.ts";
import type { Answer, Event } from "../../../cluster/machines/etcd/state.ts";
import { RpcError } from "./errors.ts";
import type { EtcdStore } from "./store.ts";

export interface Watcher extends Span {
  /** The watcher has received the events of all revisions before this one. */
  next: number;
  /** Takes the events up to revision `last`. It returns false, and takes none, if its client is too slow. */
  take(events: readonly Event[], last: number): boolean;
  /** The feed has dropped the watcher, which must call `catchUp` to go on. */
  fellBehind(): void;
}

/** Watchers that are behind have at most this many queries in progress, so that the reads of other clients do not queue behind theirs. */
const maxCatchUps = 16;
/** Ranges are found by prefixes of at most this length, which bounds the lookups for an event. */
const maxPrefix = 128;

export class Feed {
  /** The watchers in the feed have received all events up to this revision. */
  revision = 0;
  readonly #store: EtcdStore;
  /** Watchers of one key are found by that key, and watchers of a range by a prefix that all its keys share. */
  readonly #ofKeys = new Map<string, Set<Watcher>>();
  readonly #ofRanges = new Map<string, Set<Watcher>>();
  /** Watchers of the same keys that are equally far behind share a query. */
  readonly #catchUps = new Map<string, Promise<Answer<"recentEvents">>>();
  /** The queries take turns in these lanes. Each entry resolves when its lane is free. */
  readonly #lanes: Promise<unknown>[] = Array.from({ length: maxCatchUps }, () => Promise.resolve());
  /** This identifies the loop that follows the store, if there is one. */
  #loop: symbol | null = null;

  constructor(store: EtcdStore) {
    this.#store = store;
    // The loop waits for a revision that the new store may never reach.
    store.on("replaced", () => {
      this.#loop = null;
      this.#dropBefore(Infinity);
    });
  }

  /** Adds the watcher unless it is behind. `revision` is any that the store has reached. */
  join(watcher: Watcher, revision: number): boolean {
    if (this.#loop === null) this.revision = revision;
    if (watcher.next <= this.revision) return false;
    const [table, name] = this.#placeOf(watcher);
    table.set(name, (table.get(name) ?? new Set()).add(watcher));
    if (this.#loop === null) void this.#follow();
    return true;
  }

  leave(watcher: Watcher): void {
    const [table, name] = this.#placeOf(watcher);
    const alike = table.get(name);
    if (alike?.delete(watcher) === true && alike.size === 0) table.delete(name);
  }

  /** Gives a watcher that is behind its next events, and returns the store's status. `isCompacted` says that they are gone. */
  async catchUp(
    watcher: Watcher,
  ): Promise<{ readonly revision: number; readonly compacted: number; readonly isCompacted: boolean }> {
    const { found, status } = await this.#eventsOf(watcher);
    if (found !== null && (found.events.length === 0 || watcher.take(found.events, found.last)))
      watcher.next = found.last + 1;
    return { ...status, isCompacted: found === null };
  }

  #eventsOf({ key, end, next: first }: Watcher): Promise<Answer<"recentEvents">> {
    const name = `${first} ${key.length} ${key}${end}`;
    if (!this.#catchUps.has(name)) {
      const answer = this.#lanes
        .shift()!
        .then(() =>
          this.#store.query("recentEvents", { key, end, first }, { revision: Math.max(first, this.revision) }),
        )
        .finally(() => this.#catchUps.delete(name));
      this.#catchUps.set(name, answer);
      // The lane must not keep the events.
      this.#lanes.push(answer.then(() => {}).catch(() => {}));
    }
    return this.#catchUps.get(name)!;
  }

  async #follow(): Promise<void> {
    const loop = (this.#loop = Symbol("loop"));
    while (this.#loop === loop && this.#ofKeys.size + this.#ofRanges.size > 0) {
      const first = this.revision + 1;
      try {
        const { found, status } = await this.#store.query(
          "recentEvents",
          { ...everything, first },
          { revision: first },
        );
        if (this.#loop !== loop) return;
        if (found !== null) this.#dispatch(found.events, found.last);
        else {
          this.#dropBefore(status.compacted);
          this.revision = status.compacted - 1;
        }
      } catch (error) {
        // An idle store has no next revision, so the query times out.
        if (!(error instanceof RpcError)) throw error;
      }
    }
    if (this.#loop === loop) this.#loop = null;
  }

  #dispatch(events: readonly Event[], last: number): void {
    const matched = new Map<Set<Watcher>, Event[]>();
    const match = (alike: Set<Watcher> | undefined, event: Event): void => {
      if (alike === undefined) return;
      if (!matched.has(alike)) matched.set(alike, []);
      matched.get(alike)!.push(event);
    };
    for (const event of events) {
      const { key } = event.change;
      match(this.#ofKeys.get(key), event);
      const longest = this.#ofRanges.size === 0 ? -1 : Math.min(key.length, maxPrefix);
      for (let length = 0; length <= longest; length++) match(this.#ofRanges.get(key.slice(0, length)), event);
    }
    for (const [alike, own] of matched)
      for (const watcher of alike) {
        const wanted = own.filter(({ change }) => change.modified >= watcher.next && isWithin(watcher, change.key));
        if (wanted.length === 0) continue;
        if (watcher.take(wanted, last)) watcher.next = last + 1;
        else this.#drop(watcher);
      }
    this.revision = last;
  }

  #dropBefore(revision: number): void {
    for (const alike of [...this.#ofKeys.values(), ...this.#ofRanges.values()])
      for (const watcher of alike) if (watcher.next < revision) this.#drop(watcher);
  }

  #drop(watcher: Watcher): void {
    watcher.next = Math.max(watcher.next, this.revision + 1);
    this.leave(watcher);
    watcher.fellBehind();
  }

  #placeOf({ key, end }: Span): [Map<string, Set<Watcher>>, string] {
    if (end === "") return [this.#ofKeys, key];
    let length = 0;
    // A single zero byte is no bound, so it shares no prefix with the key.
    if (end !== "\0") while (length < Math.min(key.length, maxPrefix) && key[length] === end[length]) length++;
    return [this.#ofRanges, key.slice(0, length)];
  }
}
