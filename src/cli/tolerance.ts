/** Shows how many failures each protocol tolerates, where they differ in that. */
import { distinct } from "../report/list.ts";
import type { RunResult } from "../result/result.ts";

type Tolerant = Pick<RunResult, "protocol" | "replicas" | "toleratedFailures">;

const areUnequal = (runs: readonly Tolerant[]): boolean => {
  const known = runs.filter(({ toleratedFailures }) => typeof toleratedFailures === "number");
  return [...Map.groupBy(known, ({ replicas }) => replicas).values()].some(
    (own) => distinct(own.map((run) => run.toleratedFailures)).length > 1,
  );
};

/** Returns a function that names a run's protocol, as "NAME (f=1)" if it does not tolerate any minority as others do. */
export const protocolNamer = (runs: readonly Tolerant[]): ((run: Tolerant) => string) => {
  const isMarked = areUnequal(runs);
  return ({ protocol, replicas, toleratedFailures: f }) =>
    isMarked && typeof f === "number" && f !== Math.floor((replicas - 1) / 2) ? `${protocol} (f=${f})` : protocol;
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
