/** The first step of planning a sweep: the command line is laid over the plan file, and its lists become axes. */
import { UsageError } from "../../sdk/core/errors.ts";
import { inputLimits } from "../../sdk/core/limits.ts";
import { settingName, settingValue } from "../../sdk/core/setting.ts";
import { parseList, parseWhole } from "../../sdk/core/spelling.ts";
import { refuseBothCounts } from "../plan/check/check.ts";
import { withFittingDefaults, type RunFlags } from "../plan/state/flags.ts";
import { hasOption, noticeTaken } from "../plan/state/precedence.ts";
import { refuseSizesAtFixedSites } from "./fixed-sites.ts";
import { isOneValue, listsIn, mayHaveLists, withVaried } from "./lists.ts";
import {
  countedBy,
  lengthened,
  merged,
  modulesOf,
  movedTo,
  refuseBareAliases,
  refuseHiddenAxes,
  scaleKeys,
  timersIn,
  withoutAbsent,
  withoutTyped,
  withPlainNames,
  withProtocols,
  withScaledTimers,
  type Merged,
  type SweepFlags,
  type Timers,
} from "./overrides.ts";
import { experimentKeys, loadPlan, textsIn, type PlanFile } from "./plan-file.ts";
import { flagKeys, isOptionKey, parseAxis, pointsOf, type Axis, type PointFlags } from "./vary.ts";

/** A flag or an option that a plan file sets, or one of the values that it varies. */
export interface Setting {
  readonly key: string;
  readonly text: string;
  readonly section: "run" | "set" | "vary";
}

export interface Stated extends Merged {
  readonly name: string;
  /** The command line, with `--vary` in place of its lists. */
  readonly command: SweepFlags;
  readonly file: PlanFile | null;
  /** The flags that the command line or the plan sets or varies. The others are open. */
  readonly given: ReadonlySet<string>;
  /** The flags and options that the command line sets or varies. */
  readonly typedKeys: readonly string[];
  readonly typedAxes: readonly Axis[];
  /** Those of `flagKeys` that mean options of the sweep's protocols or workloads. */
  readonly shadowed: readonly string[];
  readonly timers: Timers | undefined;
  /** The settings of the plan that give way if the command line rules them out, and those that have. */
  readonly droppable: readonly Setting[];
  readonly dropped: readonly Setting[];
}

export const variesNothing = (): UsageError =>
  new UsageError(
    "--vary is missing: say what to vary, as in --vary conflict=0,0.1,1, or give a --plan from paxbench list plans",
  );

/** Paths are relative to `cwd`. May throw a `UsageError`. */
export const state = async (typed: SweepFlags, cwd: string): Promise<Stated> => {
  const loaded = typed.plan === undefined ? null : loadPlan(typed.plan);
  if (loaded === null && typed.vary.length === 0 && !mayHaveLists(typed)) throw variesNothing();
  const command = await withListsVaried(typed, loaded, cwd);
  const named = loaded?.isBuiltIn ? withPlainNames(loaded, await modulesOf(unshadowed(command, loaded), cwd)) : loaded;
  const shadowed = await shadowedKeys(command, named, cwd);
  const typedAxes = typedAxesOf(command, shadowed);
  const isOption = ({ key }: Axis): boolean => key !== "protocol" && isOptionKey(key, shadowed);
  const typedFlags = new Set([...command.typed, ...typedAxes.flatMap((axis) => (isOption(axis) ? [] : axis.key))]);
  const options = [...typedAxes.filter(isOption).map(({ key }) => key), ...command.flags.set.map(settingName)];
  const variedSites = typedAxes.find((axis) => axis.key === "sites" && !isOption(axis))?.texts;
  const sites = command.flags.sites === undefined ? variedSites : [command.flags.sites];
  const file = named && movedTo(sites, countedBy(typedFlags, named));
  const whole = merged(command, file, typedAxes);
  if (file) await refuseBareAliases(file, whole, cwd);
  const modules = await modulesOf(whole, cwd);
  const fitting = file && withoutTyped(await withoutAbsent(file, whole, cwd), options, command.flags, modules);
  const all = merged(command, fitting, typedAxes);
  noticeTaken(
    all.axes.map(({ key }) => key).filter((key) => shadowed.includes(key)),
    modules.map(({ module }) => module),
  );
  refuseHiddenAxes({ ...all, axes: all.axes.filter(isOption) }, modules);
  if (command.flags.sites !== undefined) refuseSizesAtFixedSites(all);
  const axes = all.axes.filter(({ key }) => key !== "protocol");
  const variedFlags = axes.map(({ key }) => key).filter((key) => !shadowed.includes(key));
  // A plan's share of a core stays open, because it must fit this machine.
  const ofFile = Object.keys(file?.run ?? {}).filter((key) => key !== "replica-cpu");
  const given = new Set([...command.typed, ...ofFile, ...variedFlags]);
  refuseBothCounts(given);
  const typedKeys = [...typedFlags, ...options];
  const isScaled = options.some((key) => scaleKeys.includes(key));
  const flags = withProtocols(all);
  return {
    name: file?.name ?? all.axes.map(({ key }) => key).join("-"),
    command,
    file,
    flags,
    axes,
    given,
    typedKeys,
    typedAxes,
    shadowed,
    timers: fitting && isScaled ? timersIn(fitting, all, options, modules) : undefined,
    droppable: fitting === null ? [] : droppableIn(fitting, flags, typedKeys),
    dropped: [],
  };
};

export interface StatedPoint extends PointFlags {
  /** These are the flags without the longer duration that the plan allows this point, if it allows one. */
  readonly usual?: RunFlags;
}

