/**
 * etcd's Lock and Election services, by the recipe that its clients also use. Each contender puts a key with its lease under the name,
 * and the key that was created first wins. A contender waits only for the key just before its own, so a release wakes one.
 */
import { mebibyte } from "../../../sdk/core/option.ts";
import { compareResults, compareTargets, sortOrders, sortTargets } from "../../../cluster/machines/etcd/calls.ts";
import type { Compare, KeyValue, Operation, Range, Span } from "../../../cluster/machines/etcd/calls.ts";
import type { Event } from "../../../cluster/machines/etcd/state.ts";
import { RpcError, tooManyRequests } from "./errors.ts";
import type { Feed, Watcher } from "./feed.ts";
import type { EtcdStore } from "./store.ts";

/** Identifies a contender. */
export interface Claim {
  readonly key: string;
  readonly created: number;
  readonly lease: string;
}

type Won = Claim & { readonly revision: number };

export interface Leader {
  readonly revision: number;
  readonly found: KeyValue | undefined;
}

const nothing = new Uint8Array(0);

/** A gateway refuses further Lock, Campaign and Observe calls while this many are open, or their names and values have this size. */
const [maxCalls, maxCallBytes] = [10_000, 16 * mebibyte];

export class Elections {
  readonly #store: EtcdStore;
  readonly #feed: Feed;
  #calls = 0;
  #callBytes = 0;

  constructor(store: EtcdStore, feed: Feed) {
    this.#store = store;
    this.#feed = feed;
  }

  /** Resolves when the lease's key has won. If `signal` aborts before, the key is withdrawn. Rejects with an `RpcError`. */
  async campaign(name: string, lease: string, value: Uint8Array, signal: AbortSignal): Promise<Won> {
    const leave = this.#admit(name.length + value.length);
    return this.#contend(name, lease, value, signal).finally(leave);
  }

