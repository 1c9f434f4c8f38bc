/**
 * Turns a workload's keys and values into integers, which is all that Maelstrom's `lin-kv` sends and many nodes can parse. The
 * clients get the numbered operations, so the history shows what the nodes have seen.
 */
import { isOperation, type Operation } from "../../sdk/core/operation.ts";
import type { Workload } from "../../sdk/core/workload.ts";

/** A longer value stays that long, and is sent as a string. */
const maxNumberedBytes = 64;
/**
 * Values begin here, so that they stand out from terms and ids in a node's log. From a million on, Go and C print a float with an
 * exponent, and Go decodes JSON's numbers as floats.
 */
const firstValue = 1000;
/** A `cas` can expect at least this many of the latest values. */
const remembered = 2 ** 15;

const textOf = (bytes: Uint8Array, length = bytes.length): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(length, bytes.length)).toString("latin1");

export class Numbering {
  /** Keys begin at 1, because the harness reads key 0 before the load. */
  readonly #keys = new Map<string, string>();
  #nextValue = firstValue;
  /** These two map the beginning of a workload's value to its number. */
  #recent = new Map<string, number>();
  #earlier = new Map<string, number>();
  /** The values of the final sample, which does not come from the workload. */
  readonly #others = new Map<number, Uint8Array>();

  numbered(workload: Workload): Workload {
    const numbered: Workload = {
      ...workload,
      create: (env, options) => {
        const source = workload.create(env, options);
        return {
          next: (sequence, slot) => {
            const draw = source.next(sequence, slot);
            return isOperation(draw?.operation) ? { ...draw, operation: this.#operationOf(draw.operation) } : draw;
          },
        };
      },
    };
    if (workload.prepare === undefined) return numbered;
    const prepare = (options: object) => {
      const preparation = workload.prepare!(options);
      const operations = Array.from({ length: preparation.count }, (_, index) =>
        singleWrites(preparation.operation(index)),
      ).flat();
      return { count: operations.length, operation: (index: number) => this.#operationOf(operations[index]!) };
    };
    return { ...numbered, prepare };
  }

  /** Returns a value of a numbered operation as JSON. */
  toJson(value: Uint8Array): string {
    const text = textOf(value);
    if (value.length > maxNumberedBytes) return `"${text}"`;
    if (!text.includes(".")) return text;
    this.#others.set(this.#nextValue, value);
    return String(this.#nextValue++);
  }

  /** Anything that no client has written keeps its JSON text, so that the check shows it. */
  fromJson(value: unknown): Uint8Array | null {
    if (value === null) return null;
    if (typeof value === "string" && value.length > maxNumberedBytes) return Buffer.from(value);
    return this.#others.get(value as number) ?? Buffer.from(JSON.stringify(value));
  }

  #operationOf(operation: Operation): Operation {
    if (operation.type === "txn") return operation;
    let key = this.#keys.get(operation.key);
    if (key === undefined) this.#keys.set(operation.key, (key = String(this.#keys.size + 1)));
    if (operation.type === "put") return { type: "put", key, value: this.#written(operation.value) };
    if (operation.type !== "cas" || operation.expected === null) return { ...operation, key };
    const beginning = textOf(operation.expected, maxNumberedBytes);
    const number = this.#recent.get(beginning) ?? this.#earlier.get(beginning) ?? this.#nextValue++;
    return { type: "cas", key, expected: bytesOf(number, operation.expected), value: this.#written(operation.value) };
  }

  #written(value: Uint8Array): Uint8Array {
    if (this.#recent.size >= remembered) [this.#recent, this.#earlier] = [new Map(), this.#recent];
    this.#recent.set(textOf(value, maxNumberedBytes), this.#nextValue);
    return bytesOf(this.#nextValue++, value);
  }
}

/** Nodes have no transactions. No client reads before the store is prepared, so those writes need not be atomic. */
const singleWrites = (operation: Operation): readonly Operation[] =>
  operation.type === "txn" && operation.operations.every(({ type }) => type === "put")
    ? operation.operations
    : [operation];

const bytesOf = (number: number, { length }: Uint8Array): Uint8Array =>
  Buffer.from(String(number).padEnd(length > maxNumberedBytes ? length : 0, "."));
