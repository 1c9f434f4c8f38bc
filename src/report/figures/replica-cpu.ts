/** The figure of each replica's CPU use under `--replica-cpu`. It shows whether a protocol spreads its work. */
import type { TopLevelSpec } from "vega-lite";
import { loadKeys } from "../../bench/analysis/caveats.ts";
import { nodeNameIn } from "../../bench/result/partitions.ts";
import { byPanel, panelFor, pointsOf, runsAt, withoutAccidents } from "../findings/points.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { withRuns } from "../series/excerpt.ts";
import type { Setting } from "../series/setting.ts";
import { spread } from "../series/spread.ts";
import { groupedBars } from "./grouped-bars.ts";
import { hover, spreadText } from "./hover.ts";
import { inPanel } from "./latency-by-site.ts";
import type { Medium } from "./medium.ts";
import { boundsNote } from "./sweep-lines.ts";
import { frame } from "./theme.ts";
import { axisOver, rangeOf } from "./value-axis.ts";

/** Each point gets a panel. If `key` varies the load, only the highest one does. */
export function replicaCpu(key: string | null, setting: Setting, medium: Medium): TopLevelSpec | null {
  if (!setting.runs.every((run) => run.replicaCpu)) return null;
  const all = pointsOf(setting, key);
  const points = loadKeys.includes(key ?? "") ? byPanel(all).map((own) => own.at(-1)!) : all;
  const bars = points.flatMap((point) => {
    const panel = panelFor(point);
    return withoutAccidents(point.entries).flatMap(({ name: series, runs }) => {
      const uses = runs.flatMap((run) =>
        (run.work?.replicas ?? []).map(({ replica, cpu }) => ({
          x: nodeNameIn(run, replica),
          percent: (100 * cpu) / run.replicaCpu!,
        })),
      );
      return [...Map.groupBy(uses, ({ x }) => x)].map(([x, own]) => ({
        panel,
        series,
        x,
        runs: own.length,
        ...spread(own.map(({ percent }) => percent)),
      }));
    });
  });
  if (bars.length === 0) return null;
  const groups = distinct(bars.map(({ x }) => x));
  const chart = {
    series: setting.series,
    groups,
    labels: groups,
    title: null,
    y: axisOver(
      "median",
      "CPU use (% of the replica's share)",
      rangeOf([100, ...bars.map(({ high }) => high)], Infinity),
    ),
    tip: hover(inPanel("datum.x"), spreadText("median", "low", "high", "%")),
    extras: [],
  };
  const { body, parts } = groupedBars(bars, chart, medium);
  const notes = boundsNote(Math.max(...bars.map(({ runs }) => runs)));
  const drawn = new Set(runsAt(points));
  const shown = withRuns(setting, (run) => drawn.has(run));
  return { ...body, ...frame("CPU use by replica", shown, medium, { notes, parts }) };
}
