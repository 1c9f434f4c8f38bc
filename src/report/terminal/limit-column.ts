/** The column of a table that says what limited each run. */
import { distinct } from "../list.ts";
import { rankable } from "../../bench/result/accidents.ts";
import type { RunResult } from "../../bench/result/result.ts";

export const limitTitle = "limited by";

/** Repeats of one point may have had different limits. */
export const limitCell = (runs: readonly RunResult[]): string =>
  distinct(rankable(runs).map(({ limit }) => limit?.by.replace("generator", "load generator") ?? "unknown")).join(
    ", ",
  ) || "–";
