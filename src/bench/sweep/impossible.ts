/**
 * Drops the settings of a plan file that the command line makes impossible. Planning owns the rules of what goes together,
 * and its refusals have the keys that they are about. So a setting is dropped if a refusal has its key and ends without it.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import { parseList } from "../../sdk/core/spelling.ts";
import { notice } from "../../sdk/text/notices.ts";
import type { PlanFile } from "./plan-file.ts";
import { settingName, settingValue } from "../../sdk/core/setting.ts";

/** These flags define the experiment of a plan. A sweep never drops them, because its results would answer a different question. */
export const experimentKeys = ["protocol", "topology", "sites", "workload", "scenario"] as const;

/** A flag or an option that a plan sets, or one of the values that it varies. */
interface Setting {
  readonly key: string;
  readonly text: string;
  readonly section: "run" | "set" | "vary";
}

type Planner<T> = (file: PlanFile) => Promise<T>;

/** The refusal that each dropped setting has ended. */
type Dropped = ReadonlyMap<Setting, UsageError>;

/**
 * Returns what `plan` makes of as much of the file as it accepts. `planAlone` plans a file without the command line, because a
 * mistake of the file itself must be reported. `typed` has the keys of the command line. May throw a `UsageError`.
 */
export const withoutImpossible = async <T>(
  file: PlanFile,
  typed: readonly string[],
  plan: Planner<T>,
  planAlone: Planner<T>,
): Promise<T> => {
  const settings = droppable(file, typed);
  const { outcome, dropped } = await dropUntilAccepted(file, settings, plan);
  if (outcome instanceof UsageError) throw mostTelling(outcome, dropped);
  if (dropped.size === 0) return outcome;
  const mistakes = (await dropUntilAccepted(file, settings, planAlone)).dropped;
  let [result, gone] = [outcome, [...dropped.keys()]];
  // An axis is dropped as a whole, but some of its values may be possible. So may a setting, once later ones have gone.
  for (const setting of dropped.keys()) {
    const others = gone.filter((each) => each !== setting);
    const again = await attempt(plan(without(file, others)));
    if (!(again instanceof UsageError)) [result, gone] = [again, others];
    else if (mistakes.has(setting)) throw again;
  }
  notice(`the plan ${file.name} runs without ${listOf(gone)}, which the flags rule out`);
  return result;
};

const dropUntilAccepted = async <T>(
  file: PlanFile,
  settings: readonly Setting[],
  plan: Planner<T>,
  dropped: Dropped = new Map(),
  known?: T | UsageError,
): Promise<{ readonly outcome: T | UsageError; readonly dropped: Dropped }> => {
  const outcome = known ?? (await attempt(plan(file)));
  if (!(outcome instanceof UsageError)) return { outcome, dropped };
  const named = settings
    .filter((setting) => !dropped.has(setting) && placeIn(outcome, setting) >= 0)
    .sort((a, b) => placeIn(outcome, a) - placeIn(outcome, b));
  const byKey = [...Map.groupBy(named, ({ key }) => key).values()];
  // Two settings may each cause the very same refusal.
  for (const group of byKey.length > 1 ? [...byKey, named] : byKey) {
    const more = new Map([...dropped, ...group.map((setting) => [setting, outcome] as const)]);
    const next = await attempt(plan(without(file, [...more.keys()])));
    if (!(next instanceof UsageError) || !haveSameKeys(next, outcome))
      return dropUntilAccepted(file, settings, plan, more, next);
  }
  return { outcome, dropped };
};

/** Returns a refusal instead of throwing it. */
export const attempt = <T>(planning: Promise<T>): Promise<T | UsageError> =>
  planning.catch((error: unknown) => {
    if (error instanceof UsageError) return error;
    throw error;
  });

type Point = Readonly<Record<string, string>>;

const points = new WeakMap<UsageError, Point>();

/** Returns the varied values of the point that was refused, as they were typed. */
export const pointOf = (refusal: UsageError): Point => points.get(refusal) ?? {};

/** Records the point of a refusal, and puts it and the `location` in the plan file before the message. */
export const atPoint = (refusal: UsageError, point: Point, location: string | undefined): UsageError => {
  const values = Object.entries(point).map(([key, text]) => `${key}=${text}`);
  points.set(refusal, point);
  refusal.message = [location, values.length > 0 && `point ${values.join(" ")}`, refusal.message]
    .filter(Boolean)
    .join(": ");
  return refusal;
};

