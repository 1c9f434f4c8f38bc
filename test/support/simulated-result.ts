import { resultOf } from "../../src/bench/run/result-of.ts";
import simulateTask from "../../src/bench/run/simulate-task.ts";
import { withApplicableChecks } from "../../src/bench/run/verdicts.ts";
import { recorderOf } from "../../src/cluster/measure/recording.ts";
import { runsOf, type Plan } from "../../src/bench/plan/planned.ts";
import { environmentNow } from "../../src/bench/result/environment.ts";
import type { RunResult } from "../../src/bench/result/result.ts";

const environment = environmentNow("none");
/** A verdict must not depend on how busy the machine is, so the checker never reaches its time limit. */
const stoppedClock = () => 0;

/** Simulates one run of the plan in this thread. `onProgress` is called once, after the first virtual second. */
export const simulatedResult = async (
  plan: Plan,
  onProgress = () => {},
  run = runsOf(plan)[0]!,
): Promise<RunResult> => {
  const { recording, ...rest } = await simulateTask({ plan, run, progress: { postMessage: onProgress } }, stoppedClock);
  const outcome = { ...rest, recorder: recorderOf(recording), measured: (rest.lengths ?? plan).duration };
  return resultOf(plan, run, withApplicableChecks(run, outcome), { ...environment, durability: plan.durability });
};

export const simulatedResults = async (plan: Plan): Promise<RunResult[]> => {
  const results: RunResult[] = [];
  for (const run of runsOf(plan)) results.push(await simulatedResult(plan, undefined, run));
  return results;
};
