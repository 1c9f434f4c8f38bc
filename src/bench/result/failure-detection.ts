/** Says how soon each protocol reacts to a failure, because that decides most of what a run with faults measures. */
import { isFailure } from "../../cluster/faults/scenario.ts";
import type { NamedRuns } from "./caveats.ts";
import { isDegraded } from "./degraded.ts";
import { hadElection } from "./elections.ts";
import { hasLeader } from "./leaders.ts";
import type { RunResult } from "./result.ts";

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

/** Returns one note if some series can react to the faults sooner than others, which then decides who recovers first. */
export function unequalDetection(series: readonly NamedRuns[]): string[] {
  // Only a crash breaks connections at once.
  const hasCrash = series.some(({ runs }) => runs.some(({ faults }) => faults?.injected.crash));
  // The election timeout of a protocol whose leader stayed has played no part.
  const affected = series.map(({ name, runs }) => ({
    name,
    runs: runs.filter((run) => !hasLeader(run) || hadElection(run)),
  }));
  const described = detectionsOf(affected).filter(({ all }) =>
    all.every(({ replicas }) => replicas && replicas !== "none"),
  );
  const soonest = described.map(({ all }) =>
    Math.min(
      ...all.map(({ replicas }) =>
        typeof replicas !== "object" || (hasCrash && replicas!.brokenConnection) ? 0 : replicas!.silenceMs[0],
      ),
    ),
  );
  return new Set(soonest).size < 2
    ? []
    : [`the protocols react to a failure at different times: ${reactionsOf(described, hasCrash)}`];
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
  if (described.length === 0) return [];
  const clients = span(described.flatMap(({ all }) => all.map(({ clientTimeoutMs }) => clientTimeoutMs)));
  const older = series.filter(({ runs }) => runs.every(lacksDetection)).map(({ name }) => name);
  const unknown = older.length === 0 ? "" : `; not recorded for ${older.join(", ")}`;
  return [`failure detection: ${reactionsOf(described)}; clients after ${clients}${unknown}`];
}

/** Results of earlier versions have faults, but no detection times. */
const lacksDetection = ({ faults, failureDetection }: RunResult): boolean =>
  failureDetection === undefined && faults?.events.some(({ fault }) => isFailure(fault)) === true;

function reactionOf(all: readonly Detection[], withConnections: boolean): string {
  if (all.some(({ replicas }) => replicas === null)) return "not declared";
  const known = all.flatMap(({ replicas }) => (replicas === null || replicas === "none" ? [] : [replicas]));
  if (known.length === 0) return "not needed";
  const silence = `${span(known.flatMap(({ silenceMs }) => silenceMs))} of silence`;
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
