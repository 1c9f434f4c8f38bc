/**
 * Lets the sessions of gateways expire, because gateways come and go while their cluster runs (D. Ongaro, thesis, §6.3).
 *
 * A shard counts generations, and the high bits of a gateway's sequence number name the one in which its request began. The
 * shard forgets the requests of old generations, and from then on refuses them. So a late copy never takes effect twice.
 * Only a renewal ends a generation. It is ordered with all other commands, so all replicas forget the same requests.
 */
import type { Reader, Writer } from "../../sdk/core/bytes.ts";
import { decode, encode, nullable, struct, uint, type Infer } from "../../sdk/core/codec.ts";
import {
  done,
  isSwapNext,
  readOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
} from "../../sdk/core/operation.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import { firstGatewayClient, firstOperator } from "../../sdk/core/ranges.ts";
import type { LatestRequest, Sessions } from "./sessions.ts";

/** These limits affect the outcome of requests, so a journal replays correctly only under the same ones. */
export const keptGenerations = 6;
const maxReplyBytes = 64 * mebibyte;

/** A session that needs more numbers within one generation takes those of the next, and is only kept longer. */
export const firstSequenceOf = (generation: number): number => generation * 2 ** 24;

const sessionsKey = "\0sessions";

/**
 * `time` is the gateway's time of day, counted in generations. A later time than the generation's own ends it, so even
 * gateways that live for a moment make progress. So does a gateway that has `seen` it for its whole length, whatever the clocks say.
 */
const renewal = struct({ time: uint, seen: nullable(uint) });
type Renewal = Infer<typeof renewal>;

/** The request must be `exclusive`. Its result is the current generation. */
export const renewalOf = (call: Renewal): Operation => ({
  type: "swap",
  key: sessionsKey,
  value: encode(renewal, call),
});

export const isRenewal = (operation: Operation): boolean =>
  operation.type === "swap" && operation.key === sessionsKey && operation.value.length > 0;

/** This has no effect, except that its result replaces the one that its session keeps. */
export const release: Operation = { type: "swap", key: sessionsKey, value: new Uint8Array(0) };

/** Returns the shard's generation if the result says that its request has expired, and otherwise null. */
export const expiryIn = (result: OperationResult): number | null =>
  "results" in result && !result.ok && result.results.length > 0 ? generationIn(result.results[0]!) : null;

export const generationIn = ({ value }: KeyResult): number => decode(uint, value!);

export const valueBytesOf = (result: OperationResult): number => ("value" in result ? (result.value?.length ?? 0) : 0);

export class Generations {
  readonly #sessions: Sessions;
  readonly #firstClient: number;
  readonly #endOfClients: number;
  #current = 0;
  /** The time of the renewal that began the current generation. */
  #time = 0;

  /** A shard's clients are numbered without their range, of which the cluster has `ranges`. */
  constructor(sessions: Sessions, ranges: number) {
    this.#sessions = sessions;
    this.#firstClient = firstGatewayClient / ranges;
    this.#endOfClients = firstOperator / ranges;
  }

  isGateway(client: number): boolean {
    return client >= this.#firstClient && client < this.#endOfClients;
  }

  /** Returns the latest request of each of the gateways' sessions. */
  latest(): LatestRequest[] {
    return this.#sessions.latestOfSparse().filter(({ client }) => this.isGateway(client));
  }

  /** Such a request may have taken effect, but never will from now on. */
  hasExpired(client: number, sequence: number): boolean {
    return this.isGateway(client) && sequence < this.#firstKept;
  }

  /** The reply to an expired request. No operation has this result, because a transaction that fails has no results. */
  get expiry(): OperationResult {
    return { ok: false, results: [{ ok: true, value: encode(uint, this.#current) }] };
  }

  /** Applies a renewal or a release. For any other operation it returns null, and does not move the reader. */
  apply(reader: Reader): KeyResult | null {
    if (!isSwapNext(reader)) return null;
    const start = reader.position;
    const { key, value } = readOperation(reader) as Operation & { readonly key: string; readonly value: Uint8Array };
    if (key === sessionsKey) return value.length === 0 ? done : this.#renew(decode(renewal, value));
    reader.position = start;
    return null;
  }

  /** This ends a snapshot. It is empty before the first renewal, so the ranges in older journals keep their checksums. */
  write(writer: Writer): void {
    if (this.#current === 0) return;
    writer.uint(this.#current);
    writer.uint(this.#time);
  }

  /** The sessions must have been installed. Those that the snapshot has left out because they have expired go too. */
  install(reader: Reader): void {
    [this.#current, this.#time] = reader.done ? [0, 0] : [reader.uint(), reader.uint()];
    this.#forgetExpired();
  }

  get #firstKept(): number {
    return firstSequenceOf(this.#current + 1 - keptGenerations);
  }

  #renew({ time, seen }: Renewal): KeyResult {
    if (time > this.#time || seen === this.#current) {
      this.#current++;
      this.#time = time;
      this.#forgetExpired();
    }
    this.#dropOldestReplies();
    return { ok: true, value: encode(uint, this.#current) };
  }

  #forgetExpired(): void {
    for (const { client } of this.latest()) this.#sessions.forgetBefore(client, this.#firstKept);
  }

  /** Each gateway begins with a renewal, so those that crash in quick succession cannot pile up their replies. */
  #dropOldestReplies(): void {
    const { expiry } = this;
    let bytes = 0;
    for (const { client, result } of this.latest().sort((a, b) => b.sequence - a.sequence || a.client - b.client)) {
      if (bytes >= maxReplyBytes) this.#sessions.replaceResult(client, expiry);
      bytes += valueBytesOf(result);
    }
  }
}
