/** Writes latency distributions in HdrHistogram's percentile format (`.hgrm`), reads them back as curves, and mixes several. */
import type { Histogram } from "hdr-histogram-js";
import { sum } from "../../sdk/core/lists.ts";
import type { Buckets } from "./histograms.ts";

export interface CurvePoint {
  /** The percentile, 0 … 100. */
  readonly percentile: number;
  readonly ms: number;
}

/** The points rise on both axes, get denser towards 100 %, and end at the last percentile that the samples support. */
export interface Curve {
  readonly count: number;
  readonly points: readonly CurvePoint[];
  /** A mixed curve has its remaining points here. If requests went unanswered, the last one is where they begin, and is infinite. */
  readonly tail?: readonly CurvePoint[];
}

/** A percentile is drawn only if at least this many samples lie beyond it. */
export const minBeyond = 10;

/** The number of lines for each halving of the distance to 100 %. */
const ticksPerHalving = 10;

const step = 2 ** (1 / ticksPerHalving);

const microsPerMs = 1000;

/** Returns the text of an `.hgrm` file, with values in ms. */
export const distributionOf = (histogram: Histogram): string =>
  histogram.outputPercentileDistribution(ticksPerHalving, microsPerMs);

const row = /^ *([\d.]+) ([\d.]+) +(\d+)(?: +[\d.]+)?$/;
const total = /^#\[Max .*Total count += +(\d+)\] *$/m;

/** Returns null unless `text` is a complete `.hgrm` file. */
export const curveOf = (text: string): Curve | null => {
  const count = total.exec(text)?.[1];
  if (count === undefined) return null;
  const [, ...lines] = text
    .slice(0, text.indexOf("#"))
    .split("\n")
    .map((line) => line.trimEnd())
    .filter((line) => line !== "");
  const rows = lines.flatMap((line) => {
    const [, ms, share, upTo] = row.exec(line) ?? [];
    return upTo === undefined ? [] : [{ ms: Number(ms), share: Number(share), upTo: Number(upTo) }];
  });
  const last = rows.at(-1);
  const whole =
    Number(count) === 0 ? last === undefined : rows.length > 1 && last?.share === 1 && last.upTo === Number(count);
  if (rows.length < lines.length || !whole) return null;
  return { count: Number(count), points: Number(count) === 0 ? [] : pointsOf(rows, Number(count)) };
};

interface Row {
  readonly ms: number;
  readonly share: number;
}

/** The file's lines end at the largest value, with one more for 100 %. This extends the curve flat from there. */
const pointsOf = (rows: readonly Row[], count: number): CurvePoint[] => {
  const before = rows.slice(0, -1);
  const { ms } = rows.at(-1)!;
  const flat: Row[] = [];
  for (let beyond = (1 - before.at(-1)!.share) / step; beyond >= 1 / count; beyond /= step)
    flat.push({ ms, share: 1 - beyond });
  return [...before, ...flat]
    .filter(({ share }) => 1 - share >= 1 / count)
    .map(({ ms, share }) => ({ percentile: 100 * share, ms }));
};

/** The latencies of one site. Its requests share its `weight` equally. */
export interface Part {
  readonly buckets: Buckets;
  readonly unanswered: number;
  readonly weight: number;
}

/**
 * Returns the distribution in which each part that had requests counts by its weight, however many those were. Its mean is
 * the weighted mean of theirs. Unlike other curves, it already counts unanswered requests, as the slowest of their part.
 */
export const mixedCurveOf = (parts: readonly Part[]): Curve => {
  const sized = parts
    .map((part) => ({ ...part, size: part.unanswered + sum(part.buckets.filter((_, at) => at % 2 === 1)) }))
    .filter(({ size }) => size > 0);
  const whole = sum(sized.map(({ weight }) => weight));
  const samples = sized
    .flatMap(({ buckets, weight, size }) =>
      buckets.flatMap((micros, at) =>
        at % 2 === 0 ? { micros, count: buckets[at + 1]!, each: weight / whole / size } : [],
      ),
    )
    .sort((a, b) => a.micros - b.micros || a.each - b.each);
  // A request of a slow site stands for more than others, so the curve ends before the slowest requests themselves.
  const answered = sum(samples.map(({ count, each }) => count * each));
  const last = answered - (samples.at(-1)?.each ?? 0) / 2;
  let end = answered;
  for (let left = minBeyond, at = samples.length - 1; left > 0 && at >= 0; left -= samples[at--]!.count)
    end -= Math.min(left, samples[at]!.count) * samples[at]!.each;
  const points: CurvePoint[] = [];
  let below = 0;
  let share = 0;
  for (const { micros, count, each } of samples)
    for (below += count * each; share <= below && share < last; share = 1 - step ** -points.length)
      points.push({ percentile: Number((100 * share).toFixed(7)), ms: micros / microsPerMs });
  const tail = points.splice(points.filter((_, at) => 1 - step ** -at < end).length);
  if (sized.some(({ unanswered }) => unanswered > 0)) tail.push({ percentile: 100 * answered, ms: Infinity });
  return { count: sum(samples.map(({ count }) => count)), points, tail };
};
