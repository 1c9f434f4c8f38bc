/** The figure of commit and execution latency over a sweep's numeric key. */
import type { TopLevelSpec } from "vega-lite";
import { hover, spreadText, sweptPosition } from "./hover.ts";
import { showing } from "../series/excerpt.ts";
import type { Series, Setting } from "../series/setting.ts";
import { panelsOf, seriesOf, type SweepPoint, sweepPoints, titleOf, valuesOf } from "../series/sweep-points.ts";
import { legendOf } from "./labels.ts";
import { limitedLayer, lineLayer, markLayer } from "./lines.ts";
import type { Medium } from "./medium.ts";
import { layoutOf, panels } from "./panels.ts";
import { anyLatency, axisTitle, twoKinds, frame, pooled } from "./theme.ts";
import { withGaps } from "../series/plotted.ts";
import { latencyOf } from "../../bench/result/metric.ts";
import { axisOver, logarithmicOver, numericAxis, rangeOf } from "./value-axis.ts";

const kinds = ["commit", "execute"] as const;
const quantiles = [
  { name: "median", at: "p50" },
  { name: "99th percentile", at: "p99" },
] as const;

/** Unless execution takes this many times as long as commit, the two lines would coincide. */
const later = 1.02;

/** Shows only the protocols that execute noticeably later than they commit. */
export function commitExecuteLines(key: string, setting: Setting, medium: Medium): TopLevelSpec | null {
  const all = quantiles.flatMap(({ name, at }) =>
    kinds.flatMap((kind) =>
      sweepPoints({ of: latencyOf(kind, at) }, key, setting).map((point) => ({ ...point, kind, quantile: name })),
    ),
  );
  // The quantiles already have a panel each, so a sweep with its own panels would need too many.
  if (panelsOf(all).length !== 1) return null;
  const series = seriesOf(all, setting).filter((one) => isLater(one, all));
  const points = all.filter((point) => series.some(({ label }) => label === point.series));
  const xs = valuesOf(points) as number[];
  if (xs.length < 2) return null;
  const legend = legendOf(
    series.map(({ label, style }) => ({ label, symbol: style.shape })),
    medium,
  );
  const range = rangeOf(
    points.map((point) => point.median),
    logarithmicOver(key, xs, setting.runs),
  );
  const names = quantiles.map(({ name }) => name);
  const axis = axisOver("median", axisTitle(anyLatency, setting), range);
  const tip = hover(sweptPosition(key, setting), `datum.kind + ' ' + ${spreadText("median", "low", "high", "ms")}`);
  const grid = { field: "quantile", names, ...layoutOf(names.length, medium), y: axis };
  const { body } = panels(points, grid, medium, (y) => ({
    encoding: { x: numericAxis(key, xs, setting.runs), y },
    layer: [
      lineLayer(series, legend, twoKinds("kind", "execute", "commit", medium)),
      markLayer(series, legend, tip),
      ...limitedLayer(points, {}, medium),
    ],
  }));
  const title = pooled(`Latency to commit and to execution by ${titleOf(key, setting.runs)}`, setting);
  const notes = ["Only protocols that execute later than they commit are shown."];
  return {
    ...body,
    ...frame(title, showing(withGaps(setting, latencyOf("execute", "p99")), series), medium, { notes }),
  };
}

function isLater(
  { label }: Series,
  points: readonly (SweepPoint & { readonly kind: string; readonly quantile: string })[],
): boolean {
  const own = points.filter((point) => point.series === label);
  const byPlace = Map.groupBy(own, ({ kind, quantile, x }) => `${kind} ${quantile} ${x}`);
  return own.some((execute) => {
    const commit = byPlace.get(`commit ${execute.quantile} ${execute.x}`)?.[0];
    return execute.kind === "execute" && commit !== undefined && execute.median >= commit.median * later;
  });
}
