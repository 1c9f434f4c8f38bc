/** Decides what a map of winners says about one point of a sweep. */
import { isGeneratorLimited } from "../../bench/result/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { type Measure, servedSites } from "../series/measures.ts";
import { checksThat } from "../verdict.ts";
import { type Entry, withoutAccidents } from "./points.ts";
import { areLevel, contenders, exactly, multiple, ranked, shedsLoad } from "./rank.ts";

export interface Outcome {
  /** In a win, the best beat all the rest. With "none", every series is excluded. */
  readonly kind: "win" | "tie" | "none" | "unranked";
  /** The labels of the best series. A tie names them only if some other series is behind. */
  readonly best: readonly string[];
  /** This is true if the best were measured apart, but the runs do not decide their order. */
  readonly isUndecided: boolean;
  /** The least lead of a winner, as a share of the next best value. It is null if all the rest are excluded. */
  readonly margin: number | null;
  /** The labels of the series that cannot win here. */
  readonly excluded: readonly string[];
  readonly limited: boolean;
  /** The values of all ranked series, in words. */
  readonly exact: string;
}

/** `expected` is the number of series. If one of them was not measured, it might have been the best. */
export function outcomeOf(measure: Measure, entries: readonly Entry[], expected: number): Outcome {
  const measured = withoutAccidents(entries);
  const sites = Math.max(...measured.flatMap(({ runs }) => runs.map(servedSites)));
  const eligible = measured.filter(({ runs }) => runs.every((run) => mayWin(run) && servedSites(run) === sites));
  const all = contenders(measure, eligible);
  const common = {
    best: [],
    isUndecided: false,
    margin: null,
    excluded: namesOf(measured.filter((entry) => !eligible.includes(entry))),
    limited: eligible.some(({ runs }) => runs.some(isGeneratorLimited)),
    exact: all.length === 0 ? "" : exactly(measure, all),
  };
  if (measured.length < expected || all.length < eligible.length) return { ...common, kind: "unranked" };
  if (all.length === 0) return { ...common, kind: "none" };
  const ranking = all.length === 1 ? { leaders: all, others: [], clear: true } : ranked(measure, all);
  if (ranking === null) return { ...common, kind: "unranked" };
  const { leaders, others, clear } = ranking;
  const isUndecided = !areLevel(leaders);
  if (leaders.length === expected) return { ...common, isUndecided, kind: "tie" };
  const best = namesOf(leaders);
  if (!clear) return { ...common, isUndecided, kind: "tie", best };
  const leads = others.slice(0, 1).flatMap((next) => leaders.map((one) => Math.abs(multiple(one, next) - 1)));
  return { ...common, isUndecided, kind: "win", best, margin: leads.length === 0 ? null : Math.min(...leads) };
}

const mayWin = (run: RunResult): boolean => !shedsLoad(run) && checksThat("failed", [run]).length === 0;

const namesOf = (entries: readonly Entry[]): string[] => entries.map(({ name }) => name);
