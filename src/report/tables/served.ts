/** The tables of an answer that say whom each series served during a fault, and how fast once it had recovered. */
import { shownRepeats } from "../../bench/analysis/accidents.ts";
import { median } from "../../bench/result/interval.ts";
import { outageIn, unservedSites } from "../../bench/analysis/outage.ts";
import type { RunResult, SiteResult } from "../../bench/result/result.ts";
import { isStopped, recoveredLatencyOf, servedAll, servedShareOf, unservedIn } from "../../bench/analysis/served.ts";
import { distinct, mean, rangeText } from "../../sdk/core/lists.ts";
import { affected, type Point, runsAt, seriesAt, withPanels } from "../findings/points.ts";
import { formatOf, phrase } from "../findings/words.ts";
import { meanMeasure } from "../series/measures.ts";
import { hasService, servedText, withSitesServed } from "../series/served.ts";
import { titleOf } from "../series/sweep-points.ts";
import { cutOffSitesIn } from "../series/waits.ts";
import { duration } from "../text.ts";
import { type AnswerTable, headingOf } from "./answer.ts";

type Runs = readonly RunResult[];

const servedCell = (runs: Runs): string => servedText(runs, "") || "–";

/** Names the sites, or counts them if they differ between the repeats. */
function sitesCell(runs: Runs, sitesIn: (run: RunResult) => readonly SiteResult[]): string {
  const names = distinct(
    runs.map((run) =>
      sitesIn(run)
        .map(({ site }) => site)
        .join(", "),
    ),
  );
  if (names.length === 1) return names[0] || "none";
  return `${rangeText(runs.map((run) => sitesIn(run).length))}, varying by run`;
}

/** Older results and other programs do not say which sites were cut off, and a series that stopped has none that went on. */
const withCutOff = (runs: Runs): Runs =>
  runs.filter((run) => run.sites.some(({ cutOff }) => cutOff !== undefined) && !isStopped(run));

function latencyCell(runs: Runs): string {
  const values = shownRepeats(runs).flatMap((run) => recoveredLatencyOf(run) ?? []);
  return values.length === 0 || runs.some(isStopped) ? "–" : formatOf(meanMeasure)(median(values));
}

/** Returns a row for each series, with its runs at each point. Those that served the most sites come first. */
const rowsAt = (points: readonly Point[]) =>
  seriesAt(points)
    .map(([name, own]) => ({
      name,
      share: mean(own.flatMap(({ runs }) => runs.map(servedShareOf))),
      byPoint: points.map(({ entries }) => entries.find((one) => one.name === name)?.runs ?? []),
    }))
    .sort((a, b) => b.share - a.share);

/** Returns a table with a column for each point. Series with the same cells share a row. */
function gridAt(points: readonly Point[], title: string, cellOf: (runs: Runs) => string) {
  const rows = rowsAt(points).map(({ name, byPoint }) => ({ name, cells: byPoint.map(cellOf) }));
  const alike = Map.groupBy(rows, ({ cells }) => JSON.stringify(cells)).values();
  return {
    title: [title, withPanels(points), `by ${titleOf(points[0]!.key!, runsAt(points))}`].filter(Boolean).join(", "),
    cells: [
      ["", ...points.map(headingOf)],
      ...alike.map((own) => [own.map(({ name }) => name).join(", "), ...own[0]!.cells]),
    ],
  };
}

const latencyNote = "The latency after recovery is the mean over the sites served, in the second half of the fault.";

/** Returns the table of one panel, or null if its runs had no fault or cannot tell who was served. */
export function servedTable(points: readonly Point[]): AnswerTable | null {
  const all = runsAt(points);
  if (!all.some(hasService)) return null;
  const hasCutOff = all.some((run) => cutOffSitesIn(run).length > 0);
  const notes = [
    ...stopNotes(points),
    ...(hasCutOff
      ? ["A site is cut off if its own replica stopped serving. Another replica may serve its clients."]
      : []),
    ...lateSwitchNotes(all),
  ];
  const title = "Sites served during the fault";
  if (points[0]!.key !== null) {
    const cellOf = (runs: Runs): string => {
      const counts = withCutOff(runs).map((run) => cutOffSitesIn(run).length);
      return phrase(
        servedCell(runs),
        hasCutOff && counts.length === runs.length && runs[0] ? `(${rangeText(counts)})` : "",
      );
    };
    return { ...gridAt(points, title + (hasCutOff ? " (and sites cut off)" : ""), cellOf), notes };
  }
  // Without a sweep, there is room for the names of the sites and for the latency.
  const hasLatency = all.some((run) => recoveredLatencyOf(run) !== null);
  const columns = [
    { heading: "served", isShown: true, of: servedCell },
    {
      heading: "not served",
      isShown: all.some((run) => !servedAll(run) && !isStopped(run)),
      of: (runs: Runs) => (runs.every(isStopped) ? "all" : sitesCell(runs, unservedIn)),
    },
    {
      heading: "cut off",
      isShown: hasCutOff,
      of: (runs: Runs) => (withCutOff(runs).length > 0 ? sitesCell(withCutOff(runs), cutOffSitesIn) : "–"),
    },
    { heading: "ms after recovery", isShown: hasLatency, of: latencyCell },
  ].filter(({ isShown }) => isShown);
  return {
    title,
    cells: [
      ["", ...columns.map(({ heading }) => heading)],
      ...rowsAt(points).map(({ name, byPoint: [runs] }) => [name, ...columns.map(({ of }) => of(runs!))]),
    ],
    notes: [...notes, ...(hasLatency ? [latencyNote] : [])],
    words: true,
  };
}

/** Returns the latencies of one panel of a sweep, or null if none is known. */
export function recoveredTable(points: readonly Point[]): AnswerTable | null {
  const all = runsAt(points).filter(hasService);
  if (points[0]!.key === null || all.every((run) => recoveredLatencyOf(run) === null)) return null;
  const title = "Latency after recovery in ms";
  return { ...gridAt(points, title, (runs) => withSitesServed(latencyCell(runs), runs)), notes: [latencyNote] };
}

function stopNotes(points: readonly Point[]): string[] {
  const stops = runsAt(points).filter(isStopped);
  if (stops.length === 0) return [];
  const lasting = stops.filter((run) => outageIn(run)?.recovered === false);
  if (lasting.length === 0) return ["Stopped means that no site was served until the fault ended."];
  if (lasting.length === stops.length) return ["Stopped means that no site was served until the run ended."];
  const { locations } = affected(points, (run) => lasting.includes(run))!;
  return [`Stopped means that no site was served. That lasted until the run ended for ${locations}.`];
}

function lateSwitchNotes(runs: Runs): string[] {
  const timeouts = runs
    .filter((run) => !isStopped(run))
    .flatMap(unservedSites)
    .flatMap(({ timeoutMs }) => timeoutMs ?? []);
  const text = `Clients switch replicas only after a requestTimeout of ${rangeText(timeouts, duration)}, which outlasted the fault.`;
  return timeouts.length === 0 ? [] : [text];
}
