/** Defines a note, which is a warning or an explanation that is printed with the results. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import type { RunResult, WarningRule } from "../../bench/result/result.ts";
import { sentenceOf } from "../findings/words.ts";
import type { RowId } from "./table.ts";

/**
 * The levels, from the most important to the least:
 *
 * - An `assumption` can decide the comparison, so it also stands in every figure and caption.
 * - A `doubt` is a reason to distrust the numbers, and a `warning` is one that a run has stored.
 * - A `remark` explains the numbers, and stands beside every answer.
 * - A `term` stands with the conditions.
 * - A `detail` appears only in full outputs.
 */
export type Level = "assumption" | "doubt" | "warning" | "remark" | "term" | "detail";

/** The parts of a note. None needs a capital or a full stop; see `textOf`. */
export interface Said {
  /** The fact, with the runs that it concerns. */
  readonly text: string;
  /** This continues the fact, except in the default output of the terminal. */
  readonly more?: string;
  /** A doubt or a warning without its runs, for a caption. */
  readonly brief?: string;
  /** This tells the user how to fix the problem. Plots and tables omit it. */
  readonly remedy?: string | undefined;
  /** This has the measured values that caused a warning. It appears with `--verbose`, and in a collapsed section of the report. */
  readonly evidence?: string | undefined;
}

/** The last four need the ranked points, so the answer makes them. */
export type NoteId = RowId | WarningRule | "capacity" | "meaningOfWait" | "otherMeasure" | "replacedMeasure";

export interface Note<Id = NoteId> extends Said {
  /** Outputs and tests select notes by this, and never by their text. */
  readonly id: Id;
  readonly level: Level;
}

export const notesAt = (notes: readonly Note[], ...levels: Level[]): Note[] =>
  notes.filter(({ level }) => levels.includes(level));

export const factOf = ({ text, more = "" }: Said, isBrief = false): string => (isBrief ? text : text + more);

/** Returns the fact and its remedy as sentences. */
export const textOf = (note: Said, isBrief = false): string =>
  [factOf(note, isBrief), note.remedy ?? []].flat().map(sentenceOf).join(" ");

export interface Subject {
  readonly series: readonly NamedRuns[];
  readonly runs: readonly RunResult[];
  /** The options that the output compares itself. */
  readonly compared: readonly string[];
  readonly isSweep: boolean;
  readonly isCompared: boolean;
}

/** A note is its fact alone, or its parts. Those may replace the name and the level of its row. */
export type Found = string | (Said & { readonly id?: WarningRule; readonly level?: Level });

export const detailIf = (isDetail: boolean, texts: readonly string[]): Found[] =>
  texts.map((text) => (isDetail ? { level: "detail", text } : text));
