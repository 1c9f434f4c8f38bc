import { expect } from "vitest";
import type { RunResult } from "../../src/bench/result/result.ts";

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/** Returns the length of the longest series of windows without a reply. */
export const silentMsOf = ({ timeline: { completed, windowMs } }: RunResult): number => {
  const silences = completed
    .map((count) => (count === 0 ? "0" : " "))
    .join("")
    .split(" ");
  return Math.max(...silences.map(({ length }) => length)) * windowMs;
};

/** Checks what holds for a run in a closed loop, whenever its replies arrive and however late it ends. */
export const expectFiguresToAgree = (result: RunResult): void => {
  const { timeline, completed, measuredMs, latencyMs, sites, clientsPerSite } = result;
  expect(completed).toBeGreaterThan(0);
  expect(completed).toBeGreaterThanOrEqual(sum(timeline.completed));
  expect(result.longestStallMs).toBeGreaterThanOrEqual(silentMsOf(result));
  // The timeline omits the last, partial window.
  expect(Math.min(measuredMs, result.durationMs) - timeline.completed.length * timeline.windowMs).toBeLessThan(
    timeline.windowMs,
  );
  // Each client may get one more reply after the end.
  expect(latencyMs.response.count).toBeGreaterThanOrEqual(completed);
  expect(latencyMs.response.count).toBeLessThanOrEqual(completed + sites.length * clientsPerSite);
  const perSecond = (1000 * completed) / measuredMs;
  expect(result.throughputOpsPerSec).toBeCloseTo(perSecond, 1);
  expect(sum(sites.map((site) => site.throughputOpsPerSec))).toBeCloseTo(perSecond, 1);
  expect(sum(Object.values(result.throughputByOperation))).toBeCloseTo(perSecond, 1);
  expect(result.messages.perCommand).toBeCloseTo(result.messages.count / completed);
};
