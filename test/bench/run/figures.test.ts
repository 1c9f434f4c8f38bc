import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { expectFiguresToAgree, silentMsOf, sum } from "../../support/figures.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";

test.each([
  ["without faults", null, 0],
  ["with a pause", { at: "500ms", pause: { replica: 0, for: "700ms" } }, 600],
])("the figures of a run %s agree with its timeline", simulation, async (_, step, silentMs) => {
  const scenario = step === null ? undefined : saved(JSON.stringify({ name: "pause", steps: [step] }), "pause.json");
  const load = { workload: "lin-kv", clients: "2", warmup: "0s", duration: "2s" };
  const result = await simulatedResult(await planOf(flagsOf({ topology: "even-20ms", scenario, ...load }), "."));
  expectFiguresToAgree(result);
  expect(sum(result.timeline.completed)).toBe(result.completed);
  expect(silentMsOf(result)).toBe(silentMs);
  expect(result.longestStallMs).toBeLessThanOrEqual(silentMs + 2 * result.timeline.windowMs);
});
