/** Lets the clients of a ramp keep so many requests open that the protocol ends the ramp, and not their limit. */
import { maxClients } from "../../hosts/runtime/client-numbers.ts";
import { parseSettings } from "../../sdk/core/option.ts";
import { maxOutstanding } from "../plan/harness-options.ts";
import { layoutOf, type Plan } from "../plan/planned.ts";
import { harnessName, harnessSettings } from "../plan/precedence.ts";

/** These bound the backlog of an overloaded step. A live cluster must work it off before the checks time out. */
const [maxSimulated, maxLive] = [2 ** 17, 2 ** 14];

/** Returns a plan whose clients drop nothing while replies take up to `latencyMs`. A limit that the user has set stays. */
export const allowingLatency = (plan: Plan, latencyMs: number): Plan => {
  const { typed, protocols, workload, topology, replicas, clientsPerSite, harness } = plan;
  if (harnessSettings(parseSettings(typed.set), protocols, workload).has("outstanding")) return plan;
  const openLoop = plan.openLoop!;
  const clients = (topology?.clients?.length ?? replicas) * clientsPerSite;
  // Little's law gives the mean number of open requests. Twice that leaves room for bursts.
  const needed = (2 * openLoop.rate * Math.min(latencyMs, harness.requestTimeout)) / 1000;
  const maxOpen = plan.transport === "sim" ? maxSimulated : maxLive;
  const allowed = Math.floor(Math.min(needed, maxOpen, maxClients / layoutOf(plan).ranges) / clients);
  const outstanding = Math.min(Math.max(openLoop.outstanding, allowed), maxOutstanding);
  return {
    ...plan,
    openLoop: { ...openLoop, outstanding, autoOutstanding: true },
    // The command that replays the step must have the same limit.
    typed: { ...typed, set: [...typed.set, `${harnessName}.outstanding=${outstanding}`] },
  };
};
