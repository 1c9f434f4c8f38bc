/** Estimates what a workload will ask of a system, from its first operations. */
import { isOperation, type Operation } from "../../sdk/core/operation.ts";
import { createRandom } from "../../sdk/core/random.ts";
import type { Preparation, Workload } from "../../sdk/core/workload.ts";

export interface Demand {
  /** These are the most bytes, and the most keys, in one operation. */
  readonly bytes: number;
  readonly keys: number;
  readonly types: ReadonlySet<Operation["type"]>;
}

/** Drawing stops at whichever limit comes first. */
const [maxDraws, maxBytes] = [10_000, 2 ** 26];

/** Yields the first operations of one client of the workload. */
export function* firstOperationsOf(workload: Workload, options: object): Generator<Operation> {
  const source = workload.create(
    { client: 0, clients: 1, site: 0, sites: 1, random: createRandom(1, "demand") },
    options,
  );
  for (let sequence = 0, drawn = 0; sequence < maxDraws && drawn <= maxBytes; sequence++) {
    const operation = source.next(sequence)?.operation;
    if (!isOperation(operation)) return; // The run itself reports an invalid operation.
    drawn += bytesOfAll(operation);
    yield operation;
  }
}

export const demandOf = (workload: Workload, options: object): Demand => {
  const demand = { types: new Set<Operation["type"]>(), bytes: 0, keys: 0 };
  const take = (operation: Operation): void => {
    const parts = partsOf(operation);
    for (const { type } of [operation, ...parts]) demand.types.add(type);
    demand.bytes = Math.max(demand.bytes, bytesOfAll(operation));
    demand.keys = Math.max(demand.keys, parts.length);
  };
  const preparation = workload.prepare?.(options);
  if (preparation !== undefined && preparation.count > 0) take(preparation.operation(0));
  for (const operation of firstOperationsOf(workload, options)) take(operation);
  return demand;
};

/** The records that a workload writes before the load, and the bytes of their keys and values. */
export interface Preload {
  readonly keys: number;
  readonly bytes: number;
}

const maxSamples = 16;

/** Extrapolates from a few operations. The last one stands only for itself, because it usually has the remainder. */
export const preloadOf = (preparation: Preparation): Preload => {
  const { count } = preparation;
  const total = { keys: 0, bytes: 0 };
  for (let index = 0; index < count;) {
    const weight = Math.max(1, Math.min(Math.ceil(count / maxSamples), count - 1 - index));
    try {
      for (const part of partsOf(preparation.operation(index))) {
        total.bytes += weight * bytesOf(part);
        total.keys += weight;
      }
    } catch {
      // The run itself reports an exception or an invalid operation.
    }
    index += weight;
  }
  return total;
};

const partsOf = (operation: Operation) => (operation.type === "txn" ? operation.operations : [operation]);

const bytesOfAll = (operation: Operation): number => partsOf(operation).reduce((sum, part) => sum + bytesOf(part), 0);

const bytesOf = (part: Exclude<Operation, { type: "txn" }>): number =>
  Buffer.byteLength(part.key) +
  ("value" in part ? part.value.length : 0) +
  (part.type === "cas" ? (part.expected?.length ?? 0) : 0);
