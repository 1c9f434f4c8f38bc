import { relative } from "node:path";
import type { Reporter } from "vitest/node";

const shown = 15;

/** Prints the files that took the most CPU time. Unlike their duration, that hardly depends on what ran beside them. */
export const expensiveFiles: Reporter = {
  onTestRunEnd(modules) {
    const files = modules
      .map((module) => ({ path: relative(process.cwd(), module.moduleId), seconds: module.meta().cpuSeconds ?? 0 }))
      .filter(({ seconds }) => seconds > 0)
      .sort((a, b) => b.seconds - a.seconds);
    if (files.length === 0) return;
    const total = { path: "in all files", seconds: files.reduce((sum, { seconds }) => sum + seconds, 0) };
    console.log("CPU time of the most expensive files, with their threads and processes:");
    for (const { path, seconds } of [...files.slice(0, shown), total])
      console.log(`${seconds.toFixed(1).padStart(7)} s  ${path}`);
  },
};
