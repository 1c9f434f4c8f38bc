/** Linux's batch scheduling for the processes of a run. `--set tuning=off` leaves the policy alone. */
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { machineMeter, wholeCores } from "../coordinator/machine.ts";

/** Returns whether three replicas and a load generator leave no core of this machine idle. */
export const hasFewCores = (cores = wholeCores()): boolean => cores <= 4;

/** Runs util-linux's `chrt` on this process. Returns null if the program is missing. */
const chrt = (...args: readonly string[]): string | null =>
  spawnSync("chrt", [...args, String(process.pid)], { encoding: "utf8" }).stdout;

/** Returns the policy of this process, which its children inherit. */
export const schedulingNow = (): "batch" | "ordinary" =>
  chrt("--pid")?.includes("SCHED_BATCH") ? "batch" : "ordinary";

/** The machine is sampled for this many ms, in which other programs may use this many cores. */
const [sampleTime, maxOtherCores] = [200, 0.25];

/** Returns whether nodes share their cores with each other alone. Batch work would wait for any other program, too. */
export const gainsAsBatch = async (meter = machineMeter()): Promise<boolean> => {
  const before = meter();
  if (!hasFewCores(before.cores)) return false;
  if (before.window < sampleTime * 1000) await sleep(sampleTime - before.window / 1000);
  const { window, all, coordinator } = meter();
  return all !== null && all - coordinator <= maxOtherCores * window;
};

let chosen: Promise<boolean> | undefined;
let sinceStart: ReturnType<typeof machineMeter> | undefined;

/** Begins the sample now, so that it overlaps with the loading of modules. */
export const watchMachine = (): void => void (sinceStart = machineMeter());

/**
 * Returns whether runs are batch work. The first answer holds for all runs of a command, so a curve has one policy. A machine that
 * was busy at the start gets a second sample, because the programs that start paxbench may have been the cause.
 */
export const choosesBatch = (): Promise<boolean> =>
  (chosen ??= gainsAsBatch(sinceStart).then((gains) => gains || (sinceStart !== undefined && gainsAsBatch())));

/** Gives the remaining runs of a resumed sweep the policy of its earlier ones. */
export const keepScheduling = (earlier: "batch" | "ordinary"): void => {
  chosen = Promise.resolve(earlier === "batch");
};

/**
 * Makes this process and its children batch work, until the returned function is called. Linux may give a process that
 * wakes up the core of the one that wrote to it, in the middle of its turn. Batch work waits until a core is free.
 * Returns null if `chrt` is missing or not permitted, or if the user has chosen another policy for this process.
 */
export const workAsBatch = (): (() => void) | null => {
  if (chrt("--pid")?.includes("SCHED_OTHER") !== true) return null;
  chrt("--all-tasks", "--batch", "--pid", "0");
  if (schedulingNow() !== "batch") return null;
  return () => void chrt("--all-tasks", "--other", "--pid", "0");
};
