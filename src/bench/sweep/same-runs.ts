/** Decides whether two shards ran the same experiment, however it was typed and whichever versions planned them. */
import { UsageError } from "../../sdk/core/errors.ts";
import type { OptionValue } from "../../sdk/core/option.ts";
import { perProtocol } from "../plan/state/per-protocol.ts";
import { harnessOptions } from "../plan/state/harness-options.ts";
import type { Plan } from "../plan/planned.ts";
import { harnessName, ownerOf } from "../plan/state/precedence.ts";
import { defaultsOf, type PluginUse, type SystemUnderTest } from "../plan/draft/system-under-test.ts";
import { sweepAskedByName } from "./folder.ts";
import type { SweepPlan } from "./plan.ts";
import { settingName } from "../../sdk/core/setting.ts";

/** Identifies a sweep except for its options. Runs are merged by their numbers, so `-p all` must have meant the same protocols. */
export const campaignOf = (sweep: SweepPlan): string =>
  JSON.stringify([
    sweepAskedByName({ ...sweep, points: sweep.points.map((point) => ({ ...point, plan: asItRan(point.plan) })) }),
    sweep.points.map(({ varied }) => varied),
  ]);

/** Replaces flags by the values that they gave, so that an omitted flag equals a typed one. */
const asItRan = (plan: Plan): Plan => {
  const { typed, transport, replicas, initialLeader, duration } = plan;
  const values = { transport, replicas: `${replicas}`, leader: `${initialLeader}`, duration: `${duration}us` };
  return {
    ...plan,
    typed: { ...typed, ...values, topology: undefined, conflict: undefined, set: [] },
    enough: undefined,
  };
};

/** An option that has different values in two plans. */
interface Difference {
  readonly name: string;
  /** The name that `--set` has for the option of this owner alone. */
  readonly key: string;
  readonly values: readonly [OptionValue, OptionValue];
  /** This is true if the second plan is older than the option. */
  readonly isSecondOlder: boolean;
}

type Shard = readonly [path: string, plan: SweepPlan];

/** Throws a `UsageError` that says how to repeat one shard of a campaign, if it ran with other options than the other. */
export const refuseOtherOptions = (first: Shard, second: Shard): void => {
  const differences = differencesOf(first[1], second[1]);
  if (differences.length === 0) return;
  // A shard of an earlier version may be unable to get the later value.
  const [kept, repeated] = differences[0]!.isSecondOlder ? ([1, 0] as const) : ([0, 1] as const);
  const [path, { points }] = [first, second][repeated]!;
  const flags = differences.map(({ name, key, values }) => {
    const owners = points[0]!.plan.protocols.filter(({ options }) => Object.hasOwn(options, name));
    const alike = differences.filter((each) => each.name === name && each.values[kept] === values[kept]);
    return `--set ${alike.length >= owners.length ? name : key}=${values[kept]}`;
  });
  const { key, values } = differences[0]!;
  throw new UsageError(
    `${first[0]} and ${second[0]}: only one ran with ${key}=${values[repeated]}; all shards need the same options: repeat ${path} with ${[...new Set(flags)].join(" ")}`,
  );
};

/** Returns the differences at the first point that has any. The sweeps are of one campaign. */
export const differencesOf = (a: SweepPlan, b: SweepPlan): Difference[] => {
  for (const [index, { plan }] of a === b ? [] : a.points.entries()) {
    const other = b.points[index]!.plan;
    const differences = [...ofPlugins(plan, other), ...ofHarness(plan, other)];
    if (differences.length > 0) return differences;
  }
  return [];
};

type Owner = Pick<SystemUnderTest, "options" | "defaults" | "former">;

/** An option that a plan lacks came later, so that plan ran with its former value, or else with its default. */
const differencesIn = (prefix: string, a: Owner, b: Owner, counts: (name: string) => boolean): Difference[] => {
  const implied = { ...a.defaults, ...b.defaults, ...a.former, ...b.former };
  return Object.keys({ ...a.options, ...b.options }).flatMap((name) => {
    const [one, two] = [a, b].map(({ options }) => options[name] ?? implied[name]);
    if (one === undefined || two === undefined || one === two || !counts(name)) return [];
    return { name, key: prefix + name, values: [one, two] as const, isSecondOlder: !Object.hasOwn(b.options, name) };
  });
};

/** Each machine resolves a path for itself, so the digest of the file decides. */
const isSameFile = (a: PluginUse, b: PluginUse, name: string): boolean =>
  a.files?.[name] !== undefined && a.files[name] === b.files?.[name];

const settingsIn = ({ typed: { set, conflict } }: Plan): string => JSON.stringify([set.toSorted(), conflict]);

/** With the same flags, shards merge even if a default has changed, unless the option declares its former value. */
const ofPlugins = (a: Plan, b: Plan): Difference[] => {
  const isRetyped = settingsIn(a) !== settingsIn(b);
  const ofProtocols = a.protocols.flatMap((one, index): Difference[] => {
    const two = b.protocols[index]!;
    const counts = (name: string): boolean => isRetyped || Object.hasOwn({ ...one.former, ...two.former }, name);
    const own = perProtocol.flatMap((option) => {
      const values = [one[option] ?? a.harness[option], two[option] ?? b.harness[option]] as const;
      const key = `${one.name}.${option}`;
      const differs = (one[option] ?? two[option]) !== undefined && values[0] !== values[1];
      return differs ? { name: key, key, values, isSecondOlder: false } : [];
    });
    return [...differencesIn(`${one.name}.`, one, two, counts), ...own];
  });
  const counts = (name: string): boolean => isRetyped && !isSameFile(a.workload, b.workload, name);
  return [...ofProtocols, ...differencesIn("", a.workload, b.workload, counts)];
};

/** An option of the harness counts only if it was typed. */
const ofHarness = (a: Plan, b: Plan): Difference[] => {
  const defaults = defaultsOf({ options: harnessOptions });
  const typed = [...a.typed.set, ...b.typed.set].map(settingName);
  const counts = (name: string): boolean => typed.includes(name) || typed.includes(`${harnessName}.${name}`);
  const [one, two] = [a, b].map(({ harness }) => ({ options: { ...harness }, defaults }));
  return differencesIn("", one!, two!, counts).map((difference) => {
    const key = `${harnessName}.${difference.name}`;
    return ownerOf(difference.name, [...a.protocols, a.workload]) ? { ...difference, name: key, key } : difference;
  });
};
