/** Shows how many failures each protocol tolerates, where they differ in that. */
import { distinct } from "../list.ts";
import { differInTolerance, isUnusual, type Tolerant } from "../series/tolerance.ts";

const areUnequal = (runs: readonly Tolerant[]): boolean => differInTolerance(runs.map((run) => [run]));

/** Returns a function that names a run's protocol, as "NAME (f=1)" if it does not tolerate any minority as others do. */
export const protocolNamer = (runs: readonly Tolerant[]): ((run: Tolerant) => string) => {
  const isMarked = areUnequal(runs);
  return (run) => (isMarked && isUnusual(run) ? `${run.protocol} (f=${run.toleratedFailures})` : run.protocol);
};

/** Returns one line if the runs tolerate different numbers of failures with equally many replicas. */
export const toleranceLine = (runs: readonly Tolerant[]): string[] => {
  const sizes = [...Map.groupBy(runs, ({ replicas }) => replicas)];
  const parts = sizes
    .filter(([, own]) => areUnequal(own))
    .map(([replicas, own]) => {
      const groups = [...Map.groupBy(own, ({ toleratedFailures }) => toleratedFailures ?? Infinity)]
        .sort(([a], [b]) => a - b)
        .map(([f, some]) => `f=${f === Infinity ? "?" : f} (${distinct(some.map((run) => run.protocol)).join(", ")})`);
      return `${groups.join(", ")}${sizes.length > 1 ? ` of ${replicas} replicas` : ""}`;
    });
  return parts.length === 0 ? [] : [`tolerated failures differ: ${parts.join("; ")}`];
};
