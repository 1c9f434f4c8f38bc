/**
 * The calls that clients of `paxbench serve` make to the replicas, their answers and their encodings. A call travels as
 * a `swap` of one reserved key, so every protocol orders all calls without knowing about them. Journals contain calls
 * and snapshots contain answers, so these tables may only grow at their ends. Any other change needs a new
 * `callVersion` or a new snapshot format.
 */
import { DecodeError } from "../../../sdk/core/bytes.ts";
import {
  bool,
  bytes,
  decode,
  encode,
  list,
  nullable,
  struct,
  text,
  uint,
  union,
  type Codec,
  type Infer,
} from "../../../sdk/core/codec.ts";
import { mebibyte } from "../../../sdk/core/option.ts";

export const serviceKey = "\0service";

/** These limits affect the outcome of calls, so a journal replays correctly only under the same ones. */
export const serviceLimits = {
  /** The size of one value or message, in bytes. */
  value: mebibyte / 2,
  /** The total size of the values that one call writes, and of those in one answer. */
  values: 2 * mebibyte,
  /** The total size of all keys and values, with `overhead` for each entry. */
  store: 256 * mebibyte,
  /** The number of changes kept for subscribers and of answers kept for retries, and the total size of each kind. */
  kept: 100_000,
  keptBytes: 32 * mebibyte,
} as const;

/** The approximate memory overhead of an entry, in bytes. */
export const overhead = 200;

/**
 * A cursor is a revision together with the identity of its store. A store gets its identity with its first change, so
 * `store` is 0 before that, and stays 0 if that call proposed none.
 */
const cursor = struct({ revision: uint, store: uint });
export type Cursor = Infer<typeof cursor>;

/** Returns whether the cursor belongs to another store. A cursor without an identity fits every store. */
export const isForeign = (given: Cursor, store: number): boolean => given.store !== 0 && given.store !== store;

export const matches = (given: Cursor, current: Cursor): boolean =>
  given.revision === current.revision && !isForeign(given, current.store);

const condition = union({
  /** A null value means that the key must be absent. */
  value: { key: text, value: nullable(bytes) },
  /** The revision is that of the key's last write, or 0 if the key must be absent. */
  revision: { key: text, revision: uint },
  present: { key: text },
  /** The key must be present, and its last write must be one of these. */
  oneOf: { key: text, cursors: list(cursor) },
  /** This is the negation of `oneOf`. */
  noneOf: { key: text, cursors: list(cursor) },
});
export type Condition = Infer<typeof condition>;

const step = union({
  get: { key: text },
  put: { key: text, value: bytes },
  delete: { key: text },
  append: { key: text, value: bytes },
  swap: { key: text, value: bytes },
  /** `by` is an integer in decimal digits, like the stored value. */
  increment: { key: text, by: text },
  /** `key` names a topic. */
  publish: { key: text, value: bytes },
});
export type Step = Infer<typeof step>;

/** A call of version 1. The digests of idempotency keys are taken of this encoding, too. */
export const unversionedCall = struct({
  /** This has the client's idempotency key and a digest of the rest of the call. */
  idempotency: nullable(struct({ key: text, digest: text })),
  conditions: list(condition),
  steps: list(step),
});
/** If all conditions hold, the steps take effect atomically and in order. */
export type Call = Infer<typeof unversionedCall> & {
  /** The store takes this identity if the call makes its first change. Replicas cannot draw one themselves. */
  readonly store?: number;
};

/**
 * The first byte of a call. Version 1 has none: it begins with 0 or 1, which says whether `idempotency` follows. Version
 * 3 adds `store`, and a call without it is still written as version 2.
 */
const callVersion = 3;

export const call: Codec<Call> = {
  write(writer, value) {
    writer.byte(value.store === undefined ? 2 : callVersion);
    if (value.store !== undefined) writer.uint(value.store);
    unversionedCall.write(writer, value);
  },
  read(reader) {
    const first = reader.byte();
    if (first > callVersion) throw new DecodeError(`a service call of version ${first}: known are 1 to ${callVersion}`);
    if (first < 2) reader.position--;
    return { ...(first > 2 && { store: reader.uint() }), ...unversionedCall.read(reader) };
  },
  sample: (random) => ({ store: uint.sample(random), ...unversionedCall.sample(random) }),
};

/**
 * The digest of an idempotency key is `VERSION:HASH`, or `HASH` alone in version 1 as it was first written. Replicas
 * remember digests across upgrades, so a call with a new version must also carry the older ones that they may hold.
 */
export const isSameDigest = (a: string, b: string): boolean => versioned(a) === versioned(b);

const versioned = (digest: string): string => (digest.includes(":") ? digest : `1:${digest}`);

/** An absent key has no value, and revision 0. */
export const entry = struct({ key: text, value: nullable(bytes), revision: uint });
export type Entry = Infer<typeof entry>;

/**
 * `revision` is the store's revision after the call. `repeated` is true if the answer comes from the idempotency cache.
 */
export const answer = union({
  /**
   * Each step has a result with the revision that it created or found. The value is that of a `get`, the one before a
   * `swap`, or the one after an `increment`.
   */
  done: { revision: uint, repeated: bool, results: list(entry) },
  unmet: { revision: uint, repeated: bool, found: entry },
  valueTooLarge: { key: text },
  callTooLarge: {},
  notANumber: { key: text },
  storeFull: {},
  /** The idempotency key was used for a different call. */
  keyReused: {},
});
export type Answer = Infer<typeof answer>;

/**
 * The result of the swap that carries a call. It ends with the store's identity unless that is 0, so the bytes of a store
 * without one are those of earlier versions.
 */
export const reply: Codec<Answer & { readonly store: number }> = {
  write(writer, value) {
    answer.write(writer, value);
    if (value.store !== 0) writer.uint(value.store);
  },
  read: (reader) => ({ ...answer.read(reader), store: reader.done ? 0 : reader.uint() }),
  sample: (random) => ({ ...answer.sample(random), store: uint.sample(random) }),
};
export type Reply = Infer<typeof reply>;

/** A prepare takes no revision, so a read also needs the number of phases (phases.ts) to tell whether a replica lags. */
export type Latest = Cursor & { readonly phases?: number };

/** Zeros at the end are left out, so a store without identity or transactions has the bytes of earlier versions. */
const storedLatest: Codec<Latest> = {
  write(writer, { revision, store, phases = 0 }) {
    writer.uint(revision);
    if (store !== 0 || phases !== 0) writer.uint(store);
    if (phases !== 0) writer.uint(phases);
  },
  read: (reader) => ({
    revision: reader.uint(),
    store: reader.done ? 0 : reader.uint(),
    ...(!reader.done && { phases: reader.uint() }),
  }),
  sample: (random) => cursor.sample(random),
};

/** The reserved key holds the store's latest cursor. It is absent before the first call. */
export const encodeLatest = (latest: Latest): Uint8Array => encode(storedLatest, latest);
export const decodeLatest = (value: Uint8Array | null): Latest =>
  value === null ? { revision: 0, store: 0 } : decode(storedLatest, value);

/** Each change has a revision of its own. The first is 1. */
export const change = union({
  put: { revision: uint, key: text, value: bytes },
  delete: { revision: uint, key: text },
  message: { revision: uint, key: text, value: bytes },
});
export type Change = Infer<typeof change>;
