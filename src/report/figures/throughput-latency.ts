/** The figure of latency over throughput, for sweeps that raise the load. */
import type { TopLevelSpec } from "vega-lite";
import { loadKeys } from "../../bench/analysis/caveats.ts";
import { figure, hover, spreadText, sweptPosition } from "./hover.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { keysIn, thinned } from "../series/excerpt.ts";
import { p99In } from "../findings/metrics.ts";
import { type Measure, p50Measure, siteMeanMeasure, sitesDiffer, throughputMeasure } from "../series/measures.ts";
import { mirrorNote } from "../series/mirror.ts";
import type { Setting } from "../series/setting.ts";
import { panelsOf, seriesOf, sweepPoints, titleOf, valuesIn } from "../series/sweep-points.ts";
import { number } from "../text.ts";
import { lineLegend } from "./labels.ts";
import { boundsLayer, limitedLayer, lineLayer, markLayer } from "./lines.ts";
import type { Medium } from "./medium.ts";
import { inTurns } from "./overlap.ts";
import { layoutOf, panels } from "./panels.ts";
import { boundsNote } from "./sweep-lines.ts";
import { anyLatency, axisTitle, frame, pooled } from "./theme.ts";
import { withGaps, withStopsNamed } from "../series/plotted.ts";
import { valuesAsLines } from "../series/coloured.ts";
import { axisOver, fractionOf, rangeOf } from "./value-axis.ts";

/** If saturation multiplies the latency by more than this, a linear axis would hide the latencies before it. */
const wideLatencies = 15;

const mostRows = 6;

/**
 * Draws latency over the throughput that was reached as the load rises. A typical latency and the tail have a panel each
 * for each combination of the sweep's other keys.
 */
export function throughputLatency(
  axis: string,
  deciding: Measure | undefined,
  whole: Setting,
  medium: Medium,
): TopLevelSpec | null {
  const key = [axis, ...loadKeys].find(
    (one) =>
      loadKeys.includes(one) &&
      whole.runs.every(({ varied }) => Object.hasOwn(varied!, one)) &&
      valuesIn(whole.runs, one).length > 1,
  );
  if (key === undefined) return null;
  const few = withStopsNamed(valuesAsLines(thinned(whole, keysIn(whole, key), mostRows), key));
  const measures = latenciesFor(deciding, few);
  const { all, names } = pointsOver(key, measures, few);
  // A logarithmic axis would shrink the differences at saturation, which this figure is about.
  const across = rangeOf(
    all.flatMap(({ throughput, to }) => [throughput, to]),
    Infinity,
  );
  const latencies = all.flatMap(({ latency, low, high }) => [latency, low, high]);
  const up = rangeOf(latencies, wideLatencies);
  const [series, setting] = [seriesOf(all, few), withGaps(few, ...measures.map(({ of }) => of))];
  const { points, notes: shared } = inTurns(all, ({ quantile, load, throughput, latency }) => ({
    panel: quantile,
    at: load,
    shares: [fractionOf(across, throughput), fractionOf(up, latency)],
  }));
  const steps = distinct(points.map((point) => point.load));
  if (steps.length < 2) return null;
  const legend = lineLegend(series, medium);
  const x = axisOver("throughput", axisTitle(throughputMeasure, setting), across);
  const value = `${figure("throughput")} + ' ops/s, ' + ${spreadText("latency", "low", "high", "ms")}`;
  const grid = {
    field: "quantile",
    names,
    series: few.series,
    ...layoutOf(names.length, medium),
    y: axisOver("latency", axisTitle(anyLatency, setting), up),
  };
  const { body, parts } = panels(points, grid, medium, (y) => ({
    encoding: { x, y },
    layer: [
      lineLayer(series, legend, { order: { field: "load", type: "quantitative" } }),
      boundsLayer(series, legend),
      boundsLayer(series, legend, { x: { field: "from", type: "quantitative" }, x2: { field: "to" } }),
      markLayer(series, legend, hover(sweptPosition(key, setting, "load"), value)),
      ...limitedLayer(points, {}, medium),
    ],
  }));
  const loads = `${number(Math.min(...steps))} to ${number(Math.max(...steps))} ${titleOf(key, setting.runs)}`;
  const notes = [...boundsNote(Math.max(...points.map(({ runs }) => runs))), ...shared];
  const title = `Response latency over throughput: ${loads}`;
  return {
    ...body,
    ...frame(title, setting, medium, { key: mirrorNote(throughputMeasure, setting.runs), notes, parts }),
  };
}

/** A pooled latency favours the fastest sites, so it could contradict the answer. A latency that decides takes the place of its like. */
function latenciesFor(deciding: Measure | undefined, { runs }: Setting): Measure[] {
  const usual = [runs.some(sitesDiffer) ? siteMeanMeasure : p50Measure, p99In(runs).measure];
  return deciding?.unit === "ms" ? usual.with(/p9|max/.test(deciding.name) ? 1 : 0, deciding) : usual;
}

/** Returns a point for each load and quantile, and the names of their panels. */
function pointsOver(key: string, measures: readonly Measure[], setting: Setting) {
  const quantiles = measures.map((measure) => {
    const title = measure.title.replace(/( of)? latency/, "");
    return { measure, name: pooled(title[0]!.toLowerCase() + title.slice(1), setting, measure) };
  });
  const throughputs = sweepPoints(throughputMeasure, key, setting);
  const byPlace = Map.groupBy(throughputs, ({ series, x, panel }) => JSON.stringify([series, x, panel]));
  const all = quantiles.flatMap(({ name, measure }) =>
    sweepPoints({ of: measure.of }, key, setting).map(({ series, x, panel, median, ...others }) => {
      const reached = byPlace.get(JSON.stringify([series, x, panel]))![0]!;
      return {
        quantile: headingOf(panel, name),
        series,
        load: x as number,
        throughput: reached.median,
        from: reached.low,
        to: reached.high,
        latency: median,
        ...others,
      };
    }),
  );
  const names = panelsOf(throughputs).flatMap((panel) => quantiles.map(({ name }) => headingOf(panel, name)));
  return { all, names };
}

const headingOf = (panel: string, quantile: string): string => (panel === "" ? quantile : `${panel}: ${quantile}`);
