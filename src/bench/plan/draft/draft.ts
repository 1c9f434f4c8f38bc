/**
 * Reads the flags of `run` as they stand, and the files and plug-ins that they name. It changes no flag, and lists the conflicts
 * between them, so that the steps of planning can decide on plain data.
 *
 * The file parsers are imported only if a file is given, which lets a run in threads get its first reply a tenth
 * sooner.
 */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { OpenLoopSettings } from "../../../cluster/client/open-loop.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { maxReplicas, millisecond, second, type Micros } from "../../../sdk/core/ids.ts";
import { inputLimits } from "../../../sdk/core/limits.ts";
import { allowedInsteadOf, parseDuration, parseOptions, share } from "../../../sdk/core/option.ts";
import { parseNumber, punctuationHint } from "../../../sdk/core/spelling.ts";
import { durabilities } from "../../../hosts/runtime/node/settings.ts";
import type { Scenario } from "../../../cluster/faults/scenario.ts";
import type { Partitioning } from "../../../cluster/group/layout.ts";
import { unnamedSites } from "../../../cluster/network/topology.ts";
import { compileLimit } from "../../../hosts/runtime/coordinator/limits.ts";
import { shapeOf } from "../../../hosts/runtime/processes/config.ts";
import { perProtocol, withPerProtocol } from "../state/per-protocol.ts";
import { settingsFor } from "../../../hosts/plugins/alias.ts";
import { endpointsOf, isOwnOption, isProtocol, type SystemUnderTest } from "./system-under-test.ts";
import { connectionConflict } from "../check/connections.ts";
import { timerConflict } from "../check/short-timers.ts";
import { generatorConflict } from "../check/generators.ts";
import { harnessOptions, type HarnessOptions } from "../state/harness-options.ts";
import { evenRttOf } from "./catalog.ts";
import { withEnoughRequests } from "./enough.ts";
import { fitted } from "./fit.ts";
import { duration, longestTime, oneOf, wholeNumber } from "../state/flag-values.ts";
import { faultConflict, refusalOf, type Refusal } from "../check/hosts.ts";
import { transports, type Plan, type RunningCluster, type Transport } from "../planned.ts";
import { fixedMembersConflict, refuseNoMembers, refuseUnorderedMoves } from "../check/member-steps.ts";
import { withPreload } from "../check/memory.ts";
import { ownReplicaConflict } from "../check/own-replica.ts";
import { unusedSettingsOf } from "../imply/option-needs.ts";
import { pairingConflict } from "../check/paired.ts";
import { nodeCountOf, replicaCpuOf, shareConflict, slowingConflict, timeoutScaleFor } from "./replica-cpu.ts";
import { costsNameOf } from "./simulated-machine.ts";
import { readConflict, readersOf, readKindOf } from "../check/read-by.ts";
import { concerning, lan, liveWarmup, topologyHints, UnknownOption, type RunFlags } from "../state/flags.ts";
import { parseThreshold } from "../../analysis/threshold.ts";
import { refuseUnfit, systemsOf } from "./systems.ts";
import { leaderOf } from "./leader.ts";
import { harnessName, harnessSettings, hasOption, noticeTaken } from "../state/precedence.ts";
import { withTimeoutScale } from "./timers.ts";
import { declared, loadProtocols, namedProtocols, protocolOf, withOptions } from "./protocols.ts";
import type { Placement } from "./topology.ts";
import { transactionsOf } from "./transactions.ts";
import { findWorkload, workloadOf, type LoadedWorkload } from "./workload.ts";
import { allowingFailover } from "./open-requests.ts";
import { parseSettings } from "../../../sdk/core/setting.ts";
import { UnfitProtocol, type Conflict } from "../check/conflicts.ts";
import { defaultReadConflict, diskConflict } from "../check/equal-conditions.ts";
import type { NeededSize } from "./scenario.ts";

/** In ops/s. */
export const maxRate = 10_000_000;

export interface Draft {
  readonly flags: RunFlags;
  /** This is absent if an input is invalid. It may run only if there are no conflicts. */
  readonly plan?: Plan;
  /** Without a plan, these include the invalid input. The first is the one to report. */
  readonly conflicts: readonly UsageError[];
  readonly neededSize?: NeededSize | undefined;
  /** This is true if the share of `--replica-cpu` is too large for this machine. */
  readonly exceedsCores?: boolean;
}

