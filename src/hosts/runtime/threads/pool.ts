/** Decides how many threads simulations, fuzzing and election experiments use. No result depends on that number. */
import { mebibyte } from "../../../sdk/core/option.ts";
import { usableMemory, wholeCores } from "../coordinator/machine.ts";

export interface Demand {
  readonly tasks: number;
  /** The bytes that the largest task holds, beyond those of any thread. */
  readonly bytes?: number;
  /** The work ends while V8 still compiles its code, which keeps about another core busy for each thread. */
  readonly isBrief?: boolean;
}

interface Supply {
  /** The value of `--jobs`. */
  readonly jobs: number | undefined;
  readonly cores: number;
  readonly memory: number;
  /** The seconds of CPU time that the work has taken so far. */
  readonly worked: number;
  /** The bytes that each of its threads has taken so far. */
  readonly measured: number;
}

const threadBytes = 200 * mebibyte;
/** The rest is left to other programs, and to errors of the estimate. */
const memoryShare = 0.75;
/**
 * Each thread compiles the code again, which takes about 3 s of CPU time in Node's four compiler threads. So work begins with four
 * threads, and gets more as it proves to be long.
 */
const [firstThreads, secondsPerThread] = [4, 10];

export const threadsFor = (
  { tasks, bytes = 0, isBrief = false }: Demand,
  { jobs, cores, memory, worked, measured }: Supply,
): number => {
  const fitting = (memory * memoryShare - threadBytes) / Math.max(threadBytes + bytes, measured);
  const worthwhile = Math.max(firstThreads, worked / secondsPerThread);
  const threads = jobs ?? Math.min(isBrief ? cores / 2 : cores, fitting, worthwhile);
  return Math.max(1, Math.min(tasks, Math.floor(threads)));
};

let chosenJobs: number | undefined;

/** Applies `--jobs` to the whole command. It is no part of a plan, so another machine may resume with its own number. */
export const chooseJobs = (jobs: number | undefined): void => void (chosenJobs = jobs);

/**
 * Calls `work` once for each thread, of which there may be more over time. `work` takes tasks until none is left, so no thread is
 * added after a call has ended. Rejects as soon as one does.
 */
export const inThreads = async (demand: Demand, work: (thread: number) => Promise<void>): Promise<void> => {
  const machine = { jobs: chosenJobs, cores: wholeCores(), memory: usableMemory() };
  const [cpuBefore, bytesBefore] = [process.cpuUsage(), process.resourceUsage().maxRSS * 1024];
  const working: Promise<void>[] = [];
  const firstEnd = Promise.withResolvers<void>();
  const grow = (): void => {
    const measured = (process.resourceUsage().maxRSS * 1024 - bytesBefore) / Math.max(1, working.length);
    const threads = threadsFor(demand, { ...machine, worked: process.cpuUsage(cpuBefore).user / 1e6, measured });
    while (working.length < threads) working.push(work(working.length).finally(firstEnd.resolve));
  };
  grow();
  const timer = setInterval(grow, 500);
  await firstEnd.promise;
  clearInterval(timer);
  await Promise.all(working);
};
