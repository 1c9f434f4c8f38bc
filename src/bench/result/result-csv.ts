/** Flattens results into `runs.csv`. */
import { readKinds } from "../../sdk/core/read-kind.ts";
import { latencyKinds, openLoopKinds, operationKinds, type LatencySummary } from "../../cluster/measure/latency.ts";
import { csvText } from "./csv.ts";
import { partitionCount } from "./partitions.ts";
import { readByIn, type Latencies, type RunResult } from "./result.ts";

const latencyColumns = ["count", "mean", "min", "p50", "p90", "p95", "p99", "p999", "max"] as const;

/** The columns in order. A run has one row for the site "all", and one for each of its sites. Latencies are in ms. */
const columns: readonly string[] = [
  "protocol",
  "external",
  "transport",
  "simulated",
  "costs",
  "topology",
  "replicas",
  "leader",
  "workload",
  "conflict",
  "conflictMeasured",
  "clientsPerSite",
  "seed",
  "repeat",
  "durationMs",
  "site",
  "completed",
  "failed",
  "unknown",
  "throughputOpsPerSec",
  ...latencyKinds.flatMap((kind) => latencyColumns.map((column) => `${kind}.${column}`)),
  "fast",
  "slow",
  "fastRate",
  "messages",
  "bytes",
  "messagesPerCommand",
  "leaderChanges",
  "longestStallMs",
  "rateOpsPerSec",
  "arrivals",
  "outstanding",
  "offeredOpsPerSec",
  "dropped",
  ...openLoopKinds.flatMap((kind) => latencyColumns.map((column) => `${kind}.${column}`)),
  "linearizable",
  "ledger",
  "converged",
  "exactlyOnce",
  "durable",
  "agreement",
  "leaders",
  "invariants",
  "paxbench",
  "git",
  "source",
  "fastRateOfRequests",
  "requestsP50",
  "readBy",
  "durability",
  "reads",
  ...operationKinds.flatMap((kind) => ["opsPerSec", ...latencyColumns].map((column) => `${kind}.${column}`)),
];

/** These follow the columns of a sweep, so that every released column keeps its position. */
const laterColumns: readonly string[] = [
  "liveness",
  "toleratedFailures",
  "limit",
  "limitDetail",
  "nonDefault",
  ...["log", "index", "lease", "quorum", "local"].map((kind) => `readPaths.${kind}`),
  "warnings",
  "lastLeader",
  "replicaSites",
  "partitions",
  "spread",
  "managerReplicas",
  "busiestPartitionShare",
  "readPaths.snapshot",
  "serializable",
  ...[
    "commits",
    "crossGroup",
    "aborts",
    "retries",
    "lockWaits",
    "expiredReads",
    "audits",
    "commitsPerSec",
    "writeCommits",
    "writeCommitsPerSec",
  ].map((key) => `transactions.${key}`),
];

/** Returns the text of `runs.csv`. Each key in `varied` gets a column `vary.<key>`. */
export const csvOf = (runs: readonly RunResult[], varied: readonly string[]): string =>
  csvText([...columns, ...varied.map(variedColumn), ...laterColumns], runs.flatMap(rowsOf));

const variedColumn = (key: string): string => `vary.${key}`;

type Row = Readonly<Record<string, string | number | null>>;

