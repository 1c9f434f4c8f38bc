import { collectorOptions } from "../../src/hosts/runtime/tuning/v8.ts";

/** Without these options, large buffers make V8 mark the whole heap again and again. */
const bufferOptions = collectorOptions().filter((option) => option.startsWith("--external-memory"));

/** These workers build and drop many small clusters, and have no idle core for V8's own threads. */
const workerOptions = [
  ...bufferOptions,
  "--no-allocation-site-pretenuring",
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--single-threaded-gc",
];

export const longRunOptions = [...workerOptions, "--invocation-count-for-turbofan=30000"];

/** Most quick tests are over before the last of V8's compilers has paid for itself. */
export const quickOptions = [...workerOptions, "--max-opt=2"];

/** The workers of system tests and their shared terminals get these. A command in a process of its own runs as a user's does. */
export const shortRunOptions = [...bufferOptions, "--max-opt=2"];
