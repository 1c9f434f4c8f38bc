/**
 * The rules that warn when a run's numbers may mislead. Each reports what it observed and its own condition. The
 * effects of a scenario's faults are intended, so they cause a warning only if the usual figures hide them.
 */
import { neverSucceeded } from "../../check/operation-counts.ts";
import { cryptoKinds } from "../../cluster/measure/work.ts";
import type { RunOutcome } from "../../hosts/runtime/coordinator/outcome.ts";
import { answeredOfOffered, isBehind } from "./limit.ts";
import { maintenanceText } from "./maintenance.ts";
import { wholePercent } from "./percent.ts";
import type { RunResult, Warning } from "./result.ts";
import { starvation } from "./starved.ts";
import { traitorsText } from "./traitors.ts";
import { attemptsOf, dominantShare, dominates } from "./transactions.ts";
import { minBias, riseOf } from "./warm-up.ts";

/** Warnings appear in this order. A rule returns null if it has nothing to report. */
const rules = {
  silent: ({ completed }: Observed): string | null =>
    completed > 0 ? null : "no request got a reply during the measurement (rule: no replies)",
  traitors: ({ traitors }: Observed): string | null =>
    traitors?.tooMany === true
      ? `the protocol tolerates ${traitorsText(traitors.tolerated)} and the run had more, so a violation shows no bug, and a check that held may fail in the next run (rule: always reported)`
      : null,
  invalid: ({ traitors }: Observed): string | null =>
    traitors?.unexplainedDrop
      ? `${traitors.unexplainedDrop}; ${traitors.tooMany ? "traitors may have misled one of the two" : "one of the two is faulty"}, so the invariants are not decided (rule: one or more)`
      : null,
  reads: ({ readBy = "log", completed, latencyMs, external }: Observed): string | null =>
    readBy === "log" || external || completed === 0 || latencyMs.byOperation?.read.count !== 0
      ? null
      : `--read-by ${readBy} had no effect, because the workload made no reads; add --set reads=0.9 or --workload ycsb (rule: no reads)`,
  generator: ({ limit, simulated, external, exec }: Observed): string | null => {
    if (limit?.by !== "generator") return null;
    const remedy = simulated
      ? "--set cores=0 makes clients free"
      : exec
        ? "the same thread carries the nodes' messages, so use fewer clients, or a topology with distances"
        : external
          ? "run paxbench on a fast machine of its own, with --endpoints"
          : "compare CPU/op, or use --cluster with more load generators on cores of their own";
    return `the load generator limited this run, so the protocol was not saturated: ${limit.detail}; ${remedy} (rule: the run's limit is the generator)`;
  },
  behind: (run: Observed): string | null =>
    isBehind(run)
      ? `${wholePercent(run.throughputOpsPerSec / run.openLoop!.offeredOpsPerSec)} of the offered load got a reply in time: the cluster or the load generator was overloaded (rule: less than ${wholePercent(answeredOfOffered)}, beyond random variation)`
      : null,
  dropped: ({ openLoop }: Observed): string | null =>
    openLoop === null || openLoop.dropped === 0
      ? null
      : `${openLoop.dropped} of ${openLoop.arrived} requests were dropped, and the latencies do not include them (rule: one or more)`,
  starved: (run: Observed): string | null => (run.loadMoves === true ? null : starvation(run)),
  late: ({ openLoop, latencyMs: { response } }: Observed): string | null => {
    if (openLoop === null) return null;
    const { p99 } = openLoop.lateMs;
    const tenth = response.p99 / 10;
    return p99 <= Math.max(1, tenth)
      ? null
      : `1 % of the requests were sent at least ${ms(p99)} late, and their latency includes that delay (rule: more than 1 ms and a tenth of response p99)`;
  },
  timeouts: ({ faults, openLoop, latencyMs, transactions, requestTimeoutMs = Infinity }: Observed): string | null => {
    // A transaction takes several requests, and may wait between them.
    const { p99 } = transactions ? latencyMs.execute : (openLoop?.coordinatedMs ?? latencyMs.response);
    return faults !== null || p99 <= requestTimeoutMs
      ? null
      : `requests timed out without a fault and were sent again, which adds load and can make an overloaded cluster collapse; use fewer clients, or --set requestTimeout=${2 * Math.ceil(p99)} (rule: p99 is above requestTimeout, ${requestTimeoutMs} ms)`;
  },
  bandwidth: ({ requestShare = 0 }: Observed): string | null =>
    requestShare < 0.01
      ? null
      : `clients' requests needed ${wholePercent(requestShare)} of a link between two sites, but in a live run they do not queue with the replicas' messages, so the link may have carried more than its bandwidth; --transport sim has one queue (rule: 1 % or more)`,
  unsteady: ({ steady }: Observed): string | null =>
    steady === null || steady.found
      ? null
      : `noisy: throughput did not become steady within ${steady.limitMs / 1000} s of warm-up (rule: ${steady.rule})`,
  warmup: (run: Observed): string | null => {
    const rise = run.loadMoves === true ? null : riseOf(run);
    if (rise === null) return null;
    const { lowMs, level, steadyAfterMs } = rise;
    const seconds = Math.ceil((1.25 * (run.warmupMs + (steadyAfterMs ?? run.durationMs))) / 1000);
    const warmup = steadyAfterMs === null && run.steady === null ? "auto" : `${seconds}s`;
    const end = steadyAfterMs === null ? ", and it rose until the second half or later" : "";
    return `throughput was still rising when the measurement began: in the first ${lowMs / 1000} s it was ${wholePercent(level)} of its later level${end}; use --warmup ${warmup} (rule: a low start that costs more than ${wholePercent(minBias)} of the operations, and more than random variation)`;
  },
  dispersion: ({ timeline, faults, loadMoves, latencyMs }: Observed): string | null => {
    const counts = faults === null && loadMoves !== true ? parts(timeline.completed) : null;
    if (counts === null) return null;
    const mean = counts.reduce((sum, count) => sum + count, 0) / counts.length;
    const deviation = Math.sqrt(counts.reduce((sum, count) => sum + (count - mean) ** 2, 0) / (counts.length - 1));
    // With few replies, chance alone causes a deviation of √mean, if they are a Poisson process.
    if (mean === 0 || deviation <= dispersed * mean || deviation <= 3 * Math.sqrt(mean)) return null;
    // A burst of replies may fall into either of two intervals. It has up to twice the mean number of open requests.
    const intervalMs = Math.floor(timeline.completed.length / counts.length) * timeline.windowMs;
    if (deviation <= (2 * mean * latencyMs.response.mean) / intervalMs) return null;
    return `noisy: throughput varied by ${wholePercent(deviation / mean)} during the run (rule: its standard deviation over ${counts.length} intervals is above ${wholePercent(dispersed)} of the mean, twice the open requests, and 3 times that of random arrivals)`;
  },
  machine: ({ machine }: Observed): string | null => {
    if (machine === null || machine.usedCores === null) return null;
    const others = machine.usedCores - machine.ownCores;
    return others <= othersCores
      ? null
      : `noisy: other programs used ${others.toFixed(1)} of ${machine.cores} cores during the run (rule: more than ${othersCores})`;
  },
  stolen: ({ machine }: Observed): string | null =>
    machine?.stolenCores === undefined || machine.stolenCores <= stolenShare * machine.cores
      ? null
      : `noisy: the hypervisor gave ${wholePercent(machine.stolenCores / machine.cores)} of the CPU time to other machines (rule: more than ${wholePercent(stolenShare)})`,
  disk: ({ isUnsynced }: Observed): string | null =>
    isUnsynced === true
      ? "the journals were in memory (tmpfs), where a sync does nothing, so this run's durability is wal; put --out, or the cluster's data folder, on a disk (rule: always reported)"
      : null,
  exceptions: ({ exceptions }: Observed): string | null =>
    exceptions
      ? `${exceptions}; each made the replicas rebuild their state, which a CommandError avoids (rule: one or more)`
      : null,
  errors: ({ outside, faults }: Observed): string | null =>
    outside?.errors && faults === null ? `${outside.errors} (rule: one or more, without a scenario)` : null,
  remains: ({ outside }: Observed): string | null =>
    outside?.remains ? `${outside.remains} (rule: always reported)` : null,
  lagging: ({ lagging }: Observed): string | null =>
    lagging
      ? "a replica was still executing requests or catching up when the run ended, so convergence was not checked (rule: always reported)"
      : null,
  members: ({ changedTo = [], faults }: Observed): string | null =>
    changedTo.length === 0 || (faults?.changes?.length ?? 0) > 0
      ? null
      : `an operator changed the members during the run, to ${changedTo.map((members) => members.join(" ")).join(", then to ")}: use a scenario to measure what that costs (rule: always reported)`,
  maintenance: ({ faults }: Observed): string | null => {
    const [first, ...others] = (faults?.maintenance ?? []).filter(({ done }) => !done);
    if (first === undefined) return null;
    const more = others.length === 0 ? "" : `; steps that were not done: ${others.length + 1}`;
    return `the ${maintenanceText(first.type, first.replica)} was not done, because ${first.note}${more} (rule: always reported)`;
  },
  history: ({ undecided, readBy }: Observed): string | null =>
    undecided === null
      ? null
      : `whether the history is ${readBy === "local" ? "sequentially consistent" : "linearizable"} is not decided: ${undecided} (rule: always reported)`,
  operations: ({ operations = {}, undecided }: Observed): string | null => {
    const kinds = neverSucceeded(operations);
    return kinds === null || kinds === undecided
      ? null
      : `${kinds} in the history that was checked, so the verdict says nothing of one that does (rule: five or more attempts)`;
  },
  shortened: ({ budgetEffect, warmupMs, durationMs }: Observed): string | null =>
    budgetEffect === "shortened"
      ? `the history was filling up, so the run warmed up for ${inSeconds(warmupMs)} and measured ${inSeconds(durationMs)}; all operations were recorded (rule: always reported)`
      : null,
  slowed: ({ budgetEffect }: Observed): string | null =>
    budgetEffect === "slowed"
      ? "the clients were slowed to keep the history whole, so the figures do not show the protocol: measure without --history, or with a lower --rate (rule: always reported)"
      : null,
  leaderChanges: ({ leaderChanges, durationMs, faults, loadMoves, partitions }: Observed): string | null =>
    faults !== null ||
    loadMoves === true ||
    leaderChanges === null ||
    leaderChanges <= Math.max(1, durationMs / electionsIn) * elections * (partitions?.length ?? 1)
      ? null
      : `the leader changed ${leaderChanges} times without a fault: the election timeout is too short, or a timer is not reset (rule: more than ${elections}, and more than ${elections} in ${electionsIn / 1000} s${(partitions?.length ?? 1) > 1 ? ", for each partition" : ""})`,
  copies: ({ copies, durationMs }: Observed): string | null =>
    copies === undefined || copies.reducedMs === 0
      ? null
      : `the cluster kept fewer than ${copies.configured} copies of the data for ${inSeconds(copies.reducedMs)} of the measured ${inSeconds(durationMs)}, and only ${copies.fewest} at the lowest: fewer copies cost less and survive fewer failures (rule: always reported)`,
  batches: ({ paths, completed }: Observed): string | null => {
    const { requests = 0, commands = 0 } = paths?.interference ?? {};
    if (commands - requests < minBatched) return null;
    // With few conflicts, chance alone causes a difference of about the square root of their number.
    if (commands <= batched * requests || (commands - requests) * completed <= 3 * Math.sqrt(commands * completed))
      return null;
    return `conflicts come from batches: ${wholePercent(commands)} of requests were in a command that conflicted with another replica's, but only ${wholePercent(requests)} conflicted themselves; --set batch=1 turns batching off (rule: more than ${batched} times as many, and ${wholePercent(minBatched)} of all requests more)`;
  },
  uneven: ({ partitions = [], completed, faults, transactions }: Observed): string | null => {
    // Faults and moves change the shares on purpose.
    if (partitions.length < 2 || faults !== null) return null;
    // A transaction across groups counts for only one of them.
    if (transactions !== undefined && dominates("crossGroup", transactions)) return null;
    const busiest = partitions.reduce((a, b) => (b.completed > a.completed ? b : a));
    const even = completed / partitions.length;
    if (busiest.completed <= Math.max(maxShare * even, even + 4 * Math.sqrt(even))) return null;
    return `the load was uneven: partition ${busiest.partition} served ${wholePercent(busiest.completed / completed)} of the operations, ${(busiest.completed / even).toFixed(1)} times an even share; a hot key cannot be split, new keys may all fall into one range, and a closed loop favours near leaders (rule: more than ${maxShare} times, beyond random variation)`;
  },
  aborts: ({ transactions: counts }: Observed): string | null =>
    counts === undefined || !dominates("aborts", counts)
      ? null
      : `${wholePercent(counts.aborts / attemptsOf(counts))} of the attempts at transactions were aborted; throughput includes those whose condition failed, so compare write commits/s, or use more keys or fewer clients (rule: more than ${wholePercent(dominantShare)})`,
  expired: ({ transactions: counts, faults }: Observed): string | null =>
    counts === undefined || faults !== null || !dominates("expiredReads", counts)
      ? null
      : `${wholePercent(counts.expiredReads / attemptsOf(counts))} of the attempts at transactions were snapshot reads whose versions had been dropped, and latency includes their retries; raise --set versions (rule: more than ${wholePercent(dominantShare)})`,
  crypto: ({ costs, work }: Observed): string | null => {
    if (!costs || work?.replicas[0]?.done.sign === undefined) return null;
    const free = cryptoKinds.filter((kind) => costs.micros[kind] === undefined);
    return free.length === 0
      ? null
      : `the costs ${costs.name} have no ${free.join(", ")}, so that work was free; add them to the file, or run paxbench calibrate (rule: a Byzantine protocol, and a missing cost)`;
  },
  profiler: ({ profiled }: Observed): string | null =>
    profiled ? "measured under a profiler, which adds overhead (rule: --cpu-prof)" : null,
} satisfies Readonly<Record<string, (run: Observed) => string | null>>;

