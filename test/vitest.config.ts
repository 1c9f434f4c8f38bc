import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { backgroundRank, backgroundTimeout } from "./support/background.ts";
import { isInLongTier, SlowFirst } from "./support/sequencer.ts";
import { slowestFiles } from "./support/slowest-files.ts";
import { quickOptions } from "./support/v8-options.ts";

const longFiles = (): string[] => globSync("test/**/*.test.ts").filter(isInLongTier);

/** Returns the test files of a mode; support/tiers.ts explains the tiers. Without a mode, both run in full. */
const filesOf = (mode: string): string[] => {
  if (mode === "programs") return ["test/programs/*.test.ts"];
  const all = ["test/**/*.test.ts", "!test/programs/**"];
  if (mode === "long") return longFiles();
  if (mode === "background") return longFiles().filter((file) => backgroundRank(file) >= 0);
  if (mode === "foreground") return longFiles().filter((file) => backgroundRank(file) < 0);
  if (mode !== "quick") return all;
  const left = process.env["PAXBENCH_TEST_LONG_FOLLOWS"] === undefined ? ["**/*.long.test.ts"] : longFiles();
  return [...all, ...left.map((file) => `!${file}`)];
};

export default defineConfig(({ mode }) => ({
  test: {
    include: filesOf(mode),
    env: {
      PAXBENCH_TEST_TIER: mode === "quick" ? "quick" : "long",
      // Pilot runs and further load generators must not depend on the machine.
      PAXBENCH_CORES: "1",
      // Tests start hundreds of threads and processes. Without the cache each strips and compiles the sources again.
      NODE_COMPILE_CACHE: fileURLToPath(new URL("../node_modules/.cache/paxbench-tests", import.meta.url)),
    },
    execArgv: mode === "quick" ? quickOptions : [],
    sequence: { sequencer: SlowFirst },
    reporters: ["default", slowestFiles],
    setupFiles: ["test/equality.ts"],
    // Only against what hangs: a busy machine may take its time.
    testTimeout: mode === "background" ? backgroundTimeout : 120_000,
    hookTimeout: mode === "background" ? backgroundTimeout : 120_000,
    // Files of tests take turns in a worker: one of its own would load and compile all sources anew, a third of the CPU
    // time.
    isolate: false,
    // Also on two cores, where it would be one: live runs mostly wait.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    // Node runs the tests as it runs paxbench: no bundler between, "paxbench" resolves to this package, workers start
    // from the sources.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
}));
