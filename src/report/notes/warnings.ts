/** Turns the warnings that runs have stored into notes. Their rules and words are in `bench/analysis/warnings.ts`. */
import { accidentKinds, accidentName, accidentOf, isAccident, rankable } from "../../bench/analysis/accidents.ts";
import { isGeneratorLimited, type NamedRuns } from "../../bench/analysis/caveats.ts";
import { waitsForDistances } from "../../bench/analysis/lead.ts";
import { type Advice, warned } from "../../bench/analysis/warning-rules.ts";
import { adviceFor, ruleNamed } from "../../bench/analysis/warnings.ts";
import type { RunResult, Warning, WarningRule } from "../../bench/result/result.ts";
import { distinct, plural } from "../../sdk/core/lists.ts";
import { phrase } from "../findings/words.ts";
import { settingsNamed } from "../series/spoken.ts";
import type { Note, Said } from "./note.ts";
import { noteOn, scopeOf } from "./scope.ts";

export const storedRules = ({ warnings }: RunResult): WarningRule[] => warnings.map(({ rule }) => rule);

/** Older results name the generator only as their limit, and record lost replicas without a warning. */
const allRules = (run: RunResult): WarningRule[] =>
  distinct(
    [...(isGeneratorLimited(run) ? (["generator"] as const) : []), ...storedRules(run), accidentOf(run) ?? []].flat(),
  );

/** Returns one note for each distinct warning. */
export function warningsOn(series: readonly NamedRuns[], rulesOf = allRules): Note<WarningRule>[] {
  const all = series.flatMap(({ name, runs }) => runs.flatMap((run) => rulesOf(run).map((id) => ({ id, name, run }))));
  return [...Map.groupBy(all, ({ id }) => id)].flatMap(([id, ofRule]) => {
    const runs = ofRule.map(({ run }) => run);
    const advised = ofRule.map((one) => ({ ...one, advice: adviceFor(id, one.run, runs) }));
    const alike = Map.groupBy(advised, ({ advice }) => advice?.join()).values();
    return Array.from(alike, (own) => ({ id, level: "warning", ...wordsOf(id, own, series) }) as const);
  });
}

type Warned = { readonly name: string; readonly run: RunResult; readonly advice: Advice | undefined };

function wordsOf(id: WarningRule, own: readonly Warned[], series: readonly NamedRuns[]): Said {
  const [{ name, run, advice }, affected] = [own[0]!, new Set(own.map((one) => one.run))];
  const runs = series.flatMap((one) => one.runs);
  const detail = run.warnings.find(({ rule }) => rule === id)?.detail.replace(/^noisy: /, "");
  const scope = affected.size === runs.length ? "" : ` (${scopeOf(series, (one) => affected.has(one), "protocols")})`;
  if (advice === undefined) return { text: detail! + scope };
  const point = settingsNamed(run.varied ?? {}, runs);
  const where = runs.length > 1 ? `in a run of ${phrase(name, point && `with ${point}`)}, ` : "";
  const others = own.length > 1 ? `, and ${plural(own.length - 1, "other run")} had this warning too` : "";
  const evidence = detail === undefined ? undefined : where + detail + others;
  const more = figuresOf(id, own);
  // A caption names no runs, and its figure still ranks those without the accident.
  const brief = isAccident(id) ? "some runs were disturbed" : advice[0] + more;
  return { text: advice[0] + scope, more, brief, remedy: advice[1], evidence };
}

function figuresOf(id: WarningRule, all: readonly Warned[]): string {
  const [{ figures }, byName] = [ruleNamed(id), Map.groupBy(all, ({ name }) => name)];
  if (figures === undefined) return "";
  const parts = [...byName].map(([name, own]) =>
    phrase(figures(own.map(({ run }) => run)), byName.size > 1 ? `in ${name}` : ""),
  );
  return `: ${parts.join(", and ")}`;
}

/** Returns a note for each kind of accident, as in "suspended, so not ranked: Raft at clients=4". */
export function accidentNotes(
  series: readonly NamedRuns[],
  consequence: string,
  applies: (run: RunResult) => boolean = () => true,
): string[] {
  return accidentKinds.flatMap((kind) =>
    noteOn(series, `${accidentName(kind)}, so ${consequence}`, (run) => accidentOf(run) === kind && applies(run)),
  );
}

/** Removes the warnings about noise that affected only one repeat. Summaries and plots use the result. */
export const withoutNoise = (series: readonly NamedRuns[]): NamedRuns[] => {
  const runs = series.flatMap((one) => one.runs);
  const quiet = new Map(withoutLoneNoise(runs).map((run, index) => [runs[index]!, run]));
  return series.map(({ name, runs: own }) => ({ name, runs: own.map((run) => quiet.get(run)!) }));
};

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
