/** The pool of threads that simulate. It may start before its runs are planned, because a thread takes as long to load. */
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import type { Piscina } from "piscina";

let early: Piscina | null = null;

const start = async (): Promise<Piscina> => {
  const { Piscina } = await import("piscina");
  const filename = fileURLToPath(new URL("./simulate-task.ts", import.meta.url));
  return new Piscina({ filename, minThreads: 1, maxThreads: availableParallelism() });
};

/** For a run that is likely to come. It does not keep the process alive. */
export const startEarly = async (): Promise<void> => {
  early ??= await start();
};

/** The caller destroys it. */
export const simulators = async (): Promise<Piscina> => {
  const pool = early ?? (await start());
  early = null;
  return pool;
};
