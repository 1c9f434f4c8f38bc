/** Looks at processes through Linux's /proc. */
import { readdirSync } from "node:fs";
import { onTestFinished } from "vitest";
import { linux } from "../../src/hosts/runtime/coordinator/machine.ts";

/** Returns the state and the parent's id, or nothing if there is no such process. */
const statusOf = (pid: number): string[] => /.*\) (\S) (\d+)/.exec(linux(`/proc/${pid}/stat`))?.slice(1) ?? [];

export const isRunning = (pid: number): boolean => (statusOf(pid)[0] ?? "Z") !== "Z";
export const isPaused = (pid: number): boolean => statusOf(pid)[0] === "T";

export const descendantsOf = (ancestor: number): number[] => {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
  const children = Map.groupBy(all, (pid) => Number(statusOf(pid)[1]));
  const below = (parent: number): number[] => (children.get(parent) ?? []).flatMap((pid) => [pid, ...below(pid)]);
  return below(ancestor);
};

/** Returns a function that lists which of the present descendants still run. Those are killed after the test. */
export const watchDescendants = (ancestor: number): (() => number[]) => {
  let left = descendantsOf(ancestor);
  const survivors = () => (left = left.filter(isRunning));
  onTestFinished(() => survivors().forEach((pid) => process.kill(pid, "SIGKILL")));
  return survivors;
};
