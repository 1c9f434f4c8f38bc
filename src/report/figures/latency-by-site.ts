/** The figures of latency at each site: a bar for the median, a mark for the mean, a whisker to the p99, and the network's lower bound. */
import type { TopLevelSpec } from "vega-lite";
import type { LatencySummary } from "../../cluster/measure/latency.ts";
import { hadAccident } from "../../bench/analysis/accidents.ts";
import type { RunResult, SiteResult } from "../../bench/result/result.ts";
import { median } from "../../bench/result/interval.ts";
import { pointsOf, runsAt } from "../findings/points.ts";
import { sitesDiffer } from "../series/measures.ts";
import type { Setting } from "../series/setting.ts";
import { titleOf } from "../series/sweep-points.ts";
import { type Bar, groupedBars, meanMark } from "./grouped-bars.ts";
import { figure, hover, words } from "./hover.ts";
import { panelWithLapses } from "./lapses.ts";
import type { Medium } from "./medium.ts";
import { anyLatency, axisTitle, frame } from "./theme.ts";
import { type Statistic, statisticOf, unansweredAt } from "../../bench/result/metric.ts";
import { spreadOver } from "../series/spread.ts";
import { withGaps } from "../series/plotted.ts";
import { axisOver, rangeOf, tailAxis } from "./value-axis.ts";
import { distinct } from "../../sdk/core/lists.ts";

export interface SitePanel {
  /** The name is "" for the only panel. */
  readonly name: string;
  readonly runs: readonly RunResult[];
  readonly latencyAt: (site: SiteResult) => LatencySummary | undefined;
}

/** If a whisker is this many times as high as a typical bar, a linear axis would leave little of the bars. */
const longTail = 6;

export const whisker = "M-.12,1.3V-1.06H-.8V-1.3H.8V-1.06H.12V1.3Z";
export const level = "M-1.2,-.16H1.2V.16H-1.2Z";

const response = ({ latencyMs }: SiteResult): LatencySummary => latencyMs.response;

export function latencyBySite(setting: Setting, medium: Medium): TopLevelSpec | null {
  return siteBars("Response latency by site", [{ name: "", runs: setting.runs, latencyAt: response }], setting, medium);
}

/** Draws a panel for each point of a sweep over `key`. Returns null if the sites do not differ. */
export function latencyBySiteOver(key: string, setting: Setting, medium: Medium): TopLevelSpec | null {
  if (!setting.runs.some(sitesDiffer)) return null;
  const points = pointsOf(setting, key).map((one) => ({
    name: panelWithLapses(one),
    runs: runsAt([one]),
    latencyAt: response,
  }));
  return siteBars(`Response latency by site and ${titleOf(key, setting.runs)}`, points, setting, medium);
}

export function siteBars(
  title: string,
  panels: readonly SitePanel[],
  setting: Setting,
  medium: Medium,
): TopLevelSpec | null {
  const bars = panels.flatMap((panel) => barsOf(panel, setting));
  if (bars.length === 0) return null;
  const sites = distinct(bars.map(({ x }) => x));
  const floors = bars.flatMap(({ floor }) => floor ?? []);
  const { note, ...chart } = latencyChart(bars, "datum.x", setting);
  const extras = [
    ...chart.extras,
    { label: "mean", symbol: meanMark },
    ...(floors.length > 0 ? [{ label: "majority RTT", symbol: level }] : []),
  ];
  const axis = { series: setting.series, groups: sites, labels: sites, title: null };
  const { body, parts } = groupedBars(bars, { ...chart, ...axis, extras }, medium);
  const notes = [
    note,
    "Arrowheads mark the mean.",
    ...(floors.length > 0 ? ["Lines mark the round trip to a majority."] : []),
  ];
  const tails = distinct(setting.runs.flatMap((run) => run.sites.map(({ site }) => site))).flatMap((site) =>
    distinct(panels.map(({ latencyAt }) => latencyAt)).map((of) => (run: RunResult) => atSite(run, site, of, "p99")),
  );
  const repeated = bars.some(({ runs }) => runs > 1) ? ", the median of all runs" : "";
  return { ...body, ...frame(title + repeated, withGaps(setting, ...tails), medium, { notes, parts }) };
}

/** Returns the axis and the texts for bars that show a median, with whiskers to the p99. */
export function latencyChart(bars: readonly Bar[], group: string, setting: Setting) {
  const [medians, tails] = [bars.map((bar) => bar.median), bars.map((bar) => bar.high ?? bar.median)];
  const values = [...medians, ...tails, ...bars.flatMap(({ floor, mean }) => [floor ?? [], mean ?? []].flat())];
  const name = axisTitle(anyLatency, setting);
  const isLong = Math.max(...tails) > longTail * median(medians);
  const y = isLong ? tailAxis("median", name, values) : axisOver("median", name, rangeOf(values, Infinity));
  const tail = `(isValid(datum.high) ? ${figure("high")} + ' ms' : 'unknown')`;
  return {
    y,
    tip: hover(inPanel(group), `'median ' + ${figure("median")} + ${words(" ms, p99 ")} + ${tail}`),
    extras: [{ label: "median to p99", symbol: whisker }],
    note: `${y.scale.type === "log" ? "Marks" : "Bars"} show the median, and whiskers the p99.`,
  };
}

export const inPanel = (group: string): string => `${group} + (trim(datum.panel) ? ', ' + datum.panel : '')`;

/** Returns null if the median is unknown. If only the p99 is, the bar has no whisker. */
export function latencyBar(runs: readonly RunResult[], of: (run: RunResult, which: Statistic) => number | null) {
  const [p50, p99] = (["p50", "p99"] as const).map((which) => spreadOver(runs, (run) => of(run, which)));
  return p50 ? { median: p50.median, low: p50.median, high: p99?.median ?? null } : null;
}

function atSite(run: RunResult, name: string, latencyAt: SitePanel["latencyAt"], which: Statistic): number | null {
  const index = run.sites.findIndex(({ site }) => site === name);
  return index < 0 ? null : statisticOf(latencyAt(run.sites[index]!), which, unansweredAt(run, index));
}

/** Returns a bar per series and site, with the median over the series' runs. */
function barsOf({ name, runs: wanted, latencyAt }: SitePanel, { series }: Setting) {
  const isWanted = new Set(wanted);
  // The floor depends only on the network, so it is the same for every protocol.
  const floors = new Map(
    wanted.flatMap((run) => run.sites.flatMap(({ site, floorMs }) => (floorMs === null ? [] : [[site, floorMs]]))),
  );
  return series.flatMap(({ label, runs }) => {
    const own = runs.map(({ result }) => result).filter((run) => isWanted.has(run));
    const about = { runs: own.length, ...(own.some(hadAccident) && { accident: true as const }) };
    return distinct(own.flatMap(({ sites }) => sites.map(({ site }) => site))).flatMap((x) => {
      const bar = latencyBar(own, (run, which) => atSite(run, x, latencyAt, which));
      const mean = spreadOver(own, (run) => atSite(run, x, latencyAt, "mean"))?.median ?? null;
      return bar === null
        ? []
        : [{ panel: name, series: label, x, ...bar, mean, floor: floors.get(x) ?? null, ...about }];
    });
  });
}
