/** Threads of runs. They may start before their run is planned, because they take as long to load as the plan does. */
import { availableParallelism } from "node:os";
import { getHeapStatistics } from "node:v8";
import { Worker } from "node:worker_threads";

/** Started before their run, by name. */
const early = new Map<string, Worker>();

/** By node, the number of its thread. Without `apart` there are no more threads than cores. */
export const threadsOf = (replicas: number, apart: boolean): number[] => {
  const count = apart ? Infinity : availableParallelism();
  return Array.from({ length: replicas + 1 }, (_, node) => node % count);
};

export const nodeNameIn = (node: number, replicas: number): string => (node < replicas ? `replica ${node}` : "clients");

const namesIn = (thread: number, threads: readonly number[]): string[] =>
  threads.flatMap((its, node) => (its === thread ? [nodeNameIn(node, threads.length - 1)] : []));

const start = (names: readonly string[], likelyProtocol = ""): Worker =>
  new Worker(new URL("./entry.ts", import.meta.url), {
    name: names.join(", "),
    workerData: likelyProtocol,
    // Each node as much as if it were alone.
    resourceLimits: { maxOldGenerationSizeMb: (names.length * getHeapStatistics().heap_size_limit) / 2 ** 20 },
  });

/** For a run of `protocol`, as it was typed, that is likely to come. They do not keep the process alive. */
export const startEarly = (replicas: number, protocol: string): void => {
  const threads = threadsOf(replicas, false);
  for (const thread of new Set(threads)) {
    const names = namesIn(thread, threads);
    const forget = (): boolean => early.delete(names.join());
    const worker = start(names, protocol).on("error", forget).on("exit", forget);
    worker.unref();
    early.set(names.join(), worker);
  }
};

/** By thread; each waits for a message with its `ThreadData`. Early ones that do not fit are ended. */
export const workersFor = (threads: readonly number[]): Worker[] => {
  const workers = [...new Set(threads)].map((thread) => {
    const names = namesIn(thread, threads);
    const worker = early.get(names.join()) ?? start(names);
    early.delete(names.join());
    worker.ref();
    return worker;
  });
  for (const worker of early.values()) void worker.terminate();
  early.clear();
  return workers;
};
