/** Computes the mean throughput over parts of a run's timeline. */
import { isMaintenance } from "../../cluster/faults/scenario.ts";
import type { Faults, RunResult } from "./result.ts";

type Timeline = RunResult["timeline"];

/** Returns the ops/s in the existing windows among `from` … `to - 1`, or null if there are none. */
const inWindows = ({ windowMs, completed }: Timeline, from: number, to: number): number | null => {
  const counts = completed.slice(from, Math.max(from, to));
  return counts.length === 0
    ? null
    : counts.reduce((sum, count) => sum + count, 0) / ((counts.length * windowMs) / 1000);
};

/** Uses all windows that overlap the period. */
export const throughputDuring = (timeline: Timeline, fromMs: number, toMs: number): number | null =>
  inWindows(timeline, Math.floor(fromMs / timeline.windowMs), Math.ceil(toMs / timeline.windowMs));

/** Uses all windows that start at or after the moment. */
export const throughputAfter = (timeline: Timeline, ms: number): number | null =>
  inWindows(timeline, Math.ceil(ms / timeline.windowMs), Infinity);

/** Uses the windows before the first fault or membership change. */
export const throughputBefore = (timeline: Timeline, events: Faults["events"]): number | null => {
  const first = Math.min(...events.filter(({ fault }) => !isMaintenance(fault)).map(({ atMs }) => atMs));
  return inWindows(timeline, 0, Math.floor(first / timeline.windowMs));
};
