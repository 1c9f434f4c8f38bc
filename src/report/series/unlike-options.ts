/** Points out options of the same name that have different values in different protocols. */
import type { RunResult } from "../../bench/result/result.ts";
import { detectionTimesOf } from "../../bench/analysis/outage.ts";
import { harnessName } from "../../bench/plan/state/precedence.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { withoutOwner } from "../../sdk/core/setting.ts";

export interface UnlikeOption {
  readonly name: string;
  /** Each setting, such as "preVote=false", with the titles of the protocols that have it. */
  readonly settings: readonly {
    readonly setting: string;
    readonly titles: readonly string[];
    readonly isDefault: boolean;
  }[];
}

/** Returns entries such as "preVote=false (Raft), preVote=true (MultiPaxos)", except for the options that were `said`. */
export const unlikeOptions = (runs: readonly RunResult[], said: readonly string[] = []): string[] =>
  unlikeOptionsIn(runs)
    .filter(({ name }) => !said.includes(name))
    .map(({ settings }) => settings.map(({ setting, titles }) => `${setting} (${titles.join(", ")})`).join(", "));

/** Omits options that a sweep varies, because its points show them. It also omits default timeouts that even the terms. */
export function unlikeOptionsIn(runs: readonly RunResult[]): UnlikeOption[] {
  const names = distinct(runs.flatMap(({ options }) => Object.keys(options)));
  return names
    .filter((name) => name !== "electionTimeout" || !haveEvenDefaults(runs, name))
    .filter((name) => runs.every(({ varied = {} }) => !Object.hasOwn(varied, name)))
    .flatMap((name) => {
      const having = Map.groupBy(
        runs.filter(({ options }) => Object.hasOwn(options, name)),
        ({ protocol }) => protocol,
      );
      // A protocol's option that has a name of the harness does not compare with the harness' value in other runs.
      const settings = [...having.values()].map((own) => {
        const values = distinct(own.map(({ options }) => options[`${harnessName}.${name}`] ?? options[name]));
        return {
          title: own[0]!.title,
          setting: `${name}=${values.join(" or ")}`,
          isDefault: !own.some((run) => hasChanged(run, name)),
        };
      });
      const groups = [...Map.groupBy(settings, ({ setting }) => setting)];
      if (groups.length < 2) return [];
      return {
        name,
        settings: groups.map(([setting, own]) => ({
          setting,
          titles: own.map(({ title }) => title),
          isDefault: own.some(({ isDefault }) => isDefault),
        })),
      };
    });
}

const hasChanged = ({ nonDefault = {} }: RunResult, name: string): boolean =>
  Object.keys(nonDefault).map(withoutOwner).includes(name);

/**
 * Protocols count their timeouts differently, so equal terms can need different values. Only a run with failures records when
 * it reacts, but the defaults of the built-in protocols are known to be even.
 */
const haveEvenDefaults = (runs: readonly RunResult[], timeout: string): boolean => {
  const own = runs.filter(({ options }) => timeout in options);
  if (own.some((run) => hasChanged(run, timeout) && run.automaticOptions?.includes(timeout) !== true)) return false;
  const [soonest, ...others] = distinct(own.map((run) => detectionTimesOf(run)[0]));
  return others.length === 0 && (soonest !== undefined || own.every(({ plugin, nonDefault }) => !plugin && nonDefault));
};
