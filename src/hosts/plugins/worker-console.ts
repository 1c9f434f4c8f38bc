/** Redirects what plug-ins print in worker threads to stderr, because stdout is reserved for results. */
import { Console } from "node:console";
import { writeSync } from "node:fs";
import { Writable } from "node:stream";
import { isMainThread } from "node:worker_threads";

/** The file descriptor. A worker's own streams have none. */
const stderr = 2;

/**
 * Replaces `console` in a worker thread. It writes synchronously, because a worker's own streams pass through the main
 * thread and are lost if that exits first.
 */
export const redirectConsole = (): void => {
  if (isMainThread) return;
  const stream = new Writable({
    write(chunk: Buffer, _, done) {
      writeSync(stderr, chunk);
      done();
    },
  });
  globalThis.console = new Console(stream);
};