export interface DraftOptions {
  /** Replaces the placement that the flags describe. It stands for many, so the caller must check the timers for each. */
  readonly placement?: Placement;
  /** If this is set, the protocols are compared, so no default may favour one. It names the flags that are no defaults. */
  readonly compared?: ReadonlySet<string>;
  /** True if the kind of read labels the results, so that every protocol must have it. */
  readonly labelsReads?: boolean;
}

/** What the parts of `draftOf` have found so far. */
type Findings = { conflicts: Conflict[]; neededSize?: NeededSize | undefined; exceedsCores?: boolean };

/** Paths are relative to `cwd`. */
export const draftOf = async (flags: RunFlags, cwd: string, options: DraftOptions = {}): Promise<Draft> => {
  const found: Findings = { conflicts: [] };
  const conflicts = (): UsageError[] => found.conflicts.filter((each) => each !== undefined);
  try {
    const host = await chooseHost(flags, cwd, found);
    const placed = await placeReplicas(flags, host, options.placement);
    const inputs = await loadInputs(flags, placed, cwd);
    const configured = await resolveOptions(flags, inputs);
    found.conflicts.push(...strayOptionsOf(flags, configured));
    const load = resolveLoad(flags, configured);
    const length = await checkFaults(flags, configured);
    const assembled = await assemble(flags, configured, { ...load, duration: length }, cwd, options);
    const loaded = await concerning(inputs.ofWorkload, () => withPreload(assembled));
    await concerning(["workload", "protocol"], () => refuseUnfit(host.systems, loaded.workload));
    const plan = await concerning(["partitions", ...inputs.ofWorkload], () => withPartitions(loaded, inputs));
    await findConflicts(plan, found.conflicts, options);
    return { ...found, flags, plan: allowingFailover(withEnoughRequests(plan)), conflicts: conflicts() };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // Nothing is implied for a draft without a plan, so only a conflict with a protocol is certain to be one.
    const { certain = [], others = [] } = Object.groupBy(conflicts(), ({ keys }) =>
      keys.includes("protocol") ? "certain" : "others",
    );
    return { ...found, flags, conflicts: [...certain, error, ...others] };
  }
};

/** Returns a `draftOf` that reads the same flags only once, because most steps change nothing. */
export const draftsIn = (cwd: string, options?: DraftOptions): ((flags: RunFlags) => Promise<Draft>) => {
  const drafts = new Map<string, Promise<Draft>>();
  return (flags) => drafts.getOrInsertComputed(JSON.stringify(flags), () => draftOf(flags, cwd, options));
};

/** A running cluster has decided the flags that could be implied, and a pipe can be read only once. */
export const mayImplyFlags = ({ cluster, scenario, topology }: RunFlags): boolean =>
  cluster === undefined && ![scenario, topology].some(isPipe);

const isPipe = (path: string | undefined): boolean =>
  path !== undefined && existsSync(path) && !statSync(path).isFile() && !statSync(path).isDirectory();

/** Each of the first parts returns what it was given, and what it has found. */
type After<Step extends (...given: never[]) => unknown> = Awaited<ReturnType<Step>>;

const chooseHost = async (flags: RunFlags, cwd: string, found: Findings) => {
  if (flags.discovery !== undefined && flags.cluster === undefined)
    throw new UsageError("--discovery: allowed with --cluster");
  const cluster = flags.cluster === undefined ? null : await runningCluster(flags, resolve(cwd, flags.cluster));
  const named = namedProtocols(flags.protocol).filter(
    ({ spec, impliedBy }) => !(impliedBy && flags.leftOut?.includes(spec)),
  );
  const { systems, ours } = await systemsOf(flags, named, cwd);
  const cpu = flags["replica-cpu"];
  const transport = oneOf(
    "--transport",
    cluster !== null ? "tcp" : (flags.transport ?? (systems.length === 0 && cpu === undefined ? "inproc" : "tcp")),
    transports,
  );
  if (flags.explain === true && transport !== "sim") {
    const message = `--explain: only the simulator knows the cause of each step, and this run is live (${transport}); allowed with --transport sim`;
    found.conflicts.push(new UsageError(message).about("explain", "transport"));
  }
  const unslowable = cpu === undefined ? undefined : slowingConflict(cpu, transport, systems);
  found.conflicts.push(unslowable);
  return { cluster, systems, ours, transport, cpu: unslowable ? undefined : cpu, found };
};

