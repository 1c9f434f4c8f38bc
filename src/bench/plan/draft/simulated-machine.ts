/** Says which CPU costs a simulated machine has. */
import { spelled } from "../../../sdk/core/spelling.ts";
import { freeWork, type RunFlags } from "../state/flags.ts";
import type { HarnessOptions } from "../state/harness-options.ts";

/** Cards alone would let a replica handle millions of small messages a second, and rank the protocols by that. Without costs, no core has work. */
const impliedCosts = "measured";

/** Returns the name or file of the CPU costs, or null if work takes no time. */
export const costsNameOf = (
  { costs }: RunFlags,
  { nicMbps, cores }: Pick<HarnessOptions, "nicMbps" | "cores">,
): string | null => {
  if (costs === undefined) return nicMbps > 0 || cores > 0 ? impliedCosts : null;
  return spelled(costs, [freeWork]) === undefined ? costs : null;
};
