/**
 * Compares two results: where B differs from A, by how much, and whether the difference is statistically significant.
 */
import { mean } from "../../sdk/core/lists.ts";
import { rankable, shownRepeats } from "./accidents.ts";
import { compareCapacities } from "./capacity.ts";
import { clientKeys } from "../result/client-keys.ts";
import { askMovingLeader, pointKey, pointName } from "../result/conditions.ts";
import { type FaultDoubt, faultDoubts } from "./elections.ts";
import { median } from "../result/interval.ts";
import { type Lead, leadOf, type Reason, type Sample, sampleOf } from "./lead.ts";
import { decidingMetrics, type Metric, metricNamed, rankingMetric } from "../result/metric.ts";
import { pairedRatio } from "./paired-ratio.ts";
import { readByIn, type RunResult } from "../result/result.ts";
import { skipOf } from "./skipped-checks.ts";
import { sparedKinds } from "./spared.ts";

/** The metrics that `compare` uses. Each is positive in a run with any load. */
export const compared = ["throughput", "response.p50", "response.p99", "commit.p50", "execute.p50"] as const;

/** What a comparison adds where sites differ. It has the worst site's p99, because an average of p99s bounds no request. */
const acrossSites = ["siteMean.p50", "worstSite.response.p99"];

/** What the plan of a result says about the measure by which its answer ranks. */
interface Question {
  readonly measure?: string;
  readonly latencyBoundMs?: number;
}

export interface MetricComparison {
  readonly metric: string;
  readonly unit: string;
  /** The geometric means over the repeats, or the median where one of them is 0. */
  readonly a: number;
  readonly b: number;
  /** The ratio b / a. It is infinite if only a count of A is 0. */
  readonly ratio: number;
  /** The ratio's 95 % interval, by Welch's method on logarithms. It is null if a side has fewer than two repeats. */
  readonly interval: readonly [low: number, high: number] | null;
  readonly verdict: "better" | "worse" | "same" | "unclear";
  /** If this is set, the ratio and its interval come from this many paired starts instead. */
  readonly starts?: number;
  /** Says why the verdict is unclear. */
  readonly reason?: Reason;
  /** Repeats `reason` if faults may have decided the ratio. */
  readonly doubt?: FaultDoubt;
}

/** The values on each side; several are joined by "or". */
export interface Difference {
  readonly name: string;
  readonly a: string;
  readonly b: string;
}

/** One side promises less than the other, which can make it faster. */
export interface Weakness {
  readonly side: "A" | "B";
  readonly kind: "guarantee" | "toleratedFailures";
  /** Its wording may change. */
  readonly detail: string;
}

export interface PointComparison {
  /** Describes what both sides have in common, such as protocol, transport and load. Its wording may change. */
  readonly point: string;
  /** The same in a stable form for programs: `protocol=NAME&transport=sim&…`. */
  readonly key: string;
  readonly repeats: readonly [a: number, b: number];
  /** This is set if the runs of both sides have the same figures, as after the same simulation. Every verdict is then "same". */
  readonly identical?: true;
  /** These are the runs that had an accident, and do not count in `repeats`. It is absent if there are none. */
  readonly accidents?: readonly [a: number, b: number];
  /** The kinds of fault that spared A but hit B, and the reverse. It is absent if there are none. */
  readonly spared?: readonly [a: readonly string[], b: readonly string[]];
  /** It is absent if neither side is known to promise less. */
  readonly weaker?: readonly Weakness[];
  /** These leave out runs with accidents. If a side has no others, they count, and every verdict is unclear. */
  readonly metrics: readonly MetricComparison[];
  /** Options of protocol and harness in which the two sides differ, and V8's options if those do. */
  readonly differences: readonly Difference[];
  /**
   * The metrics that some runs could not measure, with the number of such runs in A and in B. If one is also in `metrics`,
   * its value there is a lower bound.
   */
  readonly missing: readonly { readonly metric: string; readonly runs: readonly [a: number, b: number] }[];
}

export interface Comparison {
  /**
   * The setting in which the sides differ, followed by those that change with it. It is empty if the sides have points
   * with equal conditions. Names and keys of points omit these settings.
   */
  readonly differences: readonly Difference[];
  readonly points: readonly PointComparison[];
  /** Points that only one side has. */
  readonly unmatched: readonly { readonly side: "A" | "B"; readonly point: string; readonly key: string }[];
}

/**
 * Compares the points with equal conditions. If there are none, it lets the two sides differ in one setting.
 * `ranTogether` says that they are two protocols of one result, whose runs may be paired. `questions` are those of the results.
 */
