/** With a user's model of the store, the checker gives the same verdicts as with `kv`. */
import { createRandom, UsageError } from "paxbench";
import {
  checkLinearizability,
  defineModel,
  kv,
  type HistoryOperation,
  type Observed,
  type Verdict,
} from "paxbench/check";
import { describe, expect, test } from "vitest";
import type { KeyOperation, Value } from "../../../src/check/history.ts";
import { linearizableHistory } from "./histories.ts";
import { from } from "./shapes.ts";
import { simulation } from "../../support/kinds.ts";

const register = defineModel({
  initial: null as Value,
  apply: (there, { f, value }: KeyOperation) => (f === "read" ? { state: there, result: there } : { state: value }),
});

/** Returns the culprit of a violation, or else the verdict. */
const culprit = (verdict: Verdict<KeyOperation> | Verdict<HistoryOperation>): unknown =>
  verdict.linearizable === false ? verdict.witness.culprit : verdict.linearizable;

test("a register has the verdicts of kv, and finds the same culprits", simulation, () => {
  const verdicts = { true: 0, false: 0 };
  const values = from([1, 2, 3]);
  const shape = { operations: 16, clients: 4, keys: 1, mix: ["read", "write"], value: values, unknown: 0.2 } as const;
  for (let seed = 0; seed < 400; seed++) {
    const random = createRandom(seed, "register");
    const at = random.below(shape.operations);
    const history = linearizableHistory(random, shape).map((operation, i) =>
      i === at && operation.f === "read" ? { ...operation, result: 1 + random.below(3) } : operation,
    );
    const own = checkLinearizability(history, register);
    expect(culprit(own), `seed ${seed}`).toEqual(culprit(checkLinearizability(history, kv)));
    verdicts[`${own.linearizable as boolean}`]++;
  }
  expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(40);
});

interface Push extends Observed {
  readonly push: unknown;
}

const push = (push: unknown, called: number, returned: number, result: unknown): Push => ({
  push,
  called,
  returned,
  result,
});

describe("a state", () => {
  test("may be changed in place, because it is a copy", () => {
    const list = defineModel({
      initial: [] as unknown[],
      apply: (items, { push }: Push) => ({ result: items.push(push), state: items }),
    });
    expect(checkLinearizability([push("a", 1, 4, 2), push("b", 2, 3, 1)], list)).toEqual({ linearizable: true });
    expect(checkLinearizability([push("a", 1, 2, 2), push("b", 3, 4, 1)], list)).toMatchObject({
      linearizable: false,
      witness: { culprit: { push: "a" }, state: [], exact: true },
    });
  });

  test.each([
    ["a Map", new Map(), "Map [object Map]"],
    ["a number that JSON lacks", Infinity, "Number Infinity"],
    ["a function", () => 1, "Function () => 1"],
    ["a bigint", 1n, "BigInt 1"],
  ])("is refused as %s", (_, state, named) => {
    const strange = defineModel({ initial: { state }, apply: (there) => ({ state: there }) });
    const check = (): unknown => checkLinearizability([{ called: 1, returned: 2 }], strange);
    expect(check).toThrow(new UsageError(`a state or a result holds ${named}; allowed: what JSON can hold`));
  });
});

test("a result is compared by its content", () => {
  const pair = defineModel({ initial: 0, apply: (state) => ({ state, result: { a: 1, b: [2] } }) });
  expect(checkLinearizability([{ called: 1, returned: 2, result: { b: [2], a: 1 } }], pair).linearizable).toBe(true);
  expect(checkLinearizability([{ called: 1, returned: 2, result: { b: [3], a: 1 } }], pair).linearizable).toBe(false);
});

test.each([
  [
    "a call at a return",
    [
      { called: 1, returned: 3 },
      { called: 3, returned: 4 },
    ],
    "called at 3, returned at 4",
  ],
  ["a return before the call", [{ called: 2, returned: 1 }], "called at 2, returned at 1"],
])("%s is refused", (_, operations, message) => {
  const nothing = defineModel({ initial: 0, apply: (state) => ({ state }) });
  expect(() => checkLinearizability(operations, nothing)).toThrow(message);
});
