/** Chooses the scales and ticks of the figures' numeric axes. */
import { clientKeys } from "../../bench/result/client-keys.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { isInPercent, isSync, titleOf, unitIn } from "../series/sweep-points.ts";
import { timeNamed } from "../series/times.ts";

/** Above this ratio of largest to smallest value, a linear axis would squeeze the small values into its origin. */
const logarithmicFrom = 100;

/** If the first step between shares is a smaller part of their range than this, their axis is a square root. */
const crowdedFrom = 12;

/** The room in px for the marks at both ends of a varied key's axis. */
const endRoom = 8;

/** The maximum number of steps on a linear axis, which ends on a step. */
const maxSteps = 7;

/** The scale of an axis. Its ticks run from the bottom to the top. */
export interface Range {
  readonly logarithmic: boolean;
  readonly ticks: readonly number[];
}

/** Returns a range that covers `values`: linear from zero, or logarithmic if their ratio exceeds `most`. */
export function rangeOf(values: Iterable<number>, most = logarithmicFrom): Range {
  let low = Infinity;
  let high = 0;
  for (const value of values) {
    if (value > 0) low = Math.min(low, value);
    high = Math.max(high, value);
  }
  // A narrow logarithmic axis would inflate a small difference, and a value at its bottom would look like zero.
  return high / low > most
    ? { logarithmic: true, ticks: decades(Math.min(low, high / 10), high) }
    : { logarithmic: false, ticks: even(high || 1) };
}

/** Returns a range that covers `ratios` and some room on both sides of 1. */
export function ratioRange(ratios: readonly number[]): Range {
  const [low, high] = [Math.min(0.95, ...ratios), Math.max(1.05, ...ratios)];
  return high / low > 4
    ? { logarithmic: true, ticks: decades(low, high) }
    : { logarithmic: false, ticks: even(high, low) };
}

export function fractionOf({ logarithmic, ticks }: Range, value: number): number {
  const [low, high] = [ticks[0]!, ticks.at(-1)!];
  const share = logarithmic
    ? Math.log(Math.max(value, low) / low) / Math.log(high / low)
    : (value - low) / (high - low);
  return Math.min(1, Math.max(0, share));
}

/** Returns an axis of latencies, rates or counts that covers `values`. */
export function valueAxis(field: string, title: string, values: Iterable<number>, format = ",~r") {
  return axisOver(field, title, rangeOf(values), format);
}

/**
 * Returns an axis for latencies across percentiles. It is always logarithmic, because tails are compared by ratios, and
 * so that measured and simulated figures look alike.
 */
export function tailAxis(field: string, title: string, values: readonly number[]) {
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return valueAxis(field, title, values);
  return axisOver(field, title, {
    logarithmic: true,
    ticks: decades(Math.min(...positive), Math.max(...positive)),
  });
}

export function axisOver(field: string, title: string, range: Range, format = ",~r") {
  const { logarithmic, ticks } = range;
  return {
    field,
    type: "quantitative" as const,
    axis: {
      title: title + (logarithmic ? ", log\u00a0scale" : ""),
      values: [...ticks],
      tickCount: ticks.length,
      labelOverlap: logarithmic ? ("greedy" as const) : ("parity" as const),
      labelExpr: labelled(format),
    },
    // A logarithmic axis has no zero, so zeros are clamped to its lower end.
    scale: {
      type: logarithmic ? ("log" as const) : ("linear" as const),
      domain: [ticks[0]!, ticks.at(-1)!],
      nice: false,
      clamp: logarithmic,
    },
  };
}

const isTime = (key: string, runs: readonly RunResult[]): boolean => timeNamed(key, runs) !== null || isSync(key);

/** Returns the scale of the varied key's axis. `xs` must be ascending. */
export function scaleOf(key: string, xs: readonly number[]): "linear" | "logarithmic" | "square-root" {
  const [low, high] = [xs[0]!, xs.at(-1)!];
  // Evenly spaced values need no logarithm, however wide their range is.
  const isWide = low > 0 && high / low >= logarithmicFrom && xs[(xs.length - 1) >> 1]! < high / 4;
  if (!isInPercent(key)) return isWide ? "logarithmic" : "linear";
  // A square root gives low rates room and, unlike a logarithm, has a place for zero.
  return xs[1]! - low < (high - low) / crowdedFrom && xs[1]! < high / 2 ? "square-root" : "linear";
}