  async #contend(name: string, lease: string, value: Uint8Array, signal: AbortSignal): Promise<Won> {
    const key = `${name}/${BigInt(lease).toString(16)}`;
    const own = { ...anyRange, key };
    // A repeated call makes no revision, unless it has another value.
    const isSame: Compare = { key, end: "", result: 0, target: compareTargets.indexOf("value"), number: "0", value };
    const txn = { type: "txn", compare: [isSame], success: [own], failure: [putOf(key, value, lease), own] } as const;
    const { succeeded: isRepeated, responses: entered } = await this.#store.execute<"txn">(txn, 2 * value.length);
    const read = entered.at(-1);
    const claim = { key, created: read?.type === "range" ? read.found[0]!.created : 0, lease };
    try {
      for (;;) {
        const earlier = { ...byCreation(name, "descend"), maxCreated: claim.created - 1 };
        // The key is deleted with its lease, so one read must show both that it exists and that no other is before it.
        const { revision, succeeded, responses } = await this.#store.execute<"txn">(whileHeld(claim, earlier));
        if (!succeeded && isRepeated) break;
        if (!succeeded) throw new RpcError("unknown", "mutex: session is expired");
        const [before] = responses[0]?.type === "range" ? responses[0].found : [];
        signal.throwIfAborted();
        if (before === undefined) return { ...claim, revision };
        await this.#next({ key: before.key, end: "" }, revision, signal);
      }
    } catch (error) {
      await this.#store.write(withdrawalOf(name, claim)).catch(() => {}); // If this fails too, the key ends with its lease.
      throw error;
    }
    // The earlier call may have withdrawn the key that this one took over. If the lease has ended instead, the put fails.
    return this.#contend(name, lease, value, signal);
  }

  /** Like `resign`, this returns the revision. */
  async proclaim(claim: Claim, value: Uint8Array): Promise<number> {
    const { revision, succeeded } = await this.#store.execute<"txn">(
      whileHeld(claim, putOf(claim.key, value, claim.lease)),
      value.length,
    );
    if (!succeeded) throw new RpcError("unknown", "election: not leader");
    return revision;
  }

  async resign(claim: Claim): Promise<number> {
    return (await this.#store.execute(whileHeld(claim, deletionOf(claim.key)))).revision;
  }

  /** Without `at`, it reads the latest revision. */
  async leader(name: string, at = 0): Promise<Leader> {
    const { revision, found } = await this.#store.execute<"range">({ ...byCreation(name, "ascend"), revision: at });
    return { revision: at || revision, found: found[0] };
  }

  /** Yields each leader, and each value that it proclaims, until `signal` aborts. */
  async *observe(name: string, signal: AbortSignal): AsyncGenerator<Leader> {
    let leave = this.#admit(name.length);
    try {
      for await (const leader of this.#leaders(name, signal)) {
        // Each observer has its own copy of the leader's key and value.
        leave();
        leave = () => {};
        leave = this.#admit(leader.found!.key.length + leader.found!.value.length);
        yield leader;
      }
    } finally {
      leave();
    }
  }

  /** Counts a call that may wait for long, and returns the function that ends it. */
  #admit(bytes: number): () => void {
    if (this.#calls >= maxCalls || this.#callBytes + bytes > maxCallBytes) throw tooManyRequests();
    this.#calls++;
    this.#callBytes += bytes;
    return () => {
      this.#calls--;
      this.#callBytes -= bytes;
    };
  }

  async *#leaders(name: string, signal: AbortSignal): AsyncGenerator<Leader> {
    let shown = 0;
    for (let leader = await this.leader(name); ;) {
      const { revision, found } = leader;
      if (found !== undefined && found.modified !== shown) yield leader;
      shown = found?.modified ?? 0;
      const event = await this.#next(
        found === undefined ? byCreation(name, "ascend") : { key: found.key, end: "" },
        revision,
        signal,
      );
      // The revision of the event may have been compacted meanwhile.
      leader = await this.leader(name, event?.change.modified).catch(() => this.leader(name));
    }
  }

  /** Resolves to the first event after that revision, or to undefined if the store no longer has it. */
  async #next({ key, end }: Span, revision: number, signal: AbortSignal): Promise<Event | undefined> {
    let event: Event | undefined;
    const woken = Promise.withResolvers<void>();
    const wake = (): void => woken.resolve();
    const take = (events: readonly Event[]): boolean => ((event ??= events[0]), wake(), true);
    const watcher: Watcher = { key, end, next: revision + 1, take, fellBehind: wake };
    signal.throwIfAborted();
    signal.addEventListener("abort", wake);
    try {
      while (!this.#feed.join(watcher, revision))
        if ((await this.#feed.catchUp(watcher)).isCompacted || event !== undefined) return event;
      await woken.promise;
      signal.throwIfAborted();
      return event;
    } finally {
      signal.removeEventListener("abort", wake);
      this.#feed.leave(watcher);
    }
  }
}

const anyRange: Range = {
  type: "range",
  key: "",
  end: "",
  limit: 1,
  revision: 0,
  order: 0,
  target: 0,
  keysOnly: false,
  countOnly: false,
  minModified: 0,
  maxModified: 0,
  minCreated: 0,
  maxCreated: 0,
};

/** The range ends at "0", which is the character after the slash. */
const byCreation = (name: string, order: "ascend" | "descend"): Range => ({
  ...anyRange,
  key: `${name}/`,
  end: `${name}0`,
  order: sortOrders.indexOf(order),
  target: sortTargets.indexOf("created"),
});

const putOf = (key: string, value: Uint8Array, lease: string): Operation => ({
  type: "put",
  key,
  value,
  lease,
  previous: false,
  keepsValue: false,
  keepsLease: false,
});

export const deletionOf = (key: string): Operation => ({ type: "deleteRange", key, end: "", previous: false });

const createdIs = ({ key, end }: Span, result: "equal" | "greater", revision: number): Compare => ({
  key,
  end,
  result: compareResults.indexOf(result),
  target: compareTargets.indexOf("created"),
  number: String(revision),
  value: nothing,
});

const whileHeld = ({ key, created }: Claim, operation: Operation): Operation => ({
  type: "txn",
  compare: [createdIs({ key, end: "" }, "equal", created)],
  success: [operation],
  failure: [],
});

/**
 * Deletes the key only while another is before it. A key that has won must stay, because a retry with the same lease may have been
 * told so, at any gateway. If there was no retry, the outcome is that of a call whose response was lost.
 */
const withdrawalOf = (name: string, claim: Claim): Operation => ({
  type: "txn",
  compare: [createdIs(byCreation(name, "ascend"), "greater", claim.created - 1)],
  success: [],
  failure: [whileHeld(claim, deletionOf(claim.key))],
});
