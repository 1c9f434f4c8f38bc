/** Validates the membership changes and moves in a scenario before the run starts. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { fewestMembers } from "../../cluster/faults/fewest-members.ts";
import { changesMembers, type Scenario } from "../../cluster/faults/scenario.ts";
import { loadProtocol } from "../../hosts/plugins/modules.ts";
import { isProtocol, type SubjectUse } from "./subject.ts";
import { unfit } from "./unfit.ts";

/**
 * Throws a `UsageError` if the run has spares or membership changes, and one of the protocols does not support them.
 */
export const refuseFixedMembers = async (
  protocols: readonly SubjectUse[],
  scenario: Scenario | null,
  spares: number,
): Promise<void> => {
  if (spares === 0 && scenario?.steps.some(({ fault }) => changesMembers(fault)) !== true) return;
  for (const subject of protocols) {
    const capabilities = isProtocol(subject) ? capabilitiesOf(await loadProtocol(subject.url)) : null;
    if (capabilities?.changesMembers === true) continue;
    const reason = capabilities?.fixedMembersReason ?? null;
    const why = reason === null ? "" : `, because ${reason}`;
    throw unfit(
      subject.name,
      new UsageError(
        `--protocol ${subject.name}: its members do not change${why}; allowed without --spares, and without such steps`,
      ).about("protocol", spares > 0 ? "spares" : "scenario"),
    );
  }
};

/** Throws a `UsageError` if a step leaves no member. It assumes that a role, such as `leader`, names a member. */
export const refuseNoMembers = ({ name, steps }: Scenario, replicas: number): void => {
  const inTime = steps.toSorted((a, b) => a.at - b.at);
  const emptying = inTime[fewestMembers(inTime, replicas).findIndex((fewest) => fewest < 1)];
  if (emptying === undefined) return;
  throw new UsageError(
    `--scenario ${name}: ${emptying.fault.type} at ${emptying.at / millisecond}ms leaves no member; replace the last member instead`,
  ).about("scenario", "replicas");
};

/** Throws a `UsageError` if a range is to move, and a protocol cannot order that move with the requests. */
export const refuseUnorderedMoves = (protocols: readonly SubjectUse[], { name, steps }: Scenario): void => {
  const unordered = protocols.find(({ orders }) => !orders);
  if (unordered === undefined || !steps.some(({ fault }) => fault.type === "move")) return;
  throw new UsageError(
    `--scenario ${name}: no range can move, because ${unordered.name} does not order commands; allowed with a protocol that does`,
  ).about("scenario", "protocol");
};