const placeReplicas = async (flags: RunFlags, host: After<typeof chooseHost>, placement?: Placement) => {
  const { cluster, systems, transport, found } = host;
  const asked = flags.replicas === undefined ? null : wholeNumber("--replicas", flags.replicas, 1, maxReplicas);
  const spares =
    cluster?.config.spares ??
    (flags.spares === undefined ? 0 : wholeNumber("--spares", flags.spares, 0, maxReplicas - (asked ?? 3)));
  const given =
    (cluster && shapeOf(cluster.config).replicas - spares) ?? systems.map(endpointsOf).find(Boolean)?.length ?? asked;
  const durability = cluster?.config.durability ?? oneOf("--durability", flags.durability, durabilities);
  if (flags.costs !== undefined && transport !== "sim")
    found.conflicts.push(needsSimulator("costs", flags.costs, `${transport} runs use real CPU time`));
  if (transport === "inproc" && durability !== "none") {
    const message = `--durability ${durability}: replicas in threads keep no journal; allowed with --transport tcp or sim`;
    found.conflicts.push(new UsageError(message).about("durability", "transport"));
  }
  const { topology, replicas } =
    placement ?? (await concerning(["topology"], () => placementOf(flags, transport, given, spares)));
  const apart = topology?.clients?.find((site) => site >= replicas);
  if (apart !== undefined && transport !== "sim") {
    const key = flags.topology === undefined || flags.sites?.includes("@") ? "sites" : "topology";
    const reason = `${topology!.sites[apart]!} has clients but no member of the cluster, which only the simulator models`;
    found.conflicts.push(needsSimulator(key, flags[key]!, reason));
  }
  const sites = topology?.sites ?? cluster?.config.sites ?? unnamedSites(replicas + spares);
  return { ...host, durability, topology, replicas, spares, sites };
};

const needsSimulator = (flag: string, value: string, reason: string): UsageError =>
  new UsageError(`--${flag} ${value}: ${reason}; allowed with --transport sim`).about(flag, "transport");

const loadInputs = async (flags: RunFlags, placed: After<typeof placeReplicas>, cwd: string) => {
  const { cluster, systems, ours, transport, replicas, spares, sites, found } = placed;
  const replicaSites = sites.slice(0, replicas + spares);
  const settings = settingsOf(flags);
  const loaded = cluster === null ? await loadProtocols(ours, systems, cwd) : [];
  const load = await findLoad(flags, refusalOf({ transport, cluster, protocols: systems }, "machine"), cwd);
  const ofWorkload = [...parseSettings(flags.set).keys()].filter((name) => name === "file" || hasOption(load, name));
  const workload = await concerning(ofWorkload, () =>
    workloadOf(load, settingsFor(load.module.name, settings), cwd, found.conflicts),
  );
  const owners = [...loaded.map(({ name, module }) => ({ name, options: module.options })), ...systems];
  const ofHarness = harnessSettings(settings, owners, workload);
  noticeTaken(
    Object.keys(harnessOptions).filter((name) => settings.has(name)),
    [...owners, workload],
  );
  const scenario =
    flags.scenario === undefined
      ? null
      : await concerning(["scenario"], () => scenarioOf(flags, replicaSites, replicas, found));
  return { ...placed, settings, loaded, load, workload, ofWorkload, ofHarness, scenario };
};

