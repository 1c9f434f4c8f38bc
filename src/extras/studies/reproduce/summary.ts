/** Formats the terminal output of `reproduce`: one table per figure, with a row per point. */
import type { ReproducedFigure, ReproducedPoint, ReproductionFile } from "./reproduction.ts";
import { plural } from "../../../sdk/core/lists.ts";
import { figure as number, table } from "../../../report/terminal/table.ts";
import { prose } from "../../../report/terminal/terminal.ts";

export const reproductionSummary = ({ figures }: ReproductionFile): string => figures.map(figureText).join("\n\n\n");

const figureText = (figure: ReproducedFigure): string =>
  [
    prose(
      `${figure.id}: ${figure.title}\n${figure.paper}; ${figure.figure}\nour values are simulated${figure.costs === null ? "" : `; CPU costs ${figure.costs}`}`,
    ),
    pointTable(figure),
    prose(legend(figure)),
    prose(`the paper's setup: ${figure.setup}`),
    ...listed("not stated in the paper, and inferred", figure.inferred),
    ...listed("differences from the paper", figure.differs),
    ...listed(
      "notes on the paper's values",
      figure.points.flatMap(({ series, at, note }) => (note === null ? [] : [`${series}, ${at}: ${note}`])),
    ),
    ...listed(
      "notes on our values",
      figure.points.flatMap(({ series, at, remark }) => (remark === null ? [] : [`${series}, ${at}: ${remark}`])),
    ),
    prose(verdict(figure)),
  ].join("\n\n");

const pointTable = ({ points, unit, relativeTo }: ReproducedFigure): string => {
  const theory = points.some((point) => point.theory !== null);
  const measured = points.some((point) => point.measured !== null);
  const shown = relativeTo === null ? unit : `× ${relativeTo}`;
  const header = [
    "series",
    "at",
    `paper${shown === "" ? "" : `, ${shown}`}`,
    ...(theory ? ["closed form"] : []),
    "ours",
    ...(theory ? ["to closed form"] : []),
    "to paper",
    "",
    ...(measured ? [`printed, ${unit}`, `ours, ${unit}`] : []),
  ];
  return table(
    header,
    points.map((point) => [
      point.series,
      String(point.at),
      paper(point),
      ...(theory ? [value(point.theory)] : []),
      point.range === null ? value(point.ours) : point.range.map(number).join(" … "),
      ...(theory ? [share(point.offTheory)] : []),
      share(point.offPaper),
      point.agrees === null ? "?" : point.agrees ? "✓" : "✗",
      ...(measured ? [value(point.printed), value(point.measured)] : []),
    ]),
    2,
  );
};

const legend = ({ points }: ReproducedFigure): string =>
  [
    `"to paper" is how far our value is from the paper's, and ✓ means that they agree within the tolerance below.`,
    points.some(({ theory }) => theory !== null) && '"closed form" is calculated from a formula, without a run.',
    points.some(({ readOffPlot }) => readOffPlot) && '"(plot)" marks a value that was read off a plot in the paper.',
  ]
    .filter(Boolean)
    .join(" ");

/** Formats a published value, as in "≥ 10,000" or "87.0 ± 2 (plot)". */
const paper = ({ paper: printed, error, atLeast, atMost, readOffPlot }: ReproducedPoint): string =>
  [
    atLeast ? "≥ " : atMost ? "≤ " : "",
    value(printed),
    error === 0 ? "" : ` ± ${Number(error.toPrecision(2))}`,
    readOffPlot ? " (plot)" : "",
  ].join("");

const value = (given: number | string | null): string =>
  given === null ? "–" : typeof given === "string" ? given : number(given);

const share = (off: number | null): string =>
  off === null ? "–" : `${off < 0 ? "−" : "+"}${Math.abs(off * 100).toFixed(1)} %`;

const listed = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [prose([`${title}:`, ...items.map((item) => `  ${item}`)].join("\n"))];

const verdict = ({ points, tolerance }: ReproducedFigure): string => {
  const count = (agrees: boolean | null): number => points.filter((point) => point.agrees === agrees).length;
  const agreeing = `${count(true)} of ${plural(points.length, "value")} ${count(true) === 1 ? "agrees" : "agree"} with the paper`;
  const missing = count(null) === 0 ? "" : ` (${count(null)} not measured)`;
  const bound =
    tolerance.share === 0
      ? "no tolerance"
      : `tolerance: ${Number((tolerance.share * 100).toPrecision(3))} % of the paper's value, plus the error of reading its plot`;
  return `${agreeing}${missing}\n${bound} (${tolerance.why})`;
};
