/** Cuts the key space into ranges. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { isOperation, keysOf } from "../../../sdk/core/operation.ts";
import { createRandom } from "../../../sdk/core/random.ts";
import { rangeOf } from "../../../sdk/core/ranges.ts";
import type { Workload } from "../../../sdk/core/workload.ts";
import { sum } from "../../../sdk/core/lists.ts";

/** A sample has at least this many operations, and this many for each range. That keeps shares within about 5 %. */
const [minSample, perRange] = [20_000, 1000];
/** At most this many clients are sampled. */
const maxClients = 20_000;
/** All repeats share the ranges, so these must not depend on the seed with which a command begins. */
const seed = 1;

export interface SampledLoad {
  readonly workload: Pick<Workload, "name" | "create" | "splits">;
  readonly workloadOptions: object;
  readonly clients: number;
  readonly sites: number;
}

export interface Ranges {
  readonly splits: readonly string[];
  /** This is true if the sample has a transaction with keys in several ranges. */
  readonly areSpanned: boolean;
}

/** Returns the workload's own splits, or those that give each range the same share of it. May throw a `UsageError`. */
export const rangesOf = (load: SampledLoad, ranges: number, flag = `--partitions ${ranges}`): Ranges => {
  const own = ownSplits(load, ranges, flag);
  // This draws only until it finds a transaction across ranges, because those may be large.
  if (own !== undefined) return { splits: own, areSpanned: sampleOf(load, ranges).some(spansAny(own)) };
  const sample = sampleOf(load, ranges).toArray();
  const splits = sampledSplits(sample, load.workload.name, ranges, flag);
  return { splits, areSpanned: sample.some(spansAny(splits)) };
};

const spansAny = (splits: readonly string[]) => (keys: readonly string[]) =>
  new Set(keys.map((key) => rangeOf(splits, key))).size > 1;

const sampledSplits = (sample: readonly string[][], name: string, ranges: number, flag: string): string[] => {
  const weights = new Map<string, number>();
  for (const [key] of sample) weights.set(key!, (weights.get(key!) ?? 0) + 1);
  if (weights.size < ranges)
    throw new UsageError(
      `${flag}: the clients of the workload ${name} use ${weights.size} ${weights.size === 1 ? "key" : "keys"} in ${sample.length} operations; use at most as many partitions as keys`,
    );
  return cut(weights, ranges);
};

const ownSplits = (
  { workload, workloadOptions }: SampledLoad,
  ranges: number,
  flag: string,
): readonly string[] | undefined => {
  const splits = workload.splits?.(ranges, workloadOptions);
  if (splits === undefined || (splits.length === ranges - 1 && splits.every((key, at) => key > (splits[at - 1] ?? ""))))
    return splits;
  throw new UsageError(
    `${flag}: the workload ${workload.name} returned the splits ${JSON.stringify(splits)}; allowed: ${ranges - 1} keys in ascending order`,
  );
};

/** Returns splits for a store whose keys are not known. They divide the lower-case letters evenly. */
export const evenSplits = (ranges: number): string[] =>
  Array.from({ length: ranges - 1 }, (_, split) => {
    const at = Math.round(((split + 1) * 26 * 26) / ranges);
    const letters = [Math.floor(at / 26), ...(ranges > 26 ? [at % 26] : [])];
    return String.fromCodePoint(...letters.map((letter) => 97 + letter));
  });

/** Yields the keys of each sampled operation. A scan counts for its first key. */
function* sampleOf(
  { workload, workloadOptions, clients, sites }: SampledLoad,
  partitions: number,
): Generator<string[]> {
  const size = Math.max(minSample, perRange * partitions);
  const sampled = Math.min(clients, maxClients);
  for (let index = 0; index < sampled; index++) {
    const client = Math.floor((index * clients) / sampled);
    const random = createRandom(seed, `sample of client ${client}`);
    const source = workload.create(
      { client, clients, site: client % sites, sites, partitions, random },
      workloadOptions,
    );
    for (let sequence = 0; sequence < size / sampled; sequence++) {
      const operation = source.next(sequence)?.operation;
      // The run reports an invalid draw.
      if (isOperation(operation)) yield operation.type === "scan" ? [operation.key] : [...keysOf(operation)!];
    }
  }
}

/**
 * Makes the busiest range as light as possible, because it limits the throughput. Within that bound, each range takes its
 * share of what the earlier ones have left. There must be at least as many keys as ranges, and weights must be whole.
 */
export const cut = (weights: ReadonlyMap<string, number>, ranges: number): string[] => {
  const keys = [...weights.keys()].sort();
  const own = keys.map((key) => weights.get(key)!);
  let [tooLow, bound] = [0, sum(own)];
  while (tooLow + 1 < bound) {
    const middle = Math.floor((tooLow + bound) / 2);
    if (earliestStarts(own, ranges, middle)[ranges] === 0) bound = middle;
    else tooLow = middle;
  }
  const earliest = earliestStarts(own, ranges, bound);
  // A key that is hotter than a whole share counts as one share, so that it does not starve the ranges after it.
  const fair = sum(own) / ranges;
  const counted = own.map((weight) => Math.min(weight, fair));
  const splits: string[] = [];
  for (let at = 0, open = ranges, left = sum(counted); open > 1; open--) {
    const share = left / open;
    let [load, taken] = [0, 0];
    const takesNext = (): boolean =>
      keys.length - at >= open &&
      (at < earliest[open - 1]! || (load + own[at]! <= bound && taken + counted[at]! / 2 < share));
    do {
      load += own[at]!;
      taken += counted[at++]!;
    } while (takesNext());
    splits.push(keys[at]!);
    left -= taken;
  }
  return splits;
};

/** Returns, for each n up to `ranges`, the first key that the last n ranges can hold if none exceeds `bound`. */
const earliestStarts = (weights: readonly number[], ranges: number, bound: number): number[] => {
  const starts = [weights.length];
  for (let at = weights.length; starts.length <= ranges; starts.push(at))
    for (let load = 0; at > 0 && load + weights[at - 1]! <= bound;) load += weights[--at]!;
  return starts;
};
