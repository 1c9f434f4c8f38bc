/** Writes a result as JSON. */
import { sum } from "../../sdk/core/lists.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import type { ResultFile } from "./result.ts";

/** The lists of a timeline take one line each. A string cannot match, because its line breaks are escaped. */
const timelineList = /"(?:completed|meanMs|meanMsWithoutTimeouts)": \[\n[^\]]*\]/g;

/** Indentation multiplies the size, and the text must fit into one string. So a large result has one line for each run. */
export const resultText = (result: ResultFile): string => {
  const { runs, ...rest } = result;
  const lines = runs.map((run) => JSON.stringify(run));
  if (sum(lines.map(({ length }) => length)) <= 32 * mebibyte)
    return JSON.stringify(result, null, 2).replaceAll(timelineList, (list) => list.replaceAll(/\n */g, ""));
  return `${JSON.stringify(rest).slice(0, -1)},"runs":[\n${lines.join(",\n")}\n]}`;
};
