/**
 * Formats the lines above a table in the terminal: the conditions of its runs, and anything that makes them unequal.
 */
import { distinct } from "../list.ts";
import { virtualTime } from "../series/simulated.ts";
import { terms } from "../series/terms.ts";
import { unlikeOptions } from "../series/unlike-options.ts";
import { lines } from "../text.ts";
import { execNotes, multicastNote, optionsNote, routingNotes, type NamedRuns } from "../../bench/result/caveats.ts";
import { detectionNote } from "../../bench/result/failure-detection.ts";
import { leaderTitle } from "../../bench/result/leaders.ts";
import { partitionTerms } from "../../bench/result/partitions.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { traitorNotes } from "../../bench/result/traitors.ts";
import { placementLines, type Placement } from "./placement.ts";
import { figure } from "./table.ts";
import { prose, terminalWidth } from "./terminal.ts";
import { toleranceLine } from "./tolerance.ts";

/** `more` has further lines to append. */
export const header = (runs: readonly RunResult[], more: readonly string[] = []): string =>
  [
    lines(conditions(runs), " · ", terminalWidth() - 2).join("\n  "),
    ...placementLines(runs.flatMap(placementOf)),
    terms(runs).join(" · "),
    ...optionsNote(byProtocol(runs.map(withoutConflict))),
    ...distinct(
      runs.filter(({ external, exec }) => external && !exec).map(({ title }) => `${title}: seen by its clients alone`),
    ),
    ...unlikeOptions(runs).map((line) => `options differ: ${line}`),
    ...toleranceLine(runs),
    ...traitorNotes(byProtocol(runs)),
    ...detectionNote(byProtocol(runs)),
    ...multicastNote(byProtocol(runs)),
    ...routingNotes(byProtocol(runs)),
    ...execNotes(byProtocol(runs)),
    ...virtualTime(runs),
    ...more,
  ]
    .map((line) => prose(line))
    .join("\n");

/** If runs differ in a condition, as in a sweep, this gives the range or all the values. */
const conditions = (runs: readonly RunResult[]): string[] => {
  const names = (of: (run: RunResult) => string, some = runs): string => distinct(some.map(of)).join(" or ");
  const workloads = [...Map.groupBy(runs, ({ workload }) => workload.name)].map(([name, own]) => {
    const rates = own.flatMap(({ conflictRate }) => conflictRate?.nominal ?? []);
    if (own[0]!.stateMachine !== undefined) return `machine ${name}`;
    return rates.length === 0 ? name : `${name} ${range(rates)}`;
  });
  const loops = runs.flatMap(({ openLoop }) => openLoop ?? []);
  const rates = loops.map(({ rateOpsPerSec }) => rateOpsPerSec);
  const arrivals = distinct(loops.map((loop) => loop.arrivals)).join(" or ");
  const offered = loops.length === 0 ? "" : `${range(rates, figure)} ops/s, ${arrivals} arrivals, `;
  // Protocols without a leader ignore --leader, unless their clients are sent there.
  const led = runs.filter(({ checks, external, options }) =>
    external ? false : checks.leaders !== "unknown" || options["ask"] === "leader",
  );
  return [
    workloads.join(" or "),
    names(({ transport, topology }) => (topology === null ? transport : `${transport} on ${topology}`)),
    counted(
      runs.map(({ replicas }) => replicas),
      "replica",
    ),
    ...partitionTerms(runs),
    ...(led.length === 0 ? [] : [`${leaderTitle(led)} ${names(({ leader }) => leader, led)}`]),
    `${offered}${counted(
      runs.map(({ clientsPerSite }) => clientsPerSite),
      "client",
    )} per site`,
    ...(runs.some(({ scenario }) => scenario) ? [`scenario ${names(({ scenario }) => scenario ?? "none")}`] : []),
    `${range(runs.map(({ durationMs }) => Number((durationMs / 1000).toPrecision(4))))} s`,
    `seed ${range(runs.map(({ seed }) => seed))}`,
  ];
};

const placementOf = ({ topology, sites, replicas, clientSites }: RunResult): Placement[] => {
  const names = sites.flatMap(({ site, replica }) => (replica === null ? [] : [site]));
  return topology === null
    ? []
    : [{ replicas: names.slice(0, replicas), spares: names.slice(replicas), clients: clientSites }];
};

const range = (values: readonly number[], text: (value: number) => string = String): string => {
  const rising = distinct(values).sort((a, b) => a - b);
  return rising.length <= 2 ? rising.map(text).join(" or ") : `${text(rising[0]!)} to ${text(rising.at(-1)!)}`;
};

const counted = (values: readonly number[], noun: string): string =>
  `${range(values)} ${noun}${values.every((value) => value === 1) ? "" : "s"}`;

const byProtocol = (runs: readonly RunResult[]): NamedRuns[] =>
  [...Map.groupBy(runs, ({ protocol }) => protocol)].map(([name, own]) => ({ name, runs: own }));

/** The first line has the workload's conflict rate already. */
const withoutConflict = (run: RunResult): RunResult => {
  const { conflict, ...others } = run.nonDefault ?? {};
  return conflict === run.conflictRate?.nominal ? { ...run, nonDefault: others } : run;
};
