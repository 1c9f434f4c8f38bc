/** Formats the repeats of a run as one row: medians, their spread, and the speed relative to the fastest protocol. */
import { alike, bestFirst, contenders, notable } from "../findings/rank.ts";
import { p50Measure, throughputMeasure } from "../series/measures.ts";
import { fewestForInterval, spread, spreadName } from "../series/spread.ts";
import { accidentsText, rankable, shownRepeats } from "../../bench/result/accidents.ts";
import { percent } from "../../bench/result/percent.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { figure } from "./table.ts";
import type { Form } from "./terminal.ts";

/** Returns a value of a run, or null if the run does not have it. */
export type ValueOf = (run: RunResult) => number | null | undefined;

/** Returns null if any run lacks the value, because the median of the others would look better than it was. */
const spreadOf = (repeats: readonly RunResult[], of: ValueOf) => {
  const runs = shownRepeats(repeats);
  const values = runs.flatMap((run) => of(run) ?? []);
  return runs.length === 0 || values.length < runs.length ? null : spread(values);
};

export const medianCell = (runs: readonly RunResult[], of: ValueOf, text = figure, unit = ""): string => {
  const found = spreadOf(runs, of);
  return found === null ? "–" : text(found.median) + unit;
};

/** Formats one value as "482", and several as "482 [470, 490]". */
export const spreadCell = (runs: readonly RunResult[], of: ValueOf, text = figure, unit = ""): string => {
  const found = spreadOf(runs, of);
  if (found === null) return "–";
  const [median, low, high] = [found.median, found.low, found.high].map((value) => text(value));
  return low === high ? median! + unit : `${median} [${low}, ${high}]${unit}`;
};

/** Formats several values as "482 ±3%". The margin is rounded up, so that it covers both bounds of `spreadCell`. */
export const marginCell = (runs: readonly RunResult[], of: ValueOf, text = figure, unit = ""): string => {
  const found = spreadOf(runs, of);
  if (found === null || shownRepeats(runs).length === 1) return medianCell(runs, of, text, unit);
  const { median, low, high } = found;
  const margin = Math.ceil((100 * Math.max(high - median, median - low)) / median);
  return margin < 100 ? `${text(median)}${unit} ±${margin}%` : spreadCell(runs, of, text, unit);
};

export const accidentCell = (runs: readonly RunResult[]): string => accidentsText(runs) || "–";

export const latencyOf =
  (kind: "response" | "commit" | "execute", which: "mean" | "p50" | "p90" | "p99") =>
  ({ latencyMs }: Pick<RunResult, "latencyMs">): number | null =>
    latencyMs[kind].count === 0 ? null : latencyMs[kind][which];

/** Returns a line that says what the rows and their brackets are, or none if nothing was repeated. */
export const mediansLine = (rows: readonly (readonly RunResult[])[], form: Form = "full"): string[] => {
  const counts = rows
    .map((runs) => shownRepeats(runs).length)
    .filter((count) => count > 0)
    .sort((a, b) => a - b);
  const [least, most] = [counts[0] ?? 0, counts.at(-1) ?? 0];
  const same = least < fewestForInterval === most < fewestForInterval;
  const bounds = same
    ? spreadName(most)
    : `${spreadName(most)}, with fewer than ${fewestForInterval} runs ${spreadName(least)}`;
  const key = form === "brief" ? `(± covers ${bounds})` : `[${bounds}]`;
  return most > 1 ? [`medians of ${least === most ? most : `${least} to ${most}`} runs ${key}`] : [];
};

/**
 * Returns a cell for each row and a line that explains them, or null without repeats of several protocols. In an open
 * loop the user sets the throughput, so latency is compared. Paired runs have their own table of ratios.
 */
export const relativeSpeeds = (
  rows: readonly (readonly RunResult[])[],
  form: Form = "full",
): { cells: string[]; note: string } | null => {
  if (rows.length < 2 || rows.some((runs) => rankable(runs).length < 2 || runs[0]!.pairing)) return null;
  const isOpen = rows[0]![0]!.openLoop !== null;
  const measure = isOpen ? p50Measure : throughputMeasure;
  const all = rows.map((runs) => {
    const found = spreadOf(runs, (run) => measure.of(run));
    return found === null || (isOpen && found.low === 0)
      ? null
      : contenders(measure, [{ name: runs[0]!.protocol, runs }])[0]!;
  });
  const [best] = bestFirst(
    measure,
    all.filter((one) => one !== null),
  );
  if (best === undefined || best.spread.median === 0) return null;
  const cells = all.map((one) => {
    if (one === null) return "–";
    const speed = isOpen ? best.spread.median / one.spread.median : one.spread.median / best.spread.median;
    return `${one !== best && alike(one, best) ? "~" : ""}${speed.toFixed(2)}`;
  });
  const { name } = best;
  const ratio = isOpen ? `response p50 of ${name} divided by that of the row` : `throughput as a ratio to ${name}`;
  const few = all.some((one) => one?.isFew) ? "the repeats are too few for their spread, " : "";
  const elected = all.some((one) => one?.doubt) ? "an election decided, " : "";
  const tie =
    form === "brief"
      ? "; ~ marks a tie"
      : `; ~ marks a tie with ${name}: the ranges overlap, ${few}${elected}or the medians differ by less than ${percent(notable)}`;
  return { cells, note: `relative: ${ratio}${cells.some((cell) => cell.startsWith("~")) ? tie : ""}` };
};
