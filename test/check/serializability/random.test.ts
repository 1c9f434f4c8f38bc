/** Compares the checker with a brute-force search on small histories, and with the known truth on larger ones. */
import { describe, expect, it } from "vitest";
import { checkTransactions } from "../../../src/check/serializability/check.ts";
import { readTransactions } from "../../../src/check/serializability/reader.ts";
import { isolationLevels, transactionModels } from "../../../src/check/serializability/models.ts";
import { createRandom } from "../../../src/core/random.ts";
import { byTier, seeds } from "../../support/tiers.ts";
import { isValid } from "./oracle.ts";
import { generate, type Event, type Load, type Micro } from "./store.ts";

const stores = ["atomic", "stale", "snapshot", "unchecked"] as const;

/** Returns a small history, in which some reads and outcomes are wrong. */
const damaged = (model: Load["model"], seed: number): Event[] => {
  const random = createRandom(seed, "damage");
  const size = { transactions: 2 + random.below(6), processes: 1 + random.below(6), keys: 1 + random.below(4) };
  const rate = [0, 0.1, 0.3][random.below(3)]!;
  const damage = ([f, key, value]: Micro): Micro => {
    if (f !== "r" || random.unit() >= rate) return [f, key, value];
    if (!Array.isArray(value)) return [f, key, random.below((value ?? 0) + 2) || null];
    const at = random.below(value.length + 1);
    const lists = [value.slice(0, at), value.toSpliced(at, 1), value.toReversed(), [...value, value.length + 1]];
    return [f, key, lists[random.below(lists.length)]!];
  };
  return Array.from(generate({ model, store: stores[seed % stores.length]!, ...size, trouble: 0.1 }, seed), (event) => {
    if (event.type !== "ok") return event;
    return random.unit() < rate / 10 ? { ...event, type: "fail" } : { ...event, value: event.value.map(damage) };
  });
};

describe.each(transactionModels)("%s", (model) => {
  it.each(isolationLevels)("agrees with brute force on %s", (consistency) => {
    const verdicts = new Set<unknown>();
    for (const seed of seeds(200, 4000)) {
      const events = damaged(model, seed);
      const { valid, anomalies } = checkTransactions(readTransactions(events, model), { consistency });
      expect([valid, anomalies.length === 0], `seed ${seed}`).toEqual(Array(2).fill(isValid(events, consistency)));
      verdicts.add(valid);
      for (const { type, cycle = [] } of anomalies) {
        expect(cycle.map(({ to }) => to)).toEqual(cycle.map((_, i) => cycle[(i + 1) % cycle.length]!.from));
        if (consistency !== "strict-serializable") expect(type).not.toMatch(/realtime/);
        if (consistency === "snapshot-isolation") expect(type).not.toBe("G2-item");
      }
    }
    expect(verdicts.size).toBe(2);
  });

  it.each([
    ["atomic", [true, true, true]],
    ["stale", [false, true, true]],
    ["snapshot", [false, false, true]],
    ["unchecked", [false, false, false]],
  ] as const)("decides a longer history of the store %s", (store, expected) => {
    const load = { model, store, transactions: byTier(1000, 10_000), processes: 10, keys: 8, writesPerKey: 30 };
    const history = readTransactions(generate(load, 1), model);
    expect(isolationLevels.map((consistency) => checkTransactions(history, { consistency }).valid)).toEqual(expected);
  });
});
