/** Says where `--set ask=own` can keep each client at one replica. */
import { changesMembers } from "../../cluster/faults/scenario.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { askOf } from "./per-protocol.ts";
import type { Plan } from "./planned.ts";
import { isProtocol } from "./subject.ts";
import { checkFit } from "./unfit.ts";

function refuse(reason: string, key: string): never {
  throw new UsageError(`--set ask=own: ${reason}`).about("ask", key);
}

/** Throws a `UsageError` if clients that must keep to their own replica would need another. */
export function refuseOwnReplica({ harness, protocols, partitioning, scenario }: Plan): void {
  for (const subject of protocols.filter((each) => askOf(harness, each) === "own")) {
    const { name, multicast } = subject;
    if (!isProtocol(subject)) refuse(`${name} is another program; allowed with protocols of paxbench`, "protocol");
    if (multicast)
      checkFit(name, () =>
        refuse(
          `the clients of ${name} send each request to all replicas; allowed with --set ${name}.ask=nearest`,
          "protocol",
        ),
      );
    if (partitioning !== undefined)
      refuse("clients must follow a range from one partition to another; allowed without --partitions", "partitions");
    if (scenario?.steps.some(({ fault }) => changesMembers(fault)))
      refuse(
        `the scenario ${scenario.name} may remove a client's replica; allowed without membership changes`,
        "scenario",
      );
  }
}
