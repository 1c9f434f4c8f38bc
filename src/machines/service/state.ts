/** The replicated state of `paxbench serve`: keys with their revisions, the change feed and the idempotency cache. */
import type { Reader, Writer } from "../../core/bytes.ts";
import { decode, encode, list, struct, uint } from "../../core/codec.ts";
import { mebibyte } from "../../core/option.ts";
import { hashText } from "../../core/random.ts";
import { KeyIndex } from "../kv/key-index.ts";
import { answer, call, change, entry, isSameDigest, reply, serviceLimits } from "./calls.ts";
import type { Answer, Call, Change, Cursor, Entry } from "./calls.ts";
import { Draft, holds, storedSizeOf } from "./draft.ts";
import { Feed } from "./feed.ts";
import { cachedAnswer, IdempotencyCache } from "./idempotency-cache.ts";

/** A read that one replica answers from its own state. */
export type Query =
  | { readonly type: "get"; readonly keys: readonly string[] }
  /** Selects the keys with `prefix` from `from` up to but excluding `to`. Without `values`, all values are empty. */
  | {
      readonly type: "range";
      readonly prefix: string;
      readonly from: string;
      readonly to: string | null;
      readonly limit: number;
      readonly values: boolean;
    }
  /**
   * Selects the changes after this revision. If some of them were discarded, it begins with the oldest that is kept.
   */
  | { readonly type: "changes"; readonly after: number };

/** The cursor is that of the state that was read. */
export interface Found extends Cursor {
  readonly entries: readonly Entry[];
  /** The first key that was left out because of the limits on entries and bytes. */
  readonly next: string | null;
  readonly changes: readonly Change[];
}

const snapshot = struct({ entries: list(entry), forgotten: uint, changes: list(change), cached: list(cachedAnswer) });

const empty = new Uint8Array(0);

export class ServiceState {
  /** The store's identity. It is not part of `snapshot`, because the machine keeps it in the reserved key. */
  store = 0;
  readonly #entries = new Map<string, Entry>();
  #index = new KeyIndex([]);
  #bytes = 0;
  readonly #feed = new Feed();
  #cache = new IdempotencyCache();

  get revision(): number {
    return this.#feed.revision;
  }

  /** Executes an encoded `call`, and returns its encoded `reply`. */
  execute(encoded: Uint8Array): Uint8Array {
    const outcome = this.#answer(decode(call, encoded));
    // The identity belongs to the answer's revision, so a retry gets the same reply even if the store was empty at first.
    const store = "revision" in outcome && outcome.revision > 0 ? this.store : 0;
    return encode(reply, { ...outcome, store });
  }

  #answer(asked: Call): Answer {
    const { idempotency } = asked;
    const earlier = idempotency === null ? undefined : this.#cache.of(idempotency.key);
    if (earlier !== undefined) {
      const repeated = { ...decode(answer, earlier.answer), repeated: true };
      return isSameDigest(earlier.digest, idempotency!.digest) ? repeated : { type: "keyReused" };
    }
    const outcome = this.#run(asked);
    // A refusal is not cached, because the same call may succeed once there is space.
    if (idempotency !== null && "repeated" in outcome)
      this.#cache.add({ ...idempotency, answer: encode(answer, outcome) });
    return outcome;
  }

  find(query: Query): Found {
    const found = { revision: this.revision, store: this.store, entries: [], next: null, changes: [] };
    if (query.type === "changes")
      return { ...found, changes: this.#feed.after(Math.max(query.after, this.#feed.forgotten), mebibyte) };
    if (query.type === "get") return { ...found, ...asManyAsFit(query.keys.map(this.#entryOf), Infinity) };
    const { prefix, from, to, limit, values } = query;
    const entries = this.#index
      .from(from > prefix ? from : prefix, limit + 1)
      .filter((key) => key.startsWith(prefix) && (to === null || key < to))
      .map((key) => (values ? this.#entryOf(key) : { ...this.#entryOf(key), value: empty }));
    return { ...found, ...asManyAsFit(entries, limit) };
  }

  /** Summarizes the state for a comparison of replicas. It does not use `snapshot`, so it shows what that omits. */
  digest(): string {
    const entries = this.#index.from("", Infinity).map(this.#entryOf);
    const [changes, cached] = [this.#feed.after(this.#feed.forgotten), this.#cache.all];
    const hash = hashText(Buffer.from(encode(snapshot, { entries, forgotten: 0, changes, cached })).toString("hex"));
    const counts = `${entries.length} keys of ${this.#bytes} bytes, ${changes.length} changes, ${cached.length} cached answers`;
    return `store ${this.store}, revision ${this.revision}, ${counts}, ${(hash >>> 0).toString(16)}`;
  }

  snapshot(writer: Writer): void {
    const { forgotten } = this.#feed;
    const [entries, changes] = [[...this.#entries.values()], this.#feed.after(forgotten)];
    snapshot.write(writer, { entries, forgotten, changes, cached: this.#cache.all });
  }

  /** Replaces the state by what `snapshot` wrote. Values are copied, so that the snapshot can be freed. */
  install(reader: Reader): void {
    const { entries, forgotten, changes, cached } = snapshot.read(reader);
    this.#entries.clear();
    for (const each of entries) this.#entries.set(each.key, { ...each, value: new Uint8Array(each.value!) });
    this.#index = new KeyIndex(this.#entries.keys());
    this.#bytes = entries.reduce((sum, each) => sum + storedSizeOf(each), 0);
    this.#feed.restart(forgotten);
    for (const each of changes)
      this.#feed.add(each.type === "delete" ? each : { ...each, value: new Uint8Array(each.value) });
    this.#cache = new IdempotencyCache();
    for (const each of cached) this.#cache.add({ ...each, answer: new Uint8Array(each.answer) });
  }

  readonly #entryOf = (key: string): Entry => this.#entries.get(key) ?? { key, value: null, revision: 0 };

  #run({ conditions, steps, store = 0 }: Call): Answer {
    const unmet = conditions.find((condition) => !holds(condition, this.#entryOf(condition.key), this.store));
    if (unmet !== undefined)
      return { type: "unmet", revision: this.revision, repeated: false, found: this.#entryOf(unmet.key) };
    const draft = new Draft(this.revision, this.#entryOf);
    for (const step of steps) {
      const refusal = draft.take(step);
      if (refusal !== null) return refusal;
    }
    if (this.#bytes + draft.growth > serviceLimits.store) return { type: "storeFull" };
    this.#bytes += draft.growth;
    if (this.revision === 0 && draft.changes.length > 0) this.store = store;
    for (const each of draft.changes) this.#apply(each);
    return { type: "done", revision: this.revision, repeated: false, results: draft.results };
  }

  #apply(made: Change): void {
    const { key, revision } = made;
    this.#feed.add(made);
    if (made.type === "delete") {
      this.#entries.delete(key);
      this.#index.delete(key);
    } else if (made.type === "put") {
      if (!this.#entries.has(key)) this.#index.add(key);
      this.#entries.set(key, { key, value: made.value, revision });
    }
  }
}

/** Cuts the entries to the limits of one answer. */
export const asManyAsFit = (entries: readonly Entry[], limit: number): Pick<Found, "entries" | "next"> => {
  let bytes = 0;
  const end = entries.findIndex(({ value }, i) => i === limit || (bytes += value?.length ?? 0) > serviceLimits.values);
  return end < 0 ? { entries, next: null } : { entries: entries.slice(0, end), next: entries[end]!.key };
};
