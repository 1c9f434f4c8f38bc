/** Puts the conditions of runs into words. If runs differ in one, as in a sweep, it gives the range or all values. */
import { ageOf, ageText } from "../../bench/result/topology-age.ts";
import { type ConditionName, conditionNames, reportOrder, commonWarmupMs } from "../../bench/result/conditions.ts";
import { measuredConflictOf } from "../../bench/result/metric.ts";
import { hadSlowCores } from "../../bench/result/lead.ts";
import { leaderTitle } from "../../bench/result/leaders.ts";
import { partitionTerms } from "../../bench/result/partitions.ts";
import { percent } from "../../bench/result/percent.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { figure } from "../terminal/table.ts";
import { duration, number, plural } from "../text.ts";
import { costs } from "./simulated.ts";
import { terms } from "./terms.ts";
import { unlikeOptions } from "./unlike-options.ts";

type Runs = readonly RunResult[];

interface Wording {
  /** The terminal's first line uses this short form. Sites, costs and terms have lines of their own below it. */
  readonly header?: (runs: Runs) => string[];
  /** The page and the descriptions of figures use the full form. */
  readonly caption?: (runs: Runs) => string[];
  /** Returns the short text for an answer. If it is missing, `caption` is used. */
  readonly brief?: (runs: Runs) => string[];
  /** A figure's line of conditions and its caption in a paper use this instead of `brief`. */
  readonly inFigure?: (runs: Runs) => string[];
}

const usualTerms = ["read by log", "durability none"];

const wordings: Readonly<Record<ConditionName, Wording>> = {
  network: {
    header: (runs) => network(runs, "sim"),
    brief: (runs) => network(runs, "simulated"),
    inFigure: (runs) => [either(runs, (run) => hostOf(run) + (run.topology === null ? "" : ` on ${withYear(run)}`))],
    caption: (runs) => [
      `${either(runs, (run) => run.transport)} transport`,
      either(runs, (run) => (run.topology === null ? "no topology" : `topology ${datedTopology(run)}`)),
    ],
  },
  sites: {
    caption: (runs) =>
      distinct(runs.flatMap(({ replicaSites }) => (replicaSites ? [`sites ${replicaSites.join(", ")}`] : []))),
  },
  replicas: {
    header: (runs) => [counted(runs, "replicas", "replica")],
    caption: (runs) => [[countSpan(runs, "replicas", "replica"), ...leader(runs)].join(", ")],
  },
  partitions: { header: partitionTerms, caption: partitionTerms },
  leader: { header: leader },
  load: {
    header: (runs) => {
      const { rates, arrivals } = openLoops(runs);
      const offered = rates.length === 0 ? "" : `${range(rates, figure)} ops/s, ${arrivals} arrivals, `;
      return [`${offered}${counted(runs, "clientsPerSite", "client")} per site`, ...generators(runs)];
    },
    caption: (runs) => {
      const { rates, arrivals } = openLoops(runs);
      const loops = [
        ...(rates.length < runs.length ? ["closed loop"] : []),
        ...(rates.length > 0 ? [`open loop of ${span(rates)} ops/s (${arrivals} arrivals)`] : []),
      ];
      return [`${countSpan(runs, "clientsPerSite", "client")} per site`, loops.join(" or "), ...generators(runs)];
    },
    brief: (runs) => {
      const { rates } = openLoops(runs);
      return [
        ...(rates.length < runs.length ? [`closed loop, ${countSpan(runs, "clientsPerSite", "client")} per site`] : []),
        ...(rates.length > 0 ? [`open loop, ${range(rates, number)} ops/s`] : []),
        ...generators(runs),
      ];
    },
  },
  workload: {
    header: shortWorkloads,
    brief: spokenWorkloads,
    caption: (runs) => [workload(runs), ...measuredConflict(runs)],
  },
  options: { caption: unequalOptions, brief: () => [] },
  costs: {
    caption: costs,
    inFigure: (runs) =>
      distinct(
        runs.flatMap(({ costs: used }) =>
          used ? (used.borrowed ? "CPU costs of another implementation" : "with CPU costs") : [],
        ),
      ),
  },
  scenario: {
    header: (runs) =>
      runs.some(({ scenario }) => scenario) ? [`scenario ${either(runs, ({ scenario }) => scenario ?? "none")}`] : [],
    caption: scenarios,
    // A table or a figure of several scenarios names them itself.
    brief: (runs) => (runs.every(({ scenario }) => scenario === runs[0]!.scenario) ? scenarios(runs) : []),
  },
  duration: {
    header: (runs) => [`${range(runs.map(({ durationMs }) => Number((durationMs / 1000).toPrecision(4))))} s`],
    caption: (runs) => [either(runs, (run) => `${duration(run.durationMs)} after ${warmup(run, runs)}`)],
    brief: () => [],
  },
  terms: { caption: terms, brief: (runs) => terms(runs).filter((term) => !usualTerms.includes(term)) },
  computer: {}, // The report's table of conditions names it.
};

