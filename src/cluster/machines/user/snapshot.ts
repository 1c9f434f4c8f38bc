/** Encodes what a machine's `snapshot` returns. The first byte names the encoding. */
import { excerpt } from "../../../sdk/core/spelling.ts";
import { bytesOf, canonical, messageOf, plain, textOf } from "./calls.ts";

/**
 * Tagged JSON is used only for a state with NaN, an infinity or a bigint. One unchecked command can put these there, and a
 * snapshot that failed would stop every replica. They become strings, and the first letter of each string gives its type.
 */
const [asJson, asBytes, asTaggedJson] = [0, 1, 2];

function tagged(part: unknown, original: unknown, key: string): unknown {
  if (Object.prototype.toString.call(part) === "[object String]") return `s${String(part)}`;
  if (typeof part === "bigint") return `b${part}`;
  if (typeof part === "number" && !Number.isFinite(part)) return `n${part}`;
  try {
    return plain(part, original);
  } catch (error) {
    throw key === "" ? error : new TypeError(`field "${excerpt(key)}": ${messageOf(error)}`);
  }
}

const untagged = (_: string, part: unknown): unknown => {
  if (typeof part !== "string") return part;
  const text = part.slice(1);
  return part.startsWith("s") ? text : part.startsWith("b") ? BigInt(text) : Number(text);
};

const withKind = (kind: number, content: Uint8Array): Uint8Array => {
  const snapshot = new Uint8Array(1 + content.length);
  snapshot[0] = kind;
  snapshot.set(content, 1);
  return snapshot;
};

/** Throws a `TypeError` if the value cannot be stored. */
export const encodeSnapshot = (value: unknown): Uint8Array => {
  if (value === undefined) throw new TypeError("it returned nothing");
  if (value instanceof Uint8Array) return withKind(asBytes, value);
  try {
    return withKind(asJson, bytesOf(canonical(value)));
  } catch {
    return withKind(asTaggedJson, bytesOf(canonical(value, tagged)));
  }
};

export const decodeSnapshot = (snapshot: Uint8Array): unknown =>
  snapshot[0] === asBytes
    ? snapshot.slice(1)
    : JSON.parse(textOf(snapshot.subarray(1)), snapshot[0] === asTaggedJson ? untagged : undefined);
