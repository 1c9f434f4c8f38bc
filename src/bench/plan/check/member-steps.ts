/** Validates the membership changes and moves in a scenario before the run starts. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import { fewestMembers } from "../../../cluster/faults/fewest-members.ts";
import { changesMembers, type Scenario } from "../../../cluster/faults/scenario.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";
import { UnfitProtocol, type Conflict } from "./conflicts.ts";

/** Returns a conflict if the run has spares or membership changes, and the protocol does not support them. */
export const fixedMembersConflict = async (
  subject: SystemUnderTest,
  scenario: Scenario | null,
  spares: number,
): Promise<Conflict> => {
  if (spares === 0 && scenario?.steps.some(({ fault }) => changesMembers(fault)) !== true) return undefined;
  const capabilities = isProtocol(subject) ? capabilitiesOf(await loadProtocol(subject.url)) : null;
  if (capabilities?.changesMembers === true) return undefined;
  const reason = capabilities?.fixedMembersReason ?? null;
  const why = reason === null ? "" : `, because ${reason}`;
  const message = `--protocol ${subject.name}: its members do not change${why}; allowed without --spares, and without such steps`;
  return new UnfitProtocol(subject.name, message, ["protocol", spares > 0 ? "spares" : "scenario"]);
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
export const refuseUnorderedMoves = (protocols: readonly SystemUnderTest[], { name, steps }: Scenario): void => {
  const unordered = protocols.find(({ orders }) => !orders);
  if (unordered === undefined || !steps.some(({ fault }) => fault.type === "move")) return;
  throw new UsageError(
    `--scenario ${name}: no range can move, because ${unordered.name} does not order commands; allowed with a protocol that does`,
  ).about("scenario", "protocol");
};
