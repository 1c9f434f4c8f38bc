import { resultOf } from "../../src/bench/run/result-of.ts";
import simulateTask from "../../src/bench/run/simulate-task.ts";
import { recorderOf } from "../../src/cluster/measure/recording.ts";
import { runsOf, type Plan } from "../../src/bench/plan/planned.ts";
import { environmentNow } from "../../src/bench/result/environment.ts";
import type { RunResult } from "../../src/bench/result/result.ts";

const environment = environmentNow("none");

/** Simulates the plan's first run in this thread. `onProgress` is called after each virtual second. */
export const simulatedResult = async (plan: Plan, onProgress = () => {}): Promise<RunResult> => {
  const run = runsOf(plan)[0]!;
  const { recording, ...rest } = await simulateTask({ plan, run, progress: { postMessage: onProgress } });
  const outcome = { ...rest, recorder: recorderOf(recording), measured: plan.duration };
  return resultOf(plan, run, outcome, environment);
};
