/** Replays the orders that the checkers report against the reference model, and against real time or program order. */
import { createRandom } from "paxbench";
import { checkLinearizability, checkSequential, kv, type HistoryOperation } from "paxbench/check";
import { expect, test } from "vitest";
import { seeds } from "../support/seeds.ts";
import { linearizableHistory } from "./linearizability/histories.ts";
import { multiKeyHistory } from "./linearizability/multi-key-histories.ts";
import { read, txn, write } from "./linearizability/operations.ts";
import { valueAfter } from "./linearizability/oracle.ts";
import { multiKeyShapes, shapes } from "./linearizability/shapes.ts";
import { simulation } from "../support/kinds.ts";

type Precedes = (a: HistoryOperation, b: HistoryOperation) => boolean;
const inRealTime: Precedes = (a, b) => a.returned < b.called;

/** Returns the rules that an order breaks. */
const flawsOf = (
  found: readonly HistoryOperation[] | undefined,
  history: readonly HistoryOperation[],
  precedes: Precedes,
): string[] => {
  const order = found ?? [];
  const placed = new Set(order);
  return Object.entries({
    incomplete: history.some((operation) => operation.returned < Infinity && !placed.has(operation)),
    foreign: placed.size !== order.length || order.some((operation) => !history.includes(operation)),
    inverted: order.some((later, i) => order.slice(0, i).some((earlier) => precedes(later, earlier))),
    impossible: valueAfter(order) === undefined,
  }).flatMap(([flaw, isThere]) => (isThere ? [flaw] : []));
};

const orderOf = (history: readonly HistoryOperation[]): HistoryOperation[] | undefined => {
  let order: HistoryOperation[] | undefined;
  checkLinearizability(history, kv, undefined, (found) => (order = found));
  return order;
};

test("the order of a linearizable history fits the model and real time, across keys", simulation, () => {
  for (const seed of seeds(60)) {
    for (const [name, shape] of shapes) {
      const history = linearizableHistory(createRandom(seed, name), { ...shape, operations: 30, keys: 3 });
      expect(flawsOf(orderOf(history), history, inRealTime), `${name}, seed ${seed}`).toEqual([]);
    }
    for (const [name, shape] of multiKeyShapes) {
      const history = multiKeyHistory(createRandom(seed, name), shape);
      expect(flawsOf(orderOf(history), history, inRealTime), `${name}, seed ${seed}`).toEqual([]);
    }
  }
});

test("an empty transaction has a place, and a violation has no order", () => {
  const history = [write(1, 1, 2), txn([], 3, 4), read(1, 5, 6)];
  expect([orderOf(history), orderOf([...history, read(2, 7, 8)])]).toEqual([history, undefined]);
});

test("the order of a sequentially consistent history keeps each client's order", () => {
  for (const seed of seeds(60)) {
    const shape = {
      operations: 14,
      clients: 3,
      keys: 2,
      mix: ["read", "write"],
      value: (_: unknown, n: number) => n,
      unknown: 0,
    } as const;
    // Each client gets an era of its own, so real time no longer fits.
    const history = linearizableHistory(createRandom(seed, "sequential"), shape).map((operation) => ({
      ...operation,
      called: operation.called + 1000 * operation.client,
      returned: operation.returned + 1000 * operation.client,
    }));
    let order: HistoryOperation[] | undefined;
    checkSequential(history, undefined, (found) => (order = found));
    expect(
      flawsOf(order, history, (a, b) => a.client === b.client && inRealTime(a, b)),
      `seed ${seed}`,
    ).toEqual([]);
  }
});
