/**
 * Runs the commands of the pages in docs/studies, and rewrites the tables and images that come from them:
 *
 *     npx node test/studies/refresh.ts [PAGE …] [--keep]
 *
 * A comment in a page marks each of these, and refers to the last block of commands above it:
 *
 * - `<!-- table: MEASURE -->` precedes a table. The page chooses its rows, and each begins with a protocol or a
 *   published figure in back quotes. A sweep has a column for each point.
 * - `<!-- plot: NAME -->` precedes an image, which becomes a copy of that plot.
 *
 * Results go to results/studies, and `--keep` reuses those that are there. Numbers in sentences are not rewritten, so
 * read the diff.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { commandsOf, root } from "../docs/markdown.ts";
import { agreementTable, sweepTable } from "./tables.ts";

const studies = join(root, "docs/studies");
const { values, positionals } = parseArgs({ options: { keep: { type: "boolean" } }, allowPositionals: true });

const paxbench = (words: readonly string[]): void => {
  console.log(`paxbench ${words.join(" ")}`);
  const { status } = spawnSync(process.execPath, [join(root, "bin/run.js"), ...words], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  // `reproduce` exits with 1 if a value is beyond its tolerance, which the page reports.
  if (status !== 0 && !(status === 1 && words[0] === "reproduce")) throw new Error(`exit code ${status}`);
};

/** Runs a command, and returns its result folder. */
const resultOf = (words: readonly string[]): string => {
  const folder = join(root, "results/studies", words.join("_").replaceAll(/[^\w.,=-]/g, ""));
  if (values.keep === true && existsSync(folder)) return folder;
  rmSync(folder, { recursive: true, force: true });
  paxbench([...words, "--out", folder, ...(words[0] === "reproduce" ? [] : ["--no-report"])]);
  return folder;
};

/** Draws a result with the flags of a `report` command, and returns the folder of the plots. */
const plotsOf = (result: string, flags: readonly string[]): string => {
  if (existsSync(join(result, "reproduction.json"))) return join(result, "plots");
  const folder = `${result}.report`;
  rmSync(folder, { recursive: true, force: true });
  paxbench(["report", result, ...flags, "--out", folder]);
  return join(folder, "plots");
};

/** `text` begins with a block of commands: its last one measures, unless a `report` follows. */
const refreshed = (text: string): string => {
  if (!/<!-- (?:table|plot): /.test(text)) return text;
  const commands = commandsOf({ path: "", text }).map((words) => words.slice(2));
  const report = commands.at(-1)![0] === "report" ? commands.pop()! : [];
  const result = resultOf(commands.at(-1)!);
  let plots: string | undefined;
  for (const [, name, image] of text.matchAll(/<!-- plot: (\S+) -->\n!\[.*\]\((.+)\)/g)) {
    plots ??= plotsOf(result, report.slice(1));
    copyFileSync(join(plots, `${name}.svg`), join(studies, image!));
  }
  const read = (file: string) => JSON.parse(readFileSync(join(result, file), "utf8"));
  return text.replaceAll(/(?<=<!-- table: (\S+) -->\n)(?:\|.*\n)+/g, (table, measure: string) =>
    measure === "agreement"
      ? agreementTable(table, read("reproduction.json"))
      : sweepTable(table, measure, read("result.json")),
  );
};

for (const page of positionals.length > 0 ? positionals : readdirSync(studies)) {
  const file = join(studies, page);
  const parts = readFileSync(file, "utf8").split(/^(?=```sh$)/m);
  writeFileSync(file, parts.map(refreshed).join(""));
}
