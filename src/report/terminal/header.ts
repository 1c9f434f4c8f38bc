/**
 * Formats the lines above a table in the terminal: the conditions of its runs, and anything that makes them unequal.
 */
import { roundTripsIn } from "../../bench/result/prediction.ts";
import { distinct } from "../list.ts";
import { namedByProtocol } from "../series/notes.ts";
import { pairingNote } from "../series/pairing.ts";
import { headerPhrases } from "../series/phrases.ts";
import { virtualTime } from "../series/simulated.ts";
import { terms } from "../series/terms.ts";
import { withUnits } from "../series/units.ts";
import { unlikeOptions } from "../series/unlike-options.ts";
import { lines } from "../text.ts";
import {
  clientsNote,
  execNotes,
  generatorsNote,
  multicastNote,
  optionsNote,
  routingNotes,
} from "../../bench/result/caveats.ts";
import { hadCrashInWarmup } from "../../bench/result/degraded.ts";
import { detectionNote } from "../../bench/result/failure-detection.ts";
import { hadSlowCores } from "../../bench/result/lead.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { traitorNotes } from "../../bench/result/traitors.ts";
import { placementLines, type Placement } from "./placement.ts";
import { type Form, prose, terminalWidth } from "./terminal.ts";
import { toleranceLine } from "../series/tolerance.ts";

/** `more` has further lines to append. */
export const header = (runs: readonly RunResult[], more: readonly string[] = [], form: Form = "full"): string => {
  const isBrief = form === "brief";
  const all = [
    ...(isBrief ? headerPhrases(runs) : [lines(headerPhrases(runs), " · ", terminalWidth() - 2).join("\n  ")]),
    ...placementLines(runs.flatMap(placementOf)),
    [...terms(runs), ...chosenWarmup(runs)].join(" · "),
    ...distinct(runs.flatMap(({ chosen }) => (chosen === undefined ? [] : `chosen to fit your flags: ${chosen}`))),
    ...unstretched(runs),
    ...changedOptions(runs),
    ...distinct(
      runs.filter(({ external, exec }) => external && !exec).map(({ title }) => `${title}: seen by its clients alone`),
    ),
    ...(isBrief ? [] : unlikeOptions(runs).map((line) => `options differ: ${line}`)),
    ...toleranceLine(runs),
    ...[traitorNotes, detectionNote, multicastNote, routingNotes, execNotes, generatorsNote, clientsNote].flatMap(
      (notesOf) => notesOf(namedByProtocol(runs)),
    ),
    ...virtualTime(runs),
    ...pairingNote(runs),
    ...more,
  ];
  return (isBrief ? lines(all, " · ", terminalWidth()) : all).map((line) => prose(line)).join("\n");
};

export const changedOptions = (runs: readonly RunResult[]): string[] =>
  optionsNote(withUnits(namedByProtocol(runs.map(withoutConflict))));

/**
 * A live run with a scenario cannot wait for the compiler, the repeats of a fault warm up for different times, and a crash
 * in the warm-up extends it.
 */
const chosenWarmup = (runs: readonly RunResult[]): string[] => {
  const isChanged = runs.some((run) => run.warmupMs !== runs[0]!.warmupMs || hadCrashInWarmup(run));
  const seconds = runs
    .filter(({ steady, simulated, scenario }) => (scenario ? !simulated || isChanged : steady && !simulated))
    .map(({ warmupMs }) => warmupMs / 1000);
  const range = distinct([Math.min(...seconds), Math.max(...seconds)].map((each) => each.toFixed(1)));
  return seconds.length === 0 ? [] : [`warm-up ${range.join(" to ")} s`];
};

/** Without a scenario, `--replica-cpu` stretches the timeouts. */
const unstretched = (runs: readonly RunResult[]): string[] =>
  runs.some((run) => run.scenario && hadSlowCores(run) && run.options["timeoutScale"] === 1)
    ? ["timeouts are not stretched for the slower cores, because the scenario's steps come in real time"]
    : [];

const placementOf = (run: RunResult): Placement[] => {
  const { topology, distances, sites, replicas, clientSites } = run;
  const names = sites.flatMap(({ site, replica }) => (replica === null ? [] : [site]));
  const members = roundTripsIn(run)?.members ?? names.slice(0, replicas);
  return topology === null && distances === undefined
    ? []
    : [{ replicas: members, spares: names.filter((site) => !members.includes(site)), clients: clientSites }];
};

/** The first line has the workload's conflict rate already. */
const withoutConflict = (run: RunResult): RunResult => {
  const { conflict, ...others } = run.nonDefault ?? {};
  return conflict === run.conflictRate?.nominal ? { ...run, nonDefault: others } : run;
};
