/** What links, crashes and restarts do to messages, and what replicas are told. One way takes 10 ms. */
import { millisecond, type ReplicaId } from "paxbench";
import { describe, expect, test } from "vitest";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { simulateProtocol } from "paxbench/testing";
import { chat, lateness, range, type Heard } from "./chatter.ts";
import { createScribe } from "./scribe.ts";
import { simulation } from "../../support/kinds.ts";

const times = (heard: readonly Heard[], by: ReplicaId): number[] =>
  heard.filter((one) => one.by === by && one.at <= 300 * millisecond).map(({ at }) => at / millisecond);

describe("a machine", () => {
  test("in a pause does nothing, then all that waited, in order; its timers are late", () => {
    const { heard, numbers, links } = chat([[100.5, { type: "pause", replica: 0, for: 50 * millisecond }]]);
    expect(numbers(1, 0)).toEqual(range(1, 290));
    expect(times(heard, 0).filter((at) => at > 100.5 && at < 150.5)).toEqual([]);
    expect(times(heard, 0).filter((at) => at === 150.5)).toHaveLength(2 * 50);
    // Tick 101 comes at the end of the pause, and the next ones a millisecond after each other.
    expect(lateness(heard)).toEqual([...range(1, 100).map(() => 0), ...range(101, 240).map(() => 49.5)]);
    expect([numbers(1, 2), links]).toEqual([range(1, 290), []]);
  });

  test("that crashes in a pause has lost what waited", () => {
    const { numbers } = chat([
      [100.5, { type: "pause", replica: 0, for: 50 * millisecond }],
      [120.5, { type: "crash", replica: 0 }],
      [130.5, { type: "restart", replica: 0 }],
    ]);
    expect(numbers(1, 0)).toEqual([...range(1, 90), ...range(121, 290)]);
  });

  test("that is slow takes its time for each input, one after the other, and loses none", () => {
    const { heard, numbers } = chat([
      [100.25, { type: "slow", replica: 0, each: 300 }],
      [200.25, { type: "heal" }],
    ]);
    expect(numbers(1, 0)).toEqual(range(1, 290));
    const slow = times(heard, 0).filter((at) => at > 101 && at < 200);
    const gaps = slow.slice(1).map((at, i) => Math.round((at - slow[i]!) * millisecond));
    expect(Math.min(...gaps)).toBe(300);
    expect(slow.length).toBeGreaterThan(150);
    expect(numbers(2, 1)).toEqual(range(1, 290));
  });

  test("with a fast clock has fast timers, and with a jump what was due by then", () => {
    const fast = chat([
      [100.5, { type: "clock", replica: 0, rate: 2, jump: 0 }],
      [200.5, { type: "heal" }],
    ]);
    // Halfway to tick 101 the rest takes half; then two a millisecond, for 100 ms.
    expect(fast.numbers(0, 1)).toHaveLength(290 + 100);
    const ahead = chat([[100.5, { type: "clock", replica: 0, rate: 1, jump: 50 * millisecond }]]);
    expect(ahead.numbers(0, 1)).toEqual(range(1, 290));
    expect(lateness(ahead.heard)).toEqual([...range(1, 100).map(() => 0), ...range(101, 290).map(() => -0.5)]);
    expect(Math.max(...ahead.heard.filter(({ by, number }) => by === 0 && number === 290).map(({ at }) => at))).toBe(
      350 * millisecond,
    );
    for (const { numbers } of [fast, ahead]) expect(numbers(1, 2)).toEqual(range(1, 290));
  });

  test("with a slow clock has slow timers", () => {
    const { numbers } = chat([[100.5, { type: "clock", replica: 0, rate: 0.5, jump: 0 }]]);
    expect(numbers(0, 1)).toHaveLength(100 + 95);
  });
});

/** The second life knows of the first if its record, on the disk from 0 to 5 ms, survived. */
const lives = (fault: Fault, seed = 1): number[] => {
  const { heard } = chat(
    [
      [4, fault],
      [20, { type: "restart", replica: 0 }],
    ],
    { sync: 5000, seed },
  );
  return [...new Set(heard.filter(({ from }) => from === 0).map(({ life }) => life))];
};

describe("a disk", () => {
  test("that was torn has or has not what was not synced, one that was kept has", simulation, () => {
    expect(lives({ type: "crash", replica: 0, unsynced: "kept" })).toEqual([0, 1]);
    expect(lives({ type: "crash", replica: 0, unsynced: "lost" })).toEqual([0]);
    const torn = range(1, 20).map((seed) => lives({ type: "crash", replica: 0, unsynced: "torn" }, seed).length);
    expect(new Set(torn)).toEqual(new Set([1, 2]));
  });

  test("that is aimed at takes its machine down just before the record is durable; what was sent ahead has left", () => {
    const { heard, links, numbers } = chat(
      [
        [2, { type: "crashBeforeSync", replica: 0 }],
        [20, { type: "restart", replica: 0 }],
      ],
      { sync: 5000 },
    );
    expect(links.filter((line) => line.endsWith("down"))).toEqual(["15000 µs at 1: 0 down", "15000 µs at 2: 0 down"]);
    expect(numbers(0, 1).slice(0, 6)).toEqual([1, 2, 3, 4, 1, 2]);
    expect(heard.filter(({ life }) => life > 0)).toEqual([]);
  });

  test("that is instant, too; without a record nothing happens", () => {
    const steps = [{ at: 10 * millisecond, fault: { type: "crashBeforeSync", replica: 0 } }] as const;
    const run = (clientsPerSite: number) =>
      simulateProtocol(createScribe(1), {
        replicas: 1,
        clientsPerSite,
        duration: 100 * millisecond,
        scenario: { name: "test", steps },
      });
    expect(run(1).executedCommands).toEqual([null]);
    expect(run(0).executedCommands).toEqual([0]);
  });

  test("that is wiped knows of no earlier life", () => {
    const { heard, numbers, outcome } = chat([[100.5, { type: "wipe", replica: 0 }]], {}, []);
    expect(new Set(heard.map(({ life }) => life))).toEqual(new Set([0]));
    expect(numbers(0, 1)).toEqual([...range(1, 100), ...range(1, 189)]);
    expect([outcome.faults, outcome.excluded]).toEqual([{ wipe: 1 }, {}]);
  });
});
