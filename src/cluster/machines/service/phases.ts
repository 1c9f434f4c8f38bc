/**
 * The phases of a transaction across ranges of the service. Like calls they travel as swaps of the reserved key, so they are
 * ordered with all calls of their range. Their replies are those of sdk/core/transaction-calls.ts. Journals contain phases, so
 * these tables may only grow at their ends.
 */
import { bool, bytes, decode, encode, list, nullable, struct, text, uint, union } from "../../../sdk/core/codec.ts";
import type { Infer } from "../../../sdk/core/codec.ts";
import { ticket } from "../../../sdk/core/transaction-calls.ts";

export const span = struct({ prefix: text, from: text, to: nullable(text) });
/** The keys with `prefix` from `from` up to but excluding `to`. */
export type Span = Infer<typeof span>;

export const isInSpan = ({ prefix, from, to }: Span, key: string): boolean =>
  key.startsWith(prefix) && key >= from && (to === null || key < to);

/**
 * The service has no times, so the number of a commit says what the parts do. Even a transaction without effect commits,
 * because only that proves that it held all its locks at once, so that its votes describe one state.
 */
export const verdicts = {
  apply: 0,
  /** The parts whose conditions have failed remember that under the idempotency key. */
  unmet: 1,
  /** The transaction was answered before, or is refused for a reason that a retry may not meet again. */
  skip: 2,
} as const;

const phase = union({
  /**
   * Locks the keys of `part`, which is an encoded call, and keeps other transactions from writing in `span`. The vote is the
   * reply that the part would get now.
   */
  prepare: { ticket, part: bytes, span: nullable(span) },
  /** Proposes a verdict, or with null to abort. The first proposal in the coordinating range is the decision. */
  decide: { client: uint, attempt: uint, commit: nullable(uint), forget: list(uint) },
  /** Applies the decision, and unlocks. Only the attempt's own gateway gets the part's reply. */
  resolve: { client: uint, attempt: uint, commit: nullable(uint), isOwn: bool },
});
export type Phase = Infer<typeof phase>;

/** A phase begins with this byte, which is not the version of any call. */
const marker = 0x80;

export const encodePhase = (value: Phase): Uint8Array => Buffer.concat([Uint8Array.of(marker), encode(phase, value)]);

/** Returns null for a call. Throws a `DecodeError`. */
export const decodePhase = (encoded: Uint8Array): Phase | null =>
  encoded[0] === marker ? decode(phase, encoded.subarray(1)) : null;
