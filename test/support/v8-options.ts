import { collectorOptions } from "../../src/hosts/runtime/tuning/v8.ts";

/** These are the options of the quick tier's workers and terminals. The long tier runs with Node's defaults, as users do. */
export const quickOptions = [
  // Large buffers would make V8 mark the whole heap again and again.
  ...collectorOptions().filter((option) => option.startsWith("--external-memory")),
  // Most tests are over before the last of V8's compilers has paid for itself.
  "--max-opt=2",
];
