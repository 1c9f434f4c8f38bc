/** The notes on faults: whom they spared, how soon each protocol reacts to them, and which replicas were Byzantine. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import { isDegraded } from "../../bench/analysis/degraded.ts";
import { hadElection } from "../../bench/analysis/elections.ts";
import { missedKinds } from "../../bench/analysis/spared.ts";
import { hasLeader } from "../../bench/result/leaders.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { kindsThat } from "../../cluster/faults/kinds.ts";
import { isFailure } from "../../cluster/faults/scenario.ts";
import { detailIf, type Found, type Said, type Subject } from "./note.ts";
import { noteOn } from "./scope.ts";

/** Returns the notes on faults that hit the series unequally, or whose cost depends on options more than on protocols. */
export function faultNotes(series: readonly NamedRuns[]): string[] {
  const runs = series.flatMap((one) => one.runs);
  const spared = missedKinds(runs).flatMap((kind) => {
    const isSpared = (run: RunResult): boolean => missedKinds([run]).includes(kind);
    const isExcluded = runs.filter(isSpared).every(({ faults }) => kind in faults!.excluded);
    const why = isExcluded ? "outside the protocol's model" : "it had nothing to hit";
    return noteOn(series, `spared the step ${kind} (${why}), so never ahead of runs that had it`, isSpared);
  });
  return [...spared, ...noteOn(series, lossNote, ({ faults }) => (faults?.injected.loss ?? 0) > 0)];
}

const lossNote =
  "the step loss tests correctness, and its tail latencies show timeouts; --set run.packetLoss models retransmissions instead";

const faultsIn = ({ faults }: RunResult): string[] =>
  Object.entries(faults?.injected ?? {}).flatMap(([type, count]) => (count > 0 ? [type] : []));

/** These faults affect only the links between replicas. A delay also affects the connections of clients. */
const sparingClients: readonly string[] = kindsThat(({ family }) => family === "link").filter(
  (kind) => kind !== "delay",
);

/** Returns the notes on runs in which the effect of a fault depends on the clients as well as on the protocol. */
export function routingNotes(series: readonly NamedRuns[]): string[] {
  return [
    ...noteOn(
      series,
      "clients still get all replicas' votes, because cuts and losses spare their connections",
      (run) => run.multicast === true && faultsIn(run).some((type) => sparingClients.includes(type)),
    ),
    ...noteOn(
      series,
      "clients of an external system avoid a silent member for ten timeouts, even if it recovers sooner",
      (run) => run.external && faultsIn(run).length > 0,
    ),
  ];
}

type Detection = NonNullable<RunResult["failureDetection"]>;

/** Detection does not matter once the failover is over. */
export const degradedNote = (series: readonly NamedRuns[]): string[] =>
  series.some(({ runs }) => runs.some(isDegraded))
    ? ["replicas down from the start, measured after their failover"]
    : [];

/** Only a crash closes connections at once. */
const hadCrash = (run: RunResult): boolean => Boolean(run.faults?.injected.crash);

const noticedCrash = (run: RunResult): boolean => {
  const replicas = run.failureDetection?.replicas ?? "none";
  return hadCrash(run) && replicas !== "none" && replicas.brokenConnection;
};

/** The election timeout of a protocol whose leader stayed has played no part. */
const neededTimeout = (run: RunResult): boolean => !noticedCrash(run) && (!hasLeader(run) || hadElection(run));

/** Returns the series that have such runs and declare how they detect a failure in them. */
const detecting = (series: readonly NamedRuns[], applies: (run: RunResult) => boolean) =>
  detectionsOf(series.map(({ name, runs }) => ({ name, runs: runs.filter(applies) }))).filter(({ all }) =>
    all.every(({ replicas }) => replicas && replicas !== "none"),
  );

const silencesOf = (all: readonly Detection[]): number[] =>
  all.flatMap(({ replicas }) => (replicas === null || replicas === "none" ? [] : replicas.silenceMs));

/** Returns one note if some series noticed a crash at once while others waited, which then decides who recovers first. */
export function closedConnectionNote(series: readonly NamedRuns[]): string[] {
  const noticing = detecting(series, noticedCrash);
  const waiting = detecting(series, (run) => hadCrash(run) && neededTimeout(run));
  if (noticing.length === 0 || waiting.length === 0) return [];
  const subject = (own: typeof waiting, verb: string): string =>
    `${new Intl.ListFormat("en-GB").format(own.map(({ name }) => name))} ${verb}${own.length > 1 ? "" : "s"}`;
  const silence = span(waiting.flatMap(({ all }) => silencesOf(all)));
  return [
    `after a crash, ${subject(noticing, "notice")} the closed connection at once, while ${subject(waiting, "wait")} for ${silence} of silence, which can decide who recovers first. The scenario leader-isolated closes no connection, so it compares them without this difference`,
  ];
}

