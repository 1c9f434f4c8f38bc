/** Formats notes for the terminal. `--verbose` adds a warning's evidence. */
import { isAccident } from "../../bench/analysis/accidents.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { sentenceOf } from "../findings/words.ts";
import { namedByProtocol } from "../series/named-runs.ts";
import { type Note, notesAt, textOf } from "../notes/note.ts";
import { storedRules, warningsOn, withoutNoise } from "../notes/warnings.ts";
import { type Form, prose, terminalWidth } from "./terminal.ts";

export const linesOf = (notes: readonly Note[], form: Form, width = terminalWidth()): string[] =>
  distinct(
    notes.map((note) => {
      const mark = note.level === "doubt" || note.level === "warning" ? "! " : "";
      const evidence = form === "verbose" && note.evidence ? `\n  ${sentenceOf(note.evidence)}` : "";
      return prose(mark + textOf(note, form === "brief") + evidence, width);
    }),
  );

/** A live answer has the other warnings among its own notes, and then needs `onlyAccidents`. */
export function warningLines(runs: readonly RunResult[], form: Form, width?: number, onlyAccidents = false): string[] {
  const series = namedByProtocol(runs);
  const all = warningsOn(form === "brief" ? withoutNoise(series) : series, storedRules);
  // The brief verdict of the checks says why a history was not decided.
  const isShown = ({ id }: Note): boolean => (onlyAccidents ? isAccident(id) : form === "verbose" || id !== "history");
  return linesOf(all.filter(isShown), form, width);
}

/** Leaves out the warnings, which stand beside the verdict of the checks. */
export const noteLines = (notes: readonly Note[], form: Form, width?: number): string[] =>
  linesOf(notesAt(notes, "assumption", "doubt", "remark"), form, width);
