/** Looks at processes through Linux's /proc. */
import { readdirSync } from "node:fs";
import { onTestFinished } from "vitest";
import { linux } from "../../src/hosts/runtime/coordinator/machine.ts";

/** Returns the fields of /proc/PID/stat from the state and the parent's id on, or nothing if there is no such process. */
const statusOf = (pid: number): string[] => /.*\) (.+)/.exec(linux(`/proc/${pid}/stat`))?.[1]!.split(" ") ?? [];

export const isRunning = (pid: number): boolean => (statusOf(pid)[0] ?? "Z") !== "Z";
export const isPaused = (pid: number): boolean => statusOf(pid)[0] === "T";

export const descendantsOf = (ancestor: number): number[] => {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
  const children = Map.groupBy(all, (pid) => Number(statusOf(pid)[1]));
  const below = (parent: number): number[] => (children.get(parent) ?? []).flatMap((pid) => [pid, ...below(pid)]);
  return below(ancestor);
};

/** Returns the CPU time of all threads of this process. */
export const ownCpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

const ticksPerSecond = 100;

/**
 * Returns the CPU time of this process and its descendants, both running and ended. It misses those that outlived their
 * parent, and without /proc it misses all descendants.
 */
export const cpuSecondsOfTree = (): number => {
  if (!isRunning(process.pid)) return ownCpuSeconds();
  // These fields are utime, stime, cutime and cstime.
  const ticks = [process.pid, ...descendantsOf(process.pid)].flatMap((pid) => statusOf(pid).slice(11, 15));
  return ticks.reduce((sum, each) => sum + Number(each), 0) / ticksPerSecond;
};

/** Returns a function that lists which of the present descendants still run. Those are killed after the test. */
export const watchDescendants = (ancestor: number): (() => number[]) => {
  let left = descendantsOf(ancestor);
  const survivors = () => (left = left.filter(isRunning));
  onTestFinished(() => survivors().forEach((pid) => process.kill(pid, "SIGKILL")));
  return survivors;
};
