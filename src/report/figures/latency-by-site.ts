/** The figures of latency at each site: a bar for the median, a whisker to the p99, and the network's lower bound. */
import type { TopLevelSpec } from "vega-lite";
import type { LatencySummary } from "../../cluster/measure/latency.ts";
import { hadAccident } from "../../bench/result/accidents.ts";
import type { RunResult, SiteResult } from "../../bench/result/result.ts";
import { distinct, median } from "../list.ts";
import { panelOf } from "../series/families.ts";
import { sitesDiffer } from "../series/measures.ts";
import type { Setting } from "../series/setting.ts";
import { panelName, panelsIn, titleOf, valuesIn } from "../series/sweep-points.ts";
import { type Bar, groupedBars } from "./grouped-bars.ts";
import { figure, hover, words } from "./hover.ts";
import type { Medium } from "./medium.ts";
import { frame, unit } from "./theme.ts";
import { axisOver, rangeOf, tailAxis } from "./value-axis.ts";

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
  const all = setting.series.flatMap(({ runs }) => runs);
  const byPanel = Map.groupBy(all, (run) => panelName(panelOf(run, key, setting)));
  const points = panelsIn(setting, key).flatMap((panel) =>
    valuesIn(setting.runs, key).map((value) => ({
      name: [...(panel === "" ? [] : [panel]), panelName({ [key]: value })].join(", "),
      runs: byPanel.get(panel)!.flatMap(({ result }) => (result.varied![key] === value ? [result] : [])),
      latencyAt: response,
    })),
  );
  return siteBars(`Response latency by site and ${titleOf(key)}`, points, setting, medium);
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
  const y = latencyAxis(bars, setting, medium);
  const chart = {
    series: setting.series,
    groups: sites,
    labels: sites,
    title: null,
    y,
    tip: hover(
      "datum.x + (trim(datum.panel) ? ', ' + datum.panel : '')",
      `'median ' + ${figure("median")} + ${words(" ms, p99 ")} + ${figure("high")} + ' ms'`,
    ),
    extras: [
      { label: "median to p99", symbol: whisker },
      ...(floors.length > 0 ? [{ label: "majority RTT", symbol: level }] : []),
    ],
  };
  const { body, parts } = groupedBars(bars, chart, medium);
  const notes = [
    `${y.scale.type === "log" ? "Marks" : "Bars"} show the median, and whiskers reach the 99th percentile.`,
    ...(floors.length > 0 ? ["The line across a site is the round trip to its nearest majority."] : []),
  ];
  const repeated = bars.some(({ runs }) => runs > 1) ? ", the median of all runs" : "";
  return { ...body, ...frame(title + repeated, setting, medium, { notes, parts }) };
}

/** Returns the axis for bars that show a median, with whiskers to the p99. */
export function latencyAxis(bars: readonly Bar[], setting: Setting, medium: Medium) {
  const [medians, tails] = [bars.map((bar) => bar.median), bars.map(({ high }) => high)];
  const values = [...medians, ...tails, ...bars.flatMap(({ floor }) => floor ?? [])];
  const name = unit("response latency, ms", setting, medium);
  return Math.max(...tails) > longTail * median(medians)
    ? tailAxis("median", name, values)
    : axisOver("median", name, rangeOf(values, Infinity));
}

/** Returns a bar per series and site, with the median over the series' runs. */
function barsOf({ name, runs: wanted, latencyAt }: SitePanel, { series }: Setting) {
  const isWanted = new Set(wanted);
  // The floor depends only on the network, so it is the same for every protocol.
  const floors = new Map(
    wanted.flatMap((run) => run.sites.flatMap(({ site, floorMs }) => (floorMs === null ? [] : [[site, floorMs]]))),
  );
  return series.flatMap(({ label, runs }) => {
    const sites = runs
      .flatMap(({ result }) => (isWanted.has(result) ? result.sites : []))
      .filter((site) => latencyAt(site)?.count);
    const accident = runs.some(({ result }) => isWanted.has(result) && hadAccident(result));
    return [...Map.groupBy(sites, ({ site }) => site)].map(([site, results]) => {
      const [p50, p99] = (["p50", "p99"] as const).map((at) => median(results.map((one) => latencyAt(one)![at])));
      const floor = floors.get(site) ?? null;
      return {
        panel: name,
        series: label,
        x: site,
        median: p50!,
        low: p50!,
        high: p99!,
        floor,
        runs: results.length,
        ...(accident && { accident }),
      };
    });
  });
}
