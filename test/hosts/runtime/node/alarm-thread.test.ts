import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { simulation } from "../../../support/kinds.ts";

/** Runs an alarm's thread on macOS, with a clock that only its waits advance. The thread ends when it has no deadline left. */
const onMac = `
  const { parentPort, workerData } = require("node:worker_threads");
  const wakeUps = [];
  let now = 0n;
  Object.defineProperty(process, "platform", { value: "darwin" });
  process.hrtime.bigint = () => now;
  Atomics.wait = (_words, _at, _value, timeout) => {
    if (timeout === Infinity) process.exit();
    now += BigInt(Math.round(timeout * 1e6));
    wakeUps.push(Number(now) / 1e6);
    return "timed-out";
  };
  const post = parentPort.postMessage.bind(parentPort);
  parentPort.postMessage = () => post(wakeUps);
  import(workerData.url);
`;

test("on macOS, an alarm waits in steps, and rings only at its deadline", simulation, async () => {
  const deadline = new BigInt64Array(new SharedArrayBuffer(8)).fill(10_000_000n);
  const url = import.meta.resolve("#src/hosts/runtime/node/alarm-thread.ts");
  const worker = new Worker(onMac, { eval: true, workerData: { deadline, never: -1n, url } });
  onTestFinished(async () => void (await worker.terminate()));
  expect(await once(worker, "message")).toEqual([[8, 9.6, 9.92, 10]]);
});
