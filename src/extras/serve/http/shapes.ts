/** The representation of keys, values and revisions in JSON and in URLs. */
import { isUtf8 } from "node:buffer";
import { z } from "zod";
import { excerpt, parseWhole } from "../../../sdk/core/spelling.ts";
import { serviceLimits, type Cursor, type Entry } from "../../../cluster/machines/service/calls.ts";
import { parseCursor, parsePosition, type Position } from "../gateway/cursor.ts";
import { Refusal } from "../refusal.ts";

/** The limit for a key or a topic's name, in bytes. */
export const longestKey = 1024;

/** Throws a `Refusal`. */
export const keyOf = (key: string): string => {
  const length = Buffer.byteLength(key);
  if (length > longestKey) throw new Refusal("too-large", `a key of ${length} bytes; allowed: at most ${longestKey}`);
  if (length === 0 || !key.isWellFormed()) throw new Refusal("bad-request", "key: allowed: a text that is not empty");
  return key;
};

export const valueTooLarge = (key: string): Refusal =>
  new Refusal("too-large", `${excerpt(key)}: a value has at most ${serviceLimits.value} bytes; split it over keys`);

/**
 * A key in a JSON body. `z.string()` would let `shaped` convert a number, so that 1.10 and 1.1 would be the same key.
 */
export const keyField = z
  .custom<string>((given) => typeof given === "string", "allowed: a text in quotes")
  .meta({ type: "string" });

/** A cursor in a URL or a header. A plain revision may be spelled like any other number. */
export const cursor = z.string().transform((text, context): Cursor | Position => {
  const plain = /\.\d*[1-9]/.test(text) ? undefined : parseWhole(text);
  const bare = text.replace(/^"(.*)"$/, "$1");
  const parsed = plain === undefined ? (parseCursor(bare) ?? parsePosition(bare)) : { revision: plain, store: 0 };
  if (parsed !== undefined) return parsed;
  context.addIssue({ code: "custom", message: "allowed: a revision, an event's id, or a Paxbench-Cursor header" });
  return z.NEVER;
});

export const revision = z.number().int().min(0);
export const replica = z.number().int().min(0).optional().describe("The replica to try first.");

/** A value in JSON is a text, or any bytes in base64. */
export const value = z.union([z.string(), z.strictObject({ base64: z.base64() })], {
  error: 'allowed: a text, or { "base64": … }',
});
export type Value = z.infer<typeof value>;

/** Throws a `Refusal`. */
export const bytesOf = (given: Value): Uint8Array => {
  if (typeof given !== "string") return Buffer.from(given.base64, "base64");
  if (given.isWellFormed()) return Buffer.from(given);
  throw new Refusal("bad-request", 'value: has half a surrogate pair; send valid Unicode, or { "base64": … }');
};

export const valueOf = (bytes: Uint8Array | null): Value | null => {
  if (bytes === null) return null;
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return isUtf8(buffer) ? buffer.toString() : { base64: buffer.toString("base64") };
};

export const entry = z.object({
  key: z.string(),
  value: value.nullable().describe("This is null if the key is absent."),
  revision: revision.describe("The revision of the key's last write, or 0 if the key is absent."),
});

export const entryOf = ({ key, value: bytes, revision: written }: Entry): z.infer<typeof entry> => ({
  key,
  value: valueOf(bytes),
  revision: written,
});
