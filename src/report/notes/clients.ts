/** The notes on where the clients are, and on how they send their requests. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import { clientsIn } from "../../bench/analysis/silence.ts";
import { clientSitesIn, offeredSitesIn } from "../../bench/result/metric.ts";
import { percent } from "../../bench/result/percent.ts";
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { unnamedSites } from "../../cluster/network/topology.ts";
import { distinct, rangeText } from "../../sdk/core/lists.ts";
import type { Said } from "./note.ts";
import { noteOn } from "./scope.ts";

/** Each replica's site brings its own clients, so in a closed loop a larger cluster can look faster than a small one. */
function loadNote(series: readonly NamedRuns[]): Said[] {
  const closed = series.flatMap(({ runs }) => runs).filter(({ openLoop }) => !openLoop);
  const sizes = [...Map.groupBy(closed, ({ replicas }) => replicas)].sort(([a], [b]) => a - b);
  const totals = sizes.map(([, own]) => rangeText(own.map(clientsIn)));
  if (distinct(totals).length < 2 || closed.every(({ totalClients }) => totalClients !== undefined)) return [];
  const parts = sizes.map(([replicas], index) => `${totals[index]} at replicas=${replicas}`).join(", ");
  return [
    {
      text: `the load changes too, because each replica brings its own clients (in total ${parts})`,
      remedy: "use --total-clients to give all sizes the same load",
    },
  ];
}

/** Sites without names are all in one place, however many there are. */
const placesOf = (run: RunResult, sites: readonly string[]): string => {
  const unnamed = unnamedSites(run.replicas);
  // A user's file may have these names for sites that are apart.
  const isWhole = run.distances === undefined || offeredSitesIn(run).length === unnamed.length;
  return isWhole && sites.every((site) => unnamed.includes(site)) ? "" : sites.toSorted().join();
};

/** A placement can look faster only because it does not serve the distant clients of another. */
function sitesNote(series: readonly NamedRuns[]): string[] {
  const runs = series.flatMap((one) => one.runs);
  if (distinct(runs.map((run) => placesOf(run, clientSitesIn(run)))).length < 2) return [];
  if (distinct(runs.map((run) => placesOf(run, distinct(clientSitesIn(run))))).length < 2)
    return ["the runs give the sites different shares of the load"];
  const besideReplicas = runs.filter(({ clientSites }) => !clientSites);
  if (distinct(besideReplicas.map((run) => placesOf(run, offeredSitesIn(run)))).length < 2)
    return ["the runs serve clients at different sites"];
  const [name, other] = distinct(runs.map(({ topology, distances }) => (distances ? "FILE" : topology)));
  const remedy = other === undefined ? ` (--topology ${name}@A+B+C keeps them in place)` : "";
  return [`the clients move with the replicas, so the runs serve different sites${remedy}`];
}

/** Returns the ways in which the runs have different clients. */
export const clientsNote = (series: readonly NamedRuns[]): (string | Said)[] => [
  ...sitesNote(series),
  ...loadNote(series),
];

/** Returns a note for each path that reads took instead of the one that their runs name. */
export function detourNotes(series: readonly NamedRuns[]): string[] {
  const detours = series.flatMap(({ runs }) => runs.flatMap(detoursOf));
  return [...Map.groupBy(detours, ({ text }) => text)].flatMap(([text, own]) => {
    const shares = distinct(own.toSorted((a, b) => a.share - b.share).map(({ share }) => percent(share)));
    const share = shares.length === 1 ? shares[0] : `up to ${shares.at(-1)}`;
    return noteOn(series, `${share} of reads ${text}`, (run) => own.some((detour) => detour.run === run));
  });
}

/** Returns the share of reads for each path other than the one that the run names. */
function detoursOf(run: RunResult) {
  const paths = Object.entries(run.readPaths ?? {});
  const total = paths.reduce((sum, [, count]) => sum + count, 0);
  return paths
    .filter(([path, count]) => path !== readByIn(run) && count > 0)
    .map(([path, count]) => ({ run, text: `went by ${path} instead of ${readByIn(run)}`, share: count / total }));
}

/** Returns one note on the series whose clients send to all replicas, because their costs are not comparable. */
export function multicastNote(series: readonly NamedRuns[]): string[] {
  const names = series.filter(({ runs }) => runs.some(({ multicast }) => multicast)).map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `clients of ${names.join(", ")} send each request to all replicas; paxbench does not batch those requests, and they are not among the messages between replicas`,
  ];
}

/** A counter that all clients share, for example, then gives each of its values several times. */
export const generatorsNote = (series: readonly NamedRuns[]): string[] =>
  noteOn(
    series,
    "each load generator has its own copy of the workload, so any state that clients share is split",
    ({ work }) => (work?.loads.length ?? 1) > 1,
  );
