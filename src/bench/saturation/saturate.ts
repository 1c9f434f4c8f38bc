/**
 * Raises the load on each protocol until it saturates. The protocols take turns, so that drift in the machine's speed
 * affects all alike.
 */
import type { Job } from "../run/job.ts";
import type { Outcome } from "../run/outcome.ts";
import { planOf } from "../plan/plan.ts";
import type { Plan } from "../plan/planned.ts";
import type { RunFlags } from "../plan/flags.ts";
import { accidentsText, hadAccident } from "../result/accidents.ts";
import type { Knee, RunResult } from "../result/result.ts";
import { allowingLatency } from "./open-requests.ts";
import { brokenBy, latencyBoundOf, ruleText, type Rule } from "./rule.ts";
import { boundsOf, nextRate, type Search } from "./search.ts";

interface Step {
  readonly rate: number;
  readonly held: boolean;
  readonly broke: string | null;
  readonly result: RunResult;
}

/** One run of the ramp. */
export interface StepJob extends Job {
  readonly rate: number;
}

export interface Ramp {
  /** The flags of `run`, without a rate. */
  readonly flags: RunFlags;
  readonly rule: Rule;
  readonly search: Search;
}

/** Runs jobs and calls `finished` for each. Returns false if it was interrupted. */
export type JobRunner = (
  jobs: readonly StepJob[],
  finished: (job: StepJob, result: RunResult, outcome: Outcome) => void,
) => Promise<boolean>;

export const planAt = (flags: RunFlags, rate: number, cwd: string): Promise<Plan> =>
  planOf({ ...flags, rate: String(rate) }, cwd);

/** Returns false if the search was interrupted. Calls `kept` with every run and the knees found so far. */
export const saturate = async (
  { flags, rule, search }: Ramp,
  cwd: string,
  runJobs: JobRunner,
  kept: (job: StepJob, result: RunResult, outcome: Outcome, knees: readonly Knee[]) => void,
): Promise<boolean> => {
  const { protocols } = await planAt(flags, search.from, cwd);
  const steps = new Map<string, Step[]>(protocols.map(({ name }) => [name, []]));
  const knees = (): Knee[] => protocols.map(({ name }) => kneeOf(name, steps.get(name)!, rule, search));
  for (let index = 0; ;) {
    const jobs: StepJob[] = [];
    for (const protocol of protocols) {
      const taken = steps.get(protocol.name)!;
      const rate = mustEnd(taken) ? null : nextRate(measured(taken), search);
      if (rate === null) continue;
      const plan = allowingLatency(await planAt(flags, rate, cwd), latencyBoundOf(unloadedOf(taken, rate), rule));
      const attempt = taken.filter((step) => step.rate === rate).length;
      jobs.push({ index: index++, plan, rate, run: { protocol, repeat: attempt, seed: plan.seed + attempt } });
    }
    if (jobs.length === 0) return true;
    const completed = await runJobs(jobs, (job, result, outcome) => {
      if (outcome.interrupted) return;
      const taken = steps.get(job.run.protocol.name)!;
      const broke = hadAccident(result)
        ? `not counted: ${accidentsText([result])}`
        : brokenBy(result, unloadedOf(taken, job.rate), rule);
      taken.push({ rate: job.rate, held: broke === null, broke, result });
      kept(job, result, outcome, knees());
    });
    if (!completed) return false;
  }
};

/** A step with an accident neither held nor failed, so the search asks for its rate again. */
const measured = (steps: readonly Step[]): Step[] => steps.filter(({ result }) => !hadAccident(result));

/** After two accidents in a row, their cause is likely to stay. */
const mustEnd = (steps: readonly Step[]): boolean =>
  steps.some(({ result }) => result.violations.length > 0) ||
  (steps.length >= 2 && measured(steps.slice(-2)).length === 0);

/** Returns the run at the lowest rate that held, if that is below `rate`. */
const unloadedOf = (steps: readonly Step[], rate: number): RunResult | null =>
  steps.filter((step) => step.held && step.rate < rate).toSorted((a, b) => a.rate - b.rate)[0]?.result ?? null;

const kneeOf = (protocol: string, steps: readonly Step[], rule: Rule, search: Search): Knee => {
  const { held, broken } = boundsOf(measured(steps), search);
  const at = steps.findLast((step) => step.rate === held && step.held);
  return {
    protocol,
    rateOpsPerSec: held,
    answeredOpsPerSec: at?.result.throughputOpsPerSec ?? null,
    responseP99Ms: at?.result.latencyMs.response.p99 ?? null,
    brokeAtOpsPerSec: broken,
    broke: measured(steps).findLast((step) => step.rate === broken)?.broke ?? null,
    rule: ruleText(rule),
    steps: steps.map(({ rate, broke }) => ({ rateOpsPerSec: rate, broke })),
  };
};
