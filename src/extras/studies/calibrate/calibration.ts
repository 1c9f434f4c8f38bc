/**
 * Measures what work costs on this machine. It plans live runs under different loads, and fits costs that explain their
 * CPU time.
 */
import { UsageError } from "../../../sdk/core/errors.ts";
import { evenTopology } from "../../../cluster/network/topology.ts";
import { costOf, rareCostOf, type RareCosts } from "../../../hosts/sim/costs.ts";
import { costsOf, type CostFile } from "../../../bench/plan/draft/cost-file.ts";
import { planWithoutUnused } from "../../../bench/plan/plan.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { isSetIn, type RunFlags } from "../../../bench/plan/state/flags.ts";
import { harnessName, harnessOptionsIn } from "../../../bench/plan/state/precedence.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { fitCosts, significant, type Fit, type Fitted, type Sample } from "./fit.ts";
import { settingName } from "../../../sdk/core/setting.ts";

/** One load of the calibration. */
export interface CalibrationPoint {
  readonly clients: number;
  /** The settings that differ from the user's, such as "batch=1", or "" for none. */
  readonly other: string;
  readonly plan: Plan;
  /** Such a point is left out of the fit, and tests it. */
  readonly isHeldOut: boolean;
}

/** A live run of a point. */
export interface CalibrationRun {
  readonly point: CalibrationPoint;
  readonly result: RunResult;
  /** This says how many times longer the machine took for the same work during this run than on average. */
  readonly slowdown: number;
}

/** These settings, and more replicas, vary the mix of work, so that each kind of work matters in some run. */
const variants = [["batch=1"], ["valueBytes=1024"], ["conflict=0.3"]];
/** With a core for each replica, the messages and bytes of the busiest one decide, so these are also tested outside the fit. */
const ownCoreVariants = [["batch=1"], ["valueBytes=4096"], ["batch=1", "valueBytes=4096"], ["conflict=0.3"]];

/**
 * Plans the points. `clients` has the client counts in ascending order. A held-out load is started at least
 * `heldOutStarts` times. Only those loads get `--replica-cpu`, because a turn takes about twice the CPU time after a sleep.
 * Throws a `UsageError` for unsuitable flags.
 */
export const planCalibration = async (
  flags: RunFlags,
  clients: readonly number[],
  cwd: string,
  heldOutStarts: number,
): Promise<CalibrationPoint[]> => {
  if (flags.transport === "sim")
    throw new UsageError("--transport sim: a simulation has no CPU time to measure; allowed: inproc, tcp");
  const point = async (
    count: number,
    other: string,
    more: Partial<RunFlags>,
    isHeldOut = false,
  ): Promise<CalibrationPoint> => {
    const wanted = { ...flags, ...(!isHeldOut && { "replica-cpu": undefined }), clients: String(count), ...more };
    const { plan, unused } = await planWithoutUnused(wanted, cwd);
    // An option need not have an effect on every variant, as `split` has none with `batch=1`.
    if (other === "" && unused.length > 0) throw unused[0]!;
    return { clients: count, other, plan, isHeldOut };
  };
  const plain = await Promise.all(clients.map((count) => point(count, "", {})));
  const { workload, protocols, harness, repeats } = plain[0]!.plan;
  if (protocols.some(({ external }) => external !== null))
    throw new UsageError(
      "--protocol: the work of an external system cannot be counted; choose a built-in protocol or a plug-in",
    );
  const hasOwnCores = flags["replica-cpu"] !== undefined;
  const isOpen = (setting: string): boolean => {
    const name = settingName(setting);
    if (name in harness) return !harnessOptionsIn(plain[0]!.plan).includes(name);
    // A setting for one protocol leaves the loads of the others as they are.
    const forAll = flags.set.filter((given) => settingName(given) === name);
    return name in workload.options && !isSetIn({ ...flags, set: forAll }, name);
  };
  const withVariant = (set: readonly string[]): string[] => [
    ...flags.set,
    ...set.map((setting) => (settingName(setting) in harness ? `${harnessName}.${setting}` : setting)),
  ];
  const optional = (hasOwnCores ? ownCoreVariants : variants).filter((set) => set.every(isOpen));
  const loads = clients.slice(-2);
  const varied = optional.flatMap((set) => loads.map((count) => point(count, set.join(), { set: withVariant(set) })));
  const volatile =
    flags.durability === "none" ? [] : loads.map((count) => point(count, "durability=none", { durability: "none" }));
  // A share is chosen for one size of cluster.
  const wider =
    flags.replicas === undefined && !hasOwnCores
      ? loads.map((count) => point(count, "replicas=5", { replicas: "5" }))
      : [];
  // These loads lie between those of the fit, or beyond them. A single protocol has no ratio to test.
  const [lower, highest] = [loads[0]!, loads.at(-1)!];
  const between = Math.round(Math.sqrt(lower * highest));
  const mixes = hasOwnCores && optional.length > 0 ? optional : [["conflict=0.1"].filter(isOpen)];
  const tests = [...mixes.map((set) => ({ count: between, set })), { count: 2 * highest, set: [] }];
  const repeat = String(Math.max(repeats, heldOutStarts));
  const heldOut = tests
    .filter(({ count }) => protocols.length > 1 && !clients.includes(count))
    .map(({ count, set }) => point(count, set.join(), { set: withVariant(set), repeat }, true));
  if (hasOwnCores && heldOut.length === 0)
    throw new UsageError(
      `--replica-cpu ${flags["replica-cpu"]}: slows only the loads that test the ratios between protocols; allowed with two or more protocols`,
    );
  return [...plain, ...(await Promise.all([...varied, ...wider, ...volatile, ...heldOut]))];
};

