/** Reads an option of the harness from a run's result. */
import type { RunResult } from "./result.ts";

/**
 * The name has the prefix "run." if a plug-in has an option of the same name. A report removes the options that a sweep
 * varies from `options`, so such an option is known only if it differs from its default.
 */
export const harnessOptionOf = ({ options, nonDefault }: Pick<RunResult, "options" | "nonDefault">, name: string) =>
  options[`run.${name}`] ?? nonDefault?.[`run.${name}`] ?? options[name] ?? nonDefault?.[name];
