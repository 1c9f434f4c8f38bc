/** The draws of a run with partitions that simulations and walks share: the ranges, their nodes, and the manager. */
import { isOperation, keysOf, type Operation } from "../../sdk/core/operation.ts";
import { shuffled, createRandom, type Random } from "../../sdk/core/random.ts";
import { rangeOf } from "../../sdk/core/ranges.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import type { Partitioning } from "../../cluster/group/layout.ts";
import { accepts } from "../../hosts/plugins/modules.ts";
import type { Programs } from "../../hosts/sim/checked-group.ts";
import { Coverage } from "../../hosts/sim/coverage.ts";
import { firstReplicas } from "../../sdk/core/ids.ts";
import { sizeOf, type CaseLimits } from "./case.ts";
import { workloadOptionsIn, type Conditions } from "./conditions.ts";
import { mixed, plainMix } from "./mix.ts";
import type { Subject } from "./run-case.ts";

/** One seed in this many also runs with partitions. */
const rarity = 4;

/** With more, a run's few clients would leave most groups idle. */
export const maxFuzzedPartitions = 16;

/** Returns the number of partitions with which a seed runs again, or 1 if it runs with one group only. */
export const partitionsOf = (seed: number): number =>
  seed % rarity === 0 ? [2, 2, 2, 3, 3, 4][createRandom(seed, "fuzz partitions").below(6)]! : 1;

export const hasPartitions = ({ partitions = 1 }: CaseLimits): boolean => partitions > 1;

/** Draws the nodes. `managers` may be 1 although the protocol needs more, which `withPartitions` corrects. */
export const placementOf = (random: Random, limits: CaseLimits): Pick<Partitioning, "spread" | "managers"> => {
  const [spread, size, isSingle] = [random.below(2) === 0, sizeOf(random, limits.sizes), random.below(6) === 0];
  return { spread: limits.spread ?? spread, managers: limits.managers ?? (isSingle ? 1 : size) };
};

interface Size {
  readonly replicas: number;
  readonly spares?: number | undefined;
}

/** Returns the conditions that a run needs for `limits.partitions`, in place of those that it has. */
export const withPartitions = (
  subject: Subject,
  given: Conditions & Size,
  { spread, managers }: Pick<Partitioning, "spread" | "managers">,
  { partitions: count = 1 }: CaseLimits,
  random: Random,
): Pick<Conditions, "mix" | "readBy"> & { readonly partitioning: Partitioning } => {
  const minParts = [1, 2, 3, 3, 6][random.below(5)]!;
  const own = subject.workload.splits?.(count, workloadOptionsIn(subject, given));
  const { mix, splits } =
    own === undefined ? drawnSplits(subject, given, count, random) : { mix: given.mix, splits: own };
  const size = accepts(subject.protocol, subject.options, managers) ? managers : given.replicas - (given.spares ?? 0);
  return {
    mix,
    // Local reads of several groups are not sequentially consistent together.
    readBy: given.readBy === "local" ? "log" : given.readBy,
    partitioning: { splits, spread, managers: size, minParts },
  };
};

/** Returns the mix too, because a workload with fewer keys than partitions gets more. */
const drawnSplits = (subject: Subject, given: Conditions, count: number, random: Random) => {
  const hasTooFewKeys = keysIn(subject, given, random).length < count && subject.workload.model === undefined;
  const mix = hasTooFewKeys ? { ...(given.mix ?? plainMix), keys: count } : given.mix;
  const keys = keysIn(subject, { ...given, mix }, random).slice(1);
  // A workload that draws nothing valid leaves ranges empty, and its clients report that.
  while (keys.length < count - 1) keys.push(`${keys.at(-1) ?? ""}~`);
  return {
    mix,
    splits: shuffled(keys, random)
      .slice(0, count - 1)
      .sort(),
  };
};

/** The manager runs the same protocol, with the drawn options if they suit its size. */
export const managerOf = (subject: Subject, { partitioning, options }: Conditions): Programs["manager"] => {
  const { protocol } = subject;
  const drawn = { ...subject.options, ...options };
  return (
    partitioning && { protocol, options: accepts(protocol, drawn, partitioning.managers) ? drawn : subject.options }
  );
};

/** Removes from each transaction the operations outside the range of its first, unless clients coordinate it. */
export const withinRanges = (workload: Workload, { partitioning, transactions }: Conditions): Workload => {
  if (partitioning === undefined || transactions !== undefined) return workload;
  const confined = (operation: Operation): Operation => {
    if (operation.type !== "txn") return operation;
    const ranges = operation.operations.map(({ key }) => rangeOf(partitioning.splits, key));
    return { ...operation, operations: operation.operations.filter((_, index) => ranges[index] === ranges[0]) };
  };
  return {
    ...workload,
    create(env, options) {
      const source = workload.create(env, options);
      return {
        next(sequence, slot) {
          const draw = source.next(sequence, slot);
          // The client reports an invalid draw.
          return isOperation(draw?.operation) ? { ...draw, operation: confined(draw.operation) } : draw;
        },
      };
    },
  };
};

const [sampledClients, sampledOperations] = [2, 100];

/** Returns the distinct keys in a sample of the run's operations, in order. */
const keysIn = (subject: Subject, given: Conditions, random: Random): string[] => {
  const workloadOptions = workloadOptionsIn(subject, given);
  const varied = mixed(subject.workload, given.mix, new Coverage(firstReplicas(1)));
  const keys = new Set<string>();
  for (let client = 0; client < sampledClients; client++) {
    const source = varied.create({ client, clients: sampledClients, site: 0, sites: 1, random }, workloadOptions);
    for (let sequence = 0; sequence < sampledOperations; sequence++) {
      const operation = source.next(sequence)?.operation;
      if (isOperation(operation)) for (const key of keysOf(operation) ?? []) keys.add(key);
    }
  }
  return [...keys].sort();
};
