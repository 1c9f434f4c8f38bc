/**
 * Limits the memory of large request and response bodies, because slow clients decide how long these stay in memory.
 */
import { mebibyte } from "../../../sdk/core/option.ts";
import type { Entry } from "../../../cluster/machines/service/calls.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";

/** Bodies up to this size are not counted, because the limit on connections already bounds them. */
const uncountedBytes = 2 ** 14;
const maxBytes = 64 * mebibyte;

/** Estimates the size of the entries in JSON, where a control character takes six bytes. */
export const bytesIn = (entries: readonly Entry[]): number => {
  let bytes = 0;
  for (const { key, value } of entries) {
    bytes += key.length;
    if (value !== null) for (let at = 0; at < value.length; at++) bytes += value[at]! < 0x20 ? 6 : 1;
  }
  return bytes;
};

export class BodyBudget {
  #used = 0;

  /** Reserves `bytes` until the response has been sent. Throws a `Refusal`. */
  take({ env: { outgoing } }: Context, bytes: number, hasTakenEffect = false): void {
    if (bytes <= uncountedBytes || outgoing === undefined || outgoing.destroyed) return;
    if (this.#used + bytes > maxBytes) {
      const why = "too many large bodies are in transit";
      throw hasTakenEffect
        ? new Refusal("outcome-unknown", `${why} to answer this; with an Idempotency-Key it is safe to repeat`)
        : new Refusal("unavailable", `${why}, and this request was not accepted; try again later`);
    }
    this.#used += bytes;
    outgoing.once("close", () => (this.#used -= bytes));
  }
}