const resolveOptions = async (flags: RunFlags, inputs: After<typeof loadInputs>) => {
  const { cluster, systems, transport, topology, replicas, spares, settings, loaded, ofHarness, scenario, cpu, found } =
    inputs;
  const set = parseOptions(harnessName, harnessOptions, ofHarness);
  const nodes = cpu === undefined ? 0 : await nodeCountOf(flags, replicas, spares);
  const replicaCpu = cpu === undefined ? undefined : replicaCpuOf(cpu, nodes, set.generators || 1);
  const excess = cpu === undefined ? undefined : shareConflict(cpu, replicaCpu!, nodes);
  found.conflicts.push(excess);
  found.exceedsCores = excess !== undefined;
  const cards = ofHarness.has("nicMbps") ? undefined : topology?.nicMbps;
  if (cards !== undefined && transport !== "sim")
    found.conflicts.push(
      needsSimulator("topology", flags.topology!, "has network cards, which only the simulator models"),
    );
  const timeoutScale = ofHarness.has("timeoutScale") ? set.timeoutScale : timeoutScaleFor(replicaCpu ?? 1, scenario);
  if (timeoutScale !== 1 && (cluster !== null || systems.length > 0))
    throw new UsageError(
      `--set timeoutScale=${timeoutScale}: ${cluster?.file ?? systems[0]!.name} has timeouts of its own; allowed for protocols that the run starts`,
    ).about("timeoutScale", "replica-cpu");
  const scaledBy = ofHarness.has("timeoutScale") ? "--set" : `--replica-cpu ${cpu}, which implies --set`;
  const own = [
    ...loaded.map((each) => withOptions(each, settings, replicas, timeoutScale, scaledBy, found.conflicts)),
    ...systems,
  ];
  const subjects = cluster === null ? own : [await declared(await protocolOf(cluster.config), replicas)];
  const protocols = subjects.map((use) => withPerProtocol(use, settings));
  const harness = {
    ...parseOptions(harnessName, harnessOptions, withTimeoutScale("clients", harnessOptions, ofHarness, timeoutScale)),
    timeoutScale,
    nicMbps: cards ?? set.nicMbps,
    ...(cluster !== null && { batch: cluster.config.batch }),
    ...(cluster?.config.split !== undefined && { split: cluster.config.split }),
  };
  return { ...inputs, replicaCpu, own, protocols, harness };
};

type Configured = After<typeof resolveOptions>;

/** Returns a conflict for each setting that matches no option, since the run would not be the one that the user meant. */
const strayOptionsOf = (flags: RunFlags, configured: Configured): UsageError[] => {
  const { cluster, settings, workload, ofHarness, own, protocols, harness } = configured;
  if (cluster !== null && ofHarness.has("batch"))
    throw new UsageError(
      `--set batch with --cluster: ${cluster.file} and its machines decide that; allowed without --cluster`,
    ).about("batch", "cluster");
  if (cluster !== null && (ofHarness.has("split") || protocols[0]!.split !== undefined))
    throw new UsageError(`--set split with --cluster: ${cluster.file} decides that; allowed without --cluster`).about(
      "split",
      "cluster",
    );
  const unclaimed = new Map([...settings].filter(([name]) => workload.properties?.includes(name) !== true));
  for (const use of protocols)
    for (const option of perProtocol) if (use[option] !== undefined) unclaimed.delete(`${use.name}.${option}`);
  const owners = [...own, { name: harnessName, options: harness }, workload];
  const taken = new Set(owners.flatMap(({ options }) => Object.keys(options)));
  const stray = [...unclaimed.keys()].filter(
    (name) => !taken.has(name) && !owners.some((owner) => isOwnOption(owner, name)),
  );
  return stray.map((name) => {
    if (name === "conflict" && flags.conflict !== undefined)
      return new UsageError(
        `--conflict ${flags.conflict}: ${workload.name} has no conflict rate; allowed with --workload conflict, or see paxbench list ${workload.spec}`,
      ).about("conflict", "workload");
    const meant = owners.find((owner) => name.startsWith(`${owner.name}.`));
    if (meant === undefined) return new UnknownOption(name, [...taken]);
    return new UsageError(
      `--set ${name}: ${meant.name} has no such option; allowed: ${Object.keys(meant.options).sort().join(", ") || "none"}`,
    ).about(name);
  });
};

const resolveLoad = (flags: RunFlags, configured: Configured) => {
  const { cluster, transport, topology, replicas, protocols, harness, found } = configured;
  const key = flags["total-clients"] === undefined ? "clients" : "total-clients";
  const count = wholeNumber(`--${key}`, flags[key]!, 1, inputLimits.clients);
  const shares = topology?.clients?.length ?? replicas;
  const clients =
    key === "clients" ? { clientsPerSite: count } : { clientsPerSite: Math.ceil(count / shares), totalClients: count };
  const openLoop = openLoopOf(flags.rate, harness, clients.totalClients ?? shares * count, key);
  const repeats = wholeNumber("--repeat", flags.repeat, 1, inputLimits.repeats);
  if (flags.paired === true)
    found.conflicts.push(pairingConflict({ typed: flags, transport, cluster, protocols, topology, repeats }));
  return { ...clients, openLoop, repeats };
};

