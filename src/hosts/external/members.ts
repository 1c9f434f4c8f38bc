/** Sets up the members of an external system, and polls their status. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "../runtime/processes/ports.ts";
import { reasonOf, within } from "./calls.ts";
import { environmentOf, type ExternalUse } from "./find.ts";
import type { Program } from "./programs.ts";
import type { Connection, MemberProgram, MemberStatus, Space } from "./system.ts";

/** The time between two polls, and the time limit of one, in ms. */
export const interval = 50;
const callTimeout = 1000;

/** Returns the programs of a cluster on this machine, each with a folder below `scratch`. */
export const localMembers = async (
  program: MemberProgram,
  { file, version }: Pick<ExternalUse, "file" | "version">,
  count: number,
  scratch: string,
): Promise<(Program & { readonly endpoint: string })[]> => {
  const ports = await freePorts(program.ports * count);
  const all = Array.from({ length: count }, (_, number) => ({
    number,
    folder: join(scratch, `member-${number}`),
    ports: ports.splice(0, program.ports),
  }));
  for (const { folder } of all) mkdirSync(folder, { recursive: true, mode: 0o700 });
  return all.map((member) => ({ file: file!, env: environmentOf(program), ...program.start(member, all, version) }));
};

/**
 * Resolves to null once the member can serve clients. If `isOver` comes first, it resolves to the reason why it cannot.
 */
export const untilReady = async (member: Connection, isOver: () => boolean): Promise<string | null> => {
  for (; ; await sleep(interval)) {
    const reason = await within(callTimeout, async () => ((await member.status()).ready ? null : "it says so")).catch(
      reasonOf,
    );
    if (reason === null || isOver()) return reason;
  }
};

/** Returns each member's status, or null if it does not answer. */
export const statusesOf = (members: readonly Connection[]): Promise<(MemberStatus | null)[]> =>
  Promise.all(members.map((member) => within(callTimeout, () => member.status()).catch(() => null)));

/** Returns the member that claims to lead in the highest term. */
export const leaderIn = (statuses: readonly (MemberStatus | null)[]): number | undefined =>
  [...statuses.keys()]
    .filter((member) => statuses[member]?.leads === true)
    .sort((a, b) => (statuses[b]!.term ?? 0) - (statuses[a]!.term ?? 0))[0];

export const fullestIn = (statuses: readonly (MemberStatus | null)[]): Space | undefined =>
  statuses.flatMap((status) => status?.space ?? []).sort((a, b) => a.quota - a.used - (b.quota - b.used))[0];
