/**
 * Executes one run in real time: in threads, in local processes, on a running cluster or against an external system.
 * Modules that a run in threads does not need are imported lazily, to keep its start fast.
 */
import { mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { keyPrefixAt } from "../../cluster/client/prefixed.ts";
import { sampledFrom } from "../../check/recorded-history.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { millisecond, noReplicas } from "../../sdk/core/ids.ts";
import type { ExternalUse } from "../../hosts/external/find.ts";
import { maintenanceOf } from "../../cluster/faults/maintenance.ts";
import { quorumsOf, type Quorums } from "../../cluster/faults/quorums.ts";
import type { FaultPlan } from "../../cluster/faults/scenario.ts";
import { randomClientOffset } from "../../hosts/runtime/client-numbers.ts";
import { Interrupted } from "../../hosts/runtime/coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../../hosts/runtime/coordinator/outcome.ts";
import { loadProtocol } from "../../hosts/plugins/modules.ts";
import { freePorts } from "../../hosts/runtime/processes/ports.ts";
import { runInThreads } from "../../hosts/runtime/threads/run.ts";
import { programOf, type RunSettings, type Shared } from "../../hosts/runtime/node/settings.ts";
import type { Given } from "../plan/cluster-file.ts";
import type { CheckTask } from "./check-task.ts";
import type { CheckedHistory, Outcome } from "./outcome.ts";
import { traitorsOf } from "./traitors.ts";
import { checkRecorded } from "./verdicts.ts";
import {
  endsWithSample,
  historyOf,
  layoutOf,
  machineOf,
  profilePrefix,
  readByOfRun,
  type Plan,
  type PlannedRun,
} from "../plan/plan.ts";
import type { SubjectUse } from "../plan/subject.ts";
import { choosesBatch, schedulingNow, workAsBatch } from "../../hosts/runtime/tuning/scheduling.ts";

/** `done` is the finished fraction of the run, 0 … 1. */
export type RunProgress = (doing: string, done: number) => void;

export const runLive = async (
  plan: Plan,
  run: PlannedRun,
  scratch: string,
  progress: RunProgress,
  signal: AbortSignal,
  watch?: (quorums: Quorums) => RunHooks,
): Promise<Outcome> => {
  const { warmup, duration } = plan;
  const total = warmup + duration;
  const over = { start: -Infinity, prepare: -Infinity, "warm-up": 0, measure: warmup, drain: total };
  const speed = speedometer();
  let hasMeasured = false;
  const quorums = watch && (await faultModelOf(plan, run.protocol)).quorums;
  const watcher = quorums && watch(quorums);
  const hooks: RunHooks = {
    ...watcher,
    progress: (now) => {
      const { phase, elapsed, completed, prepared } = now;
      watcher?.progress?.(now);
      hasMeasured ||= !signal.aborted && (phase === "measure" || phase === "drain");
      const perSecond = speed(completed);
      progress(
        phase === "prepare" ? `loading, ${Math.floor(prepared * 100)} %` : phase + perSecond,
        Math.max(0, Math.min(1, (over[phase] + elapsed) / total)),
      );
    },
  };
  const settings = await settingsOf(plan, run);
  const { external } = run.protocol;
  const checked = async (outcome: RunOutcome): Promise<Outcome> => {
    // A run that was interrupted before its measurement has no result, unless it has found a violation.
    if (outcome.interrupted && !hasMeasured && outcome.violations.length === 0) throw new Interrupted();
    const { witnesses } = settings;
    const traitors = await traitorsOf(plan, run.protocol, outcome.treasonByGroup);
    if (outcome.history === null) return { ...outcome, witnesses, traitors, history: null };
    const sample = outcome.sample === "" ? null : { jsonLines: outcome.sample };
    const history = await checkRecorded(plan, { jsonLines: outcome.history }, sample, check);
    return { ...outcome, witnesses, traitors, history };
  };
  if (external?.command !== undefined) {
    const setup = { words: external.command, scratch: resolve(scratch), healedAfter: plan.healedAfter };
    const { runNodes } = await import("../../hosts/exec/run.ts");
    return inScratch(scratch, () => runNodes(settings, setup, hooks, signal, checked));
  }
  return checked(
    await (external !== null
      ? runExternalSystem(external, settings, scratch, hooks, signal)
      : plan.cluster !== null
        ? (await import("../../hosts/runtime/processes/run.ts")).runOnCluster(
            plan.cluster.config,
            settings,
            hooks,
            signal,
          )
        : plan.transport === "tcp"
          ? inProcesses(plan, run, settings, scratch, hooks, signal)
          : runInThreads(settings, hooks, signal)),
  );
};

/** Returns a function that formats the recent throughput, as in ", 18,922 ops/s". It updates about once per second. */
const speedometer = (): ((completed: number) => string) => {
  let last = { at: performance.now(), completed: 0 };
  let shown = "";
  return (completed) => {
    const now = performance.now();
    if (now - last.at < 1000) return shown;
    const perSecond = Math.round(((completed - last.completed) * 1000) / (now - last.at));
    last = { at: now, completed };
    return (shown = completed === 0 ? "" : `, ${perSecond.toLocaleString("en-US")} ops/s`);
  };
};

/**
 * Gives a run on a shared cluster its own client numbers and keys. Otherwise the requests of a second run would look
 * like retries. Both have a random part, because another user may start a run at the same moment or with a different clock.
 */
const sharedBy = (loads: number, ranges: number): Shared => {
  const drawn = randomClientOffset();
  return { firstClient: drawn - (drawn % (loads * ranges)), keyPrefix: keyPrefixAt(Date.now(), drawn) };
};

/** A whole history may take a minute to check, so it gets a thread. A sample takes less time than starting one. */
const check = async (task: CheckTask): Promise<CheckedHistory> => {
  if (sampledFrom(task.jsonLines) !== null) return (await import("./check-task.ts")).default(task);
  const { Piscina } = await import("piscina");
  const pool = new Piscina({ filename: fileURLToPath(new URL("./check-task.ts", import.meta.url)), maxThreads: 1 });
  try {
    return (await pool.run(task)) as CheckedHistory;
  } finally {
    await pool.destroy();
  }
};

const settingsOf = async (plan: Plan, run: PlannedRun): Promise<RunSettings> => ({
  protocol: run.protocol.url,
  orders: run.protocol.orders,
  registers: run.protocol.registers === true,
  ...(await programIn(plan, run.protocol)),
  protocolOptions: run.protocol.options,
  workload: plan.cluster === null ? plan.workload.url : plan.workload.spec,
  workloadOptions: plan.workload.options,
  machineUrl: machineOf(plan),
  replicas: plan.replicas + (plan.spares ?? 0),
  spares: plan.spares ?? 0,
  loads: plan.cluster?.config.loads.length ?? 1,
  initialLeader: plan.initialLeader,
  partitioning: plan.partitioning,
  manager: await managerOf(plan, run.protocol),
  transactions: plan.transactions,
  clientsPerSite: plan.clientsPerSite,
  ask: plan.harness.ask,
  readBy: readByOfRun(plan, run),
  openLoop: plan.openLoop,
  seed: run.seed,
  warmup: plan.warmup,
  untilSteady: plan.untilSteady,
  duration: plan.duration,
  requestTimeout: plan.harness.requestTimeout * millisecond,
  think: plan.harness.think * millisecond,
  shift: (plan.harness.shift ?? 0) * millisecond,
  batch: plan.harness.batch,
  topology: plan.topology,
  history: historyOf(plan),
  endsWithSample: endsWithSample(plan),
  budgetsHistory: plan.history,
  apart: plan.apart,
  tuning: plan.harness.tuning !== false,
  profile: profilePrefix(plan, run),
  shared: plan.cluster === null ? null : sharedBy(plan.cluster.config.loads.length, layoutOf(plan).ranges),
  faults: plan.scenario && { steps: plan.scenario.steps, ...(await faultModelOf(plan, run.protocol)) },
});

const managerOf = async (
  { partitioning, cluster }: Plan,
  { url, options }: SubjectUse,
): Promise<RunSettings["manager"]> =>
  partitioning && (cluster?.config.manager ?? programOf(url, await loadProtocol(url), options, partitioning.managers));

const programIn = async (
  { replicas, spares = 0 }: Plan,
  { url, external, options }: SubjectUse,
): Promise<Pick<RunSettings, "witnesses" | "multicast" | "byzantine">> => {
  if (external !== null) return { witnesses: noReplicas };
  const capabilities = capabilitiesOf(await loadProtocol(url));
  const { multicast, byzantine } = capabilities;
  return { witnesses: capabilities.witnesses(replicas + spares, options), multicast, byzantine };
};

const faultModelOf = async (
  { replicas, spares = 0, harness, partitioning }: Plan,
  { url, external, options }: SubjectUse,
): Promise<Omit<FaultPlan, "steps">> => {
  const timeout = harness.requestTimeout * millisecond;
  if (external?.command !== undefined) return { excludes: [] };
  if (external !== null) {
    const system = await (await import("../../hosts/external/load.ts")).loadExternal(url);
    const supported = system.moveLeader === undefined ? [] : (["transfer"] as const);
    return { maintenance: { supported, witnesses: noReplicas, timeout } };
  }
  const protocol = await loadProtocol(url);
  const ofGroup = (size: number) => ({
    quorums: quorumsOf(protocol, size, options),
    maintenance: maintenanceOf(protocol, size, options, timeout),
  });
  return {
    excludes: capabilitiesOf(protocol).excludes,
    ...ofGroup(replicas + spares),
    ...(partitioning && { manager: ofGroup(partitioning.managers) }),
  };
};

const inProcesses = async (
  plan: Plan,
  run: PlannedRun,
  settings: RunSettings,
  scratch: string,
  hooks: RunHooks,
  signal: AbortSignal,
): Promise<RunOutcome> => {
  const layout = layoutOf(plan);
  const addresses = (await freePorts(layout.nodes + settings.loads)).map((port) => ({ host: "127.0.0.1", port }));
  const { configOf, nodesInFile } = await import("../plan/cluster-config.ts");
  const { manager, ...nodes } = nodesInFile(layout, plan.partitioning, addresses);
  const cluster: Given = {
    // The name is unique, so leftover processes of a crashed run cannot join.
    name: `run-${process.pid}-${addresses[0]!.port}`,
    protocol: run.protocol.url,
    options: run.protocol.options,
    ...(settings.machineUrl !== undefined && { machine: settings.machineUrl }),
    ...nodes,
    ...(manager !== undefined && { manager: { ...manager, spares: 0 } }),
    spares: settings.spares ?? 0,
    loads: addresses.slice(layout.nodes),
    leader: plan.initialLeader,
    seed: run.seed,
    batch: plan.harness.batch,
    durability: plan.durability,
    data: "data",
    insecure: false,
    ...(settings.byzantine === true && { keys: "keys" }),
  };
  const gaining = settings.tuning !== false && choosesBatch(); // It watches the machine while the modules load.
  const { runInProcesses } = await import("../../hosts/runtime/processes/run.ts");
  return inScratch(scratch, async () => {
    if (cluster.keys !== undefined)
      (await import("../plan/key-files.ts")).writeFreshKeys(join(scratch, cluster.keys), settings);
    const [config, gains] = await Promise.all([configOf(cluster, join(scratch, "cluster")), gaining]);
    const endBatchWork = gains ? workAsBatch() : null;
    const outcome = await runInProcesses(config, settings, hooks, signal).finally(endBatchWork);
    return { ...outcome, scheduling: endBatchWork ? "batch" : schedulingNow() };
  });
};

const runExternalSystem = (
  use: ExternalUse,
  settings: RunSettings,
  scratch: string,
  hooks: RunHooks,
  signal: AbortSignal,
): Promise<RunOutcome> =>
  inScratch(scratch, async () => {
    const { runExternal } = await import("../../hosts/external/run.ts");
    const outcome = await runExternal(use, settings, scratch, hooks, signal);
    return use.file === null ? outcome : { ...outcome, scheduling: schedulingNow() };
  });

const inScratch = async <T>(scratch: string, work: () => Promise<T>): Promise<T> => {
  mkdirSync(scratch, { recursive: true });
  try {
    return await work();
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};
