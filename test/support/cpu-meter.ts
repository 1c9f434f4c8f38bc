/** This setup file measures the CPU time of each test file, for expensive-files.ts. */
import { afterAll } from "vitest";
import { cpuSecondsOfTree } from "./processes.ts";

declare module "vitest" {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

// A worker runs this file just before it loads each test file, so the time for loading counts too.
const before = cpuSecondsOfTree();

// oxlint-disable-next-line no-empty-pattern -- Vitest requires a pattern here
afterAll(({}, file) => {
  file.meta.cpuSeconds = Math.max(0, cpuSecondsOfTree() - before);
});