/** Returns the duration, into which the scenario must fit. */
const checkFaults = async (flags: RunFlags, configured: Configured): Promise<Micros> => {
  const { cluster, transport, durability, replicas, spares, scenario, protocols, found } = configured;
  for (const subject of protocols) found.conflicts.push(await fixedMembersConflict(subject, scenario, spares));
  const length = duration("--duration", flags.duration, millisecond);
  if (scenario === null) return length;
  refuseNoMembers(scenario, replicas);
  refuseUnorderedMoves(protocols, scenario);
  if (startsTooLate(scenario, length)) {
    const first = Math.min(...scenario.steps.map(({ at }) => at)) / millisecond;
    const message = `--scenario ${scenario.name}: its first step comes at ${first}ms, after the end of the load; allowed with a longer --duration`;
    found.conflicts.push(new UsageError(message).about("scenario", "duration"));
  }
  found.conflicts.push(faultConflict({ transport, cluster, protocols, durability }, scenario));
  return length;
};

const assemble = async (
  flags: RunFlags,
  configured: Configured,
  load: Pick<Plan, "clientsPerSite" | "totalClients" | "openLoop" | "repeats" | "duration">,
  cwd: string,
  { labelsReads }: DraftOptions,
): Promise<Plan> => {
  const { cluster, transport, durability, topology, replicas, spares, sites } = configured;
  const { workload, scenario, replicaCpu, protocols, harness, found } = configured;
  const readers = await readersOf(flags["read-by"], protocols);
  const readBy = readKindOf(flags["read-by"]);
  for (const subject of labelsReads ? protocols : readers)
    found.conflicts.push(await readConflict(readBy, subject, replicas));
  const costs = costsNameOf(flags, harness);
  return {
    // Points that a sweep adds later are planned from these flags, and must not choose another share.
    typed: replicaCpu === undefined ? flags : { ...flags, "replica-cpu": String(replicaCpu) },
    ...(replicaCpu !== undefined && { replicaCpu }),
    protocols: await fitted(protocols, workload, flags["read-by"] === undefined ? null : readers),
    workload,
    transport,
    topology,
    sites,
    replicas,
    spares,
    initialLeader:
      cluster?.config.initialLeader ??
      leaderOf(
        // Partitions spread their leaders over the sites, so none of them is the best.
        flags.leader ?? (Number(flags.partitions ?? 1) === 1 ? "best" : sites[0]!),
        sites.slice(0, replicas),
        topology,
        harness.ask,
        load.totalClients,
      ),
    ...load,
    ...warmupOf(flags.warmup),
    seed: wholeNumber("--seed", flags.seed, 0, Number.MAX_SAFE_INTEGER),
    scenario,
    costs:
      costs === null
        ? null
        : {
            ...(await import("./load-costs.ts")).loadCosts(costs, protocols),
            ...(flags.costs === undefined && { implied: true }),
          },
    durability,
    readBy,
    history: flags.history ?? false,
    profiles: profilesOf(flags, protocols, cwd),
    apart: flags.cpuProf !== undefined,
    harness,
    thresholds: (flags.threshold ?? []).map(parseThreshold),
    cluster,
  };
};

const withPartitions = async (plan: Plan, { ofHarness, load, found }: After<typeof loadInputs>): Promise<Plan> => {
  const { typed: flags, cluster } = plan;
  const mayHavePartitions =
    flags.partitions ?? flags["manager-replicas"] ?? cluster?.config.partitioning ?? flags.spread;
  const ranges = mayHavePartitions
    ? await (await import("./partitions.ts")).partitioningOf(plan, found.conflicts)
    : undefined;
  const { areSpanned = false, ...partitioning } = ranges ?? {};
  const placed = ranges === undefined ? plan : { ...plan, partitioning: partitioning as Partitioning };
  const transactions = await transactionsOf(placed, ofHarness, load.module, areSpanned);
  return transactions === undefined ? placed : { ...placed, transactions };
};

