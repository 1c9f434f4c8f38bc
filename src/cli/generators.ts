/** Runs the pilots from which `run`, `sweep` and `saturate` choose their number of load generators. */
import { join } from "node:path";
import { usableCores } from "../hosts/runtime/coordinator/machine.ts";
import { wholeNumber } from "../bench/plan/flag-values.ts";
import type { RunResult } from "../bench/result/result.ts";
import { runExperiment } from "../bench/run/experiment.ts";
import { chooseGenerators } from "../bench/run/generators.ts";
import { RunFailure, type ExperimentHooks, type Job } from "../bench/run/job.ts";
import { bar, type ProgressLine } from "./progress.ts";
import { checkFailed } from "./show-results.ts";

const stated = process.env["PAXBENCH_CORES"];
const cores = stated ? wholeNumber("PAXBENCH_CORES", stated, 1, 4096) : usableCores();

export const generatorsFor = (
  jobs: readonly Job[],
  folder: string,
  line: ProgressLine,
  signal: AbortSignal,
): Promise<number> =>
  chooseGenerators(jobs, cores, async (pilots) => {
    const results: RunResult[] = [];
    const hooks: ExperimentHooks = {
      progress: (doing, done) => line.show(`${bar(done)}  choosing load generators  ${doing}`),
      finished: ({ plan, run }, result) => {
        const [violation] = result.violations;
        results.push(result);
        if (violation === undefined) return;
        process.exitCode = checkFailed;
        throw new RunFailure(plan, run, `${violation.check}: ${violation.detail}`);
      },
    };
    try {
      return (await runExperiment(pilots, join(folder, "cluster"), hooks, signal)) ? results : null;
    } catch (error) {
      if (!(error instanceof RunFailure)) throw error;
      // The measured run is likely to fail too, and then keeps the evidence.
      line.clear();
      console.error(`paxbench: a pilot run failed: ${error.message.split("\n")[0]}`);
      return null;
    }
  });
