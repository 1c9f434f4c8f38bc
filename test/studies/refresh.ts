/**
 * Runs the commands of the README and the manual, and rewrites the tables and images that come from them:
 *
 *     node test/studies/refresh.ts [PAGE …] [--keep] [--live]
 *
 * A comment in a page marks each of these, and refers to the last block of commands above it:
 *
 * - `<!-- table: MEASURE -->` precedes a table. The page chooses its rows, and each begins with a protocol or a
 *   published figure in back quotes, or with a kind of read if that varies. A sweep has a column for each point. A row whose
 *   label ends in "closed form" gets the values of closed-forms.ts. A cell with "–" stays as it is.
 * - `<!-- table: served:SCENARIO -->` precedes a copy of the table of that scenario, as the command prints it.
 * - `<!-- table: variations -->` precedes a table whose rows have further flags of the sweep in their second column, and
 *   who wins with those in their third. A row's `--plan` replaces that of the command.
 * - `<!-- plot: NAME -->` precedes an image, which becomes a copy of that plot. With `NAME over closed form`, that form is
 *   drawn under its lines. With `NAME of COMMAND`, the plot is that of a command which the page does not show.
 * - `<!-- example: FOLDER -->` copies the report's `findings.md` and the figures that its page shows to that folder.
 *
 * pictures.ts draws the other images, such as screenshots.
 *
 * Results go to results/studies, and `--keep` reuses those that are there. A live run depends on its machine, so its result is
 * stored in test/studies/live, and only `--live` measures it again. Numbers in sentences are not rewritten, so read the diff.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { readResult } from "../../src/bench/read-result.ts";
import { planIn } from "../../src/bench/sweep/folder.ts";
import { toSvg } from "../../src/report/figures/draw.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { commandsOf, pageAt, pages, root } from "../docs/markdown.ts";
import { predictionOf } from "./closed-forms.ts";
import { pictures } from "./pictures.ts";
import { agreementTable, servedTable, sweepTable, variationTable } from "./tables.ts";

const { values, positionals } = parseArgs({
  options: { keep: { type: "boolean" }, live: { type: "boolean" } },
  allowPositionals: true,
});

const paxbench = (words: readonly string[]): void => {
  console.log(`paxbench ${words.join(" ")}`);
  const { status } = spawnSync(process.execPath, [join(root, "bin/run.js"), ...words], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  // `reproduce` exits with 1 if a value is beyond its tolerance, which the page reports.
  if (status !== 0 && !(status === 1 && words[0] === "reproduce")) throw new Error(`exit code ${status}`);
};

const isLive = (folder: string): boolean =>
  existsSync(join(folder, "result.json")) &&
  JSON.parse(readFileSync(join(folder, "result.json"), "utf8")).runs.some(({ simulated }: RunResult) => !simulated);

/** Runs a command, and returns its result folder. */
const resultOf = (words: readonly string[]): string => {
  const whole = words.join("_").replaceAll(/[^\w.,=-]/g, "");
  // The name of a file has at most 255 bytes, including its suffix.
  const name = whole.length <= 240 ? whole : `${whole.slice(0, 200)}_${hash("sha1", whole).slice(0, 8)}`;
  const [folder, stored] = [join(root, "results/studies", name), join(root, "test/studies/live", `${name}.tar.gz`)];
  if (values.keep === true && existsSync(folder)) return folder;
  rmSync(folder, { recursive: true, force: true });
  if (existsSync(stored) && values.live !== true) {
    mkdirSync(folder, { recursive: true });
    execFileSync("tar", ["-xzf", stored, "-C", folder]);
    return folder;
  }
  paxbench([...words, "--out", folder, ...(words[0] === "reproduce" ? [] : ["--no-report"])]);
  if (isLive(folder)) execFileSync("tar", ["-czf", stored, "-C", folder, "result.json", "histograms"]);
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

/** Maps each run of a sweep to a copy that has the mean latency and the throughput of its closed form. */
const predictedIn = async (folder: string, runs: readonly RunResult[]): Promise<Map<RunResult, RunResult>> => {
  const { points } = planIn(folder);
  const predicted = new Map<RunResult, RunResult>();
  for (const run of runs) {
    const { plan } = points.find(({ varied }) => isDeepStrictEqual(varied, run.varied))!;
    const { mean, throughput } = await predictionOf(
      plan,
      plan.protocols.find(({ name }) => name === run.protocol)!,
    );
    const latencyMs = { ...run.latencyMs, response: { ...run.latencyMs.response, mean } };
    predicted.set(run, { ...run, latencyMs, throughputOpsPerSec: throughput });
  }
  return predicted;
};

/** Draws a plot of the mean latency or the throughput by one key again, with a wide grey line for each protocol's closed form. */
const overClosedForm = (file: string, name: string, predicted: Iterable<RunResult>): Promise<string> => {
  const spec = JSON.parse(readFileSync(file, "utf8"));
  const [measure, key] = name.split("-by-") as ["mean" | "throughput", string];
  const values = Array.from(predicted, (run) => ({
    series: run.protocol,
    x: run.varied![key],
    median: { mean: run.latencyMs.response.mean, throughput: run.throughputOpsPerSec }[measure],
  }));
  const mark = { type: "line", color: "#d4d4d4", strokeWidth: 9, strokeJoin: "round", strokeCap: "round" };
  spec.layer[0].layer.unshift({ data: { values }, mark, encoding: { detail: { field: "series" } } });
  spec.title.subtitle[0] += " · grey: closed form";
  return toSvg(spec);
};

const writeExample = (report: string, folder: string): void => {
  const [unfolded] = readFileSync(join(report, "report.html"), "utf8").split("<details");
  rmSync(join(folder, "plots"), { recursive: true, force: true });
  mkdirSync(join(folder, "plots"), { recursive: true });
  copyFileSync(join(report, "findings.md"), join(folder, "findings.md"));
  for (const [, figure] of unfolded!.matchAll(/href="(plots\/[^"]+\.svg)"/g))
    copyFileSync(join(report, figure!), join(folder, figure!));
};

/** `text` begins with a block of commands: its last one measures, unless a `report` follows. */
const refreshed = async (text: string, images: string): Promise<string> => {
  for (const [, name, command, image] of text.matchAll(/<!-- plot: (\S+) of (.+) -->\n!\[.*\]\((.+)\)/g))
    copyFileSync(join(plotsOf(resultOf(command.split(" ")), []), `${name}.svg`), join(images, image));
  if (!/<!-- (?:table|plot): \S+(?: over closed form)? -->/.test(text)) return text;
  const commands = commandsOf({ path: "", text }).map((words) => words.slice(2));
  const report = commands.at(-1)![0] === "report" ? commands.pop()! : [];
  const result = resultOf(commands.at(-1)!);
  const read = (file: string) => JSON.parse(readFileSync(join(result, file), "utf8"));
  const sweep = existsSync(join(result, "sweep.json")) ? read("result.json") : undefined;
  const predicted = sweep && /closed form (?:\||-->)/.test(text) ? await predictedIn(result, sweep.runs) : new Map();
  let plots: string | undefined;
  for (const [, name, over, image] of text.matchAll(/<!-- plot: (\S+)( over closed form)? -->\n!\[.*\]\((.+)\)/g)) {
    plots ??= plotsOf(result, report.slice(1));
    const [plot, target] = [join(plots, name!), join(images, image!)];
    if (over === undefined) copyFileSync(`${plot}.svg`, target);
    else writeFileSync(target, await overClosedForm(`${plot}.vl.json`, name!, predicted.values()));
  }
  for (const [, folder] of text.matchAll(/<!-- example: (\S+) -->/g))
    writeExample(dirname(plots!), join(images, folder!));
  return text.replaceAll(/(?<=<!-- table: (\S+) -->\n)(?:\|.*\n)+/g, (table, measure: string) => {
    if (measure.startsWith("served:"))
      return servedTable(table, measure.slice("served:".length), readResult(result, "."));
    if (measure === "variations")
      return variationTable(table, commands.at(-1)!, (words) => readResult(resultOf(words), "."));
    return measure === "agreement"
      ? agreementTable(table, read("reproduction.json"))
      : sweepTable(table, measure, sweep, predicted);
  });
};

const chosen = positionals.length > 0 ? positionals : pages.map(({ path }) => path);
for (const page of chosen) {
  const file = join(root, page);
  const parts = readFileSync(file, "utf8").split(/^(?=```sh$)/m);
  for (const [index, part] of parts.entries()) parts[index] = await refreshed(part, dirname(file));
  writeFileSync(file, parts.join(""));
}

for (const [image, draw] of Object.entries(pictures)) {
  if (!chosen.some((page) => pageAt(page).text.includes(`images/${image})`))) continue;
  const folder = join(root, "results/studies", image);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  await draw(join(root, "docs/images", image), folder);
}
