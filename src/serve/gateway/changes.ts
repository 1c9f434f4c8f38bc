/** A gateway's copy of the change feed. All its subscribers read from this copy, each at its own pace. */
import { EventEmitter } from "node:events";
import type { Change, Cursor } from "../../machines/service/calls.ts";
import { Feed } from "../../machines/service/feed.ts";
import { gone, otherStore } from "./cursor.ts";
import type { Gateway } from "./gateway.ts";

/**
 * A subscriber gets about this many bytes at a time. It has no buffer of its own, so a slow one holds no more than
 * that.
 */
const batchBytes = 2 ** 16;

/** The next changes that match a subscription, in order. The subscriber then has all up to the batch's cursor. */
export interface Batch extends Cursor {
  readonly changes: readonly Change[];
}

export class Changes {
  readonly #gateway: Gateway;
  #feed = new Feed();
  readonly #news = new EventEmitter<{ news: [] }>().setMaxListeners(0);
  #isClosed = false;

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
    gateway.on("replaced", () => {
      this.#feed = new Feed();
      this.#news.emit("news");
    });
  }

  get revision(): number {
    return this.#feed.revision;
  }

  get subscribers(): number {
    return this.#news.listenerCount("news");
  }

  /** Keeps the copy up to date until `close`. It stays with one replica as long as that replica has new changes. */
  async follow(replicas: number): Promise<void> {
    for (let replica = 0; !this.#isClosed;) {
      // If the store is replaced meanwhile, the changes go to the discarded copy.
      const feed = this.#feed;
      const after = feed.revision;
      const question = { query: { type: "changes", after }, atLeast: after + 1, counts: false } as const;
      const found = await this.#gateway.ask(question, replica, 0);
      replica = found?.replica ?? (replica + 1) % replicas;
      if (found === null) continue;
      const first = found.changes[0]!.revision;
      if (first > after + 1) feed.restart(first - 1);
      for (const change of found.changes) feed.add(change);
      this.#news.emit("news");
    }
  }

  /** Throws a `Refusal` if changes after this revision have been discarded. */
  requireKept(after: number): void {
    const { forgotten } = this.#feed;
    if (after < forgotten) throw gone(`the changes up to revision ${forgotten} were discarded`, { forgotten });
  }

  /**
   * Yields the `wanted` changes after the cursor `after`, until `signal` aborts or `close` is called. It yields an empty
   * batch first, and after each `quiet` ms without one. Throws a `Refusal` if the subscriber falls too far behind, or if the store is replaced.
   */
  async *subscribe(
    after: Cursor,
    wanted: (change: Change) => boolean,
    quiet: number,
    signal: AbortSignal,
  ): AsyncGenerator<Batch> {
    const feed = this.#feed;
    let { revision, store } = after;
    let isDue = false;
    let wake: (() => void) | null = null;
    const notify = (): void => wake?.();
    const timer = setInterval(() => {
      isDue = true;
      notify();
    }, quiet);
    this.#news.on("news", notify);
    signal.addEventListener("abort", notify);
    try {
      yield { changes: [], revision, store };
      while (!signal.aborted && !this.#isClosed) {
        const current = this.#gateway.seen.store;
        if (feed !== this.#feed || (revision > 0 && store !== current)) throw otherStore({ revision, store });
        // An empty store gets its identity with its first change.
        store = current;
        this.requireKept(revision);
        const next = feed.after(revision, batchBytes);
        const changes = next.filter(wanted);
        revision = next.at(-1)?.revision ?? revision;
        if (changes.length > 0 || isDue) {
          isDue = false;
          timer.refresh();
          yield { changes, revision, store };
        } else if (next.length === 0) await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      clearInterval(timer);
      this.#news.off("news", notify);
      signal.removeEventListener("abort", notify);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#news.emit("news");
  }
}
