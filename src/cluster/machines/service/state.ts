/** The replicated state of `paxbench serve`: keys with their revisions, the change feed and the idempotency cache. */
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import { decode, encode, list, struct, uint } from "../../../sdk/core/codec.ts";
import type { KeyResult } from "../../../sdk/core/operation.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { hashText } from "../../../sdk/core/random.ts";
import { encodeReply, type Ticket } from "../../../sdk/core/transaction-calls.ts";
import { entryBytes } from "../../engine/machine.ts";
import { KeyIndex } from "../kv/key-index.ts";
import { answer, call, change, entry, isSameDigest, reply, serviceLimits } from "./calls.ts";
import type { Answer, Call, Change, Cursor, Entry } from "./calls.ts";
import { Draft, holds, storedSizeOf } from "./draft.ts";
import { Feed } from "./feed.ts";
import { cachedAnswer, IdempotencyCache } from "./idempotency-cache.ts";
import { ServiceParticipant, storedParticipant, type ParticipantHost } from "./participant.ts";
import { decodePhase, isInSpan, type Span } from "./phases.ts";

export type KeyQuery =
  | { readonly type: "get"; readonly keys: readonly string[] }
  /** Selects the keys of the span. Without `values`, all values are empty. */
  | ({ readonly type: "range"; readonly limit: number; readonly values: boolean } & Span);

/** A read that one replica answers from its own state. */
export type Query =
  | KeyQuery
  /**
   * Selects the changes after this revision. If some of them were discarded, it begins with the oldest that is kept.
   */
  | { readonly type: "changes"; readonly after: number }
  /** Selects all open attempts at transactions. */
  | { readonly type: "attempts" };

/** The cursor is that of the state that was read. */
export interface Found extends Cursor {
  readonly entries: readonly Entry[];
  /** The first key that was left out because of the limits on entries and bytes. */
  readonly next: string | null;
  readonly changes: readonly Change[];
  /** For a query of keys, these are the prepared transactions that would change its result. It is absent if there are none. */
  readonly attempts?: readonly Ticket[];
}

const snapshot = struct({ entries: list(entry), forgotten: uint, changes: list(change), cached: list(cachedAnswer) });

const empty = new Uint8Array(0);

export class ServiceState {
  /** The store's identity. It is not part of `snapshot`, because the machine keeps it in the reserved key. */
  store = 0;
  /** The number of phases of transactions that were executed. The machine keeps it in the reserved key, too. */
  phases = 0;
  readonly #entries = new Map<string, Entry>();
  #index = new KeyIndex([]);
  #bytes = 0;
  readonly #feed = new Feed();
  #cache = new IdempotencyCache();
  /** The first phase creates this. */
  #participant: ServiceParticipant | null = null;

  get revision(): number {
    return this.#feed.revision;
  }

