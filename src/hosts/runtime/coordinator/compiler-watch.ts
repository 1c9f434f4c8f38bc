/**
 * Detects when V8 has compiled a run's code. Throughput alone does not show that, because it is low but level for as long
 * as the compiler's threads keep the nodes from their cores.
 */
import { readdirSync } from "node:fs";
import { millisecond, second, type Micros } from "../../../sdk/core/ids.ts";
import { linux } from "./machine.ts";

const interval = 200 * millisecond;
/** In warm processes, V8 only replaces the code that depended on the earlier nodes, and it begins with that at once. */
const intervalsOf = (isWarm: boolean): number => (isWarm ? 1 : 3);
/** The same threads also collect garbage, so they are never quite idle. */
const [maxShare, negligibleCores] = [0.15, 0.03];

/**
 * When its threads first become idle, throughput is still about a tenth lower than later. V8 goes on to replace hot code as
 * rare paths are first taken and counters outgrow their types.
 */
export const shortestCompilation: Micros = 4 * second;

export const compilerRule = (isWarm: boolean): string =>
  `${isWarm ? "in processes that an earlier run has warmed up" : `after at least ${shortestCompilation / second} s`}, V8's background threads have used at most ${maxShare * 100} % of the run's CPU time in the last ${(intervalsOf(isWarm) * interval) / millisecond} ms`;

/** Represents the CPU time so far of V8's background threads, and of all threads. */
export interface ThreadTimes {
  readonly background: Micros;
  readonly all: Micros;
}

const threadsOf = (pid: string): string[] => {
  try {
    return readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
  } catch {
    return [];
  }
};

/** Covers the present threads of this process and its children. `background` is 0 except on Linux with a Node that names its threads. */
const threadReader = (): (() => ThreadTimes) => {
  const children = linux("/proc/thread-self/children").match(/\d+/g) ?? [];
  const threads = ["self", ...children].flatMap(threadsOf);
  const ofV8 = new Set(threads.filter((thread) => linux(`${thread}/comm`).includes("V8Worker")));
  return () => {
    let [background, all] = [0, 0];
    for (const thread of threads) {
      const ran = Number(linux(`${thread}/schedstat`).split(" ")[0]) / 1000;
      all += ran;
      if (ofV8.has(thread)) background += ran;
    }
    return { background, all };
  };
};

const minus = (a: ThreadTimes, b: ThreadTimes): ThreadTimes => ({
  background: a.background - b.background,
  all: a.all - b.all,
});

/** Leaves out the slices of other clusters. Otherwise those that are warm would hide the compilation of one that is not. */
export class ThreadMeter {
  readonly #total: () => ThreadTimes;
  #others: ThreadTimes = { background: 0, all: 0 };

  constructor(total = threadReader()) {
    this.#total = total;
  }

  readonly read = (): ThreadTimes => minus(this.#total(), this.#others);

  /** Stops counting until the returned function is called. */
  pause(): () => void {
    const own = this.read();
    return () => void (this.#others = minus(this.#total(), own));
  }
}

/** Returns a function that says whether the compiler is idle at a given time, or null if that cannot be observed. */
export const watchCompiler = (
  began: Micros,
  read: () => ThreadTimes,
  isWarm = false,
): ((now: Micros) => boolean) | null => {
  const samples = [{ at: began, ...read() }];
  if (samples[0]!.background === 0) return null;
  return (now) => {
    if (now - samples.at(-1)!.at >= interval) samples.push({ at: now, ...read() });
    const [first, last] = [samples.at(-1 - intervalsOf(isWarm)), samples.at(-1)!];
    if (first === undefined) return false;
    const allowed = Math.max(maxShare * (last.all - first.all), negligibleCores * (last.at - first.at));
    return last.background - first.background <= allowed;
  };
};
