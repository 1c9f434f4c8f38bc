/** Writes the captions of a paper. They are short, and comments in their files have everything else. */
import { harnessOptionOf } from "../../bench/result/harness-option.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { capitalized, sentenceOf } from "../findings/words.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { namedSeries } from "../series/named-runs.ts";
import { notesInFile } from "../notes/exported.ts";
import { notesAt } from "../notes/note.ts";
import { notesOn } from "../notes/table.ts";
import { withoutNoise } from "../notes/warnings.ts";
import { mainPhrases } from "../series/phrases.ts";
import type { Setting } from "../series/setting.ts";
import { conditionsOf, doubtsIn } from "../series/subtitle.ts";
import { toleranceKey, toleranceOf } from "../series/tolerance.ts";
import { checksThat, failedTitle } from "../verdict.ts";
import { inLatex } from "./latex.ts";

/** Returns the main conditions and the reasons for doubt, in a reader's words. */
export function inBrief(setting: Setting): string[] {
  const series = namedSeries(setting);
  const notes = notesOn(withoutNoise(series));
  const doubts = doubtsIn(setting, notes);
  return [
    capitalized(mainPhrases(setting.runs).join("; ")),
    // This decides who is served during a fault. A sweep that varies it names it in its figures.
    ...(setting.runs.every((run) => harnessOptionOf(run, "ask") === "own")
      ? ["Each client stays with its own replica (ask=own)"]
      : []),
    ...notesAt(notes, "assumption").map(({ text }) => sentenceOf(text)),
    ...(doubts.length > 0 ? [`Warning: ${doubts.join("; ")}`] : []),
    ...series.flatMap(({ name, runs }) => failures(name, runs)),
  ];
}

/** Returns the sentences that state how the runs of a setting were made, and every reason to doubt them. */
export function aboutSetting(setting: Setting): string[] {
  const series = namedSeries(setting);
  const tolerated = toleranceOf(setting.runs);
  // The conditions state the tolerated failures only if the series differ in them.
  const isEqual = tolerated !== null && toleranceKey(series.map(({ runs }) => runs)).length === 0;
  const conditions = [...conditionsOf(setting), ...(isEqual ? [`failures tolerated: ${tolerated}`] : [])];
  return [...origin(setting.runs), `Conditions: ${conditions.join("; ")}.`, ...notesInFile(series, setting.omissions)];
}

/** Says whether the runs were simulated or measured. */
export function origin(runs: readonly RunResult[]): string[] {
  const live = runs.filter(({ simulated }) => !simulated);
  const machines = distinct(live.map(({ environment: { cpu, cores } }) => `${cpu} (${cores} cores)`));
  const whose = runs.some(({ costs }) => costs?.borrowed) ? " on another implementation" : "";
  const work = runs.some(({ costs }) => costs) ? `CPU costs are modelled${whose}` : "work takes no CPU time";
  return [
    ...(live.length === runs.length
      ? []
      : [`${live.length === 0 ? "Simulated" : "Partly simulated"}: time is virtual, and ${work}.`]),
    ...(live.length === 0 ? [] : [`Measured on ${machines.join(" and ")}.`]),
  ];
}

export function failures(name: string, runs: readonly RunResult[]): string[] {
  const failed = checksThat("failed", runs).map(failedTitle);
  return failed.length === 0 ? [] : [`Warning: ${name} failed checks: ${failed.join(", ")}.`];
}

/** Returns the LaTeX of a caption and its label, with one sentence on a line so that it is easy to edit. */
export function captionOf(sentences: readonly string[], label: string, comments: readonly string[] = []): string {
  const lines = sentences.map((sentence) => inLatex(sentence.endsWith(".") ? sentence : `${sentence}.`));
  return `\\caption{${lines.join("\n  ")}}\n\\label{${label}}\n${comments.map((text) => `% ${inLatex(text)}\n`).join("")}`;
}
