/** The second step of `paxbench run`: its flags become a plan, and bad input ends here. */
import { withFittingDefaults, withNeededFlags, type RunFlags } from "../../bench/plan/flags.ts";
import { refuseUnequalTerms } from "../../bench/plan/equal-terms.ts";
import { planOf } from "../../bench/plan/plan.ts";
import type { Plan } from "../../bench/plan/planned.ts";
import { withUsualProtocols } from "../../bench/plan/protocols.ts";
import { UsageError } from "../../sdk/core/errors.ts";

/** `given` names the flags that the user has typed, and `argv` has the words after the command's name. Throws a `UsageError`. */
export async function planRun(flags: RunFlags, given: Set<string>, argv: readonly string[]): Promise<Plan> {
  const planWith = async (completed: RunFlags): Promise<Plan> => {
    const planned = await planOf(withFittingDefaults(completed, given), process.cwd());
    await refuseUnequalTerms(planned, given);
    return planned;
  };
  let plan: Plan;
  try {
    plan = await withNeededFlags(withUsualProtocols(flags), given, planWith);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const { withSweepHint } = await import("../hints.ts");
    throw new UsageError(
      await withSweepHint(error.message, { flags: { ...flags, cpuProf: undefined }, typed: given, vary: [] }, argv),
    );
  }
  if (flags.paired && plan.protocols.length === 1)
    throw new UsageError("--paired: there is only one protocol; name two or more, as in -p a=NAME,b=NAME");
  return plan;
}