/** Returns the ratio above which an axis of values over this key is logarithmic. Over a time, it follows the key's axis. */
export function logarithmicOver(key: string, xs: readonly number[], runs: readonly RunResult[]): number {
  // Over a linear axis of clients, a logarithm would make a steady rise look like saturation.
  if (clientKeys.includes(key) && scaleOf(key, xs) === "linear") return Infinity;
  if (!isTime(key, runs)) return logarithmicFrom;
  // Latency is proportional to most times, which only shows if both axes have the same kind of scale.
  return scaleOf(key, xs) === "logarithmic" ? 0 : Infinity;
}

/** These keys have their units in their titles, which an axis puts into brackets. */
const keyTitles: Readonly<Record<string, string>> = {
  rate: "offered load (ops/s)",
  valueBytes: "size of values (bytes)",
  epsilon: "clock uncertainty (ms)",
  staleness: "staleness (ms)",
  versions: "lifetime of old versions (ms)",
};

function keyTitle(key: string, runs: readonly RunResult[]): string {
  const unit = unitIn(key, runs);
  return Object.hasOwn(keyTitles, key) ? keyTitles[key]! : titleOf(key, runs) + (unit ? ` (${unit})` : "");
}

/** Returns the axis of the varied key, with a tick at each value if there are few. `xs` must be ascending. */
export function numericAxis(key: string, xs: readonly number[], runs: readonly RunResult[]) {
  const [low, high] = [xs[0]!, xs.at(-1)!];
  const [doubling, crowded] = [scaleOf(key, xs) === "logarithmic", scaleOf(key, xs) === "square-root"];
  const axis = {
    title: keyTitle(key, runs) + (doubling ? ", log scale" : crowded ? ", square-root scale" : ""),
    labelExpr: labelled(isInPercent(key) ? ".6~%" : ",~r", isSync(key) ? "datum.value / 1000" : undefined),
    labelOverlap: "greedy" as const,
    labelSeparation: 4,
    ...(xs.length <= 12 && (doubling || !isTime(key, runs)) ? { values: [...xs] } : { tickCount: 5 }),
  };
  const scale = doubling
    ? { type: "log" as const, base: 2 }
    : { type: crowded ? ("sqrt" as const) : ("linear" as const), zero: false };
  return {
    field: "x",
    type: "quantitative" as const,
    axis,
    scale: { ...scale, nice: false, domain: [low, high], padding: endRoom },
  };
}

/** Prints every digit of a tick. Vega's own format rounds to the step between ticks, and turns 0.75 into 0.8. The title has any % sign. */
export function labelled(format: string, value = "datum.value"): string {
  return `replace(format(${value}, '${format}'), '%', '')`;
}

/** Returns ticks in steps of 1, 2 or 5 times a power of ten that enclose `low` and `high`. */
function even(high: number, low = 0): number[] {
  const power = 10 ** Math.floor(Math.log10((high - low) / maxSteps));
  const step = power * [1, 2, 5, 10].find((digit) => (high - low) / (power * digit) <= maxSteps)!;
  const [first, last] = [Math.floor(low / step + 1e-9), Math.ceil(high / step - 1e-9)];
  return Array.from({ length: last - first + 1 }, (_, tick) => Number(((first + tick) * step).toPrecision(12)));
}

/**
 * Returns ticks at 1, 2 and 5 times each power of ten that enclose `low` and `high`. Many decades get only the powers.
 */
function decades(low: number, high: number): number[] {
  const digits = high / low > 1e4 ? [1] : [1, 2, 5];
  const all: number[] = [];
  for (let power = Math.floor(Math.log10(low)); power <= Math.ceil(Math.log10(high)); power++) {
    // Parse a string, because 5 * 10 ** -2 is not exactly 0.05.
    all.push(...digits.map((digit) => Number(`${digit}e${power}`)));
  }
  const first = all.findLastIndex((tick) => tick <= low);
  const last = all.findIndex((tick) => tick >= high);
  return all.slice(first, Math.max(last, first + 1) + 1);
}
