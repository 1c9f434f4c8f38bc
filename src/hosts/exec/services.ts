/** The key-value stores that Maelstrom offers its nodes (doc/services.md there). They never fail, and no scenario cuts them off. */
import { mebibyte } from "../../sdk/core/option.ts";
import type { Random } from "../../sdk/core/random.ts";
import { errorCodes, lineOf, Misbehaviour, type Body, type Message } from "./message.ts";

/** For each service, how many changes a read may lag behind. */
export const serviceLags: Readonly<Record<string, number>> = { "lin-kv": 0, "seq-kv": 32 };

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

export class KeyValueService {
  readonly #values = new Map<string, string>();
  #stored = 0;
  readonly #lag: number;
  readonly #random: Random;
  /** The latest changes, each with the value that it replaced. */
  readonly #changes: { readonly key: string; readonly before: string | undefined }[] = [];
  #version = 0;
  /** The latest version that each caller has seen. */
  readonly #seen = new Map<string, number>();

  constructor(lag: number, random: Random) {
    this.#lag = lag;
    this.#random = random;
  }

  /** Returns the reply to a line, and its destination. Throws a `Misbehaviour`. */
  answer(line: string): { readonly dest: string; readonly reply: string } {
    try {
      const { src, dest, body } = parseExactly(line) as Message;
      return { dest: src, reply: lineOf(dest, src, { ...this.call(src, body), in_reply_to: body["msg_id"] }) };
    } catch (error) {
      throw error instanceof RangeError ? new Misbehaviour("it is nested too deeply; expected: fewer levels") : error;
    }
  }

  /** Returns the body of the reply, without `in_reply_to`. */
  call(caller: string, body: Body): Body {
    const { type } = body;
    const needed =
      type === "read" ? ["key"] : type === "write" ? ["key", "value"] : type === "cas" ? ["key", "from", "to"] : null;
    if (needed === null) return failure(errorCodes.notSupported, "allowed: read, write, cas");
    if (needed.some((field) => body[field] === undefined))
      return failure(errorCodes.malformed, `expected: ${needed.join(", ")}`);
    const key = canonical(body["key"]);
    if (type === "read") return this.#read(caller, key);
    const before = this.#values.get(key);
    this.#seen.set(caller, this.#version);
    if (type === "cas" && before === undefined && body["create_if_not_exists"] !== true)
      return failure(errorCodes.absent, "key does not exist");
    if (type === "cas" && before !== undefined && before !== canonical(body["from"]))
      return failure(errorCodes.mismatch, `current value ${before} is not ${canonical(body["from"])}`);
    const value = canonical(body[type === "cas" ? "to" : "value"]);
    this.#stored += value.length + (before === undefined ? key.length + keyOverhead : -before.length);
    if (this.#stored > maxStored)
      throw new Misbehaviour(`a flood has stored ${maxStored / mebibyte} MiB there; expected: less than that`);
    this.#values.set(key, value);
    if (this.#changes.push({ key, before }) > this.#lag) this.#changes.shift();
    this.#seen.set(caller, ++this.#version);
    return { type: type === "cas" ? "cas_ok" : "write_ok" };
  }

  /** A read returns any recent version that is not older than its caller's last one, so a node that needs more is found out. */
  #read(caller: string, key: string): Body {
    const lag = this.#random.below(1 + Math.min(this.#changes.length, this.#version - (this.#seen.get(caller) ?? 0)));
    this.#seen.set(caller, this.#version - lag);
    const undone = this.#changes.slice(this.#changes.length - lag).find((change) => change.key === key);
    const value = undone === undefined ? this.#values.get(key) : undone.before;
    return value === undefined
      ? failure(errorCodes.absent, "key does not exist")
      : { type: "read_ok", value: parseExactly(value) };
  }
}
