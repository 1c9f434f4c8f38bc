/** Says where `--set connections` can take effect, and how many clients can have connections of their own. */
import { limitOfFiles, limitOfPorts, limitOfReplica } from "../../../hosts/runtime/processes/connection-limits.ts";
import { linux, type Kernel } from "../../../hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Conflict } from "./conflicts.ts";
import { askOf } from "../state/per-protocol.ts";
import { clientKeyOf, clientsOf, layoutOf, type Plan } from "../planned.ts";
import { isProtocol } from "../draft/system-under-test.ts";

const flag = "--set connections=per-client";

/** Returns a conflict if the plan's clients cannot have their own connections. */
export const connectionConflict = (plan: Plan, kernel: Kernel = linux): Conflict => {
  const { harness, protocols, topology, typed, scenario, cluster } = plan;
  if (harness.connections === "shared") return undefined;
  const system = protocols.find((subject) => !isProtocol(subject));
  if (system !== undefined)
    return new UsageError(`${flag}: ${system.name} is another program; allowed with protocols of paxbench`).about(
      "connections",
      "protocol",
    );
  const noDelays = `${flag}: paxbench cannot delay the connections of single clients`;
  if (topology !== null) {
    const key = typed.sites === undefined ? "topology" : "sites";
    return new UsageError(`${noDelays}; allowed without --${key}`).about("connections", key);
  }
  if (scenario?.steps.some(({ fault }) => fault.type === "delay"))
    return new UsageError(`${noDelays}; allowed with a scenario that has no step delay`).about(
      "connections",
      "scenario",
    );
  // The machines of a running cluster have their own limits, and its nodes refuse the run.
  return cluster === null ? limitConflict(plan, kernel) : undefined;
};

/** Counts the connections that are certain. If the clients of chains or partitions need more, their node refuses the run before its load. */
const limitConflict = (plan: Plan, kernel: Kernel): Conflict => {
  const { harness, protocols, scenario, clientsPerSite, totalClients } = plan;
  const { nodes } = layoutOf(plan);
  const generators = harness.generators || 1;
  const [{ clients }, key] = [clientsOf(plan), clientKeyOf(plan)];
  const askAll = scenario !== null || protocols.some(({ multicast }) => multicast);
  const askOne = protocols.some((protocol) => askOf(harness, protocol) === "leader");
  const atReplica = askAll || askOne ? clients : clientsPerSite;
  const atGenerator = Math.ceil(clients / generators) * (askAll ? nodes : 1);
  for (const [where, needed, limit] of [
    ["a load generator", atGenerator, limitOfFiles(nodes + generators, kernel)],
    ["a replica", atReplica, limitOfReplica(nodes + generators, kernel)],
    ["a replica", atReplica, limitOfPorts(nodes + generators, kernel)],
  ] as const)
    if (needed > limit.connections)
      return new UsageError(
        `--${key} ${totalClients ?? clientsPerSite} with ${flag}: ${where} needs ${needed} connections, but ${limit.name} allows ${limit.connections}; use fewer --${key}`,
      ).about(key, "connections");
  return undefined;
};
