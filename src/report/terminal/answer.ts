/** Formats the answer of a run or a sweep for the terminal. */
import { execNotes } from "../../bench/result/caveats.ts";
import type { ResultFile, RunResult } from "../../bench/result/result.ts";
import { traitorNotes } from "../../bench/result/traitors.ts";
import { type Alert, isDoubt } from "../findings/alerts.ts";
import { type Answer, answerTo, type Part, sentencesIn } from "../findings/answer.ts";
import { missedThresholds, withoutFaults } from "../findings/verdict.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { statedOptions } from "../series/assumptions.ts";
import { alongAxis, plainSettings, sweptSettings } from "../series/families.ts";
import { changedOptions, namedByProtocol } from "../series/notes.ts";
import { stylesOf } from "../series/style.ts";
import { varyingTolerance } from "../series/tolerance.ts";
import type { AnswerTable } from "../tables/answer.ts";
import { lines } from "../text.ts";
import { briefVerdict } from "./brief-verdict.ts";
import { briefWarnings } from "./brief-warnings.ts";
import { chosenFlags, scenarioNotes } from "./header.ts";
import { paragraph, type Said } from "./summary.ts";
import { table } from "./table.ts";
import { folded, type Form, prose, red, terminalWidth } from "./terminal.ts";

/** An answer is for people, so it is wrapped in a pipe too. */
const answerWidth = (): number => Math.min(80, terminalWidth());

export function answersOf(result: ResultFile): Answer[] {
  const sources = [{ folder: "", result, curves: [] }];
  const styles = stylesOf(result.runs);
  const [swept] = sweptSettings(sources, styles);
  const settings = swept?.settings.map((setting) => alongAxis(swept, setting)) ?? plainSettings(sources, styles);
  return settings.map((setting) => answerTo(result.sweep ?? {}, setting, swept?.key ?? null));
}

const wrapped = (text: string, width = answerWidth()): string => folded(text, width).join("\n");

const alertsIn = (answers: readonly Answer[], applies: (kind: Alert["kind"]) => boolean, width: number): string[] =>
  distinct(
    answers
      .flatMap(({ alerts }) => alerts.filter(({ kind }) => applies(kind)))
      .map((alert) => prose(isDoubt(alert) ? `! ${alert.text}` : alert.text, width)),
  );

/** These stand before the numbers that they qualify. */
const opening: readonly Alert["kind"][] = ["outage", "assumption"];

/** `run` has its own table and warnings, so it needs only the sentences and a few kinds of alert. */
export const answerOfRun = (answers: readonly Answer[]): Said => {
  const sentences = answers.flatMap(sentencesIn);
  return {
    lines: [
      ...alertsIn(
        answers,
        (kind) => [...opening, "meaning", "borrowedCosts", "cores", "split"].includes(kind),
        terminalWidth(),
      ),
      ...sentences.map(({ text }) => wrapped(text, terminalWidth())),
    ],
    reasons: sentences.flatMap(({ standing }) => standing?.doubt?.reason ?? []),
  };
};

/** Both forms print the warnings of the runs themselves, which have the remedies. The command that would rank runs comes last. */
const saidElsewhere: readonly Alert["kind"][] = ["warning", "fault", "detour", "remedy"];

/** Returns the end of a sweep's output. The `full` form has printed a header and the warnings before it. */
export function answerScreen(result: ResultFile, form: Form = "brief"): string {
  const { runs, incomplete } = result;
  const [answers, width] = [answersOf(result), answerWidth()];
  const shown = answers.flatMap((answer) => [
    [
      wrapped(answer.question),
      ...lines(answer.conditions, " · ", width).map((line) => wrapped(line)),
      ...(incomplete ? ["! Incomplete: runs are missing."] : []),
      ...alertsIn([answer], (kind) => opening.includes(kind), width),
    ].join("\n"),
    ...answer.parts.flatMap(partOf),
  ]);
  const doubts = [
    ...alertsIn(answers, (kind) => !opening.includes(kind) && !saidElsewhere.includes(kind), width),
    ...(form === "brief" ? [...briefWarnings(runs, width), ...termsOf(runs).map((text) => prose(text, width))] : []),
    ...[...missedThresholds(runs), ...withoutFaults(runs)].map(({ tone, text }) =>
      tone === "bad" ? red(prose(text, width)) : prose(text, width),
    ),
  ];
  return [...shown, [...doubts, ...briefVerdict(runs, width)].join("\n")].join("\n\n");
}

/** Returns those lines of the header without which a table could mislead. */
const termsOf = (runs: readonly RunResult[]): string[] => [
  ...scenarioNotes(runs),
  ...chosenFlags(runs),
  ...changedOptions(
    namedByProtocol(runs),
    false,
    statedOptions(runs).map(({ name }) => name),
  ),
  ...[varyingTolerance, traitorNotes, execNotes].flatMap((notesOf) => notesOf(namedByProtocol(runs))),
];

const partOf = ({ table: values, sentences }: Part): string[] => [
  ...(values ? [tableOf(values)] : []),
  ...paragraph(sentences.map(({ text }) => wrapped(text))),
];

/** Cells with words, and the names of the rows, are wrapped to these widths. */
const widest = { names: 30, namesBesideWords: 20, words: 18 };

function tableOf({ title, cells: [headings, ...rows], notes, words }: AnswerTable): string {
  const limits = words ? ([widest.namesBesideWords, widest.words] as const) : ([widest.names, Infinity] as const);
  return [wrapped(title), table(headings!, rows, 1, answerWidth(), limits), ...notes.map((note) => wrapped(note))].join(
    "\n",
  );
}
