/** The terms on which a run took place, as far as they can make a comparison unequal. */
import { harnessOptions } from "../plan/harness-options.ts";
import type { Plan, PlannedRun } from "../plan/plan.ts";
import type { RunResult } from "../result/result.ts";
import type { Outcome } from "./outcome.ts";

type Terms = Pick<RunResult, "nonDefault" | "toleratedFailures" | "readPaths">;

export const termsOf = ({ harness }: Plan, _run: PlannedRun, _outcome: Outcome): Terms => ({
  nonDefault: Object.fromEntries(
    Object.entries(harness).filter(([name, value]) => value !== harnessOptions[name as keyof typeof harness].default),
  ),
});
