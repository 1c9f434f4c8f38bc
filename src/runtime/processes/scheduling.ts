import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { machineMeter } from "../coordinator/machine.ts";

/** Of util-linux. Null where it is missing. */
const chrt = (...args: readonly string[]): string | null =>
  spawnSync("chrt", [...args, String(process.pid)], { encoding: "utf8" }).stdout;

/** Of this process, and so of what it starts. */
export const schedulingNow = (): "batch" | "ordinary" =>
  chrt("--pid")?.includes("SCHED_BATCH") ? "batch" : "ordinary";

/** ms for which the machine is watched, and the cores that other programs may use in that time. */
const [look, quiet] = [200, 0.25];

/** Whether so many nodes share their cores with each other alone: batch work would wait for any other program, too. */
export const gainsAsBatch = async (nodes: number, meter = machineMeter()): Promise<boolean> => {
  if (nodes < meter().cores) return false;
  await sleep(look);
  const { window, all, coordinator } = meter();
  return all !== null && all - coordinator <= quiet * window;
};

/**
 * Makes batch work of this process and of what it starts, until the answer is called. Whoever is written to wakes up,
 * and Linux may give it the core of the one who writes, in the middle of its turn; batch work waits until a core is
 * free. Null: there is no `chrt`, it is not permitted, or another policy than the usual one was chosen for this process.
 */
export const workAsBatch = (): (() => void) | null => {
  if (chrt("--pid")?.includes("SCHED_OTHER") !== true) return null;
  chrt("--all-tasks", "--batch", "--pid", "0");
  if (schedulingNow() !== "batch") return null;
  return () => void chrt("--all-tasks", "--other", "--pid", "0");
};

/**
 * V8's helper threads get only the time that nobody else wants, for good. Otherwise a node that wakes up behind one of
 * them waits for the kernel's next tick. Linux only; Node names these threads from version 24 on.
 */
export const compileWhenIdle = (): void => {
  for (const thread of readdirSync("/proc/self/task"))
    if (readFileSync(`/proc/self/task/${thread}/comm`, "utf8").trim() === "V8Worker")
      spawnSync("chrt", ["--idle", "--pid", "0", thread]);
};