function scenarios(runs: Runs): string[] {
  return distinct(runs.flatMap(({ scenario }) => (scenario ? [`scenario ${scenario}`] : [])));
}

function generators(runs: Runs): string[] {
  const counts = runs.map(({ environment }) => environment.generators ?? 1);
  return counts.some((count) => count > 1) ? [`${range(counts)} load generators`] : [];
}

export function headerPhrases(runs: Runs): string[] {
  const phrases = conditionNames("workload").flatMap((name) => wordings[name].header?.(runs) ?? []);
  return [...phrases, `seed ${range(runs.map(({ seed }) => seed))}`];
}

export function captionPhrases(runs: Runs): string[] {
  return reportOrder.flatMap((name) => wordings[name].caption?.(runs) ?? []);
}

/** The sites come last, because their list can be long. */
const briefOrder = reportOrder.toSorted((a, b) => Number(a === "sites") - Number(b === "sites"));

export function briefPhrases(runs: Runs): string[] {
  return briefOrder.flatMap((name) => briefly(name, runs));
}

/** No figure can be read without these conditions. */
const essentials: readonly ConditionName[] = ["network", "replicas", "load", "workload"];

/** Returns the brief phrases if they have at most `room` characters, and otherwise only the essential ones. */
export function mainPhrases(runs: Runs, room: number): { phrases: string[]; isCut: boolean } {
  const phrasesOf = (name: ConditionName): string[] => wordings[name].inFigure?.(runs) ?? briefly(name, runs);
  const all = briefOrder.flatMap(phrasesOf);
  if (all.join(" · ").length <= room) return { phrases: all, isCut: false };
  return { phrases: essentials.flatMap(phrasesOf), isCut: true };
}

const briefly = (name: ConditionName, runs: Runs): string[] =>
  (wordings[name].brief ?? wordings[name].caption)?.(runs) ?? [];

/** The defaults in which protocols differ concern elections. Older results have no list of non-default options. */
function unequalOptions(runs: Runs): string[] {
  return runs.some(({ faults, nonDefault }) => faults || nonDefault === undefined) ? unlikeOptions(runs) : [];
}

function network(runs: Runs, simulator: string): string[] {
  const nameOf = ({ simulated, transport }: RunResult): string => (simulated ? simulator : transport);
  return [either(runs, (run) => nameOf(run) + (run.topology === null ? "" : ` on ${datedTopology(run)}`))];
}

function hostOf(run: RunResult): string {
  if (run.simulated) return "simulated";
  // A figure's line may have no room for the share, but must not pass its throughput off as that of real machines.
  if (hadSlowCores(run)) return "slowed replicas over TCP";
  return run.transport === "tcp" ? "measured over TCP" : "measured in threads";
}

/** This looks the age up, because older results lack it. */
const ageIn = ({ topology, distances }: RunResult) => (distances === undefined ? ageOf(topology!) : undefined);

function datedTopology(run: RunResult): string {
  const age = ageIn(run);
  return age === undefined ? run.topology! : `${run.topology} (${ageText(age)})`;
}

function withYear(run: RunResult): string {
  const [name, age] = [run.topology!, ageIn(run)];
  return age === undefined || name.includes(String(age.year)) ? name : `${name} (${age.year ?? "year unknown"})`;
}

/** Protocols without a leader ignore --leader, unless their clients are sent there. External systems elect their own. */
function leader(runs: Runs): string[] {
  const led = runs.filter(
    ({ checks, external, options }) => !external && (checks.leaders !== "unknown" || options["ask"] === "leader"),
  );
  return led.length === 0 ? [] : [`${leaderTitle(led)} ${either(led, (run) => run.leader)}`];
}

