/** Compares members by etcd's own hash, which covers all revisions from the last compaction up to a given one. */
import { setTimeout as sleep } from "node:timers/promises";
import type { EtcdMember } from "./member.ts";

interface Hash {
  readonly header: { readonly revision: string };
  readonly hash?: number;
  readonly compacted?: string;
}

/** Throws unless all hashes cover the same revisions, because each member compacts at its own time. */
export const digestsOf = async (members: readonly EtcdMember[]): Promise<string[]> => {
  const revision = Math.max(...(await Promise.all(members.map(revisionOf))));
  const hashes = await Promise.all(members.map((member) => hashAt(member, revision)));
  if (new Set(hashes.map(({ compacted }) => compacted)).size > 1) throw new Error("they are compacting");
  return hashes.map(({ hash = 0 }) => `revision ${revision}, hash ${hash}`);
};

const revisionOf = async (member: EtcdMember): Promise<number> => Number((await member.rawStatus()).header.revision);

const hashAt = async (member: EtcdMember, revision: number): Promise<Hash> => {
  // If other clients keep writing, a follower is always a little behind.
  for (let polls = 0; polls < 20 && (await revisionOf(member)) < revision; polls++) await sleep(50);
  try {
    return await member.ask<Hash>("Maintenance/HashKV", { revision });
  } catch (error) {
    // A store that is compacted up to its last revision hashes that revision only when asked for the latest.
    const latest = await member.ask<Hash>("Maintenance/HashKV", {});
    if (Number(latest.header.revision) === revision) return latest;
    throw error;
  }
};
