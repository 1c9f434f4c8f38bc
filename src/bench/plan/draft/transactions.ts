/** Decides whether a run's clients coordinate transactions, and validates the options of that. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import type { Workload } from "../../../sdk/core/workload.ts";
import { roundTrip } from "../../../cluster/network/topology.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { maxClients } from "../../../hosts/runtime/client-numbers.ts";
import { limitsOf } from "../check/hosts.ts";
import { clientKeyOf, clientsOf, type Plan, type PlannedTransactions } from "../planned.ts";
import type { Settings } from "../state/precedence.ts";

/** Each session takes two client numbers, and their count is rounded up. */
const maxSessions = maxClients / 4;

/**
 * Returns undefined for a run without transactions. `typed` has the harness's options as the user gave them, and `spansRanges`
 * is true if the workload was seen to have a transaction across ranges. May throw a `UsageError`.
 */
export const transactionsOf = async (
  plan: Plan,
  typed: Settings,
  { name, model }: Workload,
  spansRanges: boolean,
): Promise<PlannedTransactions | undefined> => {
  const { readBy, harness, partitioning } = plan;
  const { epsilon, staleness, versions } = harness;
  if (staleness >= versions)
    throw new UsageError(
      `--set staleness=${staleness}ms: replicas drop old versions after ${versions}ms, so every read would be refused; allowed: less than --set versions`,
    ).about("staleness", "versions");
  const reasons = [
    [readBy === "snapshot", "--read-by snapshot", "read-by"],
    [epsilon > 0, `--set epsilon=${typed.get("epsilon")}`, "epsilon"],
    [harness.transactions, "--set transactions", "transactions"],
    [
      spansRanges || (model !== undefined && partitioning !== undefined),
      `--workload ${name} with partitions`,
      "workload",
    ],
  ] as const;
  const [, reason, key = "workload"] = reasons.find(([holds]) => holds) ?? [];
  if (reason === undefined && model === undefined) return undefined;
  if (readBy === "local")
    throw new UsageError(
      `--read-by local: such reads are not strictly serializable, which ${reason ?? `--workload ${name}`} is for; choose another kind, such as snapshot`,
    ).about("read-by", key);
  const sessions = clientsOf(plan).clients * (plan.openLoop?.outstanding ?? 1);
  if (sessions > maxSessions)
    throw new UsageError(
      `--${clientKeyOf(plan)} ${plan.totalClients ?? plan.clientsPerSite}: that makes ${sessions} sessions in all; allowed with transactions: ${maxSessions}`,
    ).about(clientKeyOf(plan), "transactions");
  for (const protocol of reason === undefined ? [] : plan.protocols) {
    const refusal = limitsOf(plan, protocol).refuses.transactions;
    if (refusal !== undefined || !capabilitiesOf(await loadProtocol(protocol.url)).transactions)
      throw new UsageError(
        `${reason}: transactions are commands in a log, and ${protocol.name} ${refusal ?? "orders none"}; allowed with protocols that order commands`,
      ).about(key, "protocol");
  }
  const [bound, age, kept] = [epsilon, staleness, versions].map((ms) => Math.round(ms * millisecond));
  const closerBeside = readBy === "snapshot" ? clientNearLeader(plan) : 0;
  return {
    epsilon: bound!,
    staleness: age!,
    versions: kept!,
    ...(closerBeside > 0 && { closerBeside }),
    ...(model && { model }),
  };
};

/** Fresh snapshot reads wait for the closer's commands. As in Spanner, those come from the leader's site, or from the nearest one. */
const clientNearLeader = (plan: Plan): number => {
  const { topology, initialLeader } = plan;
  const trips = clientsOf(plan).sites.map((site) => (topology ? roundTrip(topology, site, initialLeader) : 0));
  return trips.indexOf(Math.min(...trips));
};
