/**
 * Compares two results: where B differs from A, by how much, and whether the difference is statistically significant.
 */
import { metrics, negligible, type Metric } from "./metric.ts";
import { parametersOf, type RunResult } from "./result.ts";

/** The metrics that `compare` uses. Each is positive in a run with any load. */
export const compared = ["throughput", "response.p50", "response.p99", "commit.p50", "execute.p50"] as const;

export interface MetricComparison {
  readonly metric: string;
  readonly unit: string;
  /** The geometric means over the repeats. */
  readonly a: number;
  readonly b: number;
  /** The ratio b / a. */
  readonly ratio: number;
  /** The ratio's 95 % interval, by Welch's method on logarithms. It is null if a side has fewer than two repeats. */
  readonly interval: readonly [low: number, high: number] | null;
  readonly verdict: "better" | "worse" | "same" | "unclear";
}

/** The values on each side; several are joined by "or". */
export interface Difference {
  readonly name: string;
  readonly a: string;
  readonly b: string;
}

export interface PointComparison {
  /** Describes what both sides have in common, such as protocol, transport and load. Its wording may change. */
  readonly point: string;
  /** The same in a stable form for programs: `protocol=NAME&transport=sim&…`. */
  readonly key: string;
  readonly repeats: readonly [a: number, b: number];
  readonly metrics: readonly MetricComparison[];
  /** Options of protocol and harness in which the two sides differ, and V8's options if those do. */
  readonly differences: readonly Difference[];
  /** The metrics that are not compared because some runs lack them, with the number of such runs in A and in B. */
  readonly missing: readonly { readonly metric: string; readonly runs: readonly [a: number, b: number] }[];
}

export interface Comparison {
  readonly points: readonly PointComparison[];
  /** Points that only one side has. */
  readonly unmatched: readonly { readonly side: "A" | "B"; readonly point: string; readonly key: string }[];
}

export const compareResults = (a: readonly RunResult[], b: readonly RunResult[]): Comparison => {
  const [left, right] = [byPoint(a), byPoint(b)];
  const points = [...left].flatMap(([point, runs]) => {
    const others = right.get(point);
    return others === undefined
      ? []
      : [
          {
            point,
            key: keyOf(runs[0]!),
            repeats: [runs.length, others.length] as const,
            ...compareMetrics(runs, others),
            differences: optionDifferences(runs, others),
          },
        ];
  });
  return { points, unmatched: [...only("A", left, right), ...only("B", right, left)] };
};

const optionsOf = ({ options, environment: { v8Options } }: RunResult): Settings => [
  ...Object.entries(options),
  ...(v8Options === undefined ? [] : [["V8 options", v8Options || "none"] as const]),
];

const conditionsOf = (run: RunResult): Settings => [...new URLSearchParams(keyOf(run))];

const optionDifferences = (a: readonly RunResult[], b: readonly RunResult[]): Difference[] => {
  // An option that only one version has is no difference as long as it is at its default.
  const changed = new Set([...a, ...b].flatMap(({ nonDefault = {} }) => Object.keys(nonDefault)));
  return differencesOf(a.flatMap(optionsOf), b.flatMap(optionsOf)).filter(
    (difference) => changed.has(difference.name) || (difference.a !== unset && difference.b !== unset),
  );
};

/** Returns the conditions in which two results without a common point differ. */
export const conditionDifferences = (a: readonly RunResult[], b: readonly RunResult[]): Difference[] =>
  differencesOf(a.flatMap(conditionsOf), b.flatMap(conditionsOf));

type Settings = readonly (readonly [name: string, value: string | number | boolean])[];

const unset = "not set";

const differencesOf = (a: Settings, b: Settings): Difference[] => {
  const valuesOf = (side: Settings, name: string): string =>
    [...new Set(side.flatMap(([each, value]) => (each === name ? [String(value)] : [])))].sort().join(" or ") || unset;
  return [...new Set([...a, ...b].map(([name]) => name))]
    .map((name) => ({ name, a: valuesOf(a, name), b: valuesOf(b, name) }))
    .filter((difference) => difference.a !== difference.b);
};

