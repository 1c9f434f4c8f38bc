/**
 * Limits the memory of large request and response bodies, because slow clients decide how long these stay in memory.
 */
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { Entry } from "../../../cluster/machines/service/calls.ts";
import { messageTimeout } from "../port-limits.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";

/** Bodies up to this size are not counted, because the limit on connections already bounds them. */
const uncountedBytes = 2 ** 14;
const maxBytes = 64 * mebibyte;
/** These are close codes of a WebSocket. */
const [policyViolation, tryAgainLater] = [1008, 1013];
/** A client's ping or pong has this many bytes before its data. */
const controlHeaderBytes = 6;
/** A message takes about this many bytes besides its own. */
const bytesPerMessage = 200;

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

  /**
   * Counts the bytes that arrive on a WebSocket's connection, and closes it if they do not fit or a large message takes too long.
   * Returns the function to call when all messages so far have been handled.
   */
  meter(socket: WebSocket, connection: Duplex): () => void {
    let [arrived, counted] = [0, 0];
    let hasMessages = false;
    let timer: NodeJS.Timeout | undefined;
    const release = (): void => {
      clearTimeout(timer);
      this.#used -= counted;
      arrived = counted = 0;
      hasMessages = false;
    };
    // Whole messages are published even if their client has left.
    const releaseUnfinished = (): void => (hasMessages ? clearTimeout(timer) : release());
    const refuse = (code: number, reason: string): void => {
      // The closing handshake reads on, so the rest of the message must not reach the library.
      connection.removeAllListeners("data");
      socket.removeAllListeners("message");
      releaseUnfinished();
      socket.close(code, reason);
      connection.end(() => socket.terminate());
    };
    const timeOut = (): void => refuse(policyViolation, `a message must arrive within ${messageTimeout / 1000} s`);
    const count = (bytes: number): void => {
      arrived += bytes;
      if (arrived <= uncountedBytes) return;
      if (counted === 0 && !hasMessages) timer = setTimeout(timeOut, messageTimeout);
      this.#used += arrived - counted;
      counted = arrived;
      if (this.#used > maxBytes) refuse(tryAgainLater, "too many messages are in transit; try again later");
    };
    connection.prependListener("data", ({ length }: Buffer) => count(length));
    for (const event of ["ping", "pong"])
      socket.on(event, ({ length }: Buffer) => (arrived -= controlHeaderBytes + length) <= 0 && releaseUnfinished());
    socket.on("close", releaseUnfinished).on("message", () => {
      hasMessages = true;
      clearTimeout(timer);
      count(bytesPerMessage);
    });
    return release;
  }
}
