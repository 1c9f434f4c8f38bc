/** Says how soon each protocol reacts to a failure, because that decides most of what a run with faults measures. */
import { isFailure } from "../../cluster/faults/scenario.ts";
import type { NamedRuns, Said } from "./caveats.ts";
import { isDegraded } from "./degraded.ts";
import { hadElection } from "./elections.ts";
import { hasLeader } from "../result/leaders.ts";
import type { RunResult } from "../result/result.ts";

type Detection = NonNullable<RunResult["failureDetection"]>;

/** Returns the shortest and the longest silence after which the replicas act, in ms, or nothing if that is not known. */
export function detectionTimesOf({ failureDetection }: RunResult): readonly number[] {
  const replicas = failureDetection?.replicas ?? "none";
  return replicas === "none" ? [] : replicas.silenceMs;
}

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
  return [{ text, more: clientsIn(described) }];
}

const clientsIn = (described: ReturnType<typeof detectionsOf>): string =>
  `; clients after ${span(described.flatMap(({ all }) => all.map(({ clientTimeoutMs }) => clientTimeoutMs)))}`;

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
  if (described.length === 0) return [];
  const older = series.filter(({ runs }) => runs.every(lacksDetection)).map(({ name }) => name);
  const unknown = older.length === 0 ? "" : `; not recorded for ${older.join(", ")}`;
  return [`failure detection: ${reactionsOf(described)}${clientsIn(described)}${unknown}`];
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
