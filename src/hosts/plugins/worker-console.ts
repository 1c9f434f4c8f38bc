/** Redirects what plug-ins print in worker threads to stderr, because stdout is reserved for results. */
import { Console } from "node:console";
import { writeSync } from "node:fs";
import { Writable } from "node:stream";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";

/** The file descriptor. A worker's own streams have none. */
const stderr = 2;

const waitedKey = "paxbench: waited for stderr";
const waited = (getEnvironmentData(waitedKey) as Int32Array | undefined) ?? new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(waitedKey, waited);

/** Returns the ms for which all threads together have waited for the reader of stderr, such as a pager. */
export const waitedForStderr = (): number => Atomics.load(waited, 0);

/** Returns when all is written. Node makes a pipe non-blocking, so this waits while that is full. */
export const writeToStderr = (bytes: Uint8Array): void => {
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(stderr, bytes, at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") return; // A failure of stderr can be reported nowhere.
      const began = performance.now();
      Atomics.wait(waited, 0, waitedForStderr(), 1); // Nothing wakes it, so this sleeps.
      Atomics.add(waited, 0, Math.round(performance.now() - began));
    }
  }
};

/**
 * Replaces `console` in a worker thread. It writes synchronously, because a worker's own streams pass through the main
 * thread and are lost if that exits first.
 */
export const redirectConsole = (): void => {
  if (isMainThread) return;
  const stream = new Writable({
    write(chunk: Buffer, _, done) {
      writeToStderr(chunk);
      done();
    },
  });
  globalThis.console = new Console(stream);
};
