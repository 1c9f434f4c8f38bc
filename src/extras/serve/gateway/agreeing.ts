import { isDeepStrictEqual } from "node:util";
import type { NodeId } from "../../../cluster/group/spec.ts";

/** Collects the latest answer of each node to one question, until so many agree that one of them must be correct. */
export class Agreeing {
  readonly #answers = new Map<NodeId, unknown>();
  readonly #traitors: number;

  /** `traitors` is the number of nodes that may lie. */
  constructor(traitors: number) {
    this.#traitors = traitors;
  }

  /** The number of nodes that have answered. */
  get size(): number {
    return this.#answers.size;
  }

  /** Returns whether this answer can be trusted. */
  add(node: NodeId, answer: unknown): boolean {
    this.#answers.set(node, answer);
    return [...this.#answers.values()].filter((other) => isSame(answer, other)).length > this.#traitors;
  }
}

/** Equal bytes may arrive as a `Buffer` from one node and as a plain array from another. */
const isSame = (a: unknown, b: unknown): boolean => {
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.keys().every((index) => isSame(a[index], b[index]));
  if (!isRecord(a) || !isRecord(b)) return isDeepStrictEqual(a, b);
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].every((key) => isSame(a[key], b[key]));
};

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
