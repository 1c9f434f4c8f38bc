/** Says where `--set packetLoss` can take effect. */
import { UsageError } from "../../sdk/core/errors.ts";
import { refusalOf } from "./hosts.ts";
import type { Plan } from "./planned.ts";

/** Throws a `UsageError` if the plan asks for packet loss on links that paxbench does not delay. */
export const refusePacketLoss = (plan: Plan): void => {
  const { harness, cluster, topology } = plan;
  if (harness.packetLoss === 0) return;
  const flag = `--set packetLoss=${harness.packetLoss}`;
  // These two come first, because they would refuse the topology that the last message asks for.
  if (cluster !== null)
    throw new UsageError(`${flag} with --cluster: its machines have real links; allowed without --cluster`).about(
      "packetLoss",
      "cluster",
    );
  const refusal = refusalOf(plan, "topology");
  if (refusal !== undefined)
    throw new UsageError(`${flag}: ${refusal.name} ${refusal.reason}; allowed: 0`).about("packetLoss", "protocol");
  if (topology === null)
    throw new UsageError(
      `${flag}: a loss costs a round trip between sites, and this run has none; allowed with --topology or --sites`,
    ).about("packetLoss");
};
