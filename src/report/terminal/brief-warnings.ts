/** Formats each warning with its remedy. `--verbose` and the report have its figures and its rule. */
import { faultNotes } from "../../bench/result/caveats.ts";
import { withoutLoneNoise } from "../../bench/result/lone-noise.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { adviceOn } from "../findings/advice.ts";
import { namedByProtocol } from "../series/notes.ts";
import { readFallbacks } from "./read-paths.ts";
import { type Form, prose, terminalWidth } from "./terminal.ts";

/** Returns the runs with the warnings that this form prints. */
export const warnedIn = (form: Form, runs: readonly RunResult[]): readonly RunResult[] =>
  form === "verbose" ? runs : withoutLoneNoise(runs);

export const briefWarnings = (given: readonly RunResult[], width = terminalWidth()): string[] => {
  const runs = warnedIn("brief", given);
  const texts = adviceOn(namedByProtocol(runs), ({ warnings }) => warnings.map(({ rule }) => rule));
  return [...texts.map((text) => prose(`! ${text}`, width)), ...otherWarnings(runs, width)];
};

/** The full form puts what a run has stored about a warning below the words of the brief one. */
export const withAdvice = (run: RunResult, rule: string, details: string): string =>
  prose(`! ${[...adviceOn(namedByProtocol([run]), () => [rule]), details].join("\n  ")}`);

/** Returns the warnings that no run stores, which read the same in every form. */
export const otherWarnings = (runs: readonly RunResult[], width = terminalWidth()): string[] => [
  ...faultNotes(namedByProtocol(runs)).map((note) => prose(`! ${note}`, width)),
  ...readFallbacks(runs).map((line) => prose(line, width)),
];
