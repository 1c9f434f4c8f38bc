/** Formats messages, records and operations for traces. */
import { proposerOf, roundOf, type Ballot } from "../core/ballot.ts";
import { Reader } from "../core/bytes.ts";
import { decode } from "../core/codec.ts";
import { commandName, noop, type Command } from "../core/command.ts";
import type { Operation, OperationResult } from "../core/operation.ts";
import type { Tagged } from "../core/protocol.ts";
import { readRequest } from "../core/request.ts";
import { moveCall, moveKey, moveReply } from "../engine/move-calls.ts";
import type { RangeMap } from "../group/range-map.ts";
import { serviceKey } from "../machines/service/calls.ts";

const decoder = new TextDecoder("latin1");
/** Values are cut off after this many bytes. */
const shown = 24;

const valueText = (value: Uint8Array | null): string => {
  if (value === null) return "absent";
  const text = decoder.decode(value.subarray(0, shown)).replaceAll(/[^ -~]/g, "·");
  return value.length > shown ? `${text}… (${value.length} bytes)` : text;
};

/** Returns text such as `put k1=17`, `cas k1: 17→18`, `scan k1…, 3` or `txn(get k1; put k2=5)`. */
export const operationText = (operation: Operation): string => {
  if (operation.type !== "txn" && operation.key === serviceKey)
    return operation.type === "get" ? "get service revision" : "service call";
  if (operation.type === "swap" && operation.key === moveKey) {
    const { type, range, epoch } = decode(moveCall, operation.value);
    return `${type} range ${range}, move ${epoch}`;
  }
  switch (operation.type) {
    case "txn":
      return `txn(${operation.operations.map(operationText).join("; ")})`;
    case "scan":
      return `scan ${operation.key}…, ${operation.limit}`;
    case "cas":
      return `cas ${operation.key}: ${valueText(operation.expected)}→${valueText(operation.value)}`;
    case "get":
    case "delete":
      return `${operation.type} ${operation.key}`;
    default:
      return `${operation.type} ${operation.key}=${valueText(operation.value)}`;
  }
};

/** Returns the value that was read, or the outcome of a write. A null `result` is a rejection. */
export const resultText = (operation: Operation, result: OperationResult | null): string => {
  if (result === null) return "rejected";
  if ("moved" in result) return "the range has moved";
  if ("entries" in result)
    return `→ ${result.entries.map(({ key, value }) => `${key}=${valueText(value)}`).join(", ")}`;
  if (!result.ok) return "not swapped";
  if ("results" in result) {
    const { operations } = operation as Extract<Operation, { type: "txn" }>;
    return result.results.map((one, index) => resultText(operations[index]!, one)).join("; ");
  }
  if (operation.type === "swap" && operation.key === moveKey) return `→ ${decode(moveReply, result.value!).type}`;
  return operation.type === "get" || operation.type === "swap" ? `→ ${valueText(result.value)}` : "ok";
};

/** Returns text such as `range 0 at 0, range 1 at 1 moving to 0`. */
export const mapText = ({ ranges }: RangeMap): string =>
  ranges.map(({ owner, to }, range) => `range ${range} at ${owner}${to === null ? "" : ` moving to ${to}`}`).join(", ");

/** Returns the name of a request. */
export type Naming = (client: number, sequence: number) => string;

/** Returns all fields but the type, such as `ballot=1.0 slot=3 command=0.2(1.4 put k1=17)`. */
export const contentOf = (tagged: Tagged, nameOf: Naming = (client, sequence) => `${client}.${sequence}`): string =>
  Object.entries(tagged)
    .filter(([name]) => name !== "type")
    .map(([name, value]) => `${name}=${fieldText(name, value, nameOf)}`)
    .join(" ");

const fieldText = (name: string, value: unknown, nameOf: Naming): string => {
  if (value === null || value === undefined) return "–";
  // At run time a ballot is a plain number, so only its field's name identifies it.
  if (typeof value === "number" && /ballot$/i.test(name)) return ballotText(value as Ballot);
  if (typeof value === "number" || typeof value === "boolean" || typeof value === "string") return String(value);
  if (value instanceof Uint8Array) return valueText(value);
  if (Array.isArray(value)) return `[${value.map((element) => fieldText(name, element, nameOf)).join(", ")}]`;
  if (isCommand(value)) return commandText(value, nameOf);
  return `{${Object.entries(value)
    .map(([field, inner]) => `${field}=${fieldText(field, inner, nameOf)}`)
    .join(" ")}}`;
};

const ballotText = (ballot: Ballot): string => `${roundOf(ballot)}.${proposerOf(ballot)}`;

const isCommand = (value: unknown): value is Command =>
  typeof value === "object" && value !== null && "id" in value && "keys" in value && "payload" in value;

/** Returns the command's name, and each of its requests with client and sequence number. */
const commandText = ({ id, payload }: Command, nameOf: Naming): string => {
  if (id === noop.id) return "no-op";
  const reader = new Reader(payload.bytes, payload.start, payload.end);
  const requests: string[] = [];
  while (!reader.done) {
    const { client, sequence, operation } = readRequest(reader);
    requests.push(`${nameOf(client, sequence)} ${operationText(operation)}`);
  }
  return `${commandName(id)}(${requests.join(", ")})`;
};
