/** Lets a command finish its work and keep its results when its terminal closes or its output cannot be written. */
import { fstatSync } from "node:fs";
import { notWritten, printNotice } from "./errors.ts";

const seen = new WeakSet<object>();

/** oclif throws the errors of stdout again, as uncaught exceptions. */
export const isOutputError = (error: unknown): boolean => seen.has(error as object);

/**
 * Returns whether the command should outlive its terminal, as under `nohup`. Node resets ignored signals when it starts,
 * so the only sign of that is output that goes neither to a terminal nor to another program.
 */
export function isDetached(): boolean {
  if (process.stdout.isTTY || process.stderr.isTTY) return false;
  const output = fstatSync(process.stdout.fd);
  return !output.isFIFO() && !output.isSocket();
}

export function guardOutput(): void {
  let hasFailed = false;
  // Only progress and messages go to stderr, and its failure can be reported nowhere.
  process.stderr.on("error", () => {});
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    seen.add(error);
    // A reader that has gone, such as `head` or a terminal, does not want the rest.
    if (hasFailed || error.code === "EPIPE" || process.stdout.isTTY) return;
    hasFailed = true;
    printNotice(`cannot write standard output: ${error.message}`);
    process.once("exit", () => (process.exitCode = notWritten));
  });
  if (isDetached()) process.on("SIGHUP", () => {});
}
