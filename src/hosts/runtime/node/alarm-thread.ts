/** The thread of an `Alarm`. It sleeps until the deadline, in ns of `process.hrtime`, and then posts a message. */
import { parentPort, workerData } from "node:worker_threads";
import { timeoutFor } from "../../transport/doorbell.ts";

const { deadline, never } = workerData as {
  readonly deadline: BigInt64Array<SharedArrayBuffer>;
  readonly never: bigint;
};
for (;;) {
  const at = Atomics.load(deadline, 0);
  const rest = at === never ? Infinity : Number(at - process.hrtime.bigint()) / 1e6;
  // If the wait did not time out, the deadline has changed.
  if (rest > 0 && Atomics.wait(deadline, 0, at, timeoutFor(rest)) !== "timed-out") continue;
  if (process.hrtime.bigint() < at) continue;
  Atomics.compareExchange(deadline, 0, at, never);
  parentPort!.postMessage(null, []);
}
