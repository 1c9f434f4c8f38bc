/**
 * The V8 options of live runs. They depend on the machine and the transport alone, never on the load or the size of
 * the cluster, so all points of a curve have the same ones. `--set tuning=off` leaves them all out.
 */
import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";

/** Returns whether three replicas and a load generator leave no core of this machine idle. */
export const hasFewCores = (cores = availableParallelism()): boolean => cores <= 4;

/** This option is Node 24's. Without it, V8 marks the whole heap after every 64 MB of buffers. */
const bufferLimit = process.versions.v8.startsWith("13.6.") ? ["external-memory-accounted-in-global-limit"] : [];

/** The options with which paxbench starts the process of a node. Garbage collection is what interrupts a node most. */
export const collectorOptions = (): readonly string[] => [
  // A replica's garbage is mostly buffers. They lie outside V8's heap, and are freed when the young generation is
  // collected.
  "--min-semi-space-size=8",
  "--max-semi-space-size=8", // MiB
  // With long values buffers pile up before that. V8 counts them against the small old generation, and would mark the
  // whole heap several times a second: half of a replica's time.
  "--initial-old-space-size=96",
  ...bufferLimit.map((option) => `--${option}`),
  // Once V8 has seen requests live long, it allocates them in the old generation. Dead ones there keep what they refer
  // to alive, which confirms that decision for good.
  "--no-allocation-site-pretenuring",
  // Helper threads shorten a pause where cores are idle. Where every core has a node to run, the pause waits for them.
  ...(hasFewCores() ? ["--single-threaded-gc"] : []),
];

/** Functions that run once per batch would otherwise be compiled one by one over many seconds, each taking a node's core. */
const compilerOption = (isRunning: boolean): string => `--invocation-count-for-turbofan=${isRunning ? 700 : 3000}`;

/**
 * Sets the compiler's option in all threads of this process, or restores V8's default. It holds only while a run lasts,
 * because Node's compile cache is valid only for the options with which it was filled.
 */
export const tuneCompiler = (isRunning: boolean): void => setFlagsFromString(compilerOption(isRunning));

/** Gives the coordinator the nodes' limit for buffers while a run lasts, because their reports arrive in buffers. */
export const limitBuffersLikeNodes = (isRunning: boolean): void =>
  bufferLimit.forEach((option) => setFlagsFromString(`--${isRunning ? "" : "no-"}${option}`));

/** Returns what `environment.v8Options` records. `ownProcesses` says that the run starts a process for each node. */
export const v8OptionsOf = (tuning: boolean, ownProcesses: boolean): string =>
  tuning ? [...(ownProcesses ? collectorOptions() : []), compilerOption(true)].join(" ") : "";