/** Returns the same points as simulations. All nodes share `cores` cores, unless each live replica had a slow one of its own. */
export const twinsOf = (points: readonly CalibrationPoint[], file: CostFile, cores: number): CalibrationPoint[] =>
  points.map((point) => {
    const { replicaCpu, ...plan } = point.plan;
    const topology = { ...evenTopology(plan.sites.length, 0), name: "one machine", replicas: plan.replicas };
    const harness = { ...plan.harness, cores: replicaCpu === undefined ? cores : 0 };
    const costs = slowedTo(replicaCpu ?? 1, file);
    return { ...point, plan: { ...plan, transport: "sim", topology, costs, harness, ...twinTimes } };
  });

const slowedTo = (share: number, file: CostFile): CostFile => {
  const slowed = (costs: Fitted): Fitted =>
    Object.fromEntries(Object.entries(costs).map(([kind, micros]) => [kind, micros / share]));
  const protocols = Object.entries(file.protocols).map(([name, costs]) => [name, slowed(costs)] as const);
  return { ...file, costs: slowed(file.costs), protocols: Object.fromEntries(protocols) };
};

/** In µs. A simulation reaches a stable result sooner than a live run. */
const twinTimes = { warmup: 100_000, untilSteady: false, duration: 400_000 };

export interface Calibrated {
  readonly file: CostFile;
  /** The relative error of the fit, over the CPU times of all replicas in all runs. */
  readonly errors: {
    readonly samples: number;
    readonly unknowns: number;
    readonly median: number;
    readonly most: number;
  };
}

/** The reference run has noise of its own, so the correction for drift is used only if it makes the fit better. */
export const calibrate = (
  allRuns: readonly CalibrationRun[],
  rare: RareCosts,
  name: string,
  source: string,
): Calibrated => {
  const runs = allRuns.filter(({ point }) => !point.isHeldOut);
  const asMeasured = runs.map((run) => ({ ...run, slowdown: 1 }));
  const [corrected, plain] = [fitted(runs, rare, name, source), fitted(asMeasured, rare, name, source)];
  return corrected.errors.median < plain.errors.median ? corrected : plain;
};

/** `rare` is measured apart, so its time is left out of the fit. Otherwise the costs of messages would include it again. */
const fitted = (runs: readonly CalibrationRun[], rare: RareCosts, name: string, source: string): Calibrated => {
  const samples = runs.flatMap(samplesOf);
  const { shared, own } = fitCosts(samples.map((sample) => ({ ...sample, known: rareCostOf(rare, sample.done) })));
  const file: CostFile = {
    name,
    source,
    costs: { ...shared, ...meanOf(own), ...rare },
    protocols: own,
    load: loadCosts(runs, rare),
    judge: checkerCosts(runs),
  };
  const off = samples
    .map(({ protocol, cpu, done }) => Math.abs(costOf(costsOf(file, { name: protocol }, "fsync"), done) / cpu - 1))
    .sort((a, b) => a - b);
  const unknowns =
    Object.keys(shared).length + Object.values(own).reduce((sum, costs) => sum + Object.keys(costs).length, 0);
  return {
    file,
    errors: { samples: off.length, unknowns, median: off[Math.floor(off.length / 2)] ?? 0, most: off.at(-1) ?? 0 },
  };
};

const samplesOf = ({ result: { protocol, work }, slowdown }: CalibrationRun): Sample[] =>
  (work?.replicas ?? [])
    .map(({ cpuMs, done }) => ({ protocol, cpu: (cpuMs * 1000) / slowdown, done }))
    .filter(({ cpu }) => cpu > 0);

/** Fits the costs of the node that hosts all clients. It reads replies and writes requests. */
const loadCosts = (runs: readonly CalibrationRun[], { scan }: RareCosts): Fitted => {
  const samples = runs.flatMap(({ result, slowdown }) =>
    (result.work?.loads ?? []).map(({ cpuMs, done }): Sample => ({
      protocol: "load",
      cpu: (cpuMs * 1000) / slowdown,
      known: (scan ?? 0) * (done.scan ?? 0),
      done,
    })),
  );
  const { shared, own } = fitCosts(samples.filter(({ cpu }) => cpu > 0));
  return { ...shared, ...own["load"], ...(scan !== undefined && { scan }) };
};

/** Returns the coordinator's cost of checking one execution. */
const checkerCosts = (runs: readonly CalibrationRun[]): Fitted => {
  const executed = runs
    .flatMap(({ result }) => result.work?.replicas ?? [])
    .reduce((sum, { done }) => sum + done.execute, 0);
  const cpuMs = runs.reduce((sum, { result, slowdown }) => sum + (result.work?.judge?.cpuMs ?? 0) / slowdown, 0);
  return executed === 0 ? {} : { execute: significant((cpuMs * 1000) / executed) };
};

/** Returns the mean costs of the measured protocols, as the default for all others. */
const meanOf = (own: Fit["own"]): Fitted => {
  const all = Object.values(own);
  const kinds = Object.keys(all[0] ?? {}) as (keyof Fitted)[];
  return Object.fromEntries(
    kinds.map((kind) => [kind, significant(all.reduce((sum, costs) => sum + costs[kind]!, 0) / all.length)]),
  );
};
