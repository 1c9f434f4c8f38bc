/** Says where the options that describe a simulated machine, `nicMbps` and `syncBlocks`, can take effect, and what they imply. */
import { UsageError } from "../../sdk/core/errors.ts";
import { spelled } from "../../sdk/core/spelling.ts";
import { freeWork, NeedsFlags, type RunFlags } from "./flags.ts";
import type { HarnessOptions } from "./harness-options.ts";
import type { Plan } from "./planned.ts";

/** Returns the bandwidth of the network cards, which is the topology's unless it is `set`. May throw a `UsageError`. */
export const cardsOf = (
  flags: RunFlags,
  { topology, transport }: Pick<Plan, "topology" | "transport">,
  set: number | undefined,
): number => {
  if (set !== undefined || topology?.nicMbps === undefined) return set ?? 0;
  if (transport === "sim") return topology.nicMbps;
  const flag = `--topology ${flags.topology}`;
  const message = `${flag}: has network cards, which only the simulator models; allowed with --transport sim`;
  throw new NeedsFlags(message, { transport: "sim" }, flag);
};

/** Cards alone would let a replica handle millions of small messages a second, and rank the protocols by that. */
const costsOfCards = "measured";

/** Returns the name or file of the CPU costs, or null if work takes no time. */
export const costsNameOf = ({ costs }: RunFlags, { nicMbps }: Pick<HarnessOptions, "nicMbps">): string | null => {
  if (costs === undefined) return nicMbps > 0 ? costsOfCards : null;
  return spelled(costs, [freeWork]) === undefined ? costs : null;
};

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