/** Adds the conflicts that only the whole plan shows. */
const findConflicts = async (
  plan: Plan,
  conflicts: Conflict[],
  { placement, compared }: DraftOptions,
): Promise<void> => {
  conflicts.push(...unusedSettingsOf(plan), generatorConflict(plan), connectionConflict(plan));
  conflicts.push(...plan.protocols.map((subject) => ownReplicaConflict(plan, subject)));
  if (placement === undefined) for (const subject of plan.protocols) conflicts.push(await timerConflict(plan, subject));
  if (compared === undefined) return;
  if (!compared.has("durability")) conflicts.push(await diskConflict(plan));
  // A protocol that cannot run makes no comparison unequal.
  const unfit = conflicts.flatMap((conflict) => (conflict instanceof UnfitProtocol ? conflict.protocol : []));
  const protocols = plan.protocols.filter(({ name }) => !unfit.includes(name));
  for (const subject of protocols) conflicts.push(await defaultReadConflict({ ...plan, protocols }, subject));
};

/** Loads the workload, or that of `--machine`. `refusal` is that of a host which takes no state machine. */
export const findLoad = async (flags: RunFlags, refusal: Refusal | undefined, cwd: string): Promise<LoadedWorkload> =>
  flags.machine === undefined
    ? findWorkload(flags.workload, cwd)
    : (await import("./machine.ts")).findMachine(flags, refusal, cwd);

const scenarioOf = async (
  flags: RunFlags,
  sites: readonly string[],
  members: number,
  found: Findings,
): Promise<Scenario> => {
  const groups =
    flags.partitions === undefined ? undefined : (await import("./partitions.ts")).partitionFlagsOf(flags, members);
  const { loadScenario, neededSizeOf } = await import("./scenario.ts");
  found.neededSize = mayImplyFlags(flags) ? neededSizeOf(flags, sites, members, groups) : undefined;
  const needed = Object.entries(found.neededSize?.flags ?? {});
  const keys = ["scenario", ...needed.map(([flag]) => flag)];
  const scenario = await concerning(keys, () => Promise.try(loadScenario, flags.scenario!, sites, groups));
  if (needed.length === 0) return scenario;
  const words = needed.map(([flag, value]) => `--${flag} ${value}`).join(" ");
  const message = `--scenario ${flags.scenario}: was written for another cluster; allowed with ${words}`;
  found.conflicts.push(new UsageError(message).about(...keys));
  return scenario;
};

/** `given` is the number of replicas, unless the topology decides it. May throw a `UsageError`. */
const placementOf = async (
  flags: RunFlags,
  transport: Transport,
  given: number | null,
  spares: number,
): Promise<Pick<Plan, "topology" | "replicas">> => {
  const { topology: spec, sites } = flags;
  const hint = topologyHints.find((flag) => (flags[flag] ?? false) !== false);
  if (hint !== undefined && ((spec ?? lan).toLowerCase() === lan || evenRttOf(spec!.replace(/@.*/, "")) !== undefined))
    throw new UsageError(`--${hint}: there is no topology file for it to describe; allowed with --topology FILE`).about(
      hint,
    );
  // Only the simulator needs a topology. Live links have their real delays.
  if (spec === undefined && sites === undefined && transport !== "sim") return { topology: null, replicas: given ?? 3 };
  const { topologyAt, topologyFor } = await import("./topology.ts");
  const hints = (await import("./distances/hints.ts")).hintsOf(flags);
  return sites === undefined
    ? topologyFor(spec ?? lan, given, spares, hints)
    : topologyAt(sites, spec, given, spares, hints);
};

