/** Adds the columns that say what limited each row of a table. */
import { accidentsText, rankable } from "../../bench/result/accidents.ts";
import { rulesOf } from "../../bench/result/caveats.ts";
import type { Limit, RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { differInTolerance, toleranceOf } from "../series/tolerance.ts";
import { type Cell, type Column, noCell, plainCell, plainColumn, type Table } from "./table.ts";

const limitNames: Readonly<Record<Limit["by"], string>> = {
  generator: "load generator (protocol not saturated)",
  replica: "replica",
  disk: "disk",
  network: "network",
  latency: "nothing (latency-bound)",
  unknown: "unknown",
};

/** Appends columns for each row's tolerated failures, limit, warnings and accidents. A column without content is left out, unless it is `kept`. */
export function withLimits(table: Table, kept?: string): Table {
  const runs = table.rows.map((row) => row.flatMap((cell) => cell.runs ?? []));
  const all: readonly (readonly [title: string, cells: readonly Cell[]])[] = [
    ["tolerated failures", differInTolerance(runs) ? runs.map((own) => textCell(toleranceOf(own))) : []],
    ["limited by", runs.map(rankable).map(limitCell)],
    ["warnings", runs.map((own) => textCell(distinct(own.flatMap(rulesOf)).join(", ")))],
    ["accident", runs.map((own) => textCell(accidentsText(own)))],
  ];
  const shown = all.filter(([title, cells]) => title === kept || cells.some((cell) => cell !== noCell));
  return {
    ...table,
    columns: [...table.columns, ...shown.map(([title]): Column => ({ ...plainColumn(title), added: true }))],
    rows: table.rows.map((row, index) => [...row, ...shown.map(([, cells]) => cells[index]!)]),
  };
}

const textCell = (text: string | null): Cell => (text ? plainCell(text) : noCell);

/** Runs of one row may have had different limits, and then each is counted. */
function limitCell(runs: readonly RunResult[]): Cell {
  const kinds = [
    ...Map.groupBy(
      runs.flatMap(({ limit }) => limit?.by ?? []),
      (by) => by,
    ),
  ];
  if (kinds.length === 0) return noCell;
  const texts = kinds.map(
    ([by, { length }]) => `${limitNames[by]}${length === runs.length ? "" : ` in ${length} of ${runs.length}`}`,
  );
  return { text: texts.join(", "), values: [kinds.map(([by]) => by).join(" ")] };
}
