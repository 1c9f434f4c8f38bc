/**
 * How a machine's commands and results travel. A command is a `txn` whose operations only name its keys, so protocols and checkers
 * treat it like any other. Its `call` is the JSON text of [time, seed, command]. All texts are ASCII, because histories store bytes.
 */
import type { KeyOperation, Operation } from "../../../sdk/core/operation.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import type { Machine } from "./index.ts";

export const machineLimits = {
  commandBytes: mebibyte,
  depth: 100,
  resultBytes: 8 * mebibyte,
  keys: 1000,
  keyLength: 1000,
};

export type Call = readonly [now: number, seed: number, command: unknown];

/** `unexpected` is set unless the machine has thrown a `CommandError`. */
export type Outcome = { readonly result: unknown } | { readonly error: string; readonly unexpected?: true };

/** `versions` counts the writes of each of the command's keys so far, which tells the checker the order of commands. */
export type Reply = readonly [versions: readonly number[], outcome: Outcome];

export interface Footprint {
  readonly writes: readonly string[];
  /** These are not among the writes. */
  readonly reads: readonly string[];
}

/** This matches the message of `canonical` about a value that JSON would lose. */
export const notJson = /^(?:a [A-Z]\w*|NaN|-?Infinity) is not JSON$/;

/** `part` is what `toJSON` has made of the field's `original` value. */
export function plain(part: unknown, original: unknown): unknown {
  // Vega-Lite gives all sets a `toJSON`, which has run by now. A result must not depend on whether the process has loaded it.
  const kind = original instanceof Set ? "Set" : Object.prototype.toString.call(part).slice(8, -1);
  if (kind === "Object") return Object.fromEntries(Object.entries(part as object).sort(([a], [b]) => (a < b ? -1 : 1)));
  if (kind === "Number" ? Number.isFinite(part) : ["String", "Array", "Boolean", "Null", "Undefined"].includes(kind))
    return part;
  throw new TypeError(`${kind === "Number" ? String(part) : `a ${kind}`} is not JSON`);
}

/** Returns JSON with sorted fields. Throws a `TypeError` for a part that JSON would silently lose. */
export const canonical = (
  value: unknown,
  convert: (part: unknown, original: unknown, key: string) => unknown = plain,
): string =>
  JSON.stringify(value ?? null, function (this: Readonly<Record<string, unknown>>, key, part: unknown) {
    return convert(part, this[key], key);
  }).replaceAll(/[\u007f-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
export const bytesOf = (text: string): Uint8Array => encoder.encode(text);
export const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);

export const messageOf = (error: unknown): string =>
  excerpt(error instanceof Error ? error.message : String(error), 1000);

const isKey = (key: unknown): boolean =>
  typeof key === "string" && key.length <= machineLimits.keyLength && !key.startsWith("\0") && key.isWellFormed();

/** Throws what the machine throws, or a `TypeError`. */
export const footprintOf = (machine: Machine, command: unknown): Footprint => {
  const { reads = [], writes = [] } = machine.keys(command) ?? {};
  const all: unknown[] = Array.isArray(reads) && Array.isArray(writes) ? [...reads, ...writes] : [];
  if (all.length === 0 || all.length > machineLimits.keys || !all.every(isKey))
    throw new TypeError(
      `its keys are ${excerpt(JSON.stringify({ reads, writes }), 100)}; allowed: lists of together 1 to ${machineLimits.keys} strings of at most ${machineLimits.keyLength} characters, which do not begin with NUL`,
    );
  const written = new Set(writes);
  return { writes: [...written], reads: [...new Set(reads)].filter((key) => !written.has(key)) };
};

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === "object" &&
  value !== null &&
  (levels === 0 || Object.values(value).some((part) => isDeeper(part, levels - 1)));

/** Throws if the command is not valid. */
export const operationOf = (machine: Machine, [now, seed, command]: Call): Operation => {
  // A state that keeps part of such a command would overflow the stack in a snapshot, at every replica.
  if (isDeeper(command, machineLimits.depth))
    throw new RangeError(`it is nested too deeply; allowed: ${machineLimits.depth} levels`);
  const text = canonical(command);
  if (text.length > machineLimits.commandBytes)
    throw new RangeError(`it has ${text.length} bytes as ASCII JSON; allowed: ${machineLimits.commandBytes}`);
  // `keys` must see the command as `apply` will.
  const { writes, reads } = footprintOf(machine, JSON.parse(text));
  const operations = [
    ...writes.map((key): KeyOperation => ({ type: "delete", key })),
    ...reads.map((key): KeyOperation => ({ type: "get", key })),
  ];
  return { type: "txn", operations, call: bytesOf(`[${now},${seed},${text}]`) };
};

/** Returns null for anything else, which a traitor may send. */
export const replyIn = (text: string): Reply | null => {
  try {
    const [versions, outcome] = JSON.parse(text) as Reply;
    return versions.every(Number.isInteger) && ("result" in outcome || "error" in outcome) ? [versions, outcome] : null;
  } catch {
    return null;
  }
};

/** Shortens a call to its command, for a message. */
export const commandText = (call: string): string => excerpt(call.replace(/^\[[^,]*,[^,]*,/, "").slice(0, -1), 160);
