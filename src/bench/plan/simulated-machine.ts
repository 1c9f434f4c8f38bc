/** Says where the options that describe a simulated machine, `nicMbps` and `syncBlocks`, can take effect. */
import { UsageError } from "../../sdk/core/errors.ts";
import type { Plan } from "./planned.ts";

/** Throws a `UsageError` if the plan sets one of them, and it would have no effect. */
export const refuseSimulatedMachine = ({ harness, transport, durability, scenario }: Plan): void => {
  if (harness.nicMbps > 0 && transport !== "sim")
    throw new UsageError(
      `--set nicMbps=${harness.nicMbps}: only the simulator models network cards, and this run is live; allowed with --transport sim`,
    ).about("nicMbps", "transport");
  if (!harness.syncBlocks) return;
  if (transport !== "sim")
    throw new UsageError(
      "--set syncBlocks=true: only simulated replicas can wait for their syncs, and this run is live; allowed with --transport sim and --durability fsync",
    ).about("syncBlocks", "transport");
  if (durability !== "fsync" && !scenario?.steps.some(({ fault }) => fault.type === "slowDisk"))
    throw new UsageError(
      "--set syncBlocks=true: no replica of this run syncs a disk; allowed with --durability fsync, or a scenario with the step slowDisk",
    ).about("syncBlocks", "durability");
};