/** Reads the cluster file. Throws a `UsageError` for flags that the cluster has already decided. */
const runningCluster = async (flags: RunFlags, file: string): Promise<RunningCluster> => {
  const decided: readonly (readonly [string, boolean])[] = [
    ["protocol", flags.protocol.length > 0],
    ["replicas", flags.replicas !== undefined],
    ["spares", flags.spares !== undefined],
    ["partitions", flags.partitions !== undefined],
    ["spread", flags.spread === true],
    ["manager-replicas", flags["manager-replicas"] !== undefined],
    ["leader", (flags.leader ?? "0") !== "0"],
    ["transport", flags.transport !== undefined && flags.transport !== "tcp"],
    ["replica-cpu", flags["replica-cpu"] !== undefined],
    ["durability", flags.durability !== "none"],
    ["topology", flags.topology !== undefined],
    ["sites", flags.sites !== undefined],
    ["scenario", flags.scenario !== undefined],
    ["cpu-prof", flags.cpuProf !== undefined],
  ];
  const refused = decided.find(([, given]) => given);
  if (refused !== undefined)
    throw new UsageError(
      `--${refused[0]} with --cluster: ${file} and its machines decide that; allowed without --cluster`,
    ).about(refused[0], "cluster");
  const { discovery } = flags;
  const config = await (await import("../cluster/discovery.ts")).measuredCluster(file, discovery);
  if (config.loads.length === 0) throw new UsageError(`${file}: loads: missing; allowed: a list of addresses`);
  if (flags.history === true && config.loads.length > 1) {
    throw new UsageError(
      `--history: ${file} has ${config.loads.length} loads, whose clocks cannot be compared; allowed with one`,
    ).about("history", "cluster");
  }
  return { file, config, ...(discovery !== undefined && { discovery }) };
};

/** A run that ends before its scenario starts would say nothing about faults. */
export const startsTooLate = ({ steps }: Scenario, length: Micros): boolean =>
  steps.length > 0 && steps.every(({ at }) => at >= length);

const longestWarmup = 30 * second;

/** Parses a time, `jit`, `auto`, or `auto:` followed by a limit. */
const warmupOf = (text: string): Pick<Plan, "warmup" | "untilSteady"> => {
  if (text.toLowerCase() === "auto") return { warmup: longestWarmup, untilSteady: true };
  if (text.toLowerCase() === liveWarmup) return { warmup: compileLimit, untilSteady: "jit" };
  const [, longest] = /^auto:(.*)$/i.exec(text) ?? [];
  if (longest !== undefined) return { warmup: duration("--warmup auto:", longest, millisecond), untilSteady: true };
  const micros = parseDuration(text);
  if (micros !== undefined && micros <= longestTime) return { warmup: micros, untilSteady: false };
  throw new UsageError(
    `--warmup ${text}: allowed: a time such as 500ms, 10s or 1m30s, at most a day, or auto, or auto:TIME, or jit`,
  ).about("warmup");
};

/** Returns the folder in which the nodes write their profiles. May throw a `UsageError`. */
const profilesOf = ({ cpuProf }: RunFlags, protocols: readonly SystemUnderTest[], cwd: string): string | null => {
  if (cpuProf === undefined) return null;
  if (!protocols.some(isProtocol))
    throw new UsageError(
      `--cpu-prof ${cpuProf}: no protocol here is one that can be profiled; allowed with one of paxbench's`,
    );
  return resolve(cwd, cpuProf);
};

/** Collects `--set name=value`, and `--conflict`, which sets the workload's option of that name. */
const settingsOf = ({ set, conflict }: RunFlags): Map<string, string> => {
  const settings = parseSettings(set);
  if (conflict === undefined) return settings;
  const probability = share(0, "");
  if (probability.parse(conflict) === undefined)
    throw new UsageError(`--conflict ${conflict}: ${allowedInsteadOf(conflict, probability)}`).about("conflict");
  if (settings.has("conflict"))
    throw new UsageError(`--conflict ${conflict}: conflict is given twice`).about("conflict");
  return settings.set("conflict", conflict);
};

/** This is half the client numbers that the ledger supports, which leaves room for rounding them up. */
const maxSessions = 2 ** 20;

/** `clients` counts all sites. May throw a `UsageError`. */
const openLoopOf = (
  flag: string | undefined,
  { arrivals, outstanding }: HarnessOptions,
  clients: number,
  key: string,
): OpenLoopSettings | null => {
  if (flag === undefined) return null;
  const rate = parseNumber(flag);
  if (rate === undefined || rate <= 0 || rate > maxRate) {
    throw new UsageError(
      `--rate ${flag}: allowed: a number of operations per second over all clients, above 0, at most ${maxRate}${punctuationHint(flag)}`,
    ).about("rate");
  }
  if (clients * outstanding > maxSessions) {
    throw new UsageError(
      `--rate ${flag}: ${clients} clients with up to ${outstanding} open requests each; allowed: ${maxSessions} in all: fewer --${key}, or a smaller --set outstanding`,
    ).about("rate", key, "outstanding");
  }
  return { rate, arrivals, outstanding };
};
