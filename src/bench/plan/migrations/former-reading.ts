/**
 * Up to version 0.4.0, an unquoted `00250` in a cluster file was read as "250". Such a value may name the cluster or its data
 * folder, or decide which range holds a key. So a cluster that began with that reading keeps it.
 */
import { isDeepStrictEqual } from "node:util";
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import type { Document } from "../../../sdk/text/document.ts";
import { notice } from "../../../sdk/text/notices.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { journalFolder, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import { journalOwner } from "../../../hosts/runtime/processes/journal-owner.ts";
import { hasJournalOf } from "../../../hosts/storage/data-folder.ts";
import { probe } from "../../../hosts/transport/tcp/endpoint.ts";

/** A node must answer within this many ms. */
const probeTimeout = 5000;

/**
 * Returns the configuration that this machine's journals have, or else the running nodes. Without either, the file means what
 * it says. A wrong choice harms no data, because journals and handshakes refuse it. May throw a `UsageError`.
 */
export const readingInUse = async (
  file: string,
  written: Document,
  former: Document,
  configIn: (document: Document) => Promise<ClusterConfig>,
): Promise<ClusterConfig> => {
  const changes = excerpt(changesOf(written.content, former.content).join(", "), 200);
  const asWritten = configIn(written);
  const [now, before] = await Promise.all([unlessRefused(asWritten), unlessRefused(configIn(former))]);
  if (before === null || before.durability === "none" || isDeepStrictEqual(now, before)) return asWritten;
  for (const isInUse of [hasJournal, isRunning]) {
    if (now !== null && (await isInUse(now))) return now;
    if (!(await isInUse(before))) continue;
    notice(
      `${file}: this cluster began with a version that read ${changes}, and keeps those values; write them into the file`,
    );
    return before;
  }
  if (now !== null)
    notice(
      `${file}: values are read as written, but versions up to 0.4.0 read ${changes}; write those if the cluster is that old, or else add quotes`,
    );
  return asWritten;
};

const unlessRefused = (config: Promise<ClusterConfig>): Promise<ClusterConfig | null> =>
  config.catch((error: unknown) => {
    if (error instanceof UsageError) return null;
    throw error;
  });

const changesOf = (written: unknown, former: unknown): string[] => {
  if (typeof written === "object" && written !== null)
    return Object.entries(written).flatMap(([key, inner]) =>
      changesOf(inner, (former as Record<string, unknown>)[key]),
    );
  return written === former ? [] : [`${String(written)} as ${String(former)}`];
};

const hasJournal = async (config: ClusterConfig): Promise<boolean> => {
  const protocol = await loadProtocol(config.protocol);
  const ofManager = await loadProtocol((config.manager ?? config).protocol);
  return config.replicas.some((_, node) =>
    hasJournalOf(journalFolder(config, node), journalOwner(config, protocol, node, ofManager)),
  );
};

const isRunning = async (config: ClusterConfig): Promise<boolean> =>
  (await Promise.all(config.replicas.map((address, node) => probe(node, address, config, probeTimeout)))).includes(
    true,
  );