const rowsOf = (run: RunResult): Row[] => {
  const common = {
    protocol: run.protocol,
    external: String(run.external),
    transport: run.transport,
    simulated: String(run.simulated),
    costs: run.costs?.name ?? null,
    topology: run.topology,
    replicas: run.replicas,
    replicaSites: run.replicaSites?.join("+") ?? null,
    partitions: partitionCount(run),
    spread: run.partitioning ? String(run.partitioning.spread) : null,
    managerReplicas: partitionCount(run) > 1 ? run.partitioning!.managerReplicas : null,
    leader: run.leader,
    lastLeader: run.leaders?.at(-1)?.site ?? null,
    workload: run.workload.name,
    conflict: run.conflictRate?.nominal ?? null,
    conflictMeasured: run.conflictRate?.measured ?? null,
    clientsPerSite: run.clientsPerSite,
    readBy: readByIn(run),
    durability: run.environment.durability,
    seed: run.seed,
    repeat: run.repeat,
    durationMs: run.durationMs,
    paxbench: run.environment.paxbench,
    git: run.environment.git,
    source: run.source ?? null,
    // The rows of sites repeat the caveats, because a filter may keep only those rows.
    toleratedFailures: run.toleratedFailures ?? null,
    limit: run.limit?.by ?? null,
    limitDetail: run.limit?.detail ?? null,
    nonDefault: Object.entries(run.nonDefault ?? {})
      .map(([name, value]) => `${name}=${value}`)
      .join(" "),
    warnings: run.warnings.map(({ rule }) => rule).join(" "),
    ...Object.fromEntries(Object.entries(run.varied ?? {}).map(([key, value]) => [variedColumn(key), value])),
  };
  const all: Row = {
    ...common,
    site: "all",
    completed: run.completed,
    failed: run.failed,
    unknown: run.unknown,
    throughputOpsPerSec: run.throughputOpsPerSec,
    ...allLatencies(run.latencyMs),
    "read.opsPerSec": run.throughputByOperation?.read ?? null,
    "write.opsPerSec": run.throughputByOperation?.write ?? null,
    fast: run.paths?.fast ?? null,
    slow: run.paths?.slow ?? null,
    fastRate: run.paths?.fastRate ?? null,
    fastRateOfRequests: run.paths?.fastRateOfRequests ?? null,
    requestsP50: run.paths?.requestsP50 ?? null,
    messages: run.messages?.count ?? null,
    bytes: run.messages?.bytes ?? null,
    // Despite its released name this is per operation.
    messagesPerCommand: run.messages?.perCommand ?? null,
    leaderChanges: run.leaderChanges,
    longestStallMs: run.longestStallMs,
    busiestPartitionShare: busiestShare(run),
    ...openLoop(run.openLoop),
    ...readPaths(run),
    ...Object.fromEntries(Object.entries(run.transactions ?? {}).map(([key, value]) => [`transactions.${key}`, value])),
    ...Object.fromEntries(Object.entries(run.checks).map(([check, verdict]) => [check, String(verdict)])),
  };
  const sites = run.sites.map((site): Row => ({
    ...common,
    site: site.site,
    completed: site.latencyMs.response.count,
    throughputOpsPerSec: site.throughputOpsPerSec,
    ...allLatencies(site.latencyMs),
  }));
  return [all, ...sites];
};

const busiestShare = ({ partitions, completed }: RunResult): number | null =>
  partitions && completed > 0 ? Math.max(...partitions.map((each) => each.completed)) / completed : null;

const readPaths = ({ readPaths: paths }: RunResult): Row =>
  paths === undefined ? {} : Object.fromEntries(readKinds.map((kind) => [`readPaths.${kind}`, paths[kind] ?? 0]));

const openLoop = (values: RunResult["openLoop"]): Row => {
  if (values === null) return {};
  const {
    lateMs: late,
    coordinatedMs: coordinated,
    rateOpsPerSec,
    arrivals,
    outstanding,
    offeredOpsPerSec,
    dropped,
  } = values;
  return { rateOpsPerSec, arrivals, outstanding, offeredOpsPerSec, dropped, ...latencies({ late, coordinated }) };
};

const allLatencies = ({ byOperation, ...kinds }: Latencies): Row => latencies({ ...kinds, ...byOperation });

const latencies = (values: Readonly<Record<string, LatencySummary>>): Row =>
  Object.fromEntries(
    Object.entries(values).flatMap(([kind, summary]) =>
      latencyColumns.map((column) => [`${kind}.${column}`, summary[column]]),
    ),
  );