type Points = ReadonlyMap<string, readonly RunResult[]>;

const only = <S extends "A" | "B">(side: S, own: Points, other: Points) =>
  [...own].filter(([point]) => !other.has(point)).map(([point, runs]) => ({ side, point, key: keyOf(runs[0]!) }));

/** Groups runs that are repeats of one point, whatever their seeds. */
export const byPoint = (runs: readonly RunResult[]): Map<string, RunResult[]> => {
  const points = new Map<string, RunResult[]>();
  for (const run of runs) {
    const point = nameOf(run);
    const repeats = points.get(point);
    if (repeats === undefined) points.set(point, [run]);
    else repeats.push(run);
  }
  return points;
};

/**
 * Names all conditions of a point except its options, because users compare results to see what an option does. Options
 * that a sweep varies are included.
 */
const nameOf = (run: RunResult): string => {
  const { protocol, transport, topology, distances, replicas, leader, clientsPerSite, openLoop, workload } = run;
  const { costs, scenario, steps, durationMs, environment } = run;
  const load = Object.entries(parametersOf(workload)).map(([option, value]) => `${option}=${value}`);
  const swept = sweptOptions(run).map(([key, value]) => `${key}=${value}`);
  const readBy = unusualReads(run);
  return [
    protocol,
    topology === null ? transport : `${transport} on ${topology}${distances === undefined ? "" : ` (${distances})`}`,
    `${replicas} replicas${run.replicaSites ? ` at ${run.replicaSites.join("+")}` : ""}`,
    ...(topology === null ? [] : [`leader ${leader}`]),
    `${clientsPerSite} clients per site`,
    ...(openLoop === null
      ? []
      : [`${openLoop.rateOpsPerSec} ops/s, ${openLoop.arrivals}, ${openLoop.outstanding} outstanding`]),
    [workload.name, ...load].join(" "),
    ...swept,
    ...(costs === null ? [] : [`costs ${costs.name}`]),
    ...(scenario === undefined || scenario === null
      ? []
      : [`scenario ${scenario}${steps === undefined ? "" : ` (${steps})`}`]),
    `${durationMs / 1000} s`,
    ...(readBy === null ? [] : [`read by ${readBy}`]),
    ...(environment.durability === "none" ? [] : [environment.durability]),
  ].join(", ");
};

/**
 * This has the same conditions as `nameOf`. A new condition must be omitted at its default, so that keys stay stable.
 */
const keyOf = (run: RunResult): string => {
  const { topology, openLoop, environment } = run;
  const conditions = {
    protocol: run.protocol,
    transport: run.transport,
    ...(topology !== null && { topology, distances: run.distances, leader: run.leader }),
    sites: run.replicaSites?.join("+"),
    replicas: run.replicas,
    clients: run.clientsPerSite,
    rate: openLoop?.rateOpsPerSec,
    arrivals: openLoop?.arrivals,
    outstanding: openLoop?.outstanding,
    workload: run.workload.name,
    ...within("workload", Object.entries(parametersOf(run.workload))),
    ...within("options", sweptOptions(run)),
    costs: run.costs?.name,
    scenario: run.scenario,
    steps: run.steps,
    durationMs: run.durationMs,
    readBy: unusualReads(run),
    durability: environment.durability === "none" ? null : environment.durability,
  };
  const given = Object.entries(conditions).filter(([, value]) => value !== undefined && value !== null);
  return new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)])).toString();
};

const within = (owner: string, entries: readonly [string, unknown][]) =>
  Object.fromEntries(
    entries.map(([name, value]) => [`${owner}.${name}`, value] as const).sort(([a], [b]) => (a < b ? -1 : 1)),
  );

