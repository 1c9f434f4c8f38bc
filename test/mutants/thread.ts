/** This is the thread of `callMutated` in mutant.ts. */
import { parentPort, workerData } from "node:worker_threads";

await import("../../bin/register.js");
await import("./register.ts");

const { module, name, args } = workerData as { module: string; name: string; args: unknown[] };
const exported = (await import(module)) as Record<string, (...args: unknown[]) => unknown>;

// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a port of worker threads, not a window
parentPort!.postMessage(await exported[name]!(...args));
