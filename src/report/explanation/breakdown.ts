/** The figure of where the mean latency goes, and the table of messages by type. */
import type { TopLevelSpec } from "vega-lite";
import { type TimePart, timeParts } from "../../hosts/sim/explain/steps.ts";
import { hover } from "../figures/hover.ts";
import { nameRows } from "../figures/labels.ts";
import { type Medium, partOf } from "../figures/medium.ts";
import { axisTitle, frame, pooled } from "../figures/theme.ts";
import { valueAxis } from "../figures/value-axis.ts";
import { pointsOf } from "../findings/points.ts";
import { meanMeasure } from "../series/measures.ts";
import type { Setting } from "../series/setting.ts";
import { valueNamed } from "../series/spoken.ts";
import { nameCell, numberCell, plainCell, plainColumn, type Table } from "../tables/table.ts";
import { duration, number } from "../text.ts";
import { partTitles } from "./words.ts";
import { mean, sum, distinct } from "../../sdk/core/lists.ts";

/** As in the diagrams, a request's own way is blue, and another command's is orange. */
const colours: Readonly<Record<TimePart, string>> = {
  leader: "#56B4E9",
  rounds: "#0072B2",
  commands: "#D55E00",
  disks: "#009E73",
  cpus: "#CC79A7",
  links: "#332288",
  timers: "#F0E442",
  other: "#BBBBBB",
  unknown: "#444444",
};

/** Returns the explained runs of each series at each point. */
const casesOf = (setting: Setting, key: string | null) =>
  pointsOf(setting, key).flatMap(({ x, settings, entries }) =>
    entries.flatMap(({ name, runs: all }) => {
      const runs = all.filter(({ explanation, completed }) => explanation && completed > 0);
      const point = key === null ? "" : [settings, valueNamed(key, x, setting.runs)].filter(Boolean).join(", ");
      return runs.length === 0 ? [] : { name, point, runs, explanations: runs.map(({ explanation }) => explanation!) };
    }),
  );

/** Draws a stacked bar for each series. In a sweep, each series has a panel with a bar for each point. */
export function timeBreakdown(key: string | null, setting: Setting, medium: Medium): TopLevelSpec | null {
  const cases = casesOf(setting, key);
  const rows = cases.flatMap(({ name: series, point, explanations }) => {
    const times = timeParts.map((part) => mean(explanations.map(({ meanMs }) => meanMs[part])));
    return timeParts.flatMap((part, index) => {
      const [from, ms] = [sum(times.slice(0, index)), times[index]!];
      const total = times.findLastIndex((time) => time > 0) === index ? duration(from + ms) : "";
      return ms === 0
        ? []
        : { series, label: point || series, part: partTitles[part], from, to: from + ms, exact: duration(ms), total };
    });
  });
  if (rows.length === 0) return null;
  const used = timeParts.filter((part) => rows.some((row) => row.part === partTitles[part]));
  const scale = { domain: used.map((part) => partTitles[part]), range: used.map((part) => colours[part]) };
  const color = { field: "part", type: "nominal", scale, legend: { orient: "top", columns: medium.paper ? 1 : 2 } };
  const x = valueAxis("to", axisTitle(meanMeasure, setting), [Math.max(...rows.map(({ to }) => to))]);
  const labels = distinct(rows.map(({ label }) => label));
  const panels = [...Map.groupBy(rows, ({ series }) => (key === null ? "" : series))];
  const { y, height } = nameRows(labels, medium, panels.length);
  const { shown, parts } = partOf(panels, labels.length * height.step + 60, medium);
  const concat = shown.map(([text, values]) => ({
    ...(text && { title: { text, fontSize: 13, offset: 5, frame: "group" } }),
    width: medium.width - (medium.paper ? 60 : 110),
    height,
    data: { values },
    encoding: { x, y: { ...y, field: "label", scale: { domain: labels } } },
    layer: [
      {
        mark: { type: "bar", height: { band: 0.68 }, ...hover("datum.part", "datum.exact") },
        encoding: { x2: { field: "from" }, color },
      },
      { mark: { type: "text", align: "left", dx: 6, fontWeight: 600 }, encoding: { text: { field: "total" } } },
    ],
  }));
  const all = cases.flatMap(({ explanations }) => explanations);
  const [explained, measured] = [sum(all.map((one) => one.explained)), sum(all.map((one) => one.measured))];
  const sample = explained < measured ? `a sample of ${number(explained)} of ${number(measured)}` : "all";
  const title = pooled(`Where the time goes: mean of ${sample} requests`, setting);
  return {
    ...frame(title, setting, medium, { parts }),
    columns: 1,
    concat,
  } as TopLevelSpec;
}

export function messageTable(setting: Setting, key: string | null, ending: string): Table | null {
  if (setting.runs.every(({ explanation }) => !explanation)) return null;
  const rows = casesOf(setting, key).flatMap(({ name, point, runs, explanations }) => {
    const operations = sum(runs.map(({ completed }) => completed));
    const all = explanations.flatMap(({ messages }) => Object.entries(messages));
    return Array.from(
      Map.groupBy(all, ([type]) => type),
      ([type, own]) => [
        ...(key === null ? [] : [plainCell(point)]),
        nameCell(name, ...runs),
        plainCell(type),
        ...(["count", "bytes"] as const).map((what) => numberCell(sum(own.map(([, one]) => one[what])) / operations)),
      ],
    );
  });
  const titles = [
    ...(key === null ? [] : ["with"]),
    "protocol",
    "type",
    "messages per operation",
    "bytes per operation",
  ];
  return {
    name: `message-types${ending}`,
    title: "Messages between replicas by type",
    columns: titles.map(plainColumn),
    rows,
  };
}
