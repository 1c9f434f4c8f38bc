/** Puts the steps of an explanation into the words that the terminal and the page share. */
import type { RunResult } from "../../bench/result/result.ts";
import type { ExplainedRequest, ExplainedStep } from "../../hosts/sim/explain/explanation.ts";
import { notYetSent, type TimePart } from "../../hosts/sim/explain/steps.ts";
import { settingsNamed } from "../series/spoken.ts";
import { duration } from "../text.ts";
import { plural } from "../../sdk/core/lists.ts";

export const partTitles: Readonly<Record<TimePart, string>> = {
  leader: "to and from a leader",
  rounds: "own round trips",
  commands: "waiting for other commands",
  disks: "disks",
  cpus: "CPUs",
  links: "busy or lossy links",
  timers: "timers",
  other: "other messages and waits",
  unknown: "no known cause",
};

export function stepText({ kind, name, from, to, site, partial, command }: ExplainedStep): string {
  if (kind === "wait" && command && name === notYetSent) return "before its client sent it";
  const texts = {
    message: `${name}, ${from} → ${to}`,
    link: `${name} from ${site} held up by the network`,
    disk: `${name === "queue" ? "wait for an earlier sync" : "sync"} of the disk at ${site}`,
    cpu: `${name === "queue" ? "queue for" : "work of"} the CPU at ${site}`,
    timer: `timer ${name} at ${site}`,
    wait: site === undefined || name === partTitles.unknown ? name : `wait at ${site} for ${name}`,
  };
  return texts[kind] + (partial ? " (already under way)" : "");
}

function wayOf({ own, command }: ExplainedStep): string {
  if (own) return "then the request itself continues";
  if (command === undefined) return "waits for other work of the protocol";
  return `waits for ${command.name} from ${command.site}${command.path ? `, which took the ${command.path} path` : ""}`;
}

/** Returns the heading above a step, or "" if it is on the same way as the one before. */
export function headingAbove(steps: readonly ExplainedStep[], index: number): string {
  const [before, step] = [steps[index - 1], steps[index]!];
  return (before ? wayOf(before) === wayOf(step) : step.own) ? "" : `${wayOf(step)}:`;
}

/** A request that stands for both percentiles has both names. */
export type Chain = ExplainedRequest & { readonly names: readonly string[] };

/** Joins the requests of a site whose steps read the same. */
export const chainsOf = (requests: readonly ExplainedRequest[]): Chain[] =>
  Array.from(
    Map.groupBy(requests, ({ site, steps }) =>
      JSON.stringify([site, steps.map((step) => [wayOf(step), stepText(step), duration(step.ms)])]),
    ).values(),
    (own) => ({ ...own[0]!, names: own.map(({ percentile }) => (percentile === 50 ? "median" : "p99")) }),
  );

export const requestTitle = ({ site, names, latencyMs }: Chain): string =>
  `${names.join(" and ")} request at ${site}, ${duration(latencyMs)}`;

export const runTitle = (name: string, run: RunResult): string =>
  `${name}${run.varied ? ` with ${settingsNamed(run.varied, [run])}` : ""} (simulated, seed ${run.seed})`;

/** Returns the two requests of the site with the highest p99. */
export function slowestRequests({ explanation }: RunResult): ExplainedRequest[] {
  const all = explanation?.requests ?? [];
  const [slowest] = all.toSorted((a, b) => b.latencyMs - a.latencyMs);
  return all.filter(({ site }) => site === slowest!.site);
}

export const slowestRun = (runs: readonly RunResult[]): RunResult =>
  runs.reduce((a, b) => ((slowestRequests(b)[1]?.latencyMs ?? 0) > (slowestRequests(a)[1]?.latencyMs ?? 0) ? b : a));

/** Keeps the `count` longest steps in their order, and sums up the others in a last one. */
export function longestSteps(
  steps: readonly ExplainedStep[],
  count: number,
): { kept: ExplainedStep[]; rest: [number, string][] } {
  const others = steps.toSorted((a, b) => b.ms - a.ms).slice(count);
  const ms = others.reduce((sum, step) => sum + step.ms, 0);
  const text = `in ${plural(others.length, "shorter step")} among these; result.json has all`;
  return { kept: steps.filter((step) => !others.includes(step)), rest: others.length === 0 ? [] : [[ms, text]] };
}