/** A sweep may name an option by the protocol's or the harness' qualified name. */
const sweptOptions = ({ protocol, varied = {}, options }: RunResult) =>
  Object.entries(varied).filter(([key]) =>
    ["", `${protocol}.`, "run."].some(
      (owner) => key.startsWith(owner) && Object.hasOwn(options, key.slice(owner.length)),
    ),
  );

const unusualReads = ({ readBy = "log", external }: RunResult): string | null =>
  readBy === "log" || (external && readBy !== "local") ? null : readBy;

/** Skips a metric that some runs lack, since leaving out a run without replies would make its side look better. */
const compareMetrics = (
  a: readonly RunResult[],
  b: readonly RunResult[],
): Pick<PointComparison, "metrics" | "missing"> => {
  const taken = compared.map((name) => {
    const metric = metrics.find((each) => each.name === name)!;
    return { metric, left: samplesOf(metric, a), right: samplesOf(metric, b) };
  });
  const measured = taken.filter(({ left, right }) => left.length + right.length > 0); // external systems have no commit latency
  const isWhole = ({ left, right }: (typeof taken)[number]): boolean =>
    left.length === a.length && right.length === b.length;
  return {
    metrics: measured.filter(isWhole).map(({ metric, left, right }) => compareSamples(metric, left, right)),
    missing: measured
      .filter((each) => !isWhole(each))
      .map(({ metric, left, right }) => ({
        metric: metric.name,
        runs: [a.length - left.length, b.length - right.length],
      })),
  };
};

const samplesOf = (metric: Metric, runs: readonly RunResult[]): number[] =>
  runs.map((run) => metric.of(run)).filter((value) => value !== null && value > 0) as number[];

const compareSamples = (
  { name, unit, better }: Metric,
  a: readonly number[],
  b: readonly number[],
): MetricComparison => {
  const [left, right] = [a.map(Math.log), b.map(Math.log)];
  const difference = mean(right) - mean(left);
  const margin = a.length < 2 || b.length < 2 ? null : marginOf(left, right);
  const interval = margin === null ? null : ([Math.exp(difference - margin), Math.exp(difference + margin)] as const);
  return {
    metric: name,
    unit,
    a: Math.exp(mean(left)),
    b: Math.exp(mean(right)),
    ratio: Math.exp(difference),
    interval,
    verdict: verdictOf(interval, better),
  };
};

const verdictOf = (
  interval: readonly [number, number] | null,
  better: Metric["better"],
): MetricComparison["verdict"] => {
  if (interval === null) return "unclear";
  const [low, high] = interval;
  if (low >= 1 - negligible && high <= 1 + negligible) return "same";
  if (low <= 1 && high >= 1) return "unclear";
  return low > 1 === (better === "more") ? "better" : "worse";
};

/** Returns half the width of the 95 % interval for the difference of two means (Welch). */
const marginOf = (a: readonly number[], b: readonly number[]): number => {
  const [left, right] = [variance(a) / a.length, variance(b) / b.length];
  const total = left + right;
  if (total === 0) return 0;
  const freedom = total ** 2 / (left ** 2 / (a.length - 1) + right ** 2 / (b.length - 1));
  return quantile(freedom) * Math.sqrt(total);
};

/** The two-sided 95 % quantiles of Student's t. Degrees of freedom between entries use the next lower one. */
const table: readonly (readonly [freedom: number, t: number])[] = [
  [1, 12.706],
  [2, 4.303],
  [3, 3.182],
  [4, 2.776],
  [5, 2.571],
  [6, 2.447],
  [7, 2.365],
  [8, 2.306],
  [9, 2.262],
  [10, 2.228],
  [12, 2.179],
  [15, 2.131],
  [20, 2.086],
  [30, 2.042],
  [60, 2.0],
  [120, 1.98],
];

const quantile = (freedom: number): number => table.findLast(([least]) => least <= Math.max(1, freedom))![1];

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

const variance = (values: readonly number[]): number => {
  const centre = mean(values);
  return values.reduce((sum, value) => sum + (value - centre) ** 2, 0) / (values.length - 1);
};
