import { checkSequential, kv, type HistoryOperation } from "paxbench/check";
import { expect, test } from "vitest";
import { hasCondition, type Access, type Value } from "../../src/check/history.ts";
import { Store } from "../../src/check/linearizability/store.ts";
import { sequentialText } from "../../src/check/sequential/check.ts";
import { Events } from "../../src/check/sequential/events.ts";
import { orderByPosition } from "../../src/check/sequential/replay.ts";
import { Search } from "../../src/check/sequential/search.ts";
import { createRandom, type Random } from "../../src/sdk/core/random.ts";
import { simulation } from "../support/kinds.ts";
import { rowsWith, sampled } from "../support/wide.ts";

const access = (f: Access["f"], key: string, value: Value, seen: Value): Access => ({
  f,
  key,
  value: f === "read" || f === "delete" ? null : value,
  expected: f === "cas" ? seen : null,
  result: f === "read" || f === "swap" ? seen : null,
});
const callOf = (client: number, place: number) => ({
  client,
  called: 2 * place + 1,
  returned: 2 * place + 2,
  calledAt: null,
  returnedAt: null,
});

/** One after the other: `0wx1` is client 0 writing 1 to x, `1rx-` client 1 reading that x is absent. */
const historyOf = (text: string): HistoryOperation[] =>
  text.split(" ").map(([client, f, key, value], place) => ({
    ...callOf(Number(client), place),
    ...access(f === "w" ? "write" : "read", key!, value!, value === "-" ? null : value!),
  }));

test.each([
  ["a stale read of another client", "0wx1 1rx-", true],
  ["a read from the future", "1rx1 0wx1", true],
  ["a client that misses its own write", "0wx1 0rx-", false],
  ["a client that goes back", "0wx1 0wx2 1rx2 1rx1", false],
  ["a value that nobody wrote", "0wx1 1rx2", false],
  ["two readers that see two writes in opposite orders", "0wx1 1wy1 2rx1 2ry- 3ry1 3rx-", false],
])("%s", (_, text, sequential) => {
  expect(checkSequential(historyOf(text)).sequential).toBe(sequential);
});

test("a refutation is a circle, with the reason for each step", () => {
  const verdict = checkSequential(historyOf("0wx1 0wz1 0ry- 1wy1 1rx-"));
  expect(verdict.sequential === false && sequentialText(verdict.witness).split("\n").slice(1).sort()).toEqual([
    '  line 1, process 0: "x" write "1" (its client made it before the next)',
    '  line 5, process 0: "y" read → absent (it saw a value from before the next)',
    '  line 7, process 1: "y" write "1" (its client made it before the next)',
    '  line 9, process 1: "x" read → absent (it saw a value from before the next)',
  ]);
});

test("a limit that is reached decides nothing", () => {
  const history = historyOf("0wx1 0wx2 1rx1 1rx2 ".repeat(50).trim());
  expect(checkSequential(history).sequential).toBe(true);
  expect(checkSequential(history, { clock: () => 1, deadline: 0, memory: 2 ** 20 })).toEqual({
    sequential: "unknown",
    reason: "time",
  });
});

test("right positions make a search unnecessary", () => {
  const positions = [1, 2, 1, 2];
  const history = historyOf("0wx1 0wx2 1rx1 1rx2 ".repeat(50).trim()).map((operation, i) => ({
    ...operation,
    position: 2 * Math.floor(i / 4) + positions[i % 4]!,
  }));
  expect(checkSequential(history, { clock: () => 1, deadline: 0, memory: 0 }).sequential).toBe(true);
});

/** Each operation sees one of the last states. Values repeat in some histories, and are unique in others. */
const drawn = (random: Random, mismatches: boolean): HistoryOperation[] => {
  const states = [Store.of(["x", "y"])];
  const values = [2, 1000][random.below(2)]!;
  const kinds = (["read", "read", "write", "write", "cas", "swap", "delete", "append"] as const).slice(
    0,
    4 + random.below(5),
  );
  return Array.from({ length: 4 + random.below(7) }, (_, place) => {
    const seen = states.at(-1 - random.below(Math.min(4, states.length)))!;
    const one = (key = "xy"[random.below(2)]!): Access =>
      access(
        mismatches && random.below(3) === 0 ? "cas" : kinds[random.below(kinds.length)]!,
        key,
        String(random.below(values)),
        seen.get(key),
      );
    const call = { ...callOf(random.below(3), place), ...(random.below(8) === 0 && { returned: Infinity }) };
    const shape = random.below(10);
    const operation: HistoryOperation =
      shape === 0
        ? { ...call, f: "scan", key: "x", value: 2, expected: null, result: seen.entries }
        : shape === 1
          ? { ...call, f: "txn", key: null, value: [one(), one()], expected: null, result: null }
          : { ...call, ...one() };
    if (mismatches && hasCondition(operation) && random.below(3) > 0) return { ...operation, mismatch: true };
    states.push(kv.apply(states.at(-1), { ...operation, returned: Infinity }) as Store);
    return operation;
  });
};

/** Decides by trying all orders. */
const hasOrder = (left: readonly HistoryOperation[], state: unknown = Store.of(["x", "y"])): boolean =>
  left.every(({ returned }) => returned === Infinity) ||
  left.some((next, place) => {
    if (left.some(({ client, returned }) => client === next.client && returned < next.called)) return false;
    const after = kv.apply(state, next);
    return after !== undefined && hasOrder(left.toSpliced(place, 1), after);
  });

sampled(
  test,
  [1000, 3000].flatMap((count) => [
    [count, false],
    [count, true],
  ]),
  rowsWith(1000),
)(
  "verdicts on %i histories are those of trying all orders, with and without inference (mismatches: %s)",
  simulation,
  (count, mismatches) => {
    let held = 0;
    for (let seed = 1; seed <= count; seed++) {
      const history = drawn(createRandom(seed, "sequential"), mismatches);
      const expected = hasOrder(history);
      held += Number(expected);
      expect(checkSequential(history).sequential, `seed ${seed}`).toBe(expected);
      const random = createRandom(seed, "positions");
      const placed = history.map((operation, i) => ({ ...operation, position: i + random.below(4) }));
      expect(!expected && orderByPosition(placed) !== null, `seed ${seed}`).toBe(false);
      expect(
        new Search(new Events(history)).run(() => true),
        `seed ${seed}`,
      ).toBe(expected);
    }
    expect(Math.min(held, count - held)).toBeGreaterThan(count / 6);
  },
);