/** An option may be named with or without its owner, as `NAME.heartbeat` or `heartbeat`. */
export const isSameKey = (a: string, b: string): boolean => a === b || a.endsWith(`.${b}`) || b.endsWith(`.${a}`);

export const haveSameKeys = (a: UsageError, b: UsageError): boolean =>
  a.keys.length === b.keys.length && a.keys.every((key) => b.keys.includes(key));

/** Returns the varied keys that may have caused a refusal of the workload. Their values are workloads too, as `mix=e` is. */
export const workloadAxesOf = (refusal: UsageError): string[] =>
  refusal.keys[0] === "workload" ? Object.keys(pointOf(refusal)) : [];

/** Returns the place of the setting among the keys of a refusal, or -1. The values of its point count last. */
const placeIn = (refusal: UsageError, { key }: Setting): number =>
  workloadAxesOf(refusal).includes(key)
    ? -1
    : [...refusal.keys, ...Object.keys(pointOf(refusal))].findIndex((each) => isSameKey(each, key));

/** If dropping settings has only led back to a refusal, its first wording fits what the user had in mind. */
const mostTelling = (last: UsageError, dropped: Dropped): UsageError => {
  const refusal = [...dropped.values()].find((each) => haveSameKeys(each, last)) ?? last;
  const index = [...dropped.values(), last].indexOf(refusal);
  if (index > 0) refusal.message += ` (the flags rule out the plan's ${listOf([...dropped.keys()].slice(0, index))})`;
  return refusal;
};

const listOf = (settings: readonly Setting[]): string =>
  Array.from(
    Map.groupBy(settings, ({ key }) => key),
    ([key, values]) => `${key}=${values.map(({ text }) => text).join(",")}`,
  ).join(" ");

const droppable = (file: PlanFile, typed: readonly string[]): Setting[] => {
  const { set = [], ...run } = file.run;
  // A plan's sites are those of its own topology, which the user may have replaced.
  const kept: readonly string[] = experimentKeys.filter((key) => key !== "sites" || !typed.includes("topology"));
  // An alias is a protocol with its settings.
  const aliases = textsIn(file, "protocol")
    .flatMap(parseList)
    .filter((item) => item.includes("="))
    .map(settingName);
  return [
    ...Object.entries(run).map(([key, value]): Setting => ({ key, text: String(value), section: "run" })),
    ...set.map((each): Setting => ({ key: settingName(each), text: settingValue(each), section: "set" })),
    ...file.axes.flatMap(({ key, texts }) => texts.map((text): Setting => ({ key, text, section: "vary" }))),
  ].filter(({ key, section }) =>
    section === "set" ? !aliases.some((alias) => key.startsWith(`${alias}.`)) : !kept.includes(key),
  );
};

/** Returns the values that a plan sets or varies for a flag. */
export const textsIn = ({ run, axes }: PlanFile, key: (typeof experimentKeys)[number]): readonly string[] =>
  axes.find((axis) => axis.key === key)?.texts ?? [run[key] ?? []].flat();

const without = (file: PlanFile, dropped: readonly Setting[]): PlanFile => {
  const keeps = (section: Setting["section"], key: string, text?: string): boolean =>
    !dropped.some((each) => each.section === section && each.key === key && (text ?? each.text) === each.text);
  const { set } = file.run;
  const axes = file.axes
    .map((axis) => ({ ...axis, texts: axis.texts.filter((text) => keeps("vary", axis.key, text)) }))
    .filter(({ texts }) => texts.length > 0);
  const { question: _, ...unasked } = file.asked;
  return {
    ...file,
    // Without one of its axes, its sites or its kind of client, a plan cannot answer its question.
    asked:
      axes.length < file.axes.length ? {} : keeps("run", "sites") && keeps("set", "connections") ? file.asked : unasked,
    run: {
      ...Object.fromEntries(Object.entries(file.run).filter(([key]) => keeps("run", key))),
      ...(set && { set: set.filter((each) => keeps("set", settingName(each))) }),
    },
    axes,
  };
};
