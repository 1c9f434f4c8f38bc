/** The figure of each site's service over time, with a panel for each series and point of a sweep. */
import type { TopLevelSpec } from "vega-lite";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { pointsOf } from "../findings/points.ts";
import type { Setting } from "../series/setting.ts";
import { valueNamed } from "../series/spoken.ts";
import { measured } from "../text.ts";
import { eventNotes, eventsIn } from "./events.ts";
import { advance } from "./font.ts";
import { hover } from "./hover.ts";
import { boldRatio, legendOf, lookUp, spoken, wrap } from "./labels.ts";
import { withLapse } from "./lapses.ts";
import { type Medium, partOf, smallestText, stretched } from "./medium.ts";
import { medianRun, type State, stretchesAt } from "./service.ts";
import { alarm, axisTitle, frame, ink, noReply, planned } from "./theme.ts";

const box = "M-1.2,-1.2H1.2V1.2H-1.2Z";
const line = "M-1.2,-.4H1.2V.4H-1.2Z";

/** The states differ in brightness, so that they can be told apart in grey. */
const marks = {
  served: { colour: "#a6d4ec", symbol: box },
  "slower than before": { colour: "#dd7500", symbol: box },
  "no reply": { colour: noReply, symbol: box },
  "no request": { colour: "#f0f0f0", symbol: box },
  fault: { colour: alarm, symbol: line },
  "operator's request": { colour: planned, symbol: line },
  leader: { colour: ink, symbol: "M0,-1.4L1.4,0L0,1.4L-1.4,0ZM0,-.9L-.9,0L0,.9L.9,0Z" },
} satisfies Record<State, object> & Record<string, object>;

/** The px that a site's row needs for its name, and those between two columns. */
const [leastStep, gap] = [13, 14];

/** Up to this many rows stand below each other, where each has the whole width. */
const mostStacked = 20;

const eventMarks = { faults: "A bar above a panel marks a fault", requests: "Purple marks an operator's request" };

export function serviceBySite(key: string | null, setting: Setting, medium: Medium): TopLevelSpec | null {
  const points = pointsOf(setting, key);
  const all = points.flatMap(({ x, panel, entries }) =>
    entries.flatMap(({ name, runs: own }) => {
      const runs = own.filter(({ sites }) => sites.some(({ timeline }) => timeline));
      const place = key === null ? [] : [spoken(panel, setting.series), valueNamed(key, x, setting.runs)];
      const heading = withLapse([name, ...place].filter(Boolean).join(", "), runs, ": ");
      return runs.length === 0 ? [] : { name, heading, run: medianRun(runs), count: runs.length };
    }),
  );
  if (all.length === 0) return null;
  const names = setting.series.map(({ label }) => label);
  const sites = distinct(all.flatMap(({ run }) => run.sites.map(({ site }) => site)));
  const most = Math.max(...all.map(({ run }) => run.sites.length));
  const isStacked = medium.paper || all.length === 1 || all.length * most <= mostStacked;
  // Two or three points stand side by side. More follow each other, so that the series of one point stay together.
  const isAcross = !isStacked && [2, 3].includes(points.length);
  if (isAcross) all.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  const columns = isStacked ? 1 : isAcross ? points.length : names.length % 6 === 3 ? 3 : 2;
  const isShared = all.every(({ run }) => run.sites.length === sites.length);
  const labels = (isShared ? 1 : columns) * Math.max(...sites.map((site) => advance(site, smallestText) + 6));
  const room = medium.width + (medium.paper ? 40 : 70) - labels - gap * (columns - 1);
  const width = Math.max(60, Math.floor(room / columns));
  const height = stretched(most * leastStep, Math.ceil(all.length / columns), medium);
  const { shown, parts } = partOf(all, height + 55, medium, columns);
  const values = shown.flatMap(({ heading, name, run }) =>
    rowsOf(run).map((row) => ({ panel: heading, series: name, ...row })),
  );
  const headings = shown.map(({ heading }) => heading);
  const fitted = (text: string): string[] => wrap(text, width / (medium.paper ? 1.05 : boldRatio));
  const texts = headings.map((text) => (fitted(text).length === 1 ? [text] : text.split(/(?<=:) /).flatMap(fitted)));
  const header = { labelAnchor: "start", labelExpr: lookUp(headings, texts), labelPadding: 2, titleOrient: "bottom" };
  const seconds = Math.max(...all.map(({ run }) => run.durationMs)) / 1000;
  const kinds = new Set(["served", "slower than before", "no reply", ...values.map(({ kind }) => kind)]);
  const repeats = Math.max(...all.map(({ count }) => count));
  const said = [
    ...(repeats > 1 ? [`Of ${repeats} runs, a panel shows the one whose longest wait is the median.`] : []),
    "Slower means about twice the same site's latency before the fault, or more.",
  ];
  const notes = [
    ...(kinds.has("leader") ? ["A diamond marks where and when a replica became the leader."] : []),
    ...(points.length === 1 ? eventNotes(all, eventMarks) : []),
  ];
  return {
    ...frame("Service at each site over time", setting, medium, { key: said, notes, parts }),
    data: { values },
    facet: {
      field: "panel",
      type: "nominal",
      sort: headings,
      title: axisTitle({ label: "time (s)" }, setting),
      header,
    },
    columns,
    align: "each",
    spacing: { row: 6, column: gap },
    spec: { width, height, layer: layers(seconds, width, sites, colourOf(kinds, medium)) },
    resolve: { scale: { y: isShared ? "shared" : "independent" }, axis: { x: "independent" } },
  } as TopLevelSpec;
}

