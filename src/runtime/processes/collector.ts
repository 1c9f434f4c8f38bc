import { availableParallelism } from "node:os";

/** V8's options for a node of a run whose `nodes` share this machine: what interrupts a node is its collector. */
export const collectorOptions = (nodes: number): readonly string[] => [
  // A replica's garbage is mostly buffers, which lie outside V8's heap and go when the young generation is collected.
  "--min-semi-space-size=8",
  "--max-semi-space-size=8", // MiB
  // With long values buffers pile up before that. V8 counts them against the small old generation, and would mark the
  // whole heap several times a second: half of a replica's time. The second option is Node 24's.
  "--initial-old-space-size=96",
  ...(process.versions.v8.startsWith("13.6.") ? ["--external-memory-accounted-in-global-limit"] : []),
  // Where V8 has seen requests live long, it makes them in the old generation from then on. Dead ones there keep all
  // that they refer to, and so that opinion of them, alive.
  "--no-allocation-site-pretenuring",
  // Helper threads shorten a pause where cores are idle. Where every core has a node to run, the pause waits for them.
  ...(nodes < availableParallelism() ? [] : ["--single-threaded-gc"]),
];
