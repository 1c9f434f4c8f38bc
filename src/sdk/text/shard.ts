/** Shards are the parts of a sweep or a fuzzing campaign that run separately and are merged afterwards. */
import { UsageError } from "../core/errors.ts";
import { parseWhole } from "../core/spelling.ts";

export interface Shard {
  /** The shard's number, 1 … `of`. */
  readonly part: number;
  readonly of: number;
}

export const maxShards = 100_000;

/** Parses `3/16`. Part 0 means the last one, because Kubernetes and Slurm count from 0. May throw a `UsageError`. */
export const parseShard = (text: string): Shard => {
  const [first = "", second = "", ...more] = text.split("/").map((each) => each.trim());
  const of = parseWhole(second, 1, maxShards);
  const part = of === undefined ? undefined : parseWhole(first, 0, of);
  if (of === undefined || part === undefined || more.length > 0)
    throw new UsageError(
      `--shard ${text}: allowed: K/N such as 3/16, with N in 1..${maxShards} and K in 1..N, or 0 for N`,
    );
  return { part: part === 0 ? of : part, of };
};

/** A shard gets a consecutive range of seeds. */
export const seedsOfShard = (
  asked: number,
  { part, of }: Shard = { part: 1, of: 1 },
): { skipped: number; seeds: number } => {
  const skipped = Math.ceil((asked * (part - 1)) / of);
  return { skipped, seeds: Math.ceil((asked * part) / of) - skipped };
};

export const shardText = ({ part, of }: Shard): string => `${part}/${of}`;

/** Returns a suffix for a folder's name, so that shards that start in the same second do not collide. */
export const shardSuffix = (shard: Shard | undefined): string =>
  shard === undefined ? "" : `-shard-${shard.part}-of-${shard.of}`;

/** A folder that a shard has written. */
export interface ShardFolder {
  /** The path as the user typed it. */
  readonly path: string;
  readonly shard: Shard;
  /** A string that is equal in all shards of one campaign. */
  readonly campaign: string;
}

/**
 * Returns a sentence about the missing shards, or null. Throws a `UsageError` if the folders do not belong together.
 */
export const missingShards = (folders: readonly ShardFolder[]): string | null => {
  const first = folders[0]!;
  const paths = new Map<number, string>();
  for (const { path, shard, campaign } of folders) {
    if (campaign !== first.campaign || shard.of !== first.shard.of)
      throw new UsageError(
        `${path}: is a shard of another campaign than ${first.path}; merge only shards whose commands differ in nothing but the K of --shard K/N, and whose plan has not changed in between`,
      );
    const same = paths.get(shard.part);
    if (same !== undefined)
      throw new UsageError(`${path}: is shard ${shardText(shard)}, as ${same} is; give each shard once`);
    paths.set(shard.part, path);
  }
  const missing = Array.from({ length: first.shard.of }, (_, index) => index + 1).filter((part) => !paths.has(part));
  if (missing.length === 0) return null;
  const named = `${missing.slice(0, 20).join(", ")}${missing.length > 20 ? ", …" : ""}`;
  return `${missing.length} of ${first.shard.of} shards ${missing.length === 1 ? "is" : "are"} missing: ${named}`;
};
