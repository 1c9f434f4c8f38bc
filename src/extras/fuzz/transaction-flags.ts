/** Decides from the flags of `fuzz` which runs have transactions, and which of their times are not drawn. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { CaseLimits } from "./case.ts";
import { maxDrawnPartitions } from "./transactions.ts";
import type { Plan } from "../../bench/plan/planned.ts";
import { loadWorkload } from "../../hosts/plugins/modules.ts";
import { harnessSettings } from "../../bench/plan/state/precedence.ts";
import { parseSettings } from "../../sdk/core/setting.ts";

interface Flags {
  readonly set: readonly string[];
  readonly partitions?: string | undefined;
  readonly faults?: string | undefined;
}

/** `plan` is that of one group, and `flags.partitions` is valid. May throw a `UsageError`. */
export const transactionLimitsOf = async (flags: Flags, plan: Plan, protocol: Protocol): Promise<CaseLimits> => {
  const { transactions, readBy, harness } = plan;
  const typed = harnessSettings(parseSettings(flags.set), plan.protocols, plan.workload);
  const workload = await loadWorkload(plan.workload.url);
  // This throws if the workload has too few keys for the most partitions that a run may have.
  workload.splits?.(Number(flags.partitions ?? maxDrawnPartitions), plan.workload.options);
  const isPossible = capabilitiesOf(protocol).transactions;
  const isUnwanted = typed.has("transactions") && !harness.transactions;
  const fixed = (["epsilon", "staleness", "versions"] as const).filter((name) => typed.has(name));
  if (transactions === undefined) {
    // The indexes of faults belong to one run.
    if (!isPossible || isUnwanted || readBy === "local" || flags.faults !== undefined) return {};
    return { transactions: "some", times: Object.fromEntries(fixed.map((name) => [name, 0])) };
  }
  if (!isPossible)
    throw new UsageError(`--workload ${workload.name}: ${protocol.name} has no transactions; choose another workload`);
  if (isUnwanted)
    throw new UsageError(
      `--set transactions=${typed.get("transactions")}: allowed without snapshot reads, epsilon and a workload of transactions`,
    );
  return { transactions: "all", times: Object.fromEntries(fixed.map((name) => [name, transactions[name]])) };
};
