/** A gateway's copy of each range's change feed. All its subscribers read from these copies, each at its own pace. */
import { EventEmitter } from "node:events";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { Change } from "../../../cluster/machines/service/calls.ts";
import { Feed } from "../../../cluster/machines/service/feed.ts";
import { gone, otherStore, type Position } from "./cursor.ts";
import type { Store } from "./store.ts";

/**
 * A subscriber gets about this many bytes at a time. It has no buffer of its own, so a slow one holds no more than
 * that.
 */
const batchBytes = 2 ** 16;

/** The next changes of one range that match a subscription, in order. The subscriber then has all up to `position`. */
export interface Batch {
  readonly range: RangeId;
  readonly changes: readonly Change[];
  readonly position: Position;
}

export class Changes {
  readonly #store: Store;
  /** The copy of each range's feed. */
  readonly #feeds: Feed[];
  readonly #news = new EventEmitter<{ news: [range?: RangeId] }>().setMaxListeners(0);
  #isClosed = false;

  constructor(store: Store) {
    this.#store = store;
    this.#feeds = store.ranges.map(() => new Feed());
    for (const [range, gateway] of store.ranges.entries())
      gateway.on("replaced", () => {
        this.#feeds[range] = new Feed();
        this.#news.emit("news", range);
      });
  }

  get revision(): number {
    return this.#feeds.reduce((sum, { revision }) => sum + revision, 0);
  }

  get subscribers(): number {
    return this.#news.listenerCount("news");
  }

  /** Keeps the copies up to date until `close`. */
  follow(): void {
    for (const range of this.#feeds.keys()) void this.#follow(range);
  }

  /** Throws a `Refusal` if changes of the range after this revision have been discarded. */
  requireKept(range: RangeId, after: number): void {
    const { forgotten } = this.#feeds[range]!;
    const whose = this.#feeds.length === 1 ? "" : ` of range ${range}`;
    if (after < forgotten) throw gone(`the changes${whose} up to revision ${forgotten} were discarded`, { forgotten });
  }

  /**
   * Yields the `wanted` changes of the ranges in `after`, until `signal` aborts or `close` is called. It yields an empty
   * batch first, and after each `quiet` ms without one. Throws a `Refusal` if the subscriber falls too far behind, or if the store is replaced.
   */
  async *subscribe(
    after: Position,
    wanted: (change: Change) => boolean,
    quiet: number,
    signal: AbortSignal,
  ): AsyncGenerator<Batch> {
    const feeds = [...this.#feeds];
    const position = new Map(after);
    const batchOf = (range: RangeId, changes: readonly Change[]): Batch => ({
      range,
      changes,
      position: new Map(position),
    });
    /** The ranges that may have more changes. They take turns, so a busy one does not hold up the others. */
    const pending = new Set(after.keys());
    const [first = 0] = pending;
    let isDue = false;
    let wake: (() => void) | null = null;
    const notify = (): void => wake?.();
    const onNews = (range?: RangeId): void => {
      if (range !== undefined && !position.has(range)) return;
      pending.add(range ?? first);
      notify();
    };
    const timer = setInterval(() => {
      isDue = true;
      onNews();
    }, quiet);
    this.#news.on("news", onNews);
    signal.addEventListener("abort", notify);
    try {
      yield batchOf(first, []);
      while (!signal.aborted && !this.#isClosed) {
        const [range] = pending;
        if (range === undefined) {
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        pending.delete(range);
        const cursor = position.get(range)!;
        // An empty store gets its identity with its first change.
        const { store } = this.#store.ranges[range]!.seen;
        if (feeds[range] !== this.#feeds[range] || (cursor.revision > 0 && cursor.store !== store))
          throw otherStore(cursor);
        this.requireKept(range, cursor.revision);
        const next = feeds[range]!.after(cursor.revision, batchBytes);
        if (next.length > 0) pending.add(range);
        position.set(range, { revision: next.at(-1)?.revision ?? cursor.revision, store });
        const changes = next.filter(wanted);
        if (changes.length === 0 && !isDue) continue;
        isDue = false;
        timer.refresh();
        yield batchOf(range, changes);
      }
    } finally {
      clearInterval(timer);
      this.#news.off("news", onNews);
      signal.removeEventListener("abort", notify);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#news.emit("news");
  }

  /** Stays with one replica as long as that replica has new changes. A feed moves with its range, so it has no gap there. */
  async #follow(range: RangeId): Promise<void> {
    const gateway = this.#store.ranges[range]!;
    for (let replica = 0; !this.#isClosed;) {
      // If the store is replaced meanwhile, the changes go to the discarded copy.
      const feed = this.#feeds[range]!;
      const after = feed.revision;
      const question = { query: { type: "changes", after }, atLeast: after + 1, counts: false } as const;
      const found = await gateway.ask(question, replica, 0);
      replica = found?.replica ?? (replica + 1) % gateway.replicas;
      if (found === null) continue;
      const first = found.changes[0]!.revision;
      if (first > after + 1) feed.restart(first - 1);
      for (const change of found.changes) feed.add(change);
      this.#news.emit("news", range);
    }
  }
}
