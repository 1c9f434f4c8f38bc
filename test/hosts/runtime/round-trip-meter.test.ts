import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { roundTripLimit, RoundTripMeter } from "../../../src/hosts/runtime/processes/round-trip-meter.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Node 9 pings peers that answer in order, each after the ms that its function gives for that ping. */
const meterWith = (delays: ((ping: number) => number)[]) => {
  const sent = delays.map(() => 0);
  const frames = (peer) => ({ push: () => setTimeout(() => meter.onPing(peer), delays[peer]!(sent[peer]!++)) });
  const meter = new RoundTripMeter({ frames, flushTo() {}, linked: () => true }, 9);
  return async () => {
    const measuring = meter.measure([...delays.keys()]);
    await vi.advanceTimersByTimeAsync(roundTripLimit);
    return Object.fromEntries(await measuring);
  };
};

test("the shortest round trip counts, and a silent peer is left out in time", async () => {
  expect(await meterWith([(ping) => (ping === 5 ? 200 : 230), () => 1e6, () => 3])()).toEqual({ 0: 200, 2: 3 });
});

test("the late answers to one run's pings do not shorten the round trips of the next", async () => {
  const measure = meterWith([() => roundTripLimit + 100]);
  expect([await measure(), await measure()]).toEqual([{}, {}]);
});
