/** Writes latency distributions in HdrHistogram's percentile format (`.hgrm`), and reads them back as curves. */
import type { Histogram } from "hdr-histogram-js";

export interface CurvePoint {
  /** The percentile, 0 … 100. */
  readonly percentile: number;
  readonly ms: number;
}

/** The points rise on both axes, get denser towards 100 %, and end at the last percentile that the samples support. */
export interface Curve {
  readonly count: number;
  readonly points: readonly CurvePoint[];
}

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
