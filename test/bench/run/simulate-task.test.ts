import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import simulateTask from "../../../src/bench/run/simulate-task.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";

test.each([
  [100, [1, 2, 3, 4]],
  [40, [1, 4]],
])("if a virtual second takes %i ms, progress is reported after the seconds %j", simulation, async (ms, expected) => {
  const plan = await planOf(flagsOf({ topology: "even-20ms", clients: "1", warmup: "0s", duration: "5s" }), ".");
  const seconds = [];
  let now = 0;
  const progress = { postMessage: ({ share }) => seconds.push(Math.round(5 * share)) };
  await simulateTask({ plan, run: runsOf(plan)[0], progress }, () => (now += ms));
  // The share stays at 1 while the cluster settles.
  expect(seconds.filter((second) => second < 5)).toEqual(expected);
});
