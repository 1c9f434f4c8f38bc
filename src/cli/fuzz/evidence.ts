/** Writes the files that show a failure of `fuzz`: its space-time diagram, and its case. */
import { join } from "node:path";
import { type KeptCase, caseText } from "../../extras/fuzz/case-file.ts";
import type { FuzzOutcome } from "../../extras/fuzz/fuzz.ts";
import type { Failure, Traced } from "../../extras/fuzz/task.ts";
import { spacetimePage } from "../../report/spacetime/page.ts";
import { numberedSteps } from "../../report/spacetime/story.ts";
import { replaceFile } from "../../sdk/text/replace-file.ts";
import { quoted } from "../../sdk/text/shell.ts";
import type { Command } from "../command.ts";
import { writePage } from "../write-page.ts";

/** Saves the first failure so that later versions can replay it. Returns the file, if there is one. */
export const saveCase = (
  command: Command,
  protocol: string,
  { traced, failures }: FuzzOutcome,
  folder: string,
  typed: Pick<KeptCase, "protocol" | "workload" | "machine" | "set">,
  options: object,
): string | undefined => {
  const [first] = failures;
  if (traced === null || first === undefined) return undefined;
  const file = join(folder, `${protocol}-${first.seed}.json`);
  const text = caseText(typed, { ...traced, findings: [first.finding] }, options);
  if (!writePage("results", file, text, replaceFile)) return undefined;
  command.log(`saved as a regression test: paxbench fuzz --case ${quoted(file)}`);
  return file;
};

/** Draws the traced run. Returns the file, if there is one. */
export const saveDiagram = (
  command: Command,
  protocol: string,
  { traced, failures }: FuzzOutcome,
  replay: (run: Pick<Failure, "seed" | "limits">) => string,
  folder: string,
  given: string | undefined,
): string | undefined => {
  if (traced === null || (failures.length === 0 && given === undefined)) return undefined;
  const { seed, limits, run, kept } = traced;
  const page = spacetimePage(run, {
    title: protocol,
    seed,
    conditions: `${clusterOf(kept)}, ${conditionsOf(kept)}`,
    finding: failures[0]?.finding ?? null,
    replay: replay({ seed, limits }),
    isMinimal: "walk" in kept && kept.walk.short === true,
    steps: failures.length === 0 ? [] : numberedSteps(run, "walk" in kept ? kept.walk : kept.run),
  });
  const file = given ?? join(folder, `${protocol}-${seed}.html`);
  if (!writePage("--diagram", file, page)) return undefined;
  command.log(`\ndiagram of seed ${seed}: ${file}`);
  return file;
};

const clusterOf = (kept: Traced["kept"]): string => {
  const { replicas, partitioning } = "run" in kept ? kept.run : kept.walk;
  if (partitioning === undefined) return `${replicas} replicas`;
  const { splits, spread, managers } = partitioning;
  const partitions = `${splits.length + 1} partitions of ${replicas} replicas on ${spread ? "their own" : "shared"} nodes`;
  return `${partitions}, split at ${splits.join(" and ")}, a manager of ${managers}`;
};

const conditionsOf = (kept: Traced["kept"]): string => {
  const {
    options = {},
    readBy = "log",
    batch = 1,
    split,
    unicast,
    service,
    transactions,
  } = "run" in kept ? kept.run : kept.walk;
  const drawn = [
    ...Object.entries(options).map(([name, value]) => `, ${name}=${value}`),
    readBy === "log" ? "" : `, ${readBy} reads`,
    batch === 1 ? "" : `, up to ${batch} requests per command`,
    split === undefined ? "" : `, split=${split}`,
    unicast === undefined ? "" : `, about ${Math.round(100 * unicast)} % of the clients send to one replica`,
    service === undefined ? "" : ", with calls of the service",
    transactions === undefined ? "" : `, transactions with epsilon ${transactions.epsilon / 1000} ms`,
    readBy === "snapshot"
      ? `, staleness ${transactions!.staleness / 1000} ms, versions for ${transactions!.versions / 1000} ms`
      : "",
  ].join("");
  if ("run" in kept) {
    const { rttMs, jitter, sync, mbps, nicMbps, syncBlocks, packetLoss } = kept.run;
    const loss = packetLoss === undefined ? "" : `, packetLoss=${packetLoss}`;
    const bandwidth = mbps === undefined ? "" : `, ${mbps.toFixed(1)} Mbit/s`;
    const cards = nicMbps === undefined ? "" : `, network cards of ${nicMbps.toFixed(1)} Mbit/s`;
    const disk = `disk sync ${sync / 1000} ms${syncBlocks === true ? ", during which a replica waits" : ""}`;
    return `round trips of ${spanOf(rttMs)} ms${bandwidth}${cards}${loss}, jitter up to ${jitter / 1000} ms, ${disk}${drawn}`;
  }
  const { steps, short = false } = kept.walk;
  return `${steps.length} random steps${short ? "" : ", then all faults are healed"}${drawn}`;
};

/** Formats the round trips between sites as `53` or `40–120`. */
const spanOf = (rttMs: readonly (readonly number[])[]): string => {
  const links = rttMs.flatMap((row, a) => row.filter((_, b) => a !== b));
  const [least, most] = [Math.min(...links), Math.max(...links)];
  return least === most ? String(least) : `${least}–${most}`;
};
