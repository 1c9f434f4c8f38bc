// @module-tag simulation
/**
 * Keeps the whole answers of real results and their `findings.md`, so that a change to what users read shows as a diff. It does not say which
 * text is right. To add a result, compress its result.json into answers/NAME.json.gz, and run this file with `-u`.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { readResult } from "../../src/bench/read-result.ts";
import { markdownFindings } from "../../src/report/page/findings-markdown.ts";
import { rowsOf } from "../../src/report/page/section.ts";
import { answerOfRun, answerScreen, answersOf, servedOfRun } from "../../src/report/terminal/answer.ts";
import { briefSummary } from "../../src/report/terminal/brief.ts";
import { saved } from "../support/saved.ts";
import { sectionsOf, sourceOf } from "./fixture.ts";

const stored = join(import.meta.dirname, "answers");
const names = readdirSync(stored).flatMap((file) => /^(.*)\.json\.gz$/.exec(file)?.[1] ?? []);

test.each(names)("the answer of %s is the recorded one", async (name) => {
  const result = readResult(saved(gunzipSync(readFileSync(join(stored, `${name}.json.gz`)))), ".");
  const screen = result.sweep
    ? answerScreen(result)
    : briefSummary(result.runs, answerOfRun(answersOf(result)), servedOfRun(answersOf(result)));
  const source = sourceOf(result);
  const sections = sectionsOf(source);
  await expect(markdownFindings(sections, [source])).toMatchFileSnapshot(join(stored, `${name}.findings.txt`));
  const figures = sections.flatMap(rowsOf).map((row) => `  ${row.map((figure) => figure.name).join("  ")}\n`);
  await expect(`${screen}\n\nThe page shows these rows of figures:\n${figures.join("")}`).toMatchFileSnapshot(
    join(stored, `${name}.txt`),
  );
});
