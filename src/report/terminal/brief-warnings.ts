/** Formats each warning as one line with its remedy. `--verbose` and the report have its figures and its rule. */
import { faultNotes, scopeOf } from "../../bench/result/caveats.ts";
import { withoutLoneNoise } from "../../bench/result/lone-noise.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { textOf } from "../../bench/result/warning-rules.ts";
import { ruleNamed } from "../../bench/result/warnings.ts";
import { distinct } from "../list.ts";
import { namedByProtocol } from "../series/notes.ts";
import { readFallbacks } from "./read-paths.ts";
import { type Form, prose, terminalWidth } from "./terminal.ts";

/** Returns the runs with the warnings that this form prints. */
export const warnedIn = (form: Form, runs: readonly RunResult[]): readonly RunResult[] =>
  form === "verbose" ? runs : withoutLoneNoise(runs);

export const briefWarnings = (given: readonly RunResult[], width = terminalWidth()): string[] => {
  const runs = warnedIn("brief", given);
  const all = runs.flatMap((run) =>
    run.warnings.flatMap(({ rule }) => textOf(ruleNamed(rule).advice, run) ?? []).map((text) => ({ run, text })),
  );
  const lines = [...Map.groupBy(all, ({ text }) => text)].map(([text, own]) => {
    if (own.length === runs.length) return `! ${text}`;
    // The reader of a sweep needs to know which cells of its table a warning concerns.
    if (runs.some(({ varied }) => varied))
      return `! ${scopeOf(namedByProtocol(runs), (run) => own.some((one) => one.run === run))}: ${text}`;
    const names = distinct(own.map(({ run }) => run.protocol));
    const { length: total } = runs.filter(({ protocol }) => names.includes(protocol));
    const named = `! ${names.join(", ")}${own.length < total ? ` (${own.length} of ${total})` : ""}: ${text}`;
    return named.length <= width ? named : `! ${own.length} of ${runs.length} runs: ${text}`;
  });
  return [...lines.map((line) => prose(line, width)), ...otherWarnings(runs, width)];
};

/** Returns the warnings that no run stores, which read the same in every form. */
export const otherWarnings = (runs: readonly RunResult[], width = terminalWidth()): string[] => [
  ...faultNotes(namedByProtocol(runs)).map((note) => prose(`! ${note}`, width)),
  ...readFallbacks(runs).map((line) => prose(line, width)),
];
