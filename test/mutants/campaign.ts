/**
 * All mutants, from several first seeds each; those that chance does not find, by their schedules; and the protocols as
 * they are. Writes the table of test/mutants/README.md. 25 minutes with 300 seeds from 1 first one,
 * unchanged 0. With `--only` it prints the rows and writes nothing:
 *
 *     node test/mutants/campaign.ts [--seeds 2000] [--starts 5] [--unchanged 10000] [--only ID,ID]
 */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { modes } from "../../src/extras/fuzz/case.ts";
import { listPlugins } from "../../src/hosts/plugins/modules.ts";
import { mutants } from "./catalog.ts";
import { hunt, huntUnchanged, checksOf, scheduleFails } from "./hunt.ts";
import type { Catch } from "./hunter.ts";
import type { Check, Mutant } from "./mutant.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "2000" },
    starts: { type: "string", default: "5" },
    unchanged: { type: "string", default: "10000" },
    only: { type: "string" },
  },
});
const seeds = Number(values.seeds);
const unchanged = Number(values.unchanged);
/**
 * A mutant counts as found by chance within this many seeds. campaigns/unchanged.ts gives correct code 100 times as
 * many.
 */
const bound = 300;
const only = values.only?.split(",");
/** These are far from each other, and from the seeds that the tests use. */
const firstSeeds = Array.from({ length: Number(values.starts) }, (_, start) => 1_000_000 * (start + 1));
const protocols = listPlugins("protocol");
const page = new URL("README.md", import.meta.url);

/** Runs one task per core at a time, and returns the results in the order of the tasks. */
const inParallel = async <T, R>(tasks: readonly T[], work: (task: T) => Promise<R>): Promise<R[]> => {
  const results: R[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < tasks.length) {
      const index = next++;
      results[index] = await work(tasks[index]!);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, worker));
  return results;
};

/** The count must be odd. */
const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1]!;

const checksText = (catches: readonly Catch[]): string => {
  const counts = new Map<Check, number>();
  for (const check of catches.flatMap(checksOf)) counts.set(check, (counts.get(check) ?? 0) + 1);
  return [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([check]) => check)
    .join(", ");
};

interface Row {
  readonly cells: readonly string[];
  /** Whether random seeds found it within the bound, by the median, and from at least one of the first seeds. */
  readonly within: boolean;
  readonly some: boolean;
  /** Whether it was found within the bound or by its schedule, and only by the expected checks. */
  readonly caught: boolean;
}

const rowOf = async (mutant: Mutant): Promise<Row> => {
  const reports = [];
  // The mode `progress` simulates time too, and takes that column.
  for (const mode of mutant.limits?.mode === "progress" ? (["progress", "steps"] as const) : modes)
    reports.push(await hunt({ ...mutant, limits: { ...mutant.limits, mode } }, firstSeeds, seeds));
  const catches = reports.flat().filter((found) => found !== null);
  const unexpected = catches.filter((found) => !checksOf(found).some((check) => mutant.caughtBy.includes(check)));
  for (const { seed, findings } of unexpected)
    console.error(`${mutant.id}: seed ${seed}: not the expected check: ${JSON.stringify(findings[0])}`);
  const medians = reports.map((report) => median(report.map((found) => found?.runs ?? Infinity)));
  const measured = reports.map((report, index) => {
    const found = report.filter((each) => each !== null).length;
    return (
      (medians[index]! < Infinity ? String(medians[index]) : `> ${seeds}`) +
      (found === report.length ? "" : ` (${found} of ${report.length})`)
    );
  });
  const fails = mutant.schedule !== undefined && scheduleFails(mutant);
  const schedule =
    mutant.schedule === undefined
      ? ""
      : fails
        ? `\`${mutant.schedule.file.split("/").slice(1).join("/")}\`: ${mutant.schedule.test}`
        : "does not fail";
  const found = catches.length > 0 ? checksText(catches) : fails ? "by schedule only" : "none";
  const cells = [
    mutant.id,
    mutant.what,
    found,
    ...measured,
    [schedule, mutant.why ?? ""].filter((text) => text !== "").join("; "),
  ];
  console.log(`| ${cells.join(" | ")} |`);
  const within = Math.min(...medians) <= bound;
  return { cells, within, some: catches.length > 0, caught: unexpected.length === 0 && (within || fails) };
};

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");

const tasks = mutants.filter(({ id, protocol }) => only === undefined || only.includes(id) || only.includes(protocol));
const rows = await inParallel(tasks, rowOf);

const failures: string[] = [];
if (unchanged > 0) {
  await inParallel(protocols, async (protocol) => {
    const [found] = await huntUnchanged(protocol, firstSeeds[0]!, unchanged);
    if (found !== null) failures.push(`${protocol}: seed ${found!.seed}: ${JSON.stringify(found!.findings[0])}`);
  });
}
for (const failure of failures) console.error(failure);

if (only === undefined) {
  const count = (holds: (row: Row) => boolean): number => rows.filter(holds).length;
  const silence = failures.length === 0 ? "no violation" : failures.join("; ");
  const text = [
    `${rows.length} mutants; up to ${seeds} seeds from each of ${firstSeeds.length} first seeds, in each mode. Chance finds ${count(({ within }) => within)} within ${bound} seeds, by the`,
    `median, and ${count(({ within, some }) => some && !within)} more seldom; these and the other ${count(({ some }) => !some)} count as found by their schedules alone. Found by the one or the other: ${count(({ caught }) => caught)}.`,
    ...(unchanged === 0 ? [] : [`The protocols as they are: ${unchanged} seeds each, ${silence}.`]),
    "",
    table(
      ["id", "mistake", "caught by", ...modes.map((mode) => `seeds, ${mode}`), "schedule; remarks"],
      rows.map(({ cells }) => cells),
    ),
  ].join("\n");
  const [begin, end] = ["<!-- campaign -->", "<!-- /campaign -->"];
  const before = readFileSync(page, "utf8");
  writeFileSync(
    page,
    `${before.slice(0, before.indexOf(begin) + begin.length)}\n${text}\n${before.slice(before.indexOf(end))}`,
  );
}
process.exitCode = failures.length === 0 && rows.every(({ caught }) => caught) ? 0 : 1;
