/** Words the warnings of runs for people: what happened, in which runs, and what to do. */
import { type NamedRuns, scopeOf } from "../../bench/analysis/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { adviceFor } from "../../bench/analysis/warnings.ts";

/** Returns one text for each distinct warning among the rules that `rulesOf` gives for each run. */
export function adviceOn(series: readonly NamedRuns[], rulesOf: (run: RunResult) => readonly string[]) {
  const runs = series.flatMap((one) => one.runs);
  const warnings = runs.flatMap((run) => rulesOf(run).map((rule) => ({ run, rule })));
  const all = [...Map.groupBy(warnings, ({ rule }) => rule)].flatMap(([rule, own]) => {
    const affected = own.map(({ run }) => run);
    return affected.flatMap((run) => {
      const advice = adviceFor(rule, run, affected);
      return advice === undefined ? [] : { run, advice };
    });
  });
  return [...Map.groupBy(all, ({ advice }) => advice.join()).values()].map((own) => {
    const [problem, remedy] = own[0]!.advice;
    const affected = new Set(own.map(({ run }) => run));
    const scope = affected.size === runs.length ? "" : ` (${scopeOf(series, (run) => affected.has(run), "protocols")})`;
    return { text: problem + scope, remedy };
  });
}
