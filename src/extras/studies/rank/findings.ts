/** Holds what is known of each candidate so far, and turns it into rows. */
import { type Candidate, sitesOf } from "./candidates.ts";
import { constants } from "./constants.ts";
import { bySeedIn, measuredIn, typicalOf, upperBoundIn } from "./latency.ts";
import { areLevel, type Prospect } from "./preference.ts";
import { type Latency, type RankedRow, type Row, toleratesRegionLoss, type WorstLoss } from "./row.ts";
import type { Simulations } from "./simulations.ts";
import { type Estimate, estimateIn, type Goal, missOf, stopped } from "./target.ts";

export class Findings {
  readonly losses = new Map<Candidate, WorstLoss>();
  readonly #order: ReadonlyMap<Candidate, number>;
  readonly #simulations: Simulations;
  readonly #goal: Goal;

  constructor(candidates: readonly Candidate[], simulations: Simulations, goal: Goal) {
    this.#order = new Map(candidates.map((one, index) => [one, index]));
    this.#simulations = simulations;
    this.#goal = goal;
  }

  rowOf(candidate: Candidate): RankedRow {
    const { choice } = candidate;
    const [goal, runs, sites] = [this.#goal, this.#simulations.results.get(candidate), sitesOf(candidate)];
    const result = runs && typicalOf(runs, sites);
    const simulated = result ? measuredIn(result, sites) : null;
    const atMost = simulated && upperBoundIn(runs!, sites, goal.by);
    const worstLoss = this.losses.get(candidate);
    const row: Row = {
      ...choice,
      wasSimulated: result !== undefined,
      simulated,
      replay: result?.replay ?? null,
      ...(result &&
        goal.hasTarget && {
          thresholds: goal.figuresIn(runs, result),
          target: simulated ? goal.verdictOn(runs) : "missed",
        }),
      ...(atMost !== null && !areLevel(atMost, simulated![goal.by]) && { atMost }),
      ...(worstLoss && { worstLoss }),
    };
    if (runs === undefined)
      return { ...row, prospect: this.#prospectOf(candidate, row, estimateIn(choice.theory), candidate.afterLoss) };
    const now = simulated ? estimateIn(simulated) : stopped;
    const prospect = this.#prospectOf(candidate, row, now, scaled(candidate.afterLoss, now, choice.theory));
    if (simulated === null) return { ...row, prospect };
    const [means, p99s] = [bySeedIn(runs, sites, "mean"), bySeedIn(runs, sites, "p99")];
    const bySeed = runs.map((run, nth) => {
      const latency = measuredIn(run, sites)!;
      const own = { ...estimateIn(latency), mean: means[nth]!, p99: p99s[nth]! };
      return { ...own, write: latency.write, score: own[goal.by], miss: missOf(run.thresholds) };
    });
    return { ...row, prospect: { ...prospect, bySeed, runs } };
  }

  /** Returns the best that further runs could show of a candidate. A single seed may have been unlucky, so it rules out no score. */
  hopeFor(candidate: Candidate): Prospect {
    const row = this.rowOf(candidate);
    if (this.#simulations.hasAllSeeds(candidate)) return row.prospect;
    const hope = this.#prospectOf(candidate, row, candidate.atBest.now, candidate.atBest.afterLoss);
    const { overhead } = constants;
    const lowest = (name: "score" | "afterLoss" | "mean"): number =>
      Math.min(overhead * hope[name], row.wasSimulated ? row.prospect[name] : Infinity);
    return {
      ...hope,
      ...(row.target === "open" && { target: "met" }),
      score: lowest("score"),
      afterLoss: lowest("afterLoss"),
      mean: lowest("mean"),
      miss: row.wasSimulated ? hope.miss : overhead * (1 + hope.miss) - 1,
    };
  }

  /** The estimates stand in for what the row has not simulated. */
  #prospectOf(candidate: Candidate, row: Row, now: Estimate, afterLoss: Estimate): Prospect {
    const [goal, { worstLoss }] = [this.#goal, row];
    const measured = worstLoss && ((toleratesRegionLoss(row) && worstLoss.simulated) || stopped);
    const inTheory = [row.theory[goal.by], candidate.afterLoss[goal.by]].filter(Number.isFinite);
    return {
      score: now[goal.by],
      mean: now.mean,
      target: row.target ?? goal.hopeFor(now),
      miss: row.thresholds ? missOf(row.thresholds) : Math.max(0, goal.shareOf(now) - 1),
      afterLoss: (measured ?? afterLoss)[goal.by],
      targetAfterLoss: worstLoss?.target ?? goal.hopeFor(afterLoss),
      failures: row.toleratedFailures ?? 0,
      inTheory: inTheory.reduce((sum, ms) => sum + ms, 0),
      order: this.#order.get(candidate)!,
    };
  }
}

/** Assumes that the closed form is as far off after a loss as it was with all regions up. */
function scaled(afterLoss: Estimate, simulated: Estimate, theory: Latency): Estimate {
  const expected = estimateIn(theory);
  const of = (name: keyof Estimate): number =>
    expected[name] > constants.shortestMs && afterLoss[name] > 0
      ? (afterLoss[name] * simulated[name]) / expected[name]
      : Math.max(afterLoss[name], simulated[name]);
  return { mean: of("mean"), slowest: of("slowest"), p99: of("p99") };
}
