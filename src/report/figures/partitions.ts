/** The figures of each partition's throughput and latency. */
import type { TopLevelSpec } from "vega-lite";
import { partitionCount } from "../../bench/result/partitions.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { median } from "../../bench/result/interval.ts";
import { panelFor, pointsOf } from "../findings/points.ts";
import { throughputMeasure } from "../series/measures.ts";
import { byNumbers, type Setting } from "../series/setting.ts";
import { type Bar, type BarChart, groupedBars } from "./grouped-bars.ts";
import { hover, spreadText } from "./hover.ts";
import { inPanel, latencyBar, latencyChart, level, whisker } from "./latency-by-site.ts";
import { type Statistic, statisticOf, unansweredIn } from "../../bench/result/metric.ts";
import { withGaps } from "../series/plotted.ts";
import type { Medium } from "./medium.ts";
import { axisTitle, frame, pooled } from "./theme.ts";
import { axisOver, rangeOf } from "./value-axis.ts";
import { distinct } from "../../sdk/core/lists.ts";

/** A sweep with more points than this has its partitions only in the table. */
const maxPanels = 8;

/** `key` is the varied key of a sweep, whose points get a panel each. */
export function partitionThroughput(key: string | null, setting: Setting, medium: Medium): TopLevelSpec | null {
  const bars = barsOf(key, setting, (runs, index) => {
    const values = runs.map((run) => run.partitions![index]!.throughputOpsPerSec);
    const even = median(runs.map((run) => run.throughputOpsPerSec / partitionCount(run)));
    const floor = setting.series.length === 1 ? even : null;
    return { median: median(values), low: Math.min(...values), high: Math.max(...values), floor };
  });
  if (bars.every(({ high }) => high === 0)) return null;
  const highest = bars.map(({ high }) => high!);
  const chart = {
    y: axisOver("median", axisTitle(throughputMeasure, setting), rangeOf(highest, Infinity)),
    tip: hover(inPanel(group), spreadText("median", "low", "high", "ops/s")),
    extras: [
      ...(bars.some(({ low, high }) => high! > low) ? [{ label: "lowest to highest run", symbol: whisker }] : []),
      ...(setting.series.length === 1 ? [{ label: "even share", symbol: level }] : []),
    ],
  };
  return drawn("Throughput by partition", [], bars, chart, setting, medium);
}

export function partitionLatency(setting: Setting, medium: Medium): TopLevelSpec | null {
  const bars = barsOf(null, setting, (runs, index) => latencyBar(runs, (run, which) => latency(run, index, which)));
  if (bars.length === 0) return null;
  const { note, ...chart } = latencyChart(bars, group, setting);
  const tails = (setting.runs[0]!.partitions ?? []).map((_, i) => (run: RunResult) => latency(run, i, "p99"));
  const title = pooled("Response latency by partition", setting);
  return drawn(title, [note], bars, chart, withGaps(setting, ...tails), medium);
}

const latency = (run: RunResult, index: number, which: Statistic) =>
  statisticOf(run.partitions?.[index]?.latencyMs.response, which, unansweredIn(run));

const group = "'partition ' + datum.x";

/** Returns a bar for each panel, series and partition. */
function barsOf(
  key: string | null,
  setting: Setting,
  valuesOf: (runs: RunResult[], index: number) => Omit<Bar, "panel" | "series" | "x"> | null,
): Bar[] {
  const bars = pointsOf(setting, key).flatMap((point) =>
    point.entries.flatMap(({ name: series, runs }) => {
      const partitioned = runs.filter((run) => partitionCount(run) > 1);
      return (partitioned[0]?.partitions ?? []).flatMap(({ partition: x }, index) => {
        const values = valuesOf(partitioned, index);
        return values === null ? [] : [{ panel: panelFor(point), series, x, ...values }];
      });
    }),
  );
  return distinct(bars.map(({ panel }) => panel)).length > maxPanels
    ? []
    : bars.sort((a, b) => byNumbers(a.panel, b.panel));
}

function drawn(
  title: string,
  notes: readonly string[],
  bars: readonly Bar[],
  chart: Pick<BarChart, "y" | "tip" | "extras">,
  setting: Setting,
  medium: Medium,
): TopLevelSpec {
  const groups = distinct(bars.map(({ x }) => Number(x))).sort((a, b) => a - b);
  const axis = { series: setting.series, groups, labels: groups.map(String), title: "partition" };
  const { body, parts } = groupedBars(bars, { ...chart, ...axis }, medium);
  return { ...body, ...frame(title, setting, medium, { notes, parts }) };
}
