/** The layers that draw each series as a line with marks. */
import type { Series } from "../series/setting.ts";
import type { hover } from "./hover.ts";
import type { lineLegend } from "./labels.ts";
import type { Medium } from "./medium.ts";
import { alarm, ink, seriesColour, seriesStyle } from "./theme.ts";

const markWidth = 7.5;
const lineWidth = 2;

/** Each curve of a shared line draws this many px in its turn; see overlap.ts. No protocol has a dash of this length. */
export const turnLength = 9.5;

type Legend = ReturnType<typeof lineLegend> | null;

export function lineLayer(series: readonly Series[], legend: Legend, encoding: object = {}, tip = {}) {
  const own = seriesStyle(series, "dash").value.expr;
  const strokeDash = {
    value: { expr: `datum.piece.turns > 1 ? [${turnLength}, ${turnLength} * (datum.piece.turns - 1)] : ${own}` },
  };
  const strokeDashOffset = { expr: `-${turnLength} * datum.piece.turn` };
  return {
    transform: [
      { calculate: "datum.pieces || [{ turn: 0 }]", as: "pieces" },
      { flatten: ["pieces"], as: ["piece"] },
      { calculate: "join([datum.run, datum.stretch, datum.piece.id])", as: "line" },
    ],
    mark: { type: "line" as const, strokeWidth: lineWidth, strokeJoin: "round" as const, strokeDashOffset, ...tip },
    encoding: {
      color: { ...seriesColour(series), legend },
      strokeDash,
      detail: { field: "line", type: "nominal" as const },
      ...encoding,
    },
  };
}

export function markLayer(series: readonly Series[], legend: Legend, tip?: ReturnType<typeof hover>) {
  return {
    mark: { type: "point" as const, filled: true, opacity: { expr: "datum.isLeftOut ? 0 : 1" }, ...tip },
    encoding: {
      color: { ...seriesColour(series), legend },
      shape: seriesStyle(series, "shape"),
      size: { value: { expr: `pow(datum.width || ${markWidth}, 2)` } },
    },
  };
}

/** Draws the bounds of repeated runs, which are the fields `low` and `high` unless `encoding` says otherwise. */
export function boundsLayer(
  series: readonly Series[],
  legend: Legend,
  encoding: object = { y: { field: "low", type: "quantitative" }, y2: { field: "high" } },
) {
  return {
    transform: [{ filter: "datum.runs > 1" }],
    mark: { type: "rule" as const, strokeWidth: 1.3 },
    encoding: { color: { ...seriesColour(series), legend }, ...encoding },
  };
}

/** Returns layers of rings around the points that show the load generator or an accident instead of the protocol. */
export function limitedLayer<Encoding extends object>(
  points: readonly Partial<Readonly<Record<"limited" | "accident", boolean | undefined>>>[],
  encoding: Encoding,
  { paper }: Medium,
) {
  const unsaturated = `limited by the load generator${paper ? "" : ": the protocol was not saturated"}`;
  const rings = [
    { field: "limited" as const, colour: alarm, datum: unsaturated },
    { field: "accident" as const, colour: ink, datum: "disturbed run: not ranked" },
  ].filter(({ field }) => points.some((point) => point[field]));
  const scale = { domain: rings.map(({ datum }) => datum), range: rings.map(({ colour }) => colour) };
  const legend = {
    orient: "top" as const,
    symbolType: "circle",
    symbolSize: 160,
    symbolFillColor: "transparent",
    ...(rings.length > 1 && { columns: 1 }),
  };
  return rings.map(({ field, datum }) => ({
    transform: [{ filter: `datum.${field}` }, { calculate: JSON.stringify(datum), as: "ring" }],
    mark: { type: "point" as const, filled: false, size: 260, strokeWidth: 1.3, opacity: 1 },
    encoding: { ...encoding, stroke: { field: "ring", type: "nominal" as const, scale, legend } },
  }));
}
