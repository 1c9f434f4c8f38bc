/** Keeps a default from deciding a comparison. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { loadExternal } from "../../../hosts/external/load.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { UnfitProtocol, type Conflict } from "./conflicts.ts";
import type { Plan } from "../planned.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";

/** Protocols that keep their logs in memory would beat a system that syncs. A running one is assumed to sync like those that we start. */
export const diskConflict = async ({ protocols, durability }: Plan): Promise<Conflict> => {
  if (durability !== "none" || !protocols.some(isProtocol)) return undefined;
  for (const { external, spec, url } of protocols) {
    const syncs = external?.endpoints ? (await loadExternal(url)).program?.syncs : external?.durability === "fsync";
    if (syncs !== true) continue;
    const message = `--protocol ${spec}: it syncs its writes, and the protocols beside it would not; allowed with --durability fsync, wal or none`;
    return new UsageError(message).about("protocol", "durability");
  }
  return undefined;
};

/**
 * A protocol that reads beside the log by default would beat those that can do the same, but were not asked to. Only the user
 * may choose their kind of read, because it changes what they assume, and how they rank against protocols that lack it.
 */
export const defaultReadConflict = async ({ protocols, typed }: Plan, reader: SystemUnderTest): Promise<Conflict> => {
  const { readBy: kind = "log" } = reader;
  if (kind === "log" || typed["read-by"] !== undefined) return undefined;
  for (const other of protocols.filter((use) => isProtocol(use) && use.readBy === undefined)) {
    if (!capabilitiesOf(await loadProtocol(other.url)).readKinds.includes(kind)) continue;
    const message = `--protocol ${reader.name}: it reads by ${kind}, and ${other.name} would read through the log; allowed with --read-by ${kind} or --read-by log`;
    return new UnfitProtocol(reader.name, message, ["protocol", "read-by", "workload"]);
  }
  return undefined;
};
