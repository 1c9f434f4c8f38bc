/** The notes on options that are not at their defaults, differ between protocols, or had no effect. */
import type { NamedRuns } from "../../bench/analysis/caveats.ts";
import { formerNeeds, isUnused, unusedAmong } from "../../bench/plan/migrations/unused-options.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct, rangeText } from "../../sdk/core/lists.ts";
import { withoutOwner } from "../../sdk/core/setting.ts";
import { list } from "../findings/words.ts";
import { statedReadsOf } from "../series/phrases.ts";
import { withUnits } from "../series/units.ts";
import { type UnlikeOption, unlikeOptionsIn } from "../series/unlike-options.ts";
import type { Subject } from "./note.ts";
import { noteOn, scopeOf, sweptKeys } from "./scope.ts";

/** Returns one note that lists the non-default options, without those that the points of a sweep show. */
export function optionsNote(series: readonly NamedRuns[]): string[] {
  const groups = optionList(series);
  return groups.length === 0 ? [] : [`non-default options: ${groups.join("; ")}`];
}

/** Returns those options in groups, by the series that have them. */
function optionList(series: readonly NamedRuns[]): string[] {
  const swept = sweptKeys(series.flatMap(({ runs }) => runs));
  const optionsOf = ({ nonDefault = {}, protocol }: RunResult): Map<string, string | number | boolean> => {
    const bare = (key: string): string => key.replace(`${protocol}.`, "").replace(/^run\./, "");
    return new Map(Object.entries(nonDefault).filter(([key]) => !swept.map(bare).includes(bare(key))));
  };
  const settings = series.flatMap(({ runs }) => {
    const all = runs.flatMap((run) => [...optionsOf(run)].map(([key, value]) => ({ run, key, value })));
    return [...Map.groupBy(all, ({ key }) => key)].map(([key, own]) => ({
      text: `${key}=${inGivenOrder(distinct(own.map(({ value }) => value)))}`,
      runs: own.map(({ run }) => run),
    }));
  });
  const scoped = [...Map.groupBy(settings, ({ text }) => text)].map(([text, own]) => {
    const having = new Set(own.flatMap(({ runs }) => runs));
    const isCommon = series.every(({ runs }) => runs.every((run) => having.has(run)));
    return { text, scope: isCommon ? "" : ` (${scopeOf(series, (run) => having.has(run))})` };
  });
  return [...Map.groupBy(scoped, ({ scope }) => scope)]
    .sort(([a], [b]) => Number(a !== "") - Number(b !== ""))
    .map(([scope, own]) => own.map(({ text }) => text).join(", ") + scope);
}

/** CSV files have two values of an option in the order of their runs. */
const inGivenOrder = (values: readonly (string | number | boolean)[]): string =>
  values.length === 2 ? values.join(" or ") : rangeText(values);

export const unequalIn = ({ runs, compared }: Subject) =>
  statedOptions(runs).filter(({ name }) => !compared.includes(name));

const withOptions = (series: readonly NamedRuns[], keep: (run: RunResult, key: string) => boolean): NamedRuns[] =>
  withUnits(
    series.map(({ name, runs }) => ({
      name,
      runs: runs.map((run) => {
        const kept = Object.entries(run.nonDefault ?? {}).filter(([key]) => keep(run, key));
        return { ...run, nonDefault: Object.fromEntries(kept) };
      }),
    })),
  );

const isAutomatic = ({ automaticOptions = [] }: RunResult, key: string): boolean => automaticOptions.includes(key);

/** Lists the options that a user or a plan has set, without those that the conditions state and those that other notes name. */
export function changedOptions(subject: Subject): string[] {
  const named = [...subject.compared, ...unequalIn(subject).map(({ name }) => name)];
  const isKnown = (run: RunResult, key: string): boolean => {
    const stated = { conflict: run.conflictRate?.nominal, reads: statedReadsOf(run), connections: run.connections };
    const isStated = run.nonDefault![key] === stated[key as keyof typeof stated];
    return isStated || named.includes(withoutOwner(key)) || isUnused(run, key) || isAutomatic(run, key);
  };
  return optionsNote(withOptions(subject.series, (run, key) => !isKnown(run, key)));
}

export function automaticOptions(series: readonly NamedRuns[]): string[] {
  const groups = optionList(withOptions(series, isAutomatic));
  return groups.length === 0 ? [] : [`options that paxbench chose: ${groups.join("; ")}`];
}

/**
 * The defaults in which built-in protocols may differ concern elections, so they are left out if nothing disturbed a leader.
 * Older results do not say which options were set.
 */
const mayMatter = (
  name: string,
  { faults, leaderChanges, plugin, nonDefault, automaticOptions, options }: RunResult,
): boolean =>
  Boolean(faults || leaderChanges || (plugin && Object.hasOwn(options, name))) ||
  nonDefault === undefined ||
  Object.keys(nonDefault).some((key) => key.split(".").at(-1) === name && !automaticOptions?.includes(key));

/** Returns the options that differ between the protocols, and may matter. */
export const statedOptions = (runs: readonly RunResult[]): UnlikeOption[] =>
  unlikeOptionsIn(runs).filter(({ name }) => runs.some((run) => mayMatter(name, run)));

/** If only some protocols leave a common default, only they are named. */
export function unequalOptions(options: readonly UnlikeOption[]): string[] {
  const all = options.flatMap(({ settings }) => {
    const changed = settings.filter(({ isDefault }) => !isDefault);
    const isCommon = settings.length - changed.length === 1;
    return (isCommon ? changed : settings).map((one) => ({ ...one, verb: isCommon ? "set" : "have" }));
  });
  const parts = [...Map.groupBy(all, ({ titles, verb }) => `${list(titles)} ${verb}`).values()].map((own) => {
    const { titles, verb } = own[0]!;
    const form = titles.length > 1 ? verb : verb === "set" ? "sets" : "has";
    return `${list(titles)} ${form} ${list(own.map(({ setting }) => setting))}`;
  });
  return parts.length === 0 ? [] : [`The protocols' options differ: ${parts.join("; ")}.`];
}

/** Only runs that 2.0.0 or earlier has planned can have got an option that they did not use. */
export function unusedNotes(series: readonly NamedRuns[]): string[] {
  const all = series.flatMap(({ runs }) => runs);
  const got = all.flatMap((run) => Object.keys(run.nonDefault ?? {}).filter((key) => isUnused(run, key)));
  return distinct(got.map(withoutOwner)).flatMap((name) => {
    // The simulation that predicts a cluster's latency gets the same options.
    const isPredicted = all.some(
      ({ prediction, environment }) => prediction && unusedAmong([name], true, environment.durability).length === 0,
    );
    const text = isPredicted
      ? `the option ${name} had no effect on the cluster, only on the prediction`
      : `the option ${name} had no effect, because it needs ${formerNeeds.get(name)?.flags ?? "other flags"}`;
    const applies = ({ unusedOptions = [] }: RunResult): boolean => unusedOptions.includes(name);
    return all.every(applies) ? text : noteOn(series, text, applies);
  });
}