function colourOf(kinds: ReadonlySet<string>, medium: Medium) {
  const used = Object.entries(marks).flatMap(([label, mark]) => (kinds.has(label) ? { label, ...mark } : []));
  const scale = { domain: used.map(({ label }) => label), range: used.map(({ colour }) => colour) };
  return { field: "kind", type: "nominal", scale, legend: legendOf(used, medium) };
}

const layer = (filter: string, mark: object, encoding: object) => ({ transform: [{ filter }], mark, encoding });

/** Faults are bars above the sites' rows, because shading would change the colours of these. */
function layers(seconds: number, width: number, sites: readonly string[], color: object) {
  const ticks = { tickCount: Math.ceil(width / 70), tickSize: 3, labelFlush: true, labelPadding: 1 };
  const scale = { domain: [0, seconds], nice: false };
  const x = { field: "from", type: "quantitative", scale, axis: { title: null, grid: false, ...ticks } };
  const x2 = { field: "until" };
  const axis = { title: null, domain: false, ticks: false, labelPadding: 6 };
  const y = { field: "site", type: "nominal", sort: sites, scale: { paddingInner: 0.15, paddingOuter: 0 }, axis };
  const tip = hover("datum.place", "datum.text");
  const diamond = { shape: "diamond", size: 90, fill: "white", stroke: ink, strokeWidth: 1.2, opacity: 1 };
  return [
    layer("datum.site && datum.kind !== 'leader'", { type: "rect", ...tip }, { x, x2, y, color }),
    layer("!datum.site", { type: "rect", y: -6, y2: -2, ...tip }, { x, x2, color }),
    layer("!datum.site", { type: "rule", y: -6, y2: "height" }, { x, color }),
    layer("datum.kind === 'leader'", { type: "point", ...diamond, ...tip }, { x, y }),
  ];
}

function rowsOf(run: RunResult) {
  const row = (kind: string, site: string | null, fromMs: number, toMs: number, text: string) => {
    const [from, until] = [fromMs, toMs].map((ms) => Math.round(ms) / 1000);
    const time = from === until ? `at ${from} s` : `${from} to ${until} s`;
    return { kind, site, from, until, place: [site ?? [], time, `seed ${run.seed}`].flat().join(", "), text };
  };
  const { faults, requests } = eventsIn(run);
  const { leaders = [] } = run;
  return [
    ...run.sites.flatMap((site) =>
      stretchesAt(site, run).map(({ state, fromMs, toMs, meanMs }) =>
        row(state, site.site, fromMs, toMs, meanMs === null ? state : `${state}, mean latency ${measured(meanMs)} ms`),
      ),
    ),
    ...Object.entries({ fault: faults, "operator's request": requests }).flatMap(([kind, events]) =>
      events.map(({ from, until, text }) => row(kind, null, 1000 * from, 1000 * until, text)),
    ),
    ...leaders
      .filter(({ replica, atMs }, index) => replica !== leaders[index - 1]?.replica && atMs <= run.durationMs)
      .map(({ site, atMs }) => row("leader", site, atMs, atMs, atMs > 0 ? "elected as leader" : "first leader")),
  ];
}
