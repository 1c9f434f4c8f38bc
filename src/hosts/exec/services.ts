/** The services that Maelstrom offers its nodes (doc/services.md there). They never fail, and no scenario cuts them off. */
import { mebibyte } from "../../sdk/core/option.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import { errorCodes, lineOf, Misbehaviour, type Body, type Message } from "./message.ts";

export interface Service {
  /** Returns the body of the reply, without `in_reply_to`. */
  call(caller: string, body: Body): Body;
}

const services: Readonly<Record<string, (random: Random) => Service>> = {
  "lin-kv": (random) => new KeyValueService("linearizable", random),
  "seq-kv": (random) => new KeyValueService("sequential", random),
  "lww-kv": (random) => new KeyValueService("eventual", random),
  "lin-tso": () => {
    let next = 0;
    return {
      call: (_, { type }) =>
        type === "ts" ? { type: "ts_ok", ts: next++ } : failure(errorCodes.notSupported, "allowed: ts"),
    };
  },
};

export const serviceNames = Object.keys(services);

export const createService = (name: string, seed: number): Service => services[name]!(createRandom(seed, name));

/** Returns the reply to a line, and its destination. Throws a `Misbehaviour`. */
export const answer = (service: Service, line: string): { readonly dest: string; readonly reply: string } => {
  try {
    const { src, dest, body } = parseExactly(line) as Message;
    return { dest: src, reply: lineOf(dest, src, { ...service.call(src, body), in_reply_to: body["msg_id"] }) };
  } catch (error) {
    throw error instanceof RangeError ? new Misbehaviour("it is nested too deeply; expected: fewer levels") : error;
  }
};

/** A request may see a state that is this many versions old. */
const lags = { linearizable: 0, sequential: 32, eventual: 8 };

const maxStored = 256 * mebibyte;
/** A key takes about this much memory besides its text. */
const keyOverhead = 100;

const rawJson = JSON as unknown as { rawJSON(text: string): object; isRawJSON(value: unknown): boolean };

/** Keeps the digits of integers beyond 2^53, such as timestamps in nanoseconds. */
const parseExactly = (text: string): unknown =>
  /\d{16}/.test(text)
    ? JSON.parse(text, (_, value: unknown, { source = "" }: { source?: string } = {}) =>
        /^-?\d{16,}$/.test(source) ? rawJson.rawJSON(source) : value,
      )
    : JSON.parse(text);

/** Equal JSON values have the same text, whatever the order of their fields. */
const canonical = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) =>
    typeof part === "object" && part !== null && !Array.isArray(part) && !rawJson.isRawJSON(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );

const failure = (code: number, text: string): Body => ({ type: "error", code, text });

/**
 * A sequential store serves stale reads, but no caller goes back in time. An eventual one acts like replicas that gossip: a caller
 * may miss its own write, and a `cas` may compare with a stale value and then overwrite a newer one.
 */
class KeyValueService implements Service {
  readonly #values = new Map<string, string>();
  #stored = 0;
  readonly #lag: number;
  readonly #isEventual: boolean;
  readonly #random: Random;
  /** The latest changes, each with the value that it replaced. */
  readonly #changes: { readonly key: string; readonly before: string | undefined }[] = [];
  #version = 0;
  /** The latest version that each caller has seen. */
  readonly #seen = new Map<string, number>();

  constructor(consistency: keyof typeof lags, random: Random) {
    this.#lag = lags[consistency];
    this.#isEventual = consistency === "eventual";
    this.#random = random;
  }

  call(caller: string, body: Body): Body {
    const { type } = body;
    const needed =
      type === "read" ? ["key"] : type === "write" ? ["key", "value"] : type === "cas" ? ["key", "from", "to"] : null;
    if (needed === null) return failure(errorCodes.notSupported, "allowed: read, write, cas");
    if (needed.some((field) => body[field] === undefined))
      return failure(errorCodes.malformed, `expected: ${needed.join(", ")}`);
    const key = canonical(body["key"]);
    const found = this.#view(caller, key, type === "read");
    const isCreated = type === "write" || (type === "cas" && body["create_if_not_exists"] === true);
    if (found === undefined && !isCreated) return failure(errorCodes.absent, "key does not exist");
    if (type === "read") return { type: "read_ok", value: parseExactly(found!) };
    if (type === "cas" && found !== undefined && found !== canonical(body["from"]))
      return failure(errorCodes.mismatch, `current value ${found} is not ${canonical(body["from"])}`);
    const [before, value] = [this.#values.get(key), canonical(body[type === "cas" ? "to" : "value"])];
    this.#stored += value.length + (before === undefined ? key.length + keyOverhead : -before.length);
    if (this.#stored > maxStored)
      throw new Misbehaviour(`a flood has stored ${maxStored / mebibyte} MiB there; expected: less than that`);
    this.#addVersion(key);
    this.#values.set(key, value);
    this.#seen.set(caller, this.#version);
    return { type: type === "cas" ? "cas_ok" : "write_ok" };
  }

  /** Returns the key's value in any version that the caller may see, so a node that needs more is found out. */
  #view(caller: string, key: string, isRead: boolean): string | undefined {
    // Each request counts as a round of gossip, so that the store converges when writes stop.
    if (this.#isEventual) this.#addVersion(key);
    const oldest = this.#isEventual ? 0 : isRead ? (this.#seen.get(caller) ?? 0) : this.#version;
    const lag = this.#random.below(1 + Math.min(this.#changes.length, this.#version - oldest));
    this.#seen.set(caller, this.#version - lag);
    const undone = this.#changes.slice(this.#changes.length - lag).find((change) => change.key === key);
    return undone === undefined ? this.#values.get(key) : undone.before;
  }

  #addVersion(key: string): void {
    if (this.#changes.push({ key, before: this.#values.get(key) }) > this.#lag) this.#changes.shift();
    this.#version++;
  }
}
