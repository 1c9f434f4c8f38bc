/** Fills the Markdown tables of docs/studies from results. The rows and their labels stay as the page has them. */
import type { ReproductionFile } from "../../src/extras/studies/reproduce/reproduction.ts";
import { median } from "../../src/bench/result/interval.ts";
import { isInPercent } from "../../src/report/series/sweep-points.ts";
import { pointsOf, shownValue } from "../../src/report/findings/points.ts";
import { standings } from "../../src/report/findings/rank.ts";
import { list } from "../../src/report/findings/words.ts";
import { type Swept, sweptSettings } from "../../src/report/series/families.ts";
import { upTo, valuesNamed } from "../../src/report/series/spoken.ts";
import { stylesOf } from "../../src/report/series/style.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";

/** Returns a cell for the repeats of one protocol at one point. */
type Cell = (runs: readonly RunResult[]) => string;

const medianOf =
  (valueOf: (run: RunResult) => number): Cell =>
  (runs) =>
    Math.round(median(runs.map(valueOf))).toLocaleString("en");

/** Returns the longest stall of any repeat in seconds, and the most leader changes. */
const outage: Cell = (runs) => {
  const stall = Math.max(...runs.map(({ longestStallMs }) => longestStallMs));
  const changes = Math.max(...runs.map(({ leaderChanges }) => leaderChanges!));
  // The scenarios have cut their last link after 1.5 s, and the last replies come just after that.
  if (stall > runs[0]!.durationMs - 2000) return "never";
  return (stall / 1000).toFixed(1) + (changes === 0 ? "" : ` (${changes})`);
};

const cells: Readonly<Record<string, Cell>> = {
  throughput: medianOf((run) => run.throughputOpsPerSec),
  mean: medianOf((run) => run.latencyMs.response.mean),
  p99: medianOf((run) => run.latencyMs.response.p99),
  meanTenths: (runs) => median(runs.map((run) => run.latencyMs.response.mean)).toFixed(1),
  meanMicros: medianOf((run) => 1000 * run.latencyMs.response.mean),
  messages: (runs) => {
    const perOperation = (key: "count" | "bytes") => median(runs.map((run) => run.messages![key] / run.completed));
    return `${perOperation("count").toFixed(1)} (${Math.round(perOperation("bytes")).toLocaleString("en")})`;
  },
  // A leaderless protocol stalls at some moments of a failure and not at others, so chance would decide a median.
  stall: (runs) => Math.round(Math.max(...runs.map((run) => run.longestStallMs))).toLocaleString("en"),
  wait: medianOf((run) => run.longestWaitMs!),
  outage,
};

const rowsOf = (table: string): string[][] =>
  table
    .trimEnd()
    .split("\n")
    .map((line) => line.slice(2, -2).split(" | "));

const tableOf = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |\n`).join("");

const nameIn = (label: string): string | undefined => /^`(.+?)`/.exec(label)?.[1];

const pointOf = ({ varied }: RunResult, keys: readonly string[]): string =>
  keys
    .map((key) => [key, varied![key]] as const)
    .map(([key, value]) => (isInPercent(key) ? `${Math.round(100 * Number(value))} %` : value))
    .join(", ");

/** `predicted` has a run with the closed form's values in place of each of the result's. */
export const sweepTable = (
  table: string,
  measure: string,
  { runs, sweep, incomplete }: ResultFile,
  predicted: ReadonlyMap<RunResult, RunResult> = new Map(),
): string => {
  const cell = cells[measure];
  if (cell === undefined) throw new Error(`no measure ${measure}; allowed: ${Object.keys(cells).join(", ")}`);
  if (incomplete || runs.some(({ violations }) => violations.length > 0)) throw new Error("incomplete or failed runs");
  const [head, , ...rows] = rowsOf(table);
  const keys = sweep!.vary.filter(({ key, values }) => values.length > 1 && key !== "read-by").map(({ key }) => key);
  const points = [...Map.groupBy(runs, (run) => pointOf(run, keys))];
  const filled = rows.map(([label = "", ...old]) => [
    label,
    ...points.map(([point, all], column) => {
      if (old[column] === "–") return "–";
      const own = all.filter(({ protocol, varied }) => (varied!["read-by"] ?? protocol) === nameIn(label));
      if (own.length === 0) throw new Error(`the sweep has no run of ${label} at ${point}`);
      return cell(label.endsWith("closed form") ? own.map((run) => predicted.get(run)!) : own);
    }),
  ]);
  return tableOf([head![0]!, ...points.map(([point]) => point)], filled);
};

/** Returns the answer's own table of a scenario. Only the page's first heading stays. */
export const servedTable = (table: string, scenario: string, result: ResultFile): string => {
  const tables = answersOf(result)[0]!.parts.flatMap((part) => (part.isService ? part.table! : []));
  const [head, ...rows] = tables.find(({ title }) => title.startsWith(`${scenario}:`))!.cells;
  return tableOf(head!.with(0, rowsOf(table)[0]![0]!), rows);
};

/** Writes into the last column how many of each figure's values are within its tolerance. */
export const agreementTable = (table: string, { figures, incomplete }: ReproductionFile): string => {
  if (incomplete) throw new Error("incomplete runs");
  const [head, , ...rows] = rowsOf(table);
  const filled = rows.map((row) => {
    const { points } = figures.find(({ id }) => id === nameIn(row[0]!))!;
    return [...row.slice(0, -1), `${points.filter(({ agrees }) => agrees).length}/${points.length}`];
  });
  return tableOf(head!, filled);
};

const leaders = "MultiPaxos,Omni-Paxos,Raft";

/** Returns, for example, "up to 10 % conflicts: EPaxos; otherwise the leaders". */
function winnersIn(result: ResultFile): string {
  if (result.incomplete || result.runs.some(({ violations }) => violations.length > 0))
    throw new Error("incomplete or failed runs");
  const sources = [{ folder: "", result, curves: [] }];
  const [{ key, settings }] = sweptSettings(sources, stylesOf(result.runs)) as [Swept];
  const points = pointsOf(settings[0]!, key);
  const winners = standings(answersOf(result)[0]!.metric.measure, points).map(({ best, behind, doubt }) => {
    if (doubt !== null) throw new Error(`no winner: ${doubt.verdict}`);
    const names = best.map(({ name }) => name).sort();
    return behind.length === 0 ? "no winner" : String(names) === leaders ? "the leaders" : list(names);
  });
  const changes = points.flatMap((point, at) =>
    at + 1 < points.length && winners[at] !== winners[at + 1]
      ? `${(at === 0 ? valuesNamed : upTo)(key, shownValue(point), result.runs)}: ${winners[at]}`
      : [],
  );
  return changes.length === 0 ? `always ${winners[0]}` : `${changes.join("; ")}; otherwise ${winners.at(-1)}`;
}

/** Runs `command` with the flags in each row's second column, and writes the winners into the third. */
export const variationTable = (
  table: string,
  command: readonly string[],
  resultOf: (words: readonly string[]) => ResultFile,
): string => {
  const [head, , ...rows] = rowsOf(table);
  const filled = rows.map(([condition, flags]) => {
    const words = nameIn(flags!)!.split(" ");
    const kept = words.includes("--plan") ? command.toSpliced(command.indexOf("--plan"), 2) : command;
    return [condition!, flags!, winnersIn(resultOf([...kept, ...words]))];
  });
  return tableOf(head!, filled);
};
