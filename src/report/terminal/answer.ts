/** Formats the answer of a run or a sweep for the terminal. */
import { stripVTControlCharacters } from "node:util";
import type { ResultFile, RunResult } from "../../bench/result/result.ts";
import { type Answer, answerTo } from "../findings/answer.ts";
import { accidents, missedThresholds, withoutFaults } from "../findings/verdict.ts";
import { plainSettings, sweptSettings } from "../series/families.ts";
import { stylesOf } from "../series/style.ts";
import type { AnswerTable } from "../tables/answer.ts";
import { lines } from "../text.ts";
import { briefVerdict } from "./brief-verdict.ts";
import { table } from "./table.ts";
import { folded, prose, red, terminalWidth } from "./terminal.ts";

/** The line that names the report and the shell's prompt follow on a screen of 24 lines. */
const screenLines = 22;

export function answersOf(result: ResultFile): Answer[] {
  const sources = [{ folder: "", result, curves: [] }];
  const styles = stylesOf(result.runs);
  const [swept] = sweptSettings(sources, styles);
  const settings = swept?.settings ?? plainSettings(sources, styles);
  return settings.map((setting) => answerTo(result.sweep ?? {}, setting, swept?.key ?? null));
}

/** Wraps a text, and breaks any word that is longer than a line. */
function wrapped(text: string, indent = ""): string[] {
  const width = terminalWidth() - indent.length;
  const plain = stripVTControlCharacters(text).replaceAll(/\n +/g, " ");
  const all = folded(plain, width).flatMap((line) =>
    line.length > width ? line.match(RegExp(`.{1,${width}}`, "g"))! : line,
  );
  return all.map((line, index) => (index === 0 ? "" : indent) + line);
}

const clipped = (all: readonly string[], height: number): readonly string[] =>
  all.length <= height ? all : [...all.slice(0, height - 1), `${all[height - 1]!.slice(0, terminalWidth() - 1)}…`];

/** `run` has its own table and warnings, so it needs only the outages and the sentences. */
export const answerOfRun = ({ alerts, sentences }: Answer): string[] => [
  ...alerts.filter((text) => text.startsWith("Stopped serving")).map((text) => prose(`! ${text}`)),
  ...(sentences.length === 0 ? [] : [wrapped(sentences.map(({ text }) => text).join(" ")).join("\n")]),
];

/** Returns the last screen of a sweep. The alerts' advice gives way first, then the table, the later sentences and the alerts. */
export function answerScreen({ runs, incomplete }: Pick<ResultFile, "runs" | "incomplete">, answer: Answer): string {
  const room = terminalWidth() === Infinity ? Infinity : screenLines - (incomplete ? 1 : 0);
  const checks = [
    ...[...missedThresholds(runs), ...withoutFaults(runs)].map(({ text }) => text),
    ...briefVerdict(runs),
  ];
  const passed = checks.filter((line) => line.startsWith("✓"));
  const head = [
    ...clipped(wrapped(answer.question), 2),
    ...lines(answer.conditions, " · ", terminalWidth())
      .flatMap((line) => wrapped(line))
      .slice(0, 2),
  ];
  const doubts = [
    ...checks.filter((line) => !passed.includes(line)),
    ...(incomplete ? ["! Incomplete: runs are missing."] : []),
    ...[...accidents(runs).map(({ text }) => text), ...answer.alerts].map((text) => `! ${text}`),
  ].map((text) => wrapped(text, "  "));
  const texts = answer.sentences.map(({ text }) => text);
  const most = Math.max(6, room - head.length - doubts.flat().length - 2);
  while (texts.length > 1 && wrapped(texts.join(" ")).length > most) texts.pop();
  const below = [
    ...(texts.length > 0 ? clipped(wrapped(texts.join(" ")), most) : []),
    ...(passed.join("\n").includes("\n") ? [inOneLine(runs)] : passed),
  ];
  const above = [...head, ...squeezed(doubts, room - head.length - below.length - 1)];
  const values = answer.table ? fitted(answer.table, room - above.length - below.length - 2) : "";
  const alerts = answer.alerts.map((text) =>
    text.replace(/( \((use )?--[^)]*\)|\. To see .*|: clients total .*)\.$/, "."),
  );
  if (answer.table && values === "" && String(alerts) !== String(answer.alerts))
    return answerScreen({ runs, incomplete }, { ...answer, alerts });
  return [above.join("\n"), values, below.join("\n")].filter(Boolean).join("\n\n");
}

/** Shortens all doubts alike. Failed checks come first, so that they are never the ones to be left out. */
function squeezed(doubts: readonly string[][], room: number, height = doubts.flat().length): string[] {
  const all = doubts
    .toSorted(([a], [b]) => +b!.startsWith("✗") - +a!.startsWith("✗"))
    .flatMap((one) => clipped(one, height).map((line) => (one[0]!.startsWith("✗") ? red(line) : line)));
  if (all.length <= room) return all;
  if (height > 1) return squeezed(doubts, room, height - 1);
  return [...all.slice(0, room - 1), `! ${all.length - room + 1} more are in the report`];
}

function inOneLine(runs: readonly RunResult[]): string {
  const passed = runs.filter((run) => briefVerdict([run])[0]!.startsWith("✓"));
  const { length: weaker } = passed.filter(({ checks }) => checks.linearizable !== true);
  return `✓ ${passed.length} runs passed their checks${weaker > 0 ? `, ${weaker} of them without linearizable` : ""}`;
}

/** A narrower column of names is unreadable, so columns of values are left out instead. */
const narrowestNames = 14;

function fitted({ title, cells }: AnswerTable, room: number, forNames = narrowestNames): string {
  const width = terminalWidth();
  const [headings = [], ...rows] = cells.map((row, index) =>
    row.map((text) => (index === 0 ? folded(text, Math.max(12, (width - 30) / row.length)) : [text])),
  );
  const widthOf = (column: number): number =>
    2 + Math.max(...[headings, ...rows].flatMap((row) => row[column]!.map(({ length }) => length)));
  const roomBeside = (shown: readonly number[]): number => shown.reduce((rest, each) => rest - widthOf(each), width);
  const all = headings.map((_, column) => column).slice(1);
  let shown = all;
  for (let step = 2; roomBeside(shown) < forNames && shown.length > 2; step++)
    shown = all.filter((column) => column === 1 || (all.length - column) % step === 0);
  const linesOf = (row: readonly string[][]): string[][] => {
    const parts = [folded(row[0]!.join(" "), roomBeside(shown)), ...shown.map((column) => row[column]!)];
    const height = Math.max(...parts.map(({ length }) => length));
    return Array.from({ length: height }, (_, line) => parts.map((part) => part[line - height + part.length] ?? ""));
  };
  for (let count = rows.length; count >= Math.min(2, rows.length); count--) {
    const [first, ...others] = [headings, ...rows.slice(0, count)].flatMap(linesOf);
    const [top, , ...body] = table(first!, others, 1, Infinity).split("\n");
    const more = count < rows.length || shown !== all ? " (in part; see the report)" : "";
    const text = [...wrapped(title + more, "  "), top!, ...body];
    if (text.length <= room && text.every(({ length }) => length <= width)) return text.join("\n");
  }
  // Names that take fewer lines may leave room for a part of the table.
  return forNames === narrowestNames ? fitted({ title, cells }, room, 2 * forNames) : "";
}