/** Returns the points, with the defaults that fit them all. May throw a `UsageError`. */
export const pointsIn = ({
  flags: stated,
  axes,
  given,
  shadowed,
  file,
  typedKeys,
  timers = {},
}: Stated): StatedPoint[] => {
  // Varied seeds stand for repeats.
  const kept = axes.some(({ key }) => key === "seed") ? new Set([...given, "repeat"]) : given;
  refuseTooMany(axes, withFittingDefaults(stated, kept));
  const flags = withFittingDefaults(
    stated,
    kept,
    pointsOf(stated, axes, shadowed).map((point) => point.flags),
  );
  refuseRepeatedSeeds(axes, flags);
  return pointsOf(flags, axes, shadowed).map((listed) => {
    const point = file === null || typedKeys.includes("duration") ? listed : lengthened(listed, file);
    return {
      ...point,
      flags: withScaledTimers(point.flags, timers),
      ...(point !== listed && { usual: listed.flags }),
    };
  });
};

/** A value with commas is a list, unless its type accepts it whole. Flags come first, because they name the owners of options. */
export const withListsVaried = async (typed: SweepFlags, file: PlanFile | null, cwd: string): Promise<SweepFlags> => {
  let command = typed;
  for (const list of listsIn(typed)) {
    const all = unshadowed(command, file);
    if (isOneValue(list, { ...all.flags, replicas: command.flags.replicas }, await modulesOf(all, cwd))) continue;
    const varying = withVaried(command, list);
    // A plug-in may have an option with the name of a flag, and `--vary` can mean only one of the two.
    const isOption = isOptionKey(list.key, await shadowedKeys(varying, file, cwd));
    if (isOption === (list.setting !== undefined) || list.key === "conflict") command = varying;
  }
  return command;
};

const droppableIn = (file: PlanFile, flags: RunFlags, typedKeys: readonly string[]): Setting[] => {
  // Without flags, only the file can be wrong.
  if (typedKeys.length === 0) return [];
  const { set = [], ...run } = file.run;
  // A plan's sites are those of its own topology, which the user may have replaced.
  const isMoved = typedKeys.includes("topology") && (flags.topology === undefined || flags.topology !== run.topology);
  const kept: readonly string[] = experimentKeys.filter((key) => key !== "sites" || !isMoved);
  // An alias is a protocol with its settings.
  const aliases = textsIn(file, "protocol")
    .flatMap(parseList)
    .filter((item) => item.includes("="))
    .map(settingName);
  return [
    ...Object.entries(run).map(([key, value]): Setting => ({ key, text: String(value), section: "run" })),
    ...set.map((each): Setting => ({ key: settingName(each), text: settingValue(each), section: "set" })),
    ...file.axes.flatMap(({ key, texts }) => texts.map((text): Setting => ({ key, text, section: "vary" }))),
  ].filter(
    ({ key, section }) =>
      !typedKeys.includes(key) &&
      (section === "set" ? !aliases.some((alias) => key.startsWith(`${alias}.`)) : !kept.includes(key)),
  );
};

/** Merges the command line and the plan file before it is known which keys are options of plug-ins. */
const unshadowed = (given: SweepFlags, file: PlanFile | null): Merged =>
  merged(
    given,
    file,
    given.vary.map((text) => parseAxis(text, flagKeys)),
  );

/** Returns those of `flagKeys` that mean options of the sweep's protocols or workloads. */
const shadowedKeys = async (given: SweepFlags, file: PlanFile | null, cwd: string): Promise<string[]> => {
  const all = unshadowed(given, file);
  const modules = await modulesOf(all, cwd);
  return flagKeys.filter(
    (key) =>
      modules.some((module) => hasOption(module, key)) && !all.axes.some((axis) => axis.isFlag && axis.key === key),
  );
};

const typedAxesOf = ({ vary, flags, typed }: SweepFlags, shadowed: readonly string[]): Axis[] => {
  const axes = vary.map((text) => parseAxis(text, shadowed));
  for (const [index, { key, isFlag }] of axes.entries()) {
    const twice =
      axes.findIndex((axis) => axis.key === key) < index ||
      (typed.has(key) && !shadowed.includes(key)) ||
      (!isFlag && flags.set.map(settingName).includes(key));
    if (twice) throw new UsageError(`--vary ${vary[index]!}: ${key} is given twice`);
  }
  return axes;
};

const refuseTooMany = (axes: readonly Axis[], { repeat }: RunFlags): void => {
  const repeats = parseWhole(repeat, 1) ?? 1;
  const runs = axes.reduce((product, { texts }) => product * texts.length, repeats);
  if (runs > inputLimits.runs)
    throw new UsageError(
      `the sweep has ${runs} runs of each protocol${repeats > 1 ? ` with --repeat ${repeats}` : ""}: allowed: ${inputLimits.runs}`,
    );
};

const refuseRepeatedSeeds = (axes: readonly Axis[], flags: RunFlags): void => {
  const variesSeed = axes.some(({ key }) => key === "seed");
  if (variesSeed && flags.paired === true)
    throw new UsageError(
      "--paired: each of its repeats takes the next seed; allowed with --repeat instead of --vary seed",
    ).about("paired", "seed");
  if (variesSeed && parseWhole(flags.repeat) !== 1) {
    throw new UsageError(
      `--repeat ${flags.repeat}: each repeat takes the next seed, which --vary seed has, too, and one run would count twice; give only one of them`,
    ).about("repeat", "seed");
  }
};
