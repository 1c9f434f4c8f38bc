/** Merges the shards of a sweep into the folder that the whole sweep would have written on one machine. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { UsageError } from "../../sdk/core/errors.ts";
import { missingShards } from "../../sdk/text/shard.ts";
import type { KeptRun } from "../run/result-folder.ts";
import { planIn, sweepFile, SweepFolder, wordsIn } from "./folder.ts";
import { withoutFlags } from "../plan/arguments.ts";
import { campaignOf, differencesOf, refuseOtherOptions } from "./same-runs.ts";

export const isSweepShard = (folder: string): boolean =>
  existsSync(join(folder, sweepFile)) && planIn(folder).shard !== undefined;

export interface MergedSweep {
  readonly folder: SweepFolder;
  /** A sentence about the missing shards, or null if all are present. */
  readonly missing: string | null;
}

/**
 * `out` and `words` are as in `SweepFolder.create`. Missing runs stay waiting in the folder. May throw a `UsageError`.
 */
export const mergeSweep = async (
  paths: readonly string[],
  out: string | undefined,
  words: readonly string[],
  cwd: string,
): Promise<MergedSweep> => {
  const plans = paths.map(planIn);
  const { shard: _, ...whole } = plans[0]!;
  const missing = missingShards(
    plans.map(({ shard, ...plan }, index) => ({ path: paths[index]!, shard: shard!, campaign: campaignOf(plan) })),
  );
  for (const [index, plan] of plans.entries()) refuseOtherOptions([paths[0]!, plans[0]!], [paths[index]!, plan]);
  const runs = paths.flatMap((path) => [...SweepFolder.open(path).kept].map(([index, run]) => ({ path, index, run })));
  for (const { path, run } of runs) {
    const lost = filesOf(run).find((name) => !existsSync(join(path, name)));
    if (lost !== undefined)
      throw new UsageError(`${join(path, lost)}: missing; copy the shard's folder with all of its files`);
  }
  const ofShard = wordsIn(paths[0]!);
  const folder = await SweepFolder.create(out, whole, words, cwd, ofShard && withoutFlags(ofShard, ["shard", "out"]));
  if (campaignOf(planIn(folder.results.path)) !== campaignOf(whole))
    throw new UsageError(`--out ${out}: the folder has a sweep of other protocols; name a new or empty folder`);
  if (differencesOf(planIn(folder.results.path), whole).length > 0)
    throw new UsageError(`--out ${out}: the folder has a sweep of another version; name a new or empty folder`);
  folder.setAside(runs.filter(({ index, run }) => !isDeepStrictEqual(folder.kept.get(index), run)));
  for (const { path, index, run } of runs) {
    for (const name of filesOf(run)) folder.results.write(name, readFileSync(join(path, name), "utf8"));
    folder.adopt(index, run);
  }
  if (folder.missing.length === 0) folder.results.complete();
  else folder.results.writeResults();
  return { folder, missing };
};

/** Uses only base names, because the folder is untrusted input. Timelines are not copied but drawn again. */
const filesOf = ({ result: { files } }: KeptRun): string[] => [
  ...[...Object.values(files!.histograms), files!.siteHistograms].flatMap((file) =>
    file ? join("histograms", basename(file)) : [],
  ),
  ...[files!.history, files!.messages, files!.faults, ...(files!.stderr ?? [])].flatMap((file) =>
    file ? basename(file) : [],
  ),
];
