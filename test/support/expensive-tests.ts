import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

const shown = 15;

const sum = (parts: readonly { seconds: number }[]): number => parts.reduce((all, { seconds }) => all + seconds, 0);

/** Returns the file's tests, and what is left for loading it and for the hooks of its suites. */
const partsOf = (module: TestModule): { name: string; seconds: number }[] => {
  const path = relative(process.cwd(), module.moduleId);
  const tests = [...module.children.allTests()].map((test) => ({
    name: `${path} > ${test.fullName}`,
    seconds: test.meta().cpuSeconds ?? 0,
  }));
  return [...tests, { name: `${path}, outside its tests`, seconds: (module.meta().cpuSeconds ?? 0) - sum(tests) }];
};

/** Prints the tests that took the most CPU time. Unlike their duration, that hardly depends on what ran beside them. */
export const expensiveTests: Reporter = {
  onTestRunEnd(modules) {
    const parts = modules.flatMap(partsOf).filter(({ seconds }) => seconds > 0);
    if (parts.length === 0) return;
    const expensive = parts.toSorted((a, b) => b.seconds - a.seconds).slice(0, shown);
    console.log("CPU time of the most expensive tests, with their threads and processes:");
    for (const { name, seconds } of [...expensive, { name: "in all files", seconds: sum(parts) }])
      console.log(`${seconds.toFixed(1).padStart(7)} s  ${name}`);
  },
};
