/** Splits a history into parts on disjoint keys, which the checker can decide independently. */
import type { Interval, Model } from "./model.ts";

/**
 * Operations that must be checked together. Linearizability is local: a history is linearizable if all partitions are.
 */
export interface Partition<Op> {
  readonly keys: readonly string[];
  readonly operations: readonly Op[];
}

/** The key number of an operation without keys. */
const none = -1;

/**
 * Splits a history by key. An operation on several keys merges their partitions, using union-find with path halving.
 * Partitions, keys and operations keep the order of their first occurrence. Operations without keys are dropped.
 */
export const partition = <Op extends Interval>(operations: readonly Op[], model: Model<Op>): Partition<Op>[] => {
  const numbers = new Map<string, number>();
  const parents: number[] = [];
  const numberOf = (key: string): number => numbers.getOrInsertComputed(key, () => parents.push(parents.length) - 1);
  const rootOf = (number: number): number => {
    let at = number;
    while (parents[at] !== at) at = parents[at] = parents[parents[at]!]!;
    return at;
  };

  const keysOf = model.keysIn(operations);
  const firstKeys = operations.map((operation) => {
    const keys = keysOf(operation);
    if (keys.length === 0) return none;
    const number = numberOf(keys[0]!);
    for (let i = 1; i < keys.length; i++) parents[rootOf(numberOf(keys[i]!))] = rootOf(number);
    return number;
  });

  const partitions = new Map<number, { keys: string[]; operations: Op[] }>();
  for (const [key, number] of numbers)
    partitions.getOrInsert(rootOf(number), { keys: [], operations: [] }).keys.push(key);
  operations.forEach((operation, i) => {
    if (firstKeys[i] !== none) partitions.get(rootOf(firstKeys[i]!))!.operations.push(operation);
  });
  return [...partitions.values()];
};