  /** Applies an encoded call or phase. A call that meets a lock has no effect, and its result is not `ok`. */
  apply(encoded: Uint8Array): KeyResult {
    const phase = decodePhase(encoded);
    if (phase !== null) {
      this.phases++;
      return encodeReply((this.#participant ??= new ServiceParticipant(this.#host)).run(phase));
    }
    if (this.#participant?.blocks(encoded) === true) return encodeReply({ type: "locked", holders: [] });
    return { ok: true, value: this.execute(encoded) };
  }

  /** Executes an encoded `call`, and returns its encoded `reply`. */
  execute(encoded: Uint8Array): Uint8Array {
    return this.#encodeReply(this.#answer(decode(call, encoded)));
  }

  #encodeReply(outcome: Answer): Uint8Array {
    // The identity belongs to the answer's revision, so a retry gets the same reply even if the store was empty at first.
    const store = "revision" in outcome && outcome.revision > 0 ? this.store : 0;
    return encode(reply, { ...outcome, store });
  }

  #earlierAnswer({ idempotency }: Call): Answer | undefined {
    const earlier = idempotency === null ? undefined : this.#cache.of(idempotency.key);
    if (earlier === undefined) return undefined;
    const repeated = { ...decode(answer, earlier.answer), repeated: true };
    return isSameDigest(earlier.digest, idempotency!.digest) ? repeated : { type: "keyReused" };
  }

  #answer(asked: Call): Answer {
    const { idempotency } = asked;
    const earlier = this.#earlierAnswer(asked);
    if (earlier !== undefined) return earlier;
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
    if (query.type === "attempts") return { ...found, attempts: this.#participant?.open ?? [] };
    const page = this.#page(query);
    const attempts = this.#participant?.writing(isReadBy(query, page.next)) ?? [];
    return { ...found, ...page, ...(attempts.length > 0 && { attempts }) };
  }

  #page(query: KeyQuery): Pick<Found, "entries" | "next"> {
    if (query.type === "get") return asManyAsFit(query.keys.map(this.#entryOf), Infinity);
    const { prefix, from, limit, values } = query;
    const entries = this.#index
      .from(from > prefix ? from : prefix, limit + 1)
      .filter((key) => isInSpan(query, key))
      .map((key) => (values ? this.#entryOf(key) : { ...this.#entryOf(key), value: empty }));
    return asManyAsFit(entries, limit);
  }

  /** Summarizes the state for a comparison of replicas. It does not use `snapshot`, so it shows what that omits. */
  digest(): string {
    const entries = this.#index.from("", Infinity).map(this.#entryOf);
    const [changes, cached] = [this.#feed.after(this.#feed.forgotten), this.#cache.all];
    const hash = hashText(Buffer.from(encode(snapshot, { entries, forgotten: 0, changes, cached })).toString("hex"));
    const counts = `${entries.length} keys of ${this.#bytes} bytes, ${changes.length} changes, ${cached.length} cached answers`;
    return `store ${this.store}, revision ${this.revision}, ${counts}, ${(hash >>> 0).toString(16)}`;
  }

  /** Estimates the length of what `snapshot` writes. */
  snapshotBytes(): number {
    let bytes = 0;
    const count = (key: string, length = 0): void => void (bytes += entryBytes + Buffer.byteLength(key) + length);
    for (const { key, value } of this.#entries.values()) count(key, value?.length);
    for (const each of this.#feed.after(this.#feed.forgotten))
      count(each.key, each.type === "delete" ? 0 : each.value.length);
    for (const each of this.#cache.all) count(each.key, each.digest.length + each.answer.length);
    return bytes;
  }

  snapshot(writer: Writer): void {
    const { forgotten } = this.#feed;
    const [entries, changes] = [[...this.#entries.values()], this.#feed.after(forgotten)];
    snapshot.write(writer, { entries, forgotten, changes, cached: this.#cache.all });
    if (this.#participant !== null) storedParticipant.write(writer, this.#participant.stored);
  }

  /** Replaces the state by what `snapshot` wrote, after `phases` was set. Values are copied, so that the snapshot can be freed. */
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
    this.#participant = this.phases === 0 ? null : new ServiceParticipant(this.#host, storedParticipant.read(reader));
  }

  readonly #entryOf = (key: string): Entry => this.#entries.get(key) ?? { key, value: null, revision: 0 };

  readonly #host: ParticipantHost = {
    preview: (asked) => {
      const draft = this.#earlierAnswer(asked) ?? this.#draft(asked);
      return draft instanceof Draft
        ? { answer: this.#done(draft), growth: draft.growth }
        : { answer: draft, growth: 0 };
    },
    run: (asked) => this.#answer(asked),
    remember: (key, given) => this.#cache.add({ key, digest: "", answer: encode(answer, given) }),
    recall: (key) => {
      const cached = this.#cache.of(key);
      return cached && decode(answer, cached.answer);
    },
    encodeReply: (given) => this.#encodeReply(given),
  };

  /** Returns the effects of the call, or the answer that refuses it. */
  #draft({ conditions, steps }: Call): Draft | Answer {
    const unmet = conditions.find((condition) => !holds(condition, this.#entryOf(condition.key), this.store));
    if (unmet !== undefined)
      return { type: "unmet", revision: this.revision, repeated: false, found: this.#entryOf(unmet.key) };
    const draft = new Draft(this.revision, this.#entryOf);
    for (const step of steps) {
      const refusal = draft.take(step);
      if (refusal !== null) return refusal;
    }
    const taken = this.#bytes + (this.#participant?.reserved ?? 0);
    return taken + draft.growth > serviceLimits.store ? { type: "storeFull" } : draft;
  }

  #run(asked: Call): Answer {
    const draft = this.#draft(asked);
    if (!(draft instanceof Draft)) return draft;
    this.#bytes += draft.growth;
    if (this.revision === 0 && draft.changes.length > 0) this.store = asked.store ?? 0;
    for (const each of draft.changes) this.#apply(each);
    return this.#done(draft);
  }

  #done({ results }: Draft): Answer {
    return { type: "done", revision: this.revision, repeated: false, results };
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

/** A page of a listing does not depend on the keys after `next`. */
const isReadBy = (query: KeyQuery, next: string | null): ((key: string) => boolean) => {
  if (query.type === "range") return (key) => isInSpan(query, key) && (next === null || key <= next);
  const keys = new Set(query.keys);
  return (key) => keys.has(key);
};

/** Cuts the entries to the limits of one answer. */
export const asManyAsFit = (entries: readonly Entry[], limit: number): Pick<Found, "entries" | "next"> => {
  let bytes = 0;
  const end = entries.findIndex(({ value }, i) => i === limit || (bytes += value?.length ?? 0) > serviceLimits.values);
  return end < 0 ? { entries, next: null } : { entries: entries.slice(0, end), next: entries[end]!.key };
};
