/** Writes the output files of `paxbench reproduce`. */
import { csvText } from "../../../bench/result/csv.ts";
import type { ResultFolder } from "../../../bench/run/result-folder.ts";
import type { ReproductionFile } from "./reproduction.ts";

const columns = [
  "figure",
  "series",
  "at",
  "unit",
  "relativeTo",
  "printed",
  "readOffPlot",
  "paper",
  "error",
  "atLeast",
  "theory",
  "ours",
  "low",
  "high",
  "measured",
  "offPaper",
  "offTheory",
  "agrees",
  "note",
  "remark",
  "atMost",
  "caveats",
] as const;

/** Writes `reproduction.json`, and `points.csv` with one row per published value. */
export const writeReproduction = (folder: ResultFolder, file: ReproductionFile): void => {
  folder.write("reproduction.json", `${JSON.stringify(file, null, 2)}\n`);
  const rows = file.figures.flatMap(({ id, unit, relativeTo, points }) =>
    points.map((point) => ({
      ...point,
      figure: id,
      unit,
      relativeTo,
      low: point.range?.[0],
      high: point.range?.[1],
      readOffPlot: String(point.readOffPlot),
      atLeast: String(point.atLeast),
      atMost: String(point.atMost),
      caveats: ["simulated", ...point.caveats].join(" · "),
      agrees: String(point.agrees ?? ""),
    })),
  );
  folder.write("points.csv", csvText(columns, rows));
};
