/** What V8's optimizing compiler may cost a node: each process compiles all code anew, seconds of CPU time in all. */
import { setFlagsFromString } from "node:v8";
import { inlineMore } from "../node/inlining.ts";
import type { RunSettings } from "../node/settings.ts";
import { startedByRun } from "./config.ts";
import { compileWhenIdle, schedulingNow } from "./scheduling.ts";

/** Clients a site from which a command has hundreds of requests. */
const many = 256;
/** Calls of a function after which V8 optimizes it fully; a loop's turns count too. */
const [usually, late] = [3000, 30_000];

type Load = Pick<RunSettings, "clientsPerSite" | "openLoop">;

/**
 * `latency`: the kernel does most of the work, and p99 is the time that a node waits behind a compiler. `batches`: a few
 * loops do most of the work, and code that runs once a message does not repay its compilation. `messages`: it does.
 */
const boundOf = ({ clientsPerSite, openLoop }: Load): "latency" | "batches" | "messages" =>
  openLoop !== null ? "messages" : clientsPerSite === 1 ? "latency" : clientsPerSite >= many ? "batches" : "messages";

export const beginWork = (load: Load): void => {
  const bound = boundOf(load);
  if (bound === "messages") inlineMore(true);
  else if (bound === "batches") setFlagsFromString(`--invocation-count-for-turbofan=${late}`);
  // There is no way back, and only a quiet machine has idle time: batch work says that it is quiet.
  else if (startedByRun in process.env && schedulingNow() === "batch") compileWhenIdle();
};

/** Node's compile cache is good only for the options with which it was filled. */
export const endWork = (): void => {
  inlineMore(false);
  setFlagsFromString(`--invocation-count-for-turbofan=${usually}`);
};