const dispersed = 0.2;
const batched = 1.5;
const maxShare = 1.25;
/** A smaller share of all requests changes no conclusion. */
const minBatched = 0.05;
const othersCores = 0.25;
const stolenShare = 0.05;
/** A machine that pauses for a moment causes one or two elections. */
const elections = 3;
/** In ms. */
const electionsIn = 10_000;

type Observed = Pick<
  RunResult,
  | "completed"
  | "sites"
  | "clientSites"
  | "replicas"
  | "paths"
  | "partitions"
  | "transactions"
  | "readBy"
  | "external"
  | "exec"
  | "limit"
  | "machine"
  | "steady"
  | "openLoop"
  | "throughputOpsPerSec"
  | "latencyMs"
  | "timeline"
  | "faults"
  | "leaderChanges"
  | "copies"
  | "operations"
  | "traitors"
  | "durationMs"
  | "warmupMs"
  | "simulated"
  | "costs"
  | "work"
> & {
  readonly accidents?: readonly Warning[];
  readonly profiled: boolean;
  readonly isUnsynced?: boolean;
  readonly requestTimeoutMs?: number;
  /** This is the largest share of a link's bandwidth that a live load's requests needed. */
  readonly requestShare?: number;
  /** True if the load moves from site to site, so that throughput varies and leaders may follow it. */
  readonly loadMoves?: boolean;
  readonly outside?: RunOutcome["outside"];
  readonly exceptions?: string | null;
  readonly undecided: string | null;
  readonly budgetEffect?: RunOutcome["budgetEffect"];
  readonly lagging: boolean;
  readonly changedTo?: readonly (readonly number[])[] | undefined;
};

/** An accident causes these too, and their advice would then be wrong. */
const symptoms: readonly string[] = [
  "generator",
  "behind",
  "late",
  "timeouts",
  "unsteady",
  "warmup",
  "dispersion",
  "machine",
  "leaderChanges",
];

export const warningsOf = ({ accidents = [], ...run }: Observed): Warning[] => [
  ...accidents,
  ...(Object.keys(rules) as (keyof typeof rules & Warning["rule"])[]).flatMap((rule) => {
    const detail = accidents.length > 0 && symptoms.includes(rule) ? null : rules[rule](run);
    return detail === null ? [] : [{ rule, detail }];
  }),
];

/** Returns the sums of ten equal parts of the windows, without the remainder, or null if there are too few. */
const parts = (windows: readonly number[]): number[] | null => {
  const length = Math.floor(windows.length / 10);
  if (length === 0) return null;
  return Array.from({ length: 10 }, (_, part) =>
    windows.slice(part * length, (part + 1) * length).reduce((sum, count) => sum + count, 0),
  );
};

const ms = (value: number): string => `${value.toPrecision(3)} ms`;
const inSeconds = (millis: number): string => `${Number((millis / 1000).toPrecision(3))} s`;
