/** Flattens results into `runs.csv`. */
import { readKinds } from "../../sdk/core/read-kind.ts";
import { latencyKinds, openLoopKinds, operationKinds, type LatencySummary } from "../../cluster/measure/latency.ts";
import { csvText } from "./csv.ts";
import { partitionCount } from "./partitions.ts";
import { measuredConflictOf, metricNamed, statisticOf, unansweredAt } from "./metric.ts";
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
  "scenario",
  "longestWaitMs",
  "replicaCpu",
];

/** Returns the text of `runs.csv`. Each key in `varied` gets a column `vary.<key>`. */
export const csvOf = (runs: readonly RunResult[], varied: readonly string[]): string =>
  csvText([...columns, ...varied.map(variedColumn), ...laterColumns], runs.flatMap(rowsOf));

const variedColumn = (key: string): string => `vary.${key}`;

type Row = Readonly<Record<string, string | number | null | undefined>>;

const rowsOf = (run: RunResult): Row[] => {
  const common = {
    protocol: run.protocol,
    external: String(run.external),
    transport: run.transport,
    simulated: String(run.simulated),
    costs: run.costs?.name,
    replicaCpu: run.replicaCpu,
    topology: run.topology,
    replicas: run.replicas,
    replicaSites: run.replicaSites?.join("+"),
    partitions: partitionCount(run),
    spread: run.partitioning ? String(run.partitioning.spread) : null,
    managerReplicas: partitionCount(run) > 1 ? run.partitioning!.managerReplicas : null,
    leader: run.leader,
    lastLeader: run.leaders?.at(-1)?.site,
    workload: run.workload.name,
    conflict: run.conflictRate?.nominal,
    conflictMeasured: measuredConflictOf(run),
    clientsPerSite: run.clientsPerSite,
    readBy: readByIn(run),
    durability: run.environment.durability,
    scenario: run.scenario,
    seed: run.seed,
    repeat: run.repeat,
    durationMs: run.durationMs,
    paxbench: run.environment.paxbench,
    git: run.environment.git,
    source: run.source,
    // The rows of sites repeat the caveats, because a filter may keep only those rows.
    toleratedFailures: run.toleratedFailures,
    limit: run.limit?.by,
    limitDetail: run.limit?.detail,
    nonDefault: Object.entries(run.nonDefault ?? {})
      .map(([name, value]) => `${name}=${value}`)
      .join(" "),
    warnings: run.warnings.map(({ rule }) => rule).join(" "),
    ...Object.fromEntries(Object.entries(run.varied ?? {}).map(([key, value]) => [variedColumn(key), value])),
  };
  const { interference: _, ...paths } = run.paths ?? {};
  const all: Row = {
    ...common,
    site: "all",
    completed: run.completed,
    failed: run.failed,
    unknown: run.unknown,
    throughputOpsPerSec: run.throughputOpsPerSec,
    ...allLatencies(run.latencyMs, run),
    "read.opsPerSec": run.throughputByOperation?.read,
    "write.opsPerSec": run.throughputByOperation?.write,
    ...paths,
    messages: run.messages?.count,
    bytes: run.messages?.bytes,
    // Despite its released name this is per operation.
    messagesPerCommand: metricNamed("messages").of(run),
    leaderChanges: run.leaderChanges,
    longestStallMs: run.longestStallMs,
    longestWaitMs: run.longestWaitMs,
    busiestPartitionShare: busiestShare(run),
    ...openLoop(run),
    ...readPaths(run),
    ...Object.fromEntries(Object.entries(run.transactions ?? {}).map(([key, value]) => [`transactions.${key}`, value])),
    ...Object.fromEntries(Object.entries(run.checks).map(([check, verdict]) => [check, String(verdict)])),
  };
  const sites = run.sites.map((site, index): Row => ({
    ...common,
    site: site.site,
    // A site's latencies include replies after the window, whereas its throughput does not.
    completed: run.completed && Math.round((run.completed * site.throughputOpsPerSec) / run.throughputOpsPerSec),
    throughputOpsPerSec: site.throughputOpsPerSec,
    ...allLatencies(site.latencyMs, run, index),
  }));
  return [all, ...sites];
};

const busiestShare = ({ partitions, completed }: RunResult): number | null =>
  partitions && completed > 0 ? Math.max(...partitions.map((each) => each.completed)) / completed : null;

const readPaths = ({ readPaths: paths }: RunResult): Row =>
  paths === undefined ? {} : Object.fromEntries(readKinds.map((kind) => [`readPaths.${kind}`, paths[kind] ?? 0]));

const openLoop = ({ openLoop: values, failed, unknown }: RunResult): Row => {
  if (values === null) return {};
  const { lateMs: late, coordinatedMs: coordinated, autoOutstanding: _, ...others } = values;
  // These two describe the requests that were sent, so dropped ones do not count.
  return { ...others, ...latencies({ late }, 0), ...latencies({ coordinated }, failed + unknown) };
};

const allLatencies = ({ byOperation, ...kinds }: Latencies, run: RunResult, site?: number): Row =>
  latencies({ ...kinds, ...byOperation }, unansweredAt(run, site));

const latencies = (values: Readonly<Record<string, LatencySummary>>, unanswered: number): Row =>
  Object.fromEntries(
    Object.entries(values).flatMap(([kind, all]) =>
      latencyColumns.map((at) => [`${kind}.${at}`, at === "count" ? all.count : statisticOf(all, at, unanswered)]),
    ),
  );
