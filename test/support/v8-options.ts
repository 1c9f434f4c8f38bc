import { collectorOptions } from "../../src/hosts/runtime/tuning/v8.ts";

/** The workers of simulations get these options. Without them, large buffers make V8 mark the whole heap again and again. */
export const longRunOptions = collectorOptions().filter((option) => option.startsWith("--external-memory"));

/**
 * Other workers and shared terminals get these, because most of their tests are over before the last of V8's compilers
 * has paid for itself. A command in a process of its own runs as a user's does.
 */
export const shortRunOptions = [...longRunOptions, "--max-opt=2"];
