import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig, type TestUserConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { firstCommand } from "./support/kinds.ts";
import { slowestFiles } from "./support/slowest-files.ts";
import { shortRunOptions } from "./support/v8-options.ts";

const all = "test/**/*.test.ts";
const programs = "test/programs/*.test.ts";
const system = "test/**/*.system.test.ts";

/** On two cores, Vitest would use only one. */
const workers = Math.max(2, availableParallelism() - 1);

const leftOut = `These were the quick tests. They leave out:
  npm run test:simulation   long simulations, fuzzing and mutants
  npm run test:system       commands, live runs and servers
  npm run test:programs     tests that need etcd, Consul, Kubernetes, Chromium or LaTeX
  npm run lint`;

/** The first command lasts as long on any machine, so the other workers must not be left waiting for it at the end. */
class FirstCommandFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort(
      (a, b) => +b.moduleId.endsWith(firstCommand) - +a.moduleId.endsWith(firstCommand),
    );
  }
}

/** `--mode` chooses one of these, and each test belongs to exactly one. README.md describes them. */
const kinds: Record<string, TestUserConfig> = {
  quick: {
    include: ["test/**/!(*.system|*.simulation).test.ts", firstCommand],
    tagsFilter: ["!simulation"],
    sequence: { sequencer: FirstCommandFirst },
    reporters: ["default", slowestFiles, { onTestRunEnd: () => console.log(leftOut) }],
  },
  simulation: { exclude: [programs, system], tagsFilter: ["simulation"] },
  // These tests often wait, so they get more workers than cores.
  system: { include: [system], exclude: [firstCommand], maxWorkers: workers + 1 },
  programs: { include: [programs], exclude: [], maxWorkers: workers + 1 },
};

export default defineConfig(({ mode }) => ({
  test: {
    include: [all],
    exclude: [programs],
    // If a recorded seed is outdated, the search for another may take minutes.
    tags: [{ name: "simulation", timeout: 1_200_000 }],
    provide: { isQuick: mode === "quick" },
    env: {
      // Tests start hundreds of threads and processes. Without the cache each strips and compiles the sources again.
      NODE_COMPILE_CACHE: fileURLToPath(new URL("../node_modules/.cache/paxbench-tests", import.meta.url)),
    },
    execArgv: shortRunOptions,
    reporters: ["default", slowestFiles],
    setupFiles: ["test/equality.ts", "test/support/guard.ts"],
    // Only against what hangs: a busy machine may take its time.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // Files of tests take turns in a worker: one of its own would load and compile all sources anew, a third of the CPU
    // time.
    isolate: false,
    maxWorkers: workers,
    // Node runs the tests as it runs paxbench: no bundler between, "paxbench" resolves to this package, workers start
    // from the sources.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    ...kinds[mode],
  },
}));
