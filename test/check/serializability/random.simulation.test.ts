/** Compares the checker with a brute-force search on small histories, and with the known truth on larger ones. */
// @module-tag simulation
import { describe, expect, it } from "vitest";
import type { Anomaly } from "../../../src/check/serializability/anomaly.ts";
import { checkTransactions } from "../../../src/check/serializability/check.ts";
import { readTransactions } from "../../../src/check/serializability/reader.ts";
import { isolationLevels, transactionModels, type IsolationLevel } from "../../../src/check/serializability/models.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { seedGroups } from "../../support/seeds.ts";
import { isValid } from "./oracle.ts";
import { generate, type Event, type Load, type Micro } from "./store.ts";
import { sampled } from "../../support/wide.ts";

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

/** Returns transactions that read and write different registers, so that only the search can order their writes. */
const blind = (seed: number): Event[] => {
  const random = createRandom(seed, "blind");
  const keys = [0, 1, 2, 3].slice(random.below(2));
  const processes = [0, 1, 2, 3, 4, 5, 6];
  const writes = processes.map(() => keys.filter(() => random.below(5) < 2));
  const calls = processes.map((process): Event => {
    const value = keys.flatMap((key): Micro[] => {
      if (writes[process]!.includes(key)) return [["w", key, process]];
      const writers = processes.filter((other) => writes[other]!.includes(key));
      return random.below(5) < 2 ? [["r", key, writers[random.below(writers.length)] ?? null]] : [];
    });
    return { process, type: "invoke", f: "txn", value, time: random.below(100) };
  });
  const returns = calls.map((call): Event => ({ ...call, type: "ok", time: call.time + 1 + random.below(300) }));
  return [...calls, ...returns].sort((a, b) => a.time - b.time);
};

/** Returns the weakest level that forbids an anomaly. */
const levelOf = ({ type }: Anomaly): IsolationLevel =>
  type.endsWith("realtime") ? "strict-serializable" : type === "G2-item" ? "serializable" : "snapshot-isolation";

const isClosed = ({ cycle = [] }: Anomaly): boolean => cycle.every(({ from }, i) => from === cycle.at(i - 1)!.to);

describe.each([
  ["damaged lists", "list-append", (seed: number) => damaged("list-append", seed)],
  ["damaged registers", "rw-register", (seed: number) => damaged("rw-register", seed)],
  ["blind writes", "rw-register", blind],
] as const)("on small histories with %s", (_, model, eventsOf) => {
  sampled(it, seedGroups(1000, 2500))(
    "agrees with brute force, and names only anomalies of the levels that are violated, with $name",
    ({ seeds }) => {
      const counts = new Set<number>();
      for (const seed of seeds) {
        const events = eventsOf(seed);
        const history = readTransactions(events, model);
        const violated = isolationLevels.filter((level) => !isValid(events, level));
        counts.add(violated.length);
        isolationLevels.forEach((consistency, i) => {
          const { valid, anomalies, provesNothing } = checkTransactions(history, { consistency });
          const wrong = anomalies.filter((each) => !isClosed(each) || !violated.slice(i).includes(levelOf(each)));
          const expected = !violated.includes(consistency);
          expect([valid, anomalies.length === 0, wrong], `seed ${seed}`).toEqual([
            expected && (provesNothing === undefined || "unknown"),
            expected,
            [],
          ]);
        });
      }
      expect(counts.size).toBeGreaterThan(2);
    },
  );
});

describe.each(transactionModels)("%s", (model) => {
  it.each([
    ["atomic", [true, true, true]],
    ["stale", [false, true, true]],
    ["snapshot", [false, false, true]],
    ["unchecked", [false, false, false]],
  ] as const)("decides a longer history of the store %s", (store, expected) => {
    const load = { model, store, transactions: 5000, processes: 10, keys: 8, writesPerKey: 30 };
    const history = readTransactions(generate(load, 1), model);
    expect(isolationLevels.map((consistency) => checkTransactions(history, { consistency }).valid)).toEqual(expected);
  });
});