export const compareResults = (
  a: readonly RunResult[],
  b: readonly RunResult[],
  ranTogether = false,
  questions: readonly Question[] = [],
): Comparison => {
  const all = allDifferences(a, b);
  // A setting with several values on one side tells its points apart, so it cannot be ignored.
  const isFixed = ({ name }: Difference): boolean =>
    [a, b].every((runs) => new Set(runs.map((run) => pointKey(run).get(name))).size === 1);
  // These two may also change along a sweep that varies something else.
  const isImplied = (one: Difference): boolean =>
    ["leader", "readBy"].includes(one.name) &&
    [a, b].every((runs) => byPoint(runs, [one]).size === byPoint(runs, []).size);
  const ignorable = all.filter((one) => isFixed(one) || isImplied(one));
  // Options are no conditions, but the best leader depends on this one.
  const ofAsk = ignorable.filter(({ name }) => name === "leader" && askMovingLeader(a[0]!) !== askMovingLeader(b[0]!));
  const equal = compareDespite(ofAsk, a, b, ranTogether, questions);
  if (equal.points.length > 0) return equal;
  // A protocol that lacks the kind of read of its command keeps its own. The key of an external system omits its kind.
  const readsAlike = ranTogether || new Set([...a, ...b].map(readByIn)).size === 1;
  for (const setting of all.filter(isFixed)) {
    const implied = ignorable.filter(
      (other) => follows(other, setting) || (readsAlike && setting.name === "protocol" && other.name === "readBy"),
    );
    const comparison = compareDespite([setting, ...implied], a, b, ranTogether, questions);
    if (comparison.points.length > 0) return comparison;
  }
  return equal;
};

/** The conditions that change with a setting although the user has changed only that. */
const dependents: Readonly<Record<string, RegExp>> = {
  protocol: /^leader$/,
  transport: /^(?:topology|distances|leader|costs|replica-cpu|connections)$/,
  topology: /^(?:distances|sites|leader|(?:manager-)?replicas)$/,
  distances: /^(?:sites|leader|(?:manager-)?replicas)$/,
  sites: /^(?:leader|(?:manager-)?replicas)$/,
  partitions: /^(?:leader|spread|manager-replicas)$/,
  replicas: /^(?:leader|manager-replicas)$/,
  "total-clients": /^(?:leader|clients)$/,
  rate: /^(?:arrivals|outstanding)$/,
  workload: /^workload\./,
  scenario: /^steps$/,
};

/** A durability is unknown because of the system that runs, not because of a setting. */
const follows = (other: Difference, { name }: Difference): boolean =>
  (name === "protocol" && other.name === "durability" && [other.a, other.b].includes("unknown")) ||
  (dependents[name]?.test(other.name) ?? false);

const compareDespite = (
  differences: readonly Difference[],
  a: readonly RunResult[],
  b: readonly RunResult[],
  ranTogether: boolean,
  questions: readonly Question[],
): Comparison => {
  const [left, right] = [byPoint(a, differences), byPoint(b, differences)];
  const keyOfPoint = ([run]: readonly RunResult[]): string => pointKey(run!, differences).toString();
  const bound = questions.find(({ latencyBoundMs }) => latencyBoundMs)?.latencyBoundMs;
  const apartFromLoad = [...differences, ...clientKeys.map((name) => ({ name }))];
  const curveOf = (side: readonly RunResult[], run: RunResult): RunResult[] =>
    byPoint(side, apartFromLoad).get(pointName(run, apartFromLoad))!;
  const points = [...left].flatMap(([point, runs]): PointComparison[] => {
    const others = right.get(point);
    if (others === undefined) return [];
    const bySite = differences.length > 0 && [...runs, ...others].some(isWideArea);
    const [ofA, ofB] = [rankable(runs), rankable(others)];
    const accidents = [runs.length - ofA.length, others.length - ofB.length] as const;
    const spared = [sparedKinds(runs, others), sparedKinds(others, runs)] as const;
    const weaker = [...weaknessesOf("A", runs, others), ...weaknessesOf("B", others, runs)];
    const [shown, shownOthers] = [shownRepeats(runs), shownRepeats(others)];
    const names = namesOfMetrics([...shown, ...shownOthers], bySite, questions);
    const { metrics, missing } = compareMetrics(shown, shownOthers, names, ranTogether);
    const identical = metrics.length > 0 && figuresOf(runs) === figuresOf(others);
    const capacity = bound ? compareCapacity(curveOf(a, runs[0]!), curveOf(b, others[0]!), bound, ranTogether) : [];
    return [
      {
        point,
        key: keyOfPoint(runs),
        repeats: [ofA.length, ofB.length],
        ...(identical && { identical }),
        ...(accidents.some((count) => count > 0) && { accidents }),
        ...(spared.flat().length > 0 && { spared }),
        ...(weaker.length > 0 && { weaker }),
        metrics: [...(identical ? metrics.map(asSame) : metrics), ...capacity],
        missing,
        differences: optionDifferences(runs, others),
      },
    ];
  });
  const only = (side: "A" | "B", own: typeof left, other: typeof left) =>
    [...own].filter(([point]) => !other.has(point)).map(([point, runs]) => ({ side, point, key: keyOfPoint(runs) }));
  return { differences, points, unmatched: [...only("A", left, right), ...only("B", right, left)] };
};

