/** Describes an exception from a plug-in by the plug-in's own file and line. */

const home = new URL("../../../", import.meta.url).href;

/** The file of each loaded plug-in, for mistakes that leave no frame of it. The key is its `create`, which copies of it share. */
export const filesOfPlugins = new WeakMap<object, string>();

/** Returns whether a part of a stack names a file of the harness, which the npm package runs from dist/, or of its pool of threads. */
export const namesHarness = (stack: string): boolean =>
  [`${home}src/`, `${home}dist/src/`, "/node_modules/piscina/"].some((folder) => stack.includes(folder));

/** Returns the frames of a stack that belong to a plug-in, innermost first, without those of paxbench and Node. */
export const pluginFrames = (stack: string): string[] =>
  stack
    .split("\n")
    .filter(
      (line) =>
        /^\s+at .*:\d+:\d+\)?$/.test(line) &&
        !namesHarness(line) &&
        !/<anonymous>|\bnode:|\/node_modules\/@oclif\//.test(line),
    );

/** Formats an exception with the innermost file and line in the plug-in. It omits folders, which differ by machine. */
export const thrown = (error: unknown): string => {
  if (!(error instanceof Error)) return `threw ${String(error)}`;
  const location = /([^/\\(\s?]+)(?:\?\S*)?(:\d+):\d+\)?$/.exec(pluginFrames(error.stack ?? "")[0] ?? "");
  return `${error.name}: ${error.message}${location === null ? "" : ` (${location[1]}${location[2]})`}`;
};

/** Describes an exception that nothing has caught, and whose stack names no file of the harness. */
export const uncaughtInPlugin = (stack: string): string => {
  const [what, frame = "no stack"] = stack.split(/\n\s+at /);
  return `a plug-in threw an uncaught exception, for example in a timer: ${what} (${frame})`;
};

/** A replica could not allocate what a decided command needs, so it must stop. The message has the remedy. */
export class OutOfMemoryError extends Error {
  override readonly name = "OutOfMemoryError";
}

/** Returns a message with a remedy if the error or one of its causes says that memory ran out, and otherwise null. */
export const outOfMemory = (error: unknown): string | null => {
  if (!(error instanceof Error)) return null;
  if (error instanceof OutOfMemoryError) return error.message;
  const { code } = error as NodeJS.ErrnoException;
  // V8 gives its own error no code.
  if (code === "ERR_MEMORY_ALLOCATION_FAILED" || error.message.includes("Array buffer allocation failed"))
    return "out of memory; use fewer or smaller records, fewer replicas, or a shorter --duration";
  return code === "ERR_WORKER_OUT_OF_MEMORY"
    ? "out of memory; use a shorter --duration, fewer clients, or a larger heap with NODE_OPTIONS=--max-old-space-size=MIB"
    : outOfMemory(error.cause);
};
