/** Chooses the values at which `sweep --refine` measures next, by bisection around each crossing. */
import type { ResultFile, Varied } from "../../bench/result/result.ts";
import { scaleOf } from "../figures/value-axis.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { alongAxis, sweptSettings } from "../series/families.ts";
import { stylesOf } from "../series/style.ts";
import { refinedAxis } from "../series/sweep.ts";
import { areTimes, msOf, withMs } from "../series/times.ts";
import { changes, crossings, type Crossover } from "./crossed.ts";
import { latencies, type Metric, outagesOf, ratesOf } from "./metrics.ts";
import { byPanel, type Point, pointsOf, runsAt, withoutBaselines } from "./points.ts";

/** Crossings are narrowed to this share of the axis. */
const resolution = 0.02;

type Gap = readonly [number, number];

/** Returns the varied values of the next points, or none if all crossings are known. The sweep must be drawn as lines. */
export function nextPoints(result: ResultFile): Varied[] {
  return panelsOf(result).flatMap((points) => {
    const key = points[0]!.key!;
    const given = result.sweep!.vary.find((axis) => axis.key === key)!.values;
    const typed = given.map(msOf).sort((a, b) => a - b);
    const xs = points.map(({ x }) => x as number);
    const values = metricsOf(points)
      .flatMap((metric) => crossings(metric, points))
      .flatMap((crossing) => wideGaps(crossing, xs, (gap) => shareOfAxis(gap, key, typed)))
      .map(roundMiddle);
    const { varied } = runsAt(points)[0]!;
    return distinct(values)
      .sort((a, b) => a - b)
      .map((x) => ({ ...varied, [key]: areTimes(given) ? withMs(given[0]!, x) : x }));
  });
}

/** Returns a sentence for each change of the best series. */
export function crossingSentences(result: ResultFile): string[] {
  return panelsOf(result).flatMap((points) => metricsOf(points).flatMap((metric) => changes(metric, points)));
}

/** After a failure, the longest wait decides the answer. */
function metricsOf(points: readonly Point[]): Metric[] {
  const runs = runsAt(points);
  return [...ratesOf(runs), ...latencies, ...outagesOf(runs)];
}

function panelsOf(result: ResultFile): Point[][] {
  const axis = refinedAxis(result)!;
  const { settings } = sweptSettings([{ folder: "", result, curves: [] }], stylesOf(result.runs)).find(
    ({ key }) => key === axis.key,
  )!;
  return settings.flatMap((setting) => byPanel(withoutBaselines(pointsOf(alongAxis(axis, setting), axis.key))));
}

/** Only the edges of a range are searched, because the runs inside it have shown that they cannot tell the two apart. */
function wideGaps({ from, to, turn }: Crossover, xs: readonly number[], shareOf: (gap: Gap) => number): Gap[] {
  const edges = ([low, high]: Gap): Gap[] => [
    [low, xs[xs.indexOf(low) + 1]!],
    [xs[xs.indexOf(high) - 1]!, high],
  ];
  return [
    ...edges([from, to]).filter((gap) => shareOf(gap) > resolution),
    // If a point has hit the crossing, the gaps on both sides of it count.
    ...(shareOf(turn) > resolution ? edges(turn).filter((gap) => shareOf(gap) > resolution / 2) : []),
  ];
}

/** On a logarithmic axis from 1 to 1,024, the gap from 4 to 16 is a small part of the range but a large part of the figure. */
function shareOfAxis([low, high]: Gap, key: string, typed: readonly number[]): number {
  const [first, last] = [typed[0]!, typed.at(-1)!];
  const drawn = scaleOf(key, typed) === "logarithmic" ? Math.log(high / low) / Math.log(last / first) : 0;
  return Number(Math.max(drawn, (high - low) / (last - first)).toFixed(9));
}

/** Returns the number with the fewest digits in the middle half of a gap. Between whole numbers it is whole if it can be. */
function roundMiddle([low, high]: Gap): number {
  const middle = (low + high) / 2;
  for (let power = Math.ceil(Math.log10(high - low)); ; power--) {
    const value = Number(`${Math.round(middle / 10 ** power)}e${power}`);
    if (Math.abs(value - middle) <= (high - low) / 4) return value;
  }
}
