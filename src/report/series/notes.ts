/** The notes below a figure or table about unequal conditions and warnings. */
import {
  type Caveat,
  caveatsIn,
  caveatsOf,
  execNotes,
  generatorsNote,
  multicastNote,
  type NamedRuns,
  optionsNote,
  quorumNote,
  routingNotes,
} from "../../bench/result/caveats.ts";
import { detectionNote } from "../../bench/result/failure-detection.ts";
import { withoutLoneNoise } from "../../bench/result/lone-noise.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { traitorNotes } from "../../bench/result/traitors.ts";
import { without } from "./families.ts";
import { statedReadsOf } from "./phrases.ts";
import { namer, type Setting } from "./setting.ts";
import { toleranceKey } from "./tolerance.ts";
import { withUnits } from "./units.ts";
import { withoutOwner } from "../../sdk/core/setting.ts";

/** A figure may show only some runs of its series, and `Setting.runs` then has only those. */
export function namedSeries({ series, runs: shown }: Setting): NamedRuns[] {
  const isShown = new Set(shown);
  // Series that are the kinds of read of one protocol share its name, and only their labels differ.
  const isShared = (name: string): boolean => series.filter((other) => other.name === name).length > 1;
  return series
    .map(({ name, label, runs }) => ({
      name: isShared(name) ? label : name,
      runs: runs.map(({ result }) => result).filter((run) => isShown.has(run)),
    }))
    .filter(({ runs }) => runs.length > 0);
}

export function namedRuns(all: readonly RunResult[], nameOf = namer(all)): NamedRuns[] {
  return [...Map.groupBy(all, nameOf)].map(([name, runs]) => ({ name, runs }));
}

/** The terminal names protocols as users type them. */
export const namedByProtocol = (all: readonly RunResult[]): NamedRuns[] => namedRuns(all, ({ protocol }) => protocol);

/** Returns the terms that can make a comparison unequal: tolerated failures, traitors, options, timeouts and messages. */
export function termNotes(series: readonly NamedRuns[]): string[] {
  return [...toleranceKey(series.map(({ runs }) => runs)), ...unequalTerms(series)];
}

export const unequalTerms = (series: readonly NamedRuns[]): string[] =>
  [traitorNotes, changedOptions, detectionNote, generatorsNote, messageNotes].flatMap((notesOf) => notesOf(series));

/** Lists the options that a user or a plan has set, without those that the conditions state and those that were `said`. */
export function changedOptions(
  series: readonly NamedRuns[],
  withAutomatic = false,
  said: readonly string[] = [],
): string[] {
  const trimmed = (run: RunResult): RunResult => {
    const { nonDefault = {}, automaticOptions = [], conflictRate } = run;
    const stated = { conflict: conflictRate?.nominal, reads: statedReadsOf(run), connections: run.connections };
    const known = Object.entries(stated).flatMap(([key, value]) => (nonDefault[key] === value ? key : []));
    known.push(...Object.keys(nonDefault).filter((key) => said.includes(withoutOwner(key))));
    return { ...run, nonDefault: without(nonDefault, [...known, ...(withAutomatic ? [] : automaticOptions)]) };
  };
  return optionsNote(withUnits(series.map(({ name, runs }) => ({ name, runs: runs.map(trimmed) }))));
}

/** Returns the ways in which the series' messages take unequal routes or have unequal costs. */
export function messageNotes(series: readonly NamedRuns[]): string[] {
  return [quorumNote, multicastNote, routingNotes, execNotes].flatMap((notesOf) => notesOf(series));
}

/** Returns the caveats that stand beside an answer or above a figure. Tables and descriptions have all of them. */
export const mainCaveats = (series: readonly NamedRuns[]): Caveat[] =>
  caveatsIn(series.map(({ name, runs }) => ({ name, runs: withoutLoneNoise(runs) })));

export function warningNotes(series: readonly NamedRuns[], omissions: readonly string[] = []): string[] {
  return [...omissions, ...caveatsOf(series)].map((caveat) => `Warning: ${caveat}`);
}
