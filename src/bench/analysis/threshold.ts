/** Parses and checks `--threshold 'response.p99<50ms'`: a bound on a metric that decides the exit code, for scripts. */
import { didYouMean } from "../../sdk/text/did-you-mean.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { parseNumber } from "../../sdk/core/spelling.ts";
import { allowedOf, isStall, metricNamed, metrics, worstOf, worstSite, type Metric } from "../result/metric.ts";
import type { RunResult, ThresholdVerdict } from "../result/result.ts";

const operators = {
  "<=": (a: number, b: number) => a <= b,
  ">=": (a: number, b: number) => a >= b,
  "<": (a: number, b: number) => a < b,
  ">": (a: number, b: number) => a > b,
} as const;

export interface Threshold {
  /** The threshold as the user typed it. */
  readonly text: string;
  readonly metric: string;
  readonly operator: keyof typeof operators;
  /** The bound in the metric's unit. */
  readonly bound: number;
}

/** May throw a `UsageError`. */
export const parseThreshold = (text: string): Threshold => {
  const [, name, operator, value] = /^\s*([\w.]+)\s*(<=|>=|<|>)\s*(\S.*)$/.exec(text.trimEnd()) ?? [];
  if (name === undefined)
    throw new UsageError(
      `--threshold ${text}: allowed: a metric, one of < <= > >=, and a value, such as response.p99<50ms`,
    );
  const names = metrics.map((each) => each.name);
  const metric = metrics.find((each) => each.name === name);
  if (metric === undefined) {
    const meant = [`response.${name}`, `worstSite.response.${name}`].filter((each) => names.includes(each));
    const allowed =
      meant.length > 0
        ? ` (did you mean ${meant.join(", or ")}?)`
        : `${didYouMean(name, names)}; allowed: ${allowedOf(metrics)}`;
    throw new UsageError(`--threshold ${text}: no metric ${name}${allowed}`);
  }
  return { text, metric: name, operator: operator as keyof typeof operators, bound: boundOf(text, metric, value!) };
};

const boundOf = (text: string, { name, unit }: Metric, value: string): number => {
  if (unit === "ms") {
    const micros = parseDuration(value);
    if (micros !== undefined) return micros / millisecond;
    throw new UsageError(
      `--threshold ${text}: ${value} is not a time; allowed for ${name}: a number with us, ms, s or m`,
    );
  }
  const number = parseNumber(value) ?? NaN;
  if (Number.isFinite(number)) return number;
  throw new UsageError(
    `--threshold ${text}: ${value} is not a number; ${name} has ${unit === "" ? "no unit" : `the unit ${unit}, which is left out`}`,
  );
};

export const checkThresholds = (thresholds: readonly Threshold[], run: RunResult): ThresholdVerdict[] =>
  thresholds.map(({ text, metric: name, operator, bound }) => {
    const metric = metricNamed(name);
    const holds = (value: number | null): boolean => value !== null && operators[operator](value, bound);
    const sites = metric.atSites?.(run) ?? [];
    // The bound applies to every site, so its direction decides which site is the worst.
    const value = name.startsWith(worstSite)
      ? worstOf(sites, operator.startsWith("<") ? "less" : "more")
      : metric.of(run);
    // Without any reply, the stall has no known end.
    const measured = isStall(metric) && run.completed === 0 ? null : value;
    const missedAt = run.sites.length > 1 && run.completed > 0 ? sites.filter((site) => !holds(site.measured)) : [];
    return {
      threshold: text,
      measured,
      unit: metric.unit,
      held: holds(measured),
      ...(missedAt.length > 0 && { missedAt }),
    };
  });
