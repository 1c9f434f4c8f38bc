/** Defines a plan and its runs as plain data, and the settings that follow from them. */
import { join } from "node:path";
import type { OpenLoopSettings } from "../../cluster/client/open-loop.ts";
import { millisecond, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import { parseSize } from "../../sdk/core/option.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import type { Durability } from "../../hosts/runtime/node/settings.ts";
import { isFailure, type Scenario } from "../../cluster/faults/scenario.ts";
import { Layout, type Partitioning } from "../../cluster/group/layout.ts";
import type { Spread } from "../../cluster/network/closed-forms.ts";
import { clientSites, type Topology } from "../../cluster/network/topology.ts";
import type { ClusterConfig } from "../../hosts/runtime/processes/config.ts";
import type { Preload } from "../../hosts/plugins/demand.ts";
import type { Enough } from "../../hosts/sim/request-limit.ts";
import type { SimulationSettings } from "../../hosts/sim/world.ts";
import { askOf, splitOf } from "./state/per-protocol.ts";
import type { CostFile } from "./draft/cost-file.ts";
import type { PluginUse, SystemUnderTest } from "./draft/system-under-test.ts";
import type { HarnessOptions } from "./state/harness-options.ts";
import type { RunFlags } from "./state/flags.ts";
import type { Threshold } from "../analysis/threshold.ts";
import { clientsOver, type LoadSettings } from "../../cluster/client/load-settings.ts";
import type { TransactionSettings } from "../../cluster/client/transactions/settings.ts";
import type { Workload } from "../../sdk/core/workload.ts";

export const transports = ["inproc", "tcp", "sim"] as const;
export type Transport = (typeof transports)[number];

/** An experiment, as plain data: each protocol runs `repeats` times under the same load. */
export interface Plan {
  readonly typed: RunFlags;
  readonly protocols: readonly SystemUnderTest[];
  readonly workload: PluginUse;
  /** This is absent if the store starts empty. */
  readonly preload?: Preload;
  readonly transport: Transport;
  /** This is null if links have no added delay. */
  readonly topology: Topology | null;
  /** The site of each replica, followed by the sites that have only clients. */
  readonly sites: readonly string[];
  readonly replicas: number;
  /** The number of additional replicas that stand by. */
  readonly spares: number;
  readonly initialLeader: ReplicaId;
  /** This is absent without partitions. With them, `replicas` and `spares` are those of each partition. */
  readonly partitioning?: Partitioning;
  /** This is absent in a run without transactions. */
  readonly transactions?: PlannedTransactions;
  /** The clients of each share of the load. With `totalClients`, this is the most that a share has. */
  readonly clientsPerSite: number;
  /** This is absent without `--total-clients`. */
  readonly totalClients?: number;
  /** This is null for a closed loop. */
  readonly openLoop: (OpenLoopSettings & { readonly autoOutstanding?: true }) | null;
  /** With `untilSteady`, this is the longest that the warm-up may take. */
  readonly warmup: Micros;
  readonly untilSteady: LoadSettings["untilSteady"];
  readonly duration: Micros;
  /** The numbers of requests that end the phases of a simulation early. This is absent if the times are binding. */
  readonly enough?: SimulationSettings["enough"];
  /** With this, `duration` is only an upper bound. Use `whileInDoubt` to set it. */
  readonly doubt?: Doubt;
  /** The seed of the first repeat. Each further repeat adds 1. */
  readonly seed: number;
  readonly repeats: number;
  readonly scenario: Scenario | null;
  /** `fuzz` sets this for the nodes of `exec:`; see `ExecSetup.healedAfter`. */
  readonly healedAfter?: Micros;
  /** The CPU costs in a simulation, or null if work takes no time. */
  readonly costs: CostFile | null;
  /** The speed of each replica's core, as a share of the real one. This is absent without `--replica-cpu`. */
  readonly replicaCpu?: number;
  readonly durability: Durability;
  readonly readBy: ReadKind;
  /** If this is true, everything that clients see is recorded and checked. */
  readonly history: boolean;
  /** The folder for CPU profiles, or null for none. */
  readonly profiles: string | null;
  /**
   * True to give each node of a run in threads its own thread, however few the cores, so that its CPU time can be
   * measured.
   */
  readonly apart: boolean;
  readonly harness: HarnessOptions;
  readonly thresholds: readonly Threshold[];
  /** A cluster that is already running, or null if each run starts its own. */
  readonly cluster: RunningCluster | null;
}

/** Says what a simulation must know before it ends. */
export interface Doubt {
  /** A run goes on beyond this length only while it is in doubt. */
  readonly usual: Micros;
  /** These requests end the usual length early, as `Plan.enough` would. */
  readonly enough?: Enough;
  /** The name of one of the `decidingMetrics`. */
  readonly measure: string;
  /** Further metrics that must be known as well. */
  readonly others?: readonly string[];
  /** The bounds that the run must decide, if their error is estimated. By default, they are the plan's. */
  readonly thresholds?: readonly Threshold[];
  /** The sites whose clients count for a metric over sites. By default, all do. */
  readonly sites?: readonly string[];
  /** Each of those sites needs the `fewest` replies. With the `most` at each, only a threshold keeps the run in doubt. */
  readonly replies?: readonly [fewest: number, most: number];
  /** The caller joins the requests of this many runs, so the error that counts is that of as many runs like this one. */
  readonly seeds?: number;
}

export interface PlannedTransactions extends TransactionSettings {
  /** See `Workload.model`. The run then records and checks its whole history. */
  readonly model?: Workload["model"];
}

export interface RunningCluster {
  readonly file: string;
  readonly discovery?: string;
  readonly config: ClusterConfig;
}

/** One run of a plan. */
export interface PlannedRun {
  readonly protocol: SystemUnderTest;
  readonly repeat: number;
  /** See `SweepPlan.generators`. */
  readonly generators?: number;
  readonly seed: number;
  /** The run warms up for this much longer than the plan says. By default, that is the `faultDelayOf` its repeat. */
  readonly extraWarmup?: Micros;
}

/** Returns the runs in order. The protocols alternate, so that drift in the machine's speed affects all alike. */
export const runsOf = ({ protocols, repeats, seed }: Plan): PlannedRun[] =>
  Array.from({ length: repeats }, (_, repeat) =>
    protocols.map((protocol) => ({ protocol, repeat, seed: seed + repeat })),
  ).flat();

/** The multiples of this number, modulo 1, are spread evenly for any number of repeats. */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

/**
 * Timers start with the cluster, so a fault would meet them in the same phase whatever the seed. Each repeat therefore
 * warms up longer by another part of the default election timeout, which leaves the scenario's times as they are.
 * Without a warm-up, a scenario may aim at the cluster's start.
 */
export const faultDelayOf = ({ scenario, warmup, harness }: Plan, repeat: number): Micros =>
  warmup > 0 && scenario?.steps.some(({ fault }) => isFailure(fault))
    ? Math.floor(((repeat * goldenRatio) % 1) * 1000 * harness.timeoutScale) * millisecond
    : 0;

/**
 * Returns what a nonzero warm-up lacks to cover the failover after a crash at its start. That takes up to three of the
 * protocol's timeouts, because votes can split. An automatic warm-up could take the outage for a steady state.
 */
const failoverDelayOf = (
  { scenario, warmup, untilSteady, harness }: Plan,
  { failureDetection }: SystemUnderTest,
): Micros => {
  if (warmup === 0 || !scenario?.steps.some(({ inWarmup, fault }) => inWarmup && fault.type === "crash")) return 0;
  const silence = failureDetection === "none" ? 0 : (failureDetection?.silenceMs[1] ?? 2000 * harness.timeoutScale);
  return Math.max(0, Math.ceil(3 * silence) * millisecond - (untilSteady ? 0 : warmup));
};

export const extraWarmupOf = (plan: Plan, run: PlannedRun): Micros =>
  (run.extraWarmup ?? faultDelayOf(plan, run.repeat)) + failoverDelayOf(plan, run.protocol);

export const readByOfRun = ({ readBy }: Plan, { protocol }: PlannedRun): ReadKind => protocol.readBy ?? readBy;

/** Says how much of its clients' history a run records and checks. */
export const historyOf = ({ history, transactions, cluster, typed }: Plan): boolean | "sample" => {
  if ((cluster?.config.loads.length ?? 1) > 1) return false;
  return history || transactions?.model !== undefined || typed.machine !== undefined || "sample";
};

/**
 * A wrong write shows only in a later read, so every history of a key-value store ends with the final sample. Workloads
 * with a model and state machines read what they write, and their checkers know no other operations.
 */
export const endsWithSample = (plan: Plan): boolean =>
  historyOf(plan) !== false && plan.transactions?.model === undefined && plan.typed.machine === undefined;

/** Returns the URL of the plan's state machine, unless that is the key-value store. */
export const machineOf = ({ typed, workload }: Plan): string | undefined =>
  typed.machine === undefined ? undefined : workload.url;

export const layoutOf = (plan: Plan): Layout => new Layout({ ...plan, replicas: plan.replicas + plan.spares });

type Loaded = Pick<Plan, "topology" | "replicas" | "clientsPerSite" | "totalClients">;

/** Returns the number of clients, and the site of each share that has any. */
export const clientsOf = (plan: Loaded): ReturnType<typeof clientsOver> =>
  clientsOver(plan.topology ? clientSites(plan.topology, plan.replicas) : [...Array(plan.replicas).keys()], plan);

/** Returns the name of the flag that has given the number of clients. */
export const clientKeyOf = ({ totalClients }: Pick<Plan, "totalClients">): "clients" | "total-clients" =>
  totalClients === undefined ? "clients" : "total-clients";

/** The plan must have a topology. */
export const spreadOf = (
  { topology, replicas, initialLeader: leader, harness }: Plan,
  use: SystemUnderTest,
): Spread => ({
  topology: topology!,
  replicas,
  leader,
  ask: askOf(harness, use),
});

/** Returns the path prefix of a run's CPU profiles, or null if none are taken. */
export const profilePrefix = ({ profiles, repeats }: Plan, { protocol, repeat }: PlannedRun): string | null =>
  profiles === null
    ? null
    : join(profiles, `${protocol.name}${repeats === 1 ? "" : `-${repeat}`}`.replaceAll(/[^\w.-]/g, "_"));

/** Returns the settings that every host takes. */
export const loadSettingsOf = (plan: Plan, run: PlannedRun): LoadSettings => ({
  protocolOptions: run.protocol.options,
  workloadOptions: plan.workload.options,
  replicas: plan.replicas + plan.spares,
  spares: plan.spares,
  initialLeader: plan.initialLeader,
  partitioning: plan.partitioning,
  transactions: plan.transactions,
  clientsPerSite: plan.clientsPerSite,
  totalClients: plan.totalClients,
  ask: askOf(plan.harness, run.protocol),
  readBy: readByOfRun(plan, run),
  openLoop: plan.openLoop,
  seed: run.seed,
  packetLoss: plan.harness.packetLoss,
  // The clock of a writer may be ahead of a reader's by twice their uncertainty.
  pauseAfterPreparation: plan.transactions?.staleness ? plan.transactions.staleness + 2 * plan.transactions.epsilon : 0,
  warmup: plan.warmup + extraWarmupOf(plan, run),
  untilSteady: plan.untilSteady,
  afterSteady: plan.untilSteady ? extraWarmupOf(plan, run) : 0,
  duration: plan.duration,
  requestTimeout: plan.harness.requestTimeout * millisecond,
  think: plan.harness.think * millisecond,
  shift: plan.harness.shift * millisecond,
  batch: plan.harness.batch,
  split: splitOf(plan.harness, run.protocol),
});

/** Returns whether the plan takes this value of a flag or an option as a name, so that `01` is not `1`. */
export const takesAsName = ({ topology, protocols, workload }: Plan, key: string, text: string): boolean => {
  if (key === "leader" || key === "sites") return topology?.sites.includes(text) === true;
  return [...protocols, workload].some(({ options }) => options[key.split(".").at(-1)!] === text);
};

/** Returns the number of bytes if the plan takes this value of an option as one. An option that counts in MiB does not. */
export const bytesTaken = ({ protocols, workload }: Plan, key: string, text: string): number | undefined => {
  const bytes = parseSize(text);
  if (bytes === undefined || bytes === 0) return undefined;
  const name = key.split(".").at(-1)!;
  // A workload may store a property under another name.
  const values = workload.properties?.includes(key)
    ? Object.values(workload.options)
    : [...protocols, workload].map(({ options }) => options[name]);
  return values.includes(bytes) ? bytes : undefined;
};
