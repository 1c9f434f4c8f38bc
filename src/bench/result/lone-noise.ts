/** Noise in only one of a point's repeats widens that point's interval, which says more than a warning would. */
import { rankable } from "./accidents.ts";
import type { RunResult, Warning } from "./result.ts";
import { warned } from "./warning-rules.ts";
import { ruleNamed } from "./warnings.ts";

/** A warm-up that is too short shows in every repeat, so a slow start of only one is noise too. */
const mayBeNoise = ({ rule }: Warning): boolean => ruleNamed(rule).effect === "noise" || rule === "warmup";

const pointOf = ({ protocol, varied }: RunResult): string => JSON.stringify([protocol, { ...varied, seed: undefined }]);

/** Returns the runs without the warnings about such noise. They are only for what people read, and must decide nothing. */
export function withoutLoneNoise(runs: readonly RunResult[]): RunResult[] {
  const points = Map.groupBy(runs, pointOf);
  return runs.map((run) => {
    const others = rankable(points.get(pointOf(run))!).filter((other) => other !== run);
    const isLone = (warning: Warning): boolean =>
      mayBeNoise(warning) && others.length > 0 && !others.some((other) => warned(other, warning.rule));
    return run.warnings.some(isLone) ? { ...run, warnings: run.warnings.filter((one) => !isLone(one)) } : run;
  });
}
