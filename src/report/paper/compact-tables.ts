/** The small tables that a paper has room for: throughput and latency, with a row for each series. */
import { spoken } from "../figures/labels.ts";
import { valueTitle } from "../series/names.ts";
import { endingOf } from "../figures/figures.ts";
import { pooled } from "../figures/theme.ts";
import { mainMeasures, meanMeasureOf, type Measure, sitePercentilesOf } from "../series/measures.ts";
import { mirrorNote } from "../series/mirror.ts";
import { plotted, withoutRefined } from "../series/plotted.ts";
import { type Setting, suffix, withSpokenNames } from "../series/setting.ts";
import { panelName, panelsOf, seriesOf, sweepPoints, titleOf, valuesOf, valueText } from "../series/sweep-points.ts";
import { withAnswersOnly } from "../../bench/result/metric.ts";
import { panelOf } from "../series/families.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { withSitesServed } from "../series/served.ts";
import { type Cell, medianCell, nameCell, plainCell, plainColumn, type Table } from "../tables/table.ts";

const mostRows = 30;

type Compact = Table & { readonly notes: readonly string[] };

/** Returns a table per measure with a column for each value of `key`, or one table of all measures if nothing varies. */
export function compactTables(whole: Setting, key: string | null): Compact[] {
  const setting = plotted(withoutRefined(withSpokenNames(whole)));
  if (setting === null) return [];
  const shown = [...mainMeasures, ...sitePercentilesOf(setting.runs), meanMeasureOf(setting.runs)].filter((measure) =>
    setting.runs.some((run) => measure.of(withAnswersOnly(run)) !== null),
  );
  return key === null ? [mainTable(shown, setting)] : shown.flatMap((measure) => sweptTables(measure, key, setting));
}

function mainTable(measures: readonly Measure[], setting: Setting): Compact {
  return {
    name: `main${suffix(setting)}`,
    title: `Throughput and response latency${setting.runs.length > setting.series.length ? ": medians of the runs" : ""}`,
    notes: measures.flatMap((measure) => mirrorNote(measure, setting.runs)),
    columns: ["protocol", ...measures.map(headingOf)].map(plainColumn),
    rows: setting.series.map(({ label, runs }) => {
      const results = runs.map(({ result }) => result);
      return [nameCell(label, ...results), ...measures.map(({ of }) => valueCell(results, of))];
    }),
  };
}

function valueCell(runs: readonly RunResult[], of: Measure["of"]): Cell {
  const cell = medianCell(runs, of);
  return { ...cell, text: withSitesServed(cell.text, runs) };
}

const headingOf = ({ name, axis, unit, pooled: isPooled }: Measure): string =>
  unit === "ops/s" ? unit : isPooled ? `${name}, ${unit}` : axis;

/** Each panel has a row with its name above its series. Many panels are divided among several tables. */
function sweptTables(measure: Measure, key: string, setting: Setting): Compact[] {
  const points = sweepPoints({ of: (run) => measure.of(withAnswersOnly(run)) }, key, setting);
  const [xs, series] = [valuesOf(points), seriesOf(points, setting)];
  const title = `${measure.title} in ${measure.unit}, by ${titleOf(key, setting.runs)}`;
  const repeats = points.some(({ runs }) => runs > 1) ? ": medians of the runs" : "";
  const rowsOf = (panel: string) => [
    ...(panel === "" ? [] : [[`${spoken(panel, series)}:`, ...xs.map(() => "")].map(plainCell)]),
    ...series.map(({ label, runs }) => {
      const own = runs.filter((run) => panelName(panelOf(run, key, setting)) === panel).map(({ result }) => result);
      const byValue = Map.groupBy(own, ({ varied }) => varied![key]);
      return [nameCell(label), ...xs.map((x) => valueCell(byValue.get(x) ?? [], measure.of))];
    }),
  ];
  const together = Math.max(1, Math.floor(mostRows / (series.length + 1)));
  return [...Map.groupBy(panelsOf(points), (_, index) => Math.floor(index / together)).values()].map((panels) => ({
    name: measure.name + endingOf({ key }) + suffix(setting),
    title: pooled(title, setting, measure) + repeats,
    notes: mirrorNote(measure, setting.runs),
    columns: [titleOf(key, setting.runs), ...xs.map((x) => valueTitle(key, x, setting.runs) ?? valueText(key, x))].map(
      plainColumn,
    ),
    rows: panels.flatMap(rowsOf),
  }));
}
