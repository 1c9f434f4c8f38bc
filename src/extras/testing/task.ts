/** The entry point of the threads of `paxbench test`: runs one turn of the suite, which each thread builds for itself. */
import { setTimeout as sleep } from "node:timers/promises";
import { keepingRefusals } from "../../hosts/plugins/refusals.ts";
import { redirectConsole } from "../../hosts/plugins/worker-console.ts";
import { brakeAfter, waitIfAhead } from "./brake.ts";
import { suiteOf, type Suite, type SuiteRequest } from "./cases.ts";
import { TurnRunner, type TurnResult } from "./verdicts.ts";

redirectConsole();

export interface TurnTask {
  readonly request: SuiteRequest;
  /** The turn's place in the whole suite. */
  readonly index: number;
  readonly brake: Int32Array;
  /** The watchdog adds its counters, which are in shared memory. */
  readonly begun?: Int32Array;
}

/** `uncaught` is the stack of an exception that no case has caught, such as one in a plug-in's timer. */
export type TaskResult = TurnResult | { readonly uncaught: string };

let uncaught: string | undefined;
process.on("uncaughtException", (error: unknown) => {
  uncaught ??= (error instanceof Error ? error.stack : undefined) ?? String(error);
});

let current: TurnTask;
const showProgress = (): void => void Atomics.add(current.begun!, 0, 1);
const runner = new TurnRunner(
  () => {
    showProgress();
    waitIfAhead(current.brake, current.index, showProgress);
  },
  () => brakeAfter(current.brake, current.index),
);
let built: { readonly key: string; readonly suite: Suite } | undefined;

export default keepingRefusals(async (task: TurnTask): Promise<TaskResult> => {
  const key = JSON.stringify([process.cwd(), task.request]);
  if (built?.key !== key) built = { key, suite: await suiteOf(task.request, runner) };
  [current, uncaught] = [task, undefined];
  runner.onRun();
  const result = await runner.run(built.suite.turns[task.index]!);
  await sleep(1); // A pool's thread blocks between tasks, so a plug-in's timer would never fire.
  return uncaught === undefined ? result : { uncaught };
});
