/** Chooses how many requests the clients of an open loop may keep open. A limit that the user has set stays. */
import { maxClients } from "../../../hosts/runtime/client-numbers.ts";
import { harnessOptions, maxOutstanding } from "../state/harness-options.ts";
import { clientsOf, layoutOf, type Plan } from "../planned.ts";
import { harnessName, harnessSettings } from "../state/precedence.ts";
import { timeoutScaleFor } from "./replica-cpu.ts";
import { parseSettings } from "../../../sdk/core/setting.ts";

/** These bound the memory of all clients. A live cluster must also work an overload off before the checks time out. */
const [maxOpen, maxLiveOverload] = [2 ** 17, 2 ** 14];

/** Returns the limit at which clients drop nothing while replies take up to `latencyMs`, or null if the user has set one. */
const limitFor = (plan: Plan, latencyMs: number, most: number): number | null => {
  const { typed, protocols, workload, harness, openLoop } = plan;
  if (openLoop === null || harnessSettings(parseSettings(typed.set), protocols, workload).has("outstanding"))
    return null;
  const { clients } = clientsOf(plan);
  // Little's law gives the mean number of open requests. Twice that leaves room for bursts.
  const needed = (2 * openLoop.rate * latencyMs) / 1000;
  const allowed = Math.floor(Math.min(needed, most, maxClients / layoutOf(plan).ranges) / clients);
  return Math.max(harness.outstanding, allowed);
};

/** A request may time out at the old leader, and again at a replica that has passed it on to there. */
const timeoutsPerFailover = 2;

/** Returns a plan whose clients keep the requests that arrive during a failover. */
export const allowingFailover = (plan: Plan): Plan => {
  const { requestTimeout, outstanding: raisedFrom } = plan.harness;
  const timeout = Math.max(requestTimeout, harnessOptions.requestTimeout.default);
  // Replicas that kept up with a warm-up at full speed may then serve only their share of the rate. Unless a failure is due,
  // their backlog must therefore be small enough to be answered in half of the timeout.
  const { replicaCpu = 1, scenario } = plan;
  const timeouts = timeoutScaleFor(replicaCpu, scenario) > 1 ? replicaCpu / 4 : timeoutsPerFailover;
  const outstanding = limitFor(plan, timeouts * timeout, maxOpen);
  if (outstanding === null || outstanding === raisedFrom) return plan;
  // A request takes up to about three round trips without any queue.
  const usual = limitFor(plan, 1.5 * Math.max(0, ...(plan.topology?.rttMs.flat() ?? [])), maxOpen)!;
  return {
    ...plan,
    openLoop: { ...plan.openLoop!, outstanding, raisedFrom, overloaded: Math.min(usual, outstanding) },
  };
};

/** Returns a step of a ramp that the protocol ends, and not the clients' limit, if replies may take up to `latencyMs`. */
export const allowingLatency = (plan: Plan, latencyMs: number): Plan => {
  const { typed, harness, transport } = plan;
  const most = transport === "sim" ? maxOpen : maxLiveOverload;
  const limit = limitFor(plan, Math.min(latencyMs, harness.requestTimeout), most);
  if (limit === null) return plan;
  const { rate, arrivals } = plan.openLoop!;
  const outstanding = Math.min(limit, maxOutstanding);
  return {
    ...plan,
    openLoop: { rate, arrivals, outstanding, autoOutstanding: true },
    // The command that replays the step must have the same limit.
    typed: { ...typed, set: [...typed.set, `${harnessName}.outstanding=${outstanding}`] },
  };
};
