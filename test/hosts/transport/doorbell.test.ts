import { expect, onTestFinished, test, vi } from "vitest";
import { Doorbell } from "../../../src/hosts/transport/doorbell.ts";

/** Returns the timeouts that a doorbell asks for on that platform, if its owner waits until `rest` ms have passed. */
const timeoutsOn = (platform: NodeJS.Platform, rest: number, lateness: number): number[] => {
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(process, "platform", "get").mockReturnValue(platform);
  const timeouts: number[] = [];
  vi.spyOn(Atomics, "wait").mockImplementation((_words, _at, _value, timeout) => {
    timeouts.push(timeout!);
    return "timed-out";
  });
  const doorbell = new Doorbell(new Int32Array(new SharedArrayBuffer(4)), 0);
  for (let left = rest; left > 0 && timeouts.length < 100; left -= timeouts.at(-1)! * (1 + lateness))
    doorbell.wait(left);
  return timeouts;
};

test.each([
  ["on Linux, a doorbell asks for the whole wait", "linux", 0, [10]],
  ["on macOS, a wait that is late by a quarter ends at its deadline", "darwin", 0.25, [8]],
  ["on macOS, punctual waits reach their deadline in a few steps", "darwin", 0, [8, 1.6, 0.32, 0.08]],
] as const)("%s", (_, platform, lateness, expected) => {
  expect(timeoutsOn(platform, 10, lateness)).toEqual(expected.map((timeout) => expect.closeTo(timeout, 6)));
});