/** Returns all that the runs have measured and checked, whatever their order. */
const figuresOf = (runs: readonly RunResult[]): string =>
  runs
    .map((run) => JSON.stringify([decidingMetrics.map(({ of }) => of(run)), run.checks]))
    .sort()
    .join();

const asSame = ({ reason: _reason, doubt: _doubt, ...rest }: MetricComparison): MetricComparison => ({
  ...rest,
  verdict: "same",
});

/** Returns the reasons for which linearizability does not apply to some of the runs. */
const exemptionsOf = (runs: readonly RunResult[]) =>
  new Set(runs.map((run) => skipOf(run, "linearizable")).flatMap((skip) => (skip?.applies === false ? skip.why : [])));

/** Returns NaN, which is neither less nor more than any number, if a run does not say. */
const toleranceOf = (runs: readonly RunResult[]): number =>
  Math.min(...runs.map((run) => run.toleratedFailures ?? NaN));

const weaknessesOf = (side: Weakness["side"], own: readonly RunResult[], others: readonly RunResult[]): Weakness[] => {
  const theirs = exemptionsOf(others);
  // Any order is more than none.
  const found = theirs.has("no order promised") ? [] : [...exemptionsOf(own).difference(theirs)];
  const weaknesses = found.map((why): Weakness => ({
    side,
    kind: "guarantee",
    detail: `gives a weaker guarantee: ${why}`,
  }));
  const [ours, usual] = [toleranceOf(own), toleranceOf(others)];
  const detail = `tolerates fewer failures: ${ours} instead of ${usual}`;
  return ours < usual ? [...weaknesses, { side, kind: "toleratedFailures", detail }] : weaknesses;
};

/** A round trip of less than 1 ms means that all replicas are in one data centre. */
const isWideArea = ({ sites }: RunResult): boolean => sites.some(({ floorMs }) => (floorMs ?? 0) >= 1);

const optionsOf = ({ options, environment: { v8Options } }: RunResult): Settings => [
  ...Object.entries(options),
  ...(v8Options === undefined ? [] : [["V8 options", v8Options || "none"] as const]),
];

const conditionsOf = (run: RunResult): Settings => [...pointKey(run)];

const optionDifferences = (a: readonly RunResult[], b: readonly RunResult[]): Difference[] => {
  // An option that only one version has is no difference as long as it is at its default.
  const changed = new Set([...a, ...b].flatMap(({ nonDefault = {} }) => Object.keys(nonDefault)));
  const hasDrops = [...a, ...b].some(({ openLoop }) => openLoop?.dropped);
  const of = (run: RunResult): Settings =>
    hasDrops && run.openLoop ? [...optionsOf(run), ["outstanding", run.openLoop.outstanding]] : optionsOf(run);
  return differencesOf(a.flatMap(of), b.flatMap(of)).filter(
    (difference) => changed.has(difference.name) || (difference.a !== unset && difference.b !== unset),
  );
};

const allDifferences = (a: readonly RunResult[], b: readonly RunResult[]): Difference[] =>
  differencesOf(a.flatMap(conditionsOf), b.flatMap(conditionsOf));

/** Returns the settings in which two results without a common point differ, without those that change with another. */
export const conditionDifferences = (a: readonly RunResult[], b: readonly RunResult[]): Difference[] =>
  allDifferences(a, b).filter((difference, _, all) => !all.some((other) => follows(difference, other)));

type Settings = readonly (readonly [name: string, value: string | number | boolean])[];

const unset = "not set";

/** Keys omit these conditions at their defaults. */
const omitted: Readonly<Record<string, string>> = {
  readBy: "log",
  durability: "none",
  costs: "none",
  scenario: "none",
  partitions: "1",
  connections: "shared",
};

const differencesOf = (a: Settings, b: Settings): Difference[] => {
  const valuesOf = (side: Settings, name: string): string =>
    [...new Set(side.flatMap(([each, value]) => (each === name ? [String(value)] : [])))].sort().join(" or ") ||
    (Object.hasOwn(omitted, name) ? omitted[name]! : unset);
  return [...new Set([...a, ...b].map(([name]) => name))]
    .map((name) => ({ name, a: valuesOf(a, name), b: valuesOf(b, name) }))
    .filter((difference) => difference.a !== difference.b);
};

