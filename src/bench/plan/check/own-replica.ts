/** Says where `--set ask=own` can keep each client at one replica. */
import { changesMembers } from "../../../cluster/faults/scenario.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { askOf } from "../state/per-protocol.ts";
import type { Plan } from "../planned.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";
import { UnfitProtocol, type Conflict } from "./conflicts.ts";

const flag = "--set ask=own";

const conflictWith = (key: string, reason: string): Conflict => new UsageError(`${flag}: ${reason}`).about("ask", key);

/** Returns a conflict if clients that must keep to their own replica would need another. */
export function ownReplicaConflict({ harness, partitioning, scenario }: Plan, subject: SystemUnderTest): Conflict {
  const { name, multicast } = subject;
  if (askOf(harness, subject) !== "own") return undefined;
  if (!isProtocol(subject))
    return conflictWith("protocol", `${name} is another program; allowed with protocols of paxbench`);
  if (multicast) {
    const reason = `the clients of ${name} send each request to all replicas; allowed with --set ${name}.ask=nearest`;
    return new UnfitProtocol(name, `${flag}: ${reason}`, ["ask", "protocol"]);
  }
  if (partitioning !== undefined)
    return conflictWith(
      "partitions",
      "clients must follow a range from one partition to another; allowed without --partitions",
    );
  if (!scenario?.steps.some(({ fault }) => changesMembers(fault))) return undefined;
  return conflictWith(
    "scenario",
    `the scenario ${scenario.name} may remove a client's replica; allowed without membership changes`,
  );
}
