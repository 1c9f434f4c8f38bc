/** Chooses the notes for a figure or a table that is read without the report around it. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import { ruleNamed } from "../../bench/analysis/warnings.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { factOf, type Note, notesAt } from "./note.ts";
import { notesOn, rowsAt } from "./table.ts";

/** A figure or a table needs no warning about the checks or the cleanup. */
const concernsFigures = ({ id }: Note): boolean => !ruleNamed(id).sparesFigures;

/** Returns the reasons to doubt a figure in a few words each. */
export const briefDoubtsIn = (notes: readonly Note[]): string[] =>
  distinct(notesAt(notes.filter(concernsFigures), "doubt", "warning").map(({ text, brief = text }) => brief));

/** Returns those reasons for a row of CSV. */
export const caveatTextsOf = (series: readonly NamedRuns[]): string[] =>
  notesOn(series, [], [...rowsAt("doubt"), "warnings", "freeWork"])
    .filter(concernsFigures)
    .map((note) => factOf(note));

/** Returns all notes as a file has them, which is read without the report around it. */
export const notesInFile = (series: readonly NamedRuns[], omissions: readonly string[] = []): string[] => [
  ...notesOn(series)
    .filter(concernsFigures)
    .map((note) => (note.level === "doubt" || note.level === "warning" ? "Warning: " : "") + factOf(note)),
  ...omissions.map((text) => `Warning: ${text}`),
];
