/** Redirects what plug-ins print in worker threads to stderr, because stdout is reserved for results. */
import { Console } from "node:console";
import { writeSync } from "node:fs";
import { Writable } from "node:stream";
import { getEnvironmentData, isMainThread, setEnvironmentData, threadId } from "node:worker_threads";

/** The file descriptor. A worker's own streams have none. */
const stderr = 2;

const waitedKey = "paxbench: waited for stderr";
/** Each thread writes the entry of its id, and all can read it. */
const waited = (getEnvironmentData(waitedKey) ?? new Float64Array(new SharedArrayBuffer(8 * 1024))) as Float64Array;
setEnvironmentData(waitedKey, waited);
const neverWoken = new Int32Array(new SharedArrayBuffer(4));

/** Returns the ms for which a thread has waited for the reader of stderr, such as a pager. */
export const waitedForStderr = (thread: number): number => waited[thread % waited.length]!;

/** Returns when all is written. Node makes a pipe non-blocking, so this waits while that is full. */
export const writeToStderr = (bytes: Uint8Array): void => {
  const [began, before] = [performance.now(), waitedForStderr(threadId)];
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(stderr, bytes, at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") return; // A failure of stderr can be reported nowhere.
      Atomics.wait(neverWoken, 0, 0, 1);
      waited[threadId % waited.length] = before + performance.now() - began;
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
