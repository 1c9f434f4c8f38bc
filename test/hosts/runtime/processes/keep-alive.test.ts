import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { KeepAlive } from "../../../../src/hosts/runtime/processes/keep-alive.ts";

const limit = 1000;
let spoken: number[];
let vanished: string[];
let keepAlive: KeepAlive;

beforeEach(() => {
  vi.useFakeTimers();
  spoken = [];
  vanished = [];
  keepAlive = new KeepAlive(
    limit,
    (node) => spoken.push(node),
    (node, reason) => vanished.push(`${node}: ${reason}`),
  );
});
afterEach(() => {
  keepAlive.stop();
  vi.useRealTimers();
});

test("who says a word now and then stays, and is spoken to", () => {
  keepAlive.heard(1);
  for (let i = 0; i < 30; i++) {
    vi.advanceTimersByTime(limit / 2);
    keepAlive.heard(1);
  }
  expect(vanished).toEqual([]);
  expect(spoken.length).toBe(150);
});

test("who is silent for as long as that vanishes, once, and alone", () => {
  keepAlive.heard(1);
  keepAlive.heard(2);
  for (let i = 0; i < 4; i++) {
    vi.advanceTimersByTime(limit / 2);
    keepAlive.heard(2);
  }
  expect(vanished).toEqual(["1: silent for 1 s"]);
});

test("who is forgotten is not waited for", () => {
  keepAlive.heard(1);
  keepAlive.forget(1);
  vi.advanceTimersByTime(5 * limit);
  expect([vanished, spoken]).toEqual([[], []]);
});

test("time in which this process was suspended does not count as silence", () => {
  keepAlive.heard(1);
  const now = vi.spyOn(performance, "now");
  let clock = performance.now();
  for (const slept of [10 * limit, limit / 10, 2 * limit]) {
    now.mockReturnValue((clock += slept));
    vi.advanceTimersByTime(limit / 10);
  }
  now.mockRestore();
  expect([vanished, spoken]).toEqual([[], [1, 1, 1]]);
});
