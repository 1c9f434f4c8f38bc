import { afterEach, expect, test, vi } from "vitest";
import { RunClock } from "../../../src/hosts/runtime/coordinator/run-clock.ts";
import { machineTime } from "../../../src/hosts/runtime/node/clock.ts";
import { phase } from "../../../src/hosts/runtime/node/phase.ts";

afterEach(() => vi.useRealTimers());

test("nodes are told how long their slice is, although freezing them took a part of it", async () => {
  vi.useFakeTimers({ toFake: ["hrtime"] });
  const [told, given] = [[], []];
  const cluster = { tellAll: ({ type, length }) => type === "thaw" && told.push(length) };
  const waiter = {
    async until(_, limit) {
      given.push(limit);
      vi.advanceTimersByTime(limit / 1000);
      return false;
    },
  };
  const slices = { next: async () => void vi.advanceTimersByTime(300) };
  const clock = new RunClock(cluster, waiter, slices, async () => {
    vi.advanceTimersByTime(20);
    clock.onFrozen(0, machineTime());
  });
  await clock.run(phase.warmUp, () => false, 300_000);
  clock.suspension.stop();
  expect(given).toEqual([100_000, 80_000, 80_000]);
  expect(told).toEqual(given.slice(1));
});