/** Returns one note if some series wait for a shorter silence than others, which also decides who recovers first. */
export function unequalDetection(series: readonly NamedRuns[]): Said[] {
  const described = detecting(series, neededTimeout);
  if (new Set(described.map(({ all }) => Math.min(...silencesOf(all)))).size < 2) return [];
  const text = `the protocols react to a failure at different times: ${reactionsOf(described, false)}`;
  const others = detectionsOf(series).filter(({ name }) => !described.some((one) => one.name === name));
  return [{ text, more: (others.length > 0 ? `; ${reactionsOf(others)}` : "") + clientsAndOlder(series) }];
}

const detectionsOf = (series: readonly NamedRuns[]) =>
  series.flatMap(({ name, runs }) => {
    const all = runs.flatMap((run) => (isDegraded(run) ? [] : (run.failureDetection ?? [])));
    return all.length === 0 ? [] : [{ name, all }];
  });

const reactionsOf = (described: ReturnType<typeof detectionsOf>, withConnections = true): string =>
  [...Map.groupBy(described, ({ all }) => reactionOf(all, withConnections))]
    .map(([text, own]) => `${own.map(({ name }) => name).join(", ")} ${text}`)
    .join("; ");

/** Returns one note, or none if no run had faults. A sweep over timeouts gets their whole range. */
export function reactionNote(series: readonly NamedRuns[]): string[] {
  const described = detectionsOf(series);
  return described.length === 0 ? [] : [`failure detection: ${reactionsOf(described)}${clientsAndOlder(series)}`];
}

function clientsAndOlder(series: readonly NamedRuns[]): string {
  const clients = span(detectionsOf(series).flatMap(({ all }) => all.map(({ clientTimeoutMs }) => clientTimeoutMs)));
  const older = series.filter(({ runs }) => runs.every(lacksDetection)).map(({ name }) => name);
  return `; clients after ${clients}${older.length === 0 ? "" : `; not recorded for ${older.join(", ")}`}`;
}

/** Results of earlier versions have faults, but no detection times. */
const lacksDetection = ({ faults, failureDetection }: RunResult): boolean =>
  failureDetection === undefined && faults?.events.some(({ fault }) => isFailure(fault)) === true;

function reactionOf(all: readonly Detection[], withConnections: boolean): string {
  if (all.some(({ replicas }) => replicas === null)) return "not declared";
  const known = all.flatMap(({ replicas }) => (replicas === null || replicas === "none" ? [] : [replicas]));
  if (known.length === 0) return "not needed";
  const silence = `${span(silencesOf(all))} of silence`;
  return withConnections && known.some(({ brokenConnection }) => brokenConnection)
    ? `on a broken connection or after ${silence}`
    : `after ${silence}`;
}

function span(ms: readonly number[]): string {
  const [low, high] = [Math.min(...ms), Math.max(...ms)];
  const [per, unit] = low >= 1000 ? [1000, "s"] : [1, "ms"];
  const text = (value: number): number => Number((value / per).toPrecision(3));
  return low === high ? `${text(low)} ${unit}` : `${text(low)} to ${text(high)} ${unit}`;
}

/** The assumptions about failures say most of this. */
export function reactionNotes({ series, isSweep }: Subject): Found[] {
  const isDetail = isSweep || closedConnectionNote(series).length > 0;
  return unequalDetection(series).length > 0 ? [] : detailIf(isDetail, reactionNote(series));
}

/** Returns one note for each series that tolerates traitors or had some. */
export const traitorNotes = (series: readonly NamedRuns[]): string[] =>
  series.flatMap(({ name, runs: all }) => {
    const runs = all.filter(({ traitors }) => traitors !== undefined);
    if (runs.length === 0) return [];
    const tolerances = new Set(runs.toSorted((a, b) => a.replicas - b.replicas).map(toleranceOf));
    const sets = new Set(
      runs.map(({ traitors }) => traitors!.replicas.map((id) => `replica ${id}`).join(", ") || "none"),
    );
    const dropped = runs.reduce((sum, { traitors }) => sum + traitors!.droppedMessages, 0);
    const tolerance = `${name} tolerates ${[...tolerances].join(", ")}`;
    if (dropped === 0 && runs.every(({ traitors }) => traitors!.replicas.length === 0)) return [tolerance];
    const drops = `${dropped.toLocaleString("en-US")}${runs.length > 1 ? " in all runs" : ""}`;
    return [
      `${tolerance}; Byzantine, and so not checked: ${[...sets].join(" or ")}; invalid messages dropped: ${drops}`,
    ];
  });

const toleranceOf = ({ traitors, replicas, partitions }: RunResult): string =>
  `${traitors!.tolerated || "no"} Byzantine replica${traitors!.tolerated > 1 ? "s" : ""} ${partitions === undefined ? `among ${replicas}` : "in each group"}`;
