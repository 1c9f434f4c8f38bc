/** Names the field that keeps a protocol's message or record from being encoded. The search starts only after a failure. */
import { Writer } from "./bytes.ts";
import { shapeOf, type Codec } from "./codec.ts";
import { excerpt } from "./spelling.ts";

export const writeMessage = <T>(codec: Codec<T>, writer: Writer, message: T): void => {
  try {
    codec.write(writer, message);
  } catch (error) {
    throw explained(error, "send the message", codec, message);
  }
};

/** This repeats `writeMessage` so that each call of `write` has one target, which V8 can inline. */
export const writeRecord = <T>(codec: Codec<T>, writer: Writer, record: T): void => {
  try {
    codec.write(writer, record);
  } catch (error) {
    throw explained(error, "persist the record", codec, record);
  }
};

const explained = (cause: unknown, action: string, codec: Codec<unknown>, value: unknown): unknown => {
  const fault = faultIn(codec, value, "");
  if (fault === null) return cause;
  const { type } = Object(value) as { type?: unknown };
  return new TypeError(`cannot ${action}${typeof type === "string" ? ` "${type}"` : ""}: ${fault}`, { cause });
};

/** Describes the innermost part of `value` that cannot be encoded, or returns null if all can. */
const faultIn = (codec: Codec<unknown>, value: unknown, path: string): string | null => {
  try {
    codec.write(new Writer(), value);
    return null;
  } catch (error) {
    const subject = path === "" ? "it" : `its field ${path.replace(/^\./, "")}`;
    if (value === undefined) return `${subject} is missing or undefined`;
    const shape = shapeOf(codec);
    if (shape === undefined) return `${subject} made its codec throw ${String(error)}`;
    for (const [step, inner, part] of shape.partsOf?.(value) ?? []) {
      const fault = faultIn(inner, part, path + step);
      if (fault !== null) return fault;
    }
    return subject + mustBe(shape.expected, value);
  }
};

/** Returns the rest of a sentence that begins with the name of a field or an argument. */
export const mustBe = (expected: string, value: unknown): string =>
  ` must be ${expected}, but is ${value === undefined ? "missing" : valueText(value)}`;

const valueText = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(excerpt(value));
  if (typeof value === "bigint" || typeof value === "function") return `a ${typeof value}`;
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return "an array";
  if (Symbol.toStringTag in value) return `a ${String(value[Symbol.toStringTag])}`;
  return "type" in value ? `of type ${valueText(value.type)}` : `{ ${excerpt(Object.keys(value).join(", "))} }`;
};
