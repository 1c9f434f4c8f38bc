import { collectorOptions } from "../../src/hosts/runtime/tuning/v8.ts";

/** The options of the quick tier's workers and terminals. The long tier runs with Node's defaults, as users do. */
export const quickOptions = [
  // As in a node, no core is idle, and large buffers would make V8 mark the whole heap again and again.
  ...collectorOptions(),
  "--max-semi-space-size=64",
  // Most tests are over before the last of V8's compilers has paid for itself.
  "--max-opt=2",
];