function openLoops(runs: Runs): { rates: number[]; arrivals: string } {
  const loops = runs.flatMap(({ openLoop }) => openLoop ?? []);
  return { rates: loops.map((loop) => loop.rateOpsPerSec), arrivals: either(loops, (loop) => loop.arrivals) };
}

function warmup(run: RunResult, runs: Runs): string {
  const varies = runs.some(({ extraWarmupMs }) => extraWarmupMs) ? "at least " : "";
  return run.steady ? "an automatic warm-up" : `${varies}${duration(commonWarmupMs(run))} of warm-up`;
}

function shortWorkloads(runs: Runs): string[] {
  return [either([...Map.groupBy(runs, (run) => run.workload.name).values()], shortWorkload)];
}

function spokenWorkloads(runs: Runs): string[] {
  const rates = runs.map(({ workload, conflictRate }) => (workload.name === "conflict" ? conflictRate?.nominal : null));
  return rates.every((rate) => typeof rate === "number")
    ? [`${range(rates, (rate) => number(100 * rate))} % conflicts`]
    : shortWorkloads(runs).map((name) => `workload ${name}`);
}

function shortWorkload(runs: Runs): string {
  const { name } = runs[0]!.workload;
  if (runs[0]!.stateMachine !== undefined) return `machine ${name}`;
  const rates = runs.flatMap(({ conflictRate }) => conflictRate?.nominal ?? []);
  return rates.length === 0 ? name : `${name} ${range(rates)}`;
}

/** Parameters are listed only for a single workload, because those of another would mean something else. */
function workload(runs: Runs): string {
  const names = distinct(runs.map((run) => run.workload.name));
  if (names.length > 1) return `${names.join(" or ")} workload`;
  const { name, ...parameters } = runs[0]!.workload;
  const list = Object.keys(parameters)
    .filter((key) => !isRedundant(key, runs))
    .map((key) => `${key} ${span(runs.map((run) => run.workload[key]!))}`);
  return `${name} workload${list.length > 0 ? ` (${list.join(", ")})` : ""}`;
}

/**
 * A parameter with one value is left out if the list of non-default options has it, or if its default switches it off,
 * as 0 reads or 1 key per command does. Older results have no such list.
 */
function isRedundant(key: string, runs: Runs): boolean {
  const value = runs[0]!.workload[key];
  return runs.every(
    ({ workload: { [key]: own }, nonDefault }) =>
      own === value &&
      nonDefault !== undefined &&
      (nonDefault[key] === value || value === 0 || value === 1 || value === false),
  );
}

function span(values: readonly (string | number | boolean)[]): string {
  const all = distinct(values);
  const numbers = all.filter((value) => typeof value === "number");
  return numbers.length < 2 ? all.join(" or ") : `${Math.min(...numbers)} to ${Math.max(...numbers)}`;
}

function measuredConflict(runs: Runs): string[] {
  const measured = runs.flatMap((run) => measuredConflictOf(run) ?? []);
  if (measured.length === 0) return [];
  const [low, high] = [percent(Math.min(...measured)), percent(Math.max(...measured))];
  return [`measured conflict ${low === high ? low : `${low} to ${high}`}`];
}

function either<T>(all: readonly T[], of: (one: T) => string): string {
  return distinct(all.map(of)).join(" or ");
}

function range(values: readonly number[], text: (value: number) => string = String): string {
  const rising = distinct(values).sort((a, b) => a - b);
  return rising.length <= 2 ? rising.map(text).join(" or ") : `${text(rising[0]!)} to ${text(rising.at(-1)!)}`;
}

/** Returns "5 replicas", "3 or 5 replicas" or "3 to 7 replicas". */
function counted(runs: Runs, key: "replicas" | "clientsPerSite", noun: string): string {
  const counts = runs.map((run) => run[key]);
  return `${range(counts)} ${noun}${counts.every((count) => count === 1) ? "" : "s"}`;
}

/** Returns "5 replicas", or the ends of a figure's axis, as in "3 to 5 replicas". */
function countSpan(runs: Runs, key: "replicas" | "clientsPerSite", noun: string): string {
  const counts = runs.map((run) => run[key]);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  return least === most ? plural(most, noun) : `${least} to ${plural(most, noun)}`;
}
