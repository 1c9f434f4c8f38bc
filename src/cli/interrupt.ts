import { isDetached } from "./output.ts";

/**
 * Returns a signal that aborts on Ctrl-C or when the terminal closes, so that a long command can end cleanly. A second
 * Ctrl-C, more than a second later, ends the process.
 */
export const onInterrupt = (): AbortSignal => {
  const controller = new AbortController();
  let first = 0;
  const abort = (): void => {
    const now = performance.now();
    // A launcher and the terminal may both deliver the same Ctrl-C.
    if (controller.signal.aborted && now - first > 1000) process.exit(130);
    if (controller.signal.aborted) return;
    first = now;
    controller.abort();
  };
  process.on("SIGINT", abort);
  process.on("SIGTERM", abort);
  // The shell and the kernel each send SIGHUP, so a second one is no request to give up the results.
  if (!isDetached()) process.on("SIGHUP", () => controller.signal.aborted || abort());
  // "paxbench/run" closes stdin instead of sending a signal, which would kill a process that is still starting.
  if (process.env["PAXBENCH_ENDS_WITH_STDIN"] !== undefined)
    process.stdin
      .on("end", () => controller.abort())
      .resume()
      .unref();
  return controller.signal;
};
