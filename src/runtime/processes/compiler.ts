/** What V8's optimizing compiler may cost a node: each process compiles all code anew, seconds of CPU time in all. */
import { setFlagsFromString } from "node:v8";
import { millisecond, second } from "../../core/ids.ts";
import { inlineMore } from "../node/inlining.ts";
import type { RunSettings } from "../node/settings.ts";
import { startedByRun } from "./config.ts";
import { compileWhenIdle, schedulingNow } from "./scheduling.ts";

/** Clients a site from which a command has hundreds of requests. */
const many = 256;
/** Calls of a function after which V8 optimizes it fully; a loop's turns count too. */
const [early, usually, late] = [700, 3000, 30_000];
/** The compiler gets so much of a warm-up at most, and stops short of its end, because `chrt` holds the node up. */
const [longestHeadStart, margin] = [2 * second, 100 * millisecond];

type Load = Pick<RunSettings, "clientsPerSite" | "openLoop" | "warmup">;

/**
 * `latency`: the kernel does most of the work, and p99 is the time that a node waits behind a compiler. `batches`: a few
 * loops do most of the work, and code that runs once a message does not repay its compilation. `messages`: it does.
 */
const boundOf = ({ clientsPerSite, openLoop }: Load): "latency" | "batches" | "messages" =>
  openLoop !== null ? "messages" : clientsPerSite === 1 ? "latency" : clientsPerSite >= many ? "batches" : "messages";

export const beginWork = (load: Load): void => {
  const bound = boundOf(load);
  if (bound === "messages") inlineMore(true);
  else if (bound === "batches") optimizeAfter(late);
  // There is no way back, and only a quiet machine has idle time: batch work says that it is quiet.
  else if (startedByRun in process.env && schedulingNow() === "batch") compileInWarmUp(load);
};

/**
 * Afterwards the compiler gets only idle time. It should have little left by then, because Linux gives even idle work a
 * whole tick now and then.
 */
const compileInWarmUp = ({ warmup }: Load): void => {
  const headStart = Math.min(warmup, longestHeadStart) - margin;
  if (headStart <= 0) return compileWhenIdle();
  optimizeAfter(early);
  setTimeout(compileWhenIdle, headStart / millisecond).unref();
};

const optimizeAfter = (calls: number): void => setFlagsFromString(`--invocation-count-for-turbofan=${calls}`);

/** Node's compile cache is good only for the options with which it was filled. */
export const endWork = (): void => {
  inlineMore(false);
  optimizeAfter(usually);
};
