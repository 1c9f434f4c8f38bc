/**
 * Loaded into every process of a soak by `--import`: every five seconds it writes down how much memory the process has,
 * after a full collection: what V8 has not yet looked at would grow for minutes in a process that allocates little.
 */
import { appendFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";

export interface Sample {
  /** `run`, `replica 0`, …, `load 0`. */
  readonly name: string;
  /** ms. */
  readonly at: number;
  /** Bytes. */
  readonly heapUsed: number;
  readonly rss: number;
}

const file = process.env["PAXBENCH_SOAK"];
const [, , role = ""] = process.argv;
if (file !== undefined && isMainThread) {
  // All nodes have the same arguments. Under one name, the smallest would hide the growth of the others.
  const name = role === "run" ? role : `node ${process.pid}`;
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const timer = setInterval(() => {
    collect();
    const { heapUsed, rss } = process.memoryUsage();
    appendFileSync(file, `${JSON.stringify({ name, at: Date.now(), heapUsed, rss } satisfies Sample)}\n`);
  }, 5000);
  timer.unref();
}