/** Groups runs that are repeats of one point, whatever their seeds and their values of the `ignored` settings. */
export const byPoint = (runs: readonly RunResult[], ignored: readonly { name: string }[]): Map<string, RunResult[]> =>
  Map.groupBy(runs, (run) => pointName(run, ignored));

/** An answer ranks by one of these: without a plan by an outage, a rate, the median or the mean. */
const namesOfMetrics = (runs: readonly RunResult[], bySite: boolean, questions: readonly Question[]): string[] => [
  ...compared,
  // Throughput includes the transactions whose condition failed, so it can rise while the commits fall.
  ...(runs.every(({ transactions }) => transactions !== undefined) ? ["commitsPerSec"] : []),
  ...(bySite ? acrossSites : []),
  ...(runs.some(({ faults }) => faults) ? ["longestStall"] : []),
  ...(runs.every(({ longestWaitMs }) => longestWaitMs !== undefined) ? ["longestWait"] : []),
  "siteMean.mean",
  ...questions.flatMap(({ measure }) => measure ?? []),
];

const compareMetrics = (
  a: readonly RunResult[],
  b: readonly RunResult[],
  names: readonly string[],
  ranTogether: boolean,
): Pick<PointComparison, "metrics" | "missing"> => {
  if (a.length === 0 || b.length === 0) return { metrics: [], missing: [] };
  const wanted = names.flatMap((name) => rankingMetric(name, [...a, ...b]) ?? []);
  // External systems have no commit latency.
  const pairs = [...new Map(wanted.map((metric) => [metric.name, metric])).values()]
    .map((metric) => [sampleOf(metric, a), sampleOf(metric, b)] as const)
    .filter((pair) => pair.some(({ values }) => values.length > 0));
  return {
    metrics: pairs.filter((pair) => haveRatio(...pair)).map((pair) => compareSamples(...pair, ranTogether)),
    missing: pairs
      .map(([left, right]) => ({ metric: left.measure.name, runs: [lacking(left), lacking(right)] as const }))
      .filter(({ runs }) => runs.some((count) => count > 0)),
  };
};

/** Compares the capacities of two curves, unless one of them is unknown or only a lower bound. */
const compareCapacity = (
  a: readonly RunResult[],
  b: readonly RunResult[],
  boundMs: number,
  ranTogether: boolean,
): MetricComparison[] => {
  const sides = [a, b].map((runs, index) => ({ name: String(index), runs }));
  const [left, right] = compareCapacities(sides, boundMs).flatMap(({ runs, reachedBound }) =>
    reachedBound ? sampleOf(metricNamed("throughput"), runs) : [],
  );
  if (left === undefined || right === undefined) return [];
  const comparison = { ...compareSamples(left, right, ranTogether), metric: "capacity" };
  return [figuresOf(a) === figuresOf(b) ? asSame(comparison) : comparison];
};

/** A throughput that falls to 0 is a result, which a script that looks for "worse" must find. */
const haveRatio = (a: Sample, b: Sample): boolean =>
  isMeasured(a) &&
  (isMeasured(b) || (b.measure.better === "more" && b.values.every((value) => value === 0) && !b.isLowerBound));
/** Only a count or a fraction can be 0 in a run with any load. */
const counts = ({ unit }: Metric, value: number | null): boolean => value !== null && (value > 0 || unit === "");
const isMeasured = ({ runs, values, measure }: Sample): boolean =>
  values.filter((value) => counts(measure, value)).length === runs.length;
const lacking = ({ runs, measure }: Sample): number => runs.filter((run) => !counts(measure, measure.of(run))).length;
const logOfCentre = ({ values }: Sample): number =>
  values.includes(0) ? Math.log(median(values)) : mean(values.map(Math.log));

const verdicts = { ahead: "better", behind: "worse", level: "same", undecided: "unclear" } as const;

export const verdictOf = ({ kind }: Lead): MetricComparison["verdict"] => verdicts[kind];

const compareSamples = (a: Sample, b: Sample, ranTogether: boolean): MetricComparison => {
  const paired = ranTogether ? pairedRatio(a.measure, b.runs, a.runs) : null;
  const lead = leadOf(b, a, 0, paired);
  const { interval, reason } = lead;
  const [ofA, ofB] = [logOfCentre(a), logOfCentre(b)];
  const doubt = faultDoubts.find((each) => each === reason);
  return {
    metric: a.measure.name,
    unit: a.measure.unit,
    a: Math.exp(ofA),
    b: Math.exp(ofB),
    ratio: interval?.ratio ?? (ofA === ofB ? 1 : Math.exp(ofB - ofA)),
    interval: interval && [interval.low, interval.high],
    verdict: verdictOf(lead),
    ...(paired && { starts: paired.starts }),
    ...(reason && { reason }),
    ...(doubt && { doubt }),
  };
};
