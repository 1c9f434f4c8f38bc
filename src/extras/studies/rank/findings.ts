/** Holds what is known of each candidate so far, and turns it into rows. */
import type { Candidate } from "./candidates.ts";
import { constants } from "./constants.ts";
import { measuredIn, upperBoundIn } from "./latency.ts";
import { areLevel, type Prospect } from "./preference.ts";
import { type Latency, type RankedRow, type Row, toleratesRegionLoss, type WorstLoss } from "./row.ts";
import type { Simulations } from "./simulations.ts";
import { type Estimate, estimateIn, type Goal, missOf, stopped } from "./target.ts";

export class Findings {
  readonly losses = new Map<Candidate, WorstLoss>();
  readonly #simulations: Simulations;
  readonly #goal: Goal;

  constructor(simulations: Simulations, goal: Goal) {
    this.#simulations = simulations;
    this.#goal = goal;
  }

  rowOf(candidate: Candidate): RankedRow {
    const { choice } = candidate;
    const [goal, result, sites] = [
      this.#goal,
      this.#simulations.results.get(candidate),
      Object.keys(choice.theory.bySite),
    ];
    const simulated = result ? measuredIn(result, sites) : null;
    const atMost = simulated && upperBoundIn(result!, sites, goal.by);
    const worstLoss = this.losses.get(candidate);
    const row: Row = {
      ...choice,
      wasSimulated: result !== undefined,
      simulated,
      replay: result?.replay ?? null,
      ...(result &&
        goal.hasTarget && { thresholds: result.thresholds, target: simulated ? goal.verdictOn(result) : "missed" }),
      ...(atMost !== null && !areLevel(atMost, simulated![goal.by]) && { atMost }),
      ...(worstLoss && { worstLoss }),
    };
    if (result === undefined)
      return { ...row, prospect: this.#prospectOf(row, estimateIn(choice.theory), candidate.afterLoss) };
    const now = simulated ? estimateIn(simulated) : stopped;
    return { ...row, prospect: this.#prospectOf(row, now, scaled(candidate.afterLoss, now, choice.theory)) };
  }

  /** Returns the best that further runs could show of a candidate. */
  hopeFor(candidate: Candidate): Prospect {
    const row = this.rowOf(candidate);
    if (row.target === "open" && this.#simulations.mayRunLonger(candidate)) return { ...row.prospect, target: "met" };
    if (row.wasSimulated) return row.prospect;
    const { score, afterLoss, mean, miss, ...rest } = this.#prospectOf(
      row,
      candidate.atBest.now,
      candidate.atBest.afterLoss,
    );
    const { overhead } = constants;
    return {
      ...rest,
      score: overhead * score,
      afterLoss: overhead * afterLoss,
      mean: overhead * mean,
      miss: overhead * (1 + miss) - 1,
    };
  }

  /** The estimates stand in for what the row has not simulated. */
  #prospectOf(row: Row, now: Estimate, afterLoss: Estimate): Prospect {
    const [goal, { worstLoss }] = [this.#goal, row];
    const measured = worstLoss && ((toleratesRegionLoss(row) && worstLoss.simulated) || stopped);
    return {
      score: now[goal.by],
      mean: now.mean,
      target: row.target ?? goal.hopeFor(now),
      miss: row.thresholds ? missOf(row.thresholds) : Math.max(0, goal.shareOf(now) - 1),
      afterLoss: (measured ?? afterLoss)[goal.by],
      targetAfterLoss: worstLoss?.target ?? goal.hopeFor(afterLoss),
      failures: row.toleratedFailures ?? 0,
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
