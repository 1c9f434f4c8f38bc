/** Writes a result as JSON. */
import { sum } from "../../sdk/core/lists.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import type { ResultFile } from "./result.ts";

/** Indentation multiplies the size, and the text must fit into one string. So a large result has one line for each run. */
export const resultText = (result: ResultFile): string => {
  const { runs, ...rest } = result;
  const lines = runs.map((run) => JSON.stringify(run));
  if (sum(lines.map(({ length }) => length)) <= 32 * mebibyte) return JSON.stringify(result, null, 2);
  return `${JSON.stringify(rest).slice(0, -1)},"runs":[\n${lines.join(",\n")}\n]}`;
};
