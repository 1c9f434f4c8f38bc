/** Leaves out the warnings about noise that something else says better, because their remedies would not help. */
import { rankable } from "./accidents.ts";
import { waitsForDistances } from "./lead.ts";
import type { RunResult, Warning } from "../result/result.ts";
import { warned } from "./warning-rules.ts";
import { ruleNamed } from "./warnings.ts";

/** A warm-up that is too short shows in every repeat, so a slow start of only one is noise too. */
const mayBeNoise = ({ rule }: Warning): boolean => ruleNamed(rule).effect === "noise" || rule === "warmup";

const pointOf = ({ protocol, varied }: RunResult): string => JSON.stringify([protocol, { ...varied, seed: undefined }]);

/** Returns true if the runs are live ones of several protocols without repeats, which paired repeats would rank. */
const areSingleLiveRuns = (runs: readonly RunResult[]): boolean =>
  runs.some(({ protocol }) => protocol !== runs[0]!.protocol) &&
  runs.every((run) => !run.simulated && !run.pairing && !waitsForDistances(run)) &&
  new Set(runs.map(pointOf)).size === runs.length;

/** The intervals of such a run are single turns, which show the machine's noise. The interval of its ratio has that already. */
const hadFewTurns = ({ pairing, durationMs }: RunResult): boolean => pairing !== undefined && durationMs < 2000;

/** These rules ask for a longer run or warm-up. */
const unsteadyRules: readonly string[] = ["dispersion", "unsteady", "warmup"];

/**
 * Noise in only one of a point's repeats widens its interval, which says more than a warning would. Throughput is also unsteady
 * whenever other programs use the CPUs, and the answer on single live runs says that they are noisy. The returned runs are only
 * for what people read, and must decide nothing.
 */
export function withoutLoneNoise(runs: readonly RunResult[]): RunResult[] {
  const areSingle = areSingleLiveRuns(runs);
  const points = new Map(
    [...Map.groupBy(runs, pointOf)].map(([point, repeats]) => {
      const sound = rankable(repeats);
      const rules = new Set(repeats.flatMap(({ warnings }) => warnings.map(({ rule }) => rule)));
      const warnedBy = new Map([...rules].map((rule) => [rule, sound.filter((one) => warned(one, rule))]));
      const isExplained = areSingle || repeats.some((one) => warned(one, "machine") || warned(one, "stolen"));
      return [point, { sound, warnedBy, isExplained }];
    }),
  );
  return runs.map((run) => {
    const { sound, warnedBy, isExplained } = points.get(pointOf(run))!;
    const isOther = (other: RunResult): boolean => other !== run;
    const isLone = (warning: Warning): boolean =>
      (isExplained && unsteadyRules.includes(warning.rule)) ||
      (warning.rule === "dispersion" && hadFewTurns(run)) ||
      (mayBeNoise(warning) && sound.some(isOther) && !warnedBy.get(warning.rule)!.some(isOther));
    return run.warnings.some(isLone) ? { ...run, warnings: run.warnings.filter((one) => !isLone(one)) } : run;
  });
}
