/** Finds the region whose loss costs a choice the most, by simulating the cluster without each of its regions. */
import { regionDown } from "../../../bench/plan/draft/regions.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { extremesOf } from "../../../bench/result/sampling.ts";
import { checkThresholds } from "../../../bench/analysis/threshold.ts";
import { distinct } from "../../../sdk/core/lists.ts";
import { type Candidate, sitesOf, withEachLeader } from "./candidates.ts";
import { constants } from "./constants.ts";
import { refusalOf } from "./fit.ts";
import { boundsIn, measuredIn, overlap, typicalOf } from "./latency.ts";
import type { Stake } from "./length.ts";
import { type Verdict, worstVerdict } from "./preference.ts";
import { type RegionLoss, type Statistic, toleratesRegionLoss, type WorstLoss } from "./row.ts";
import type { Simulations } from "./simulations.ts";
import { type Goal, missOf } from "./target.ts";
import { together } from "./together.ts";

type Loss = Candidate & Pick<RegionLoss, "region" | "successor">;

/** Returns the worst loss of each candidate, or none if the simulations were interrupted. */
export async function worstLosses(
  candidates: readonly Candidate[],
  simulations: Simulations,
  goal: Goal,
  stake: Stake,
): Promise<WorstLoss[]> {
  const runsOf = (loss: Loss): RunResult[] =>
    simulations.results
      .get(loss)!
      .map((run) => ({ ...run, sites: run.sites.filter(({ site }) => sitesOf(loss).includes(site)) }));
  const runOf = (loss: Loss): RunResult => typicalOf(runsOf(loss), sitesOf(loss));
  const outcomeOf = (loss: Loss, run = runOf(loss)): RegionLoss => {
    const { region, successor } = loss;
    return { region, ...(successor && { successor }), simulated: measuredIn(run, sitesOf(loss)), replay: run.replay };
  };
  const verdictOn = (loss: Loss): Verdict => (outcomeOf(loss).simulated ? goal.verdictOn(runsOf(loss)) : "missed");
  const targetAfter = (own: readonly Loss[]): Verdict =>
    toleratesRegionLoss(own[0]!.choice) ? worstVerdict(own.map(verdictOn)) : "missed";
  const latency =
    (name: Statistic) =>
    (loss: Loss): Cost => ({
      figure: outcomeOf(loss).simulated?.[name] ?? Infinity,
      bounds: boundsIn(together(runsOf(loss)), sitesOf(loss), name),
    });
  const figuresOf = (loss: Loss) => goal.figuresIn(runsOf(loss), runOf(loss));
  const miss = (loss: Loss): Cost => {
    const ends = extremesOf(together(runsOf(loss))).map((run) => 1 + missOf(checkThresholds(goal.thresholds, run)));
    return { figure: 1 + missOf(figuresOf(loss)), bounds: [Math.min(...ends), Math.max(...ends)] };
  };
  const latencies = distinct<Statistic>([goal.by, "mean"]).map(latency);
  const summaryOf = (own: readonly Loss[]): WorstLoss => {
    const worst = outcomeOf(worstOf(own, latencies));
    if (!goal.hasTarget) return worst;
    const target = targetAfter(own);
    const deciding = own.filter(
      (loss) => verdictOn(loss) === target && (target !== "met" || figuresOf(loss).some(({ missedAt }) => missedAt)),
    );
    if (deciding.length === 0) return { ...worst, target };
    const loss = worstOf(deciding, [miss, ...latencies]);
    const decidedBy = { ...outcomeOf(loss, goal.decidingIn(runsOf(loss), runOf(loss))), thresholds: figuresOf(loss) };
    return { ...worst, target, decidedBy };
  };

  const losses = await Promise.all(candidates.map((one) => possible(lossesOf(one))));
  await simulations.run(losses.flat(), 1, () => stake);
  if (!simulations.isComplete) return [];
  // Once one loss has missed the target, no time spent on the others can change that.
  const decided = new Set<Candidate>(losses.filter((own) => targetAfter(own) === "missed").flat());
  await simulations.run(losses.flat(), constants.seeds, (loss) => (decided.has(loss) ? "row" : stake));
  return simulations.isComplete ? losses.map(summaryOf) : [];
}

/** A figure of a loss's typical run, and its bounds in all seeds together. */
interface Cost {
  readonly figure: number;
  readonly bounds: readonly [low: number, high: number];
}

/**
 * The seed must not choose among losses, so those whose figures differ by less than their sampling error tie. The next figure
 * then decides, and finally the first loss is taken. It names a successor only if that matters.
 */
function worstOf(losses: readonly Loss[], figures: readonly ((loss: Loss) => Cost)[]): Loss {
  const tiedIn = (some: readonly Loss[], costOf: (loss: Loss) => Cost): readonly Loss[] => {
    const costs = some.map(costOf);
    const highest = costs.reduce((a, b) => (b.figure > a.figure ? b : a));
    const ties = ({ figure, bounds }: Cost): boolean =>
      (1 + constants.alike) * figure >= highest.figure ||
      (highest.figure < Infinity && overlap(bounds, highest.bounds));
    return some.filter((_, index) => ties(costs[index]!));
  };
  const worst = figures.reduce(tiedIn, losses);
  const ofRegion = losses.filter(({ region }) => region === worst[0]!.region);
  return ofRegion.every((loss) => worst.includes(loss)) ? ofRegion.at(-1)! : worst[0]!;
}

/** A replica whose timer is too short for its round trips cannot become the leader. */
async function possible(losses: readonly Loss[]): Promise<Loss[]> {
  const refusals = await Promise.all(losses.map(({ plan }) => refusalOf(plan)));
  return losses.filter(({ successor }, index) => successor === undefined || refusals[index] === null);
}

/** The winner of an election depends on the seed, so the loss of the leader is also simulated with each successor in place. */
function lossesOf(candidate: Candidate): Loss[] {
  const { plan: given, choice } = candidate;
  return distinct(choice.placement.toSorted()).flatMap((region) => {
    const scenario = regionDown(region, given.sites.slice(0, given.replicas));
    const plan = {
      ...given,
      scenario,
      thresholds: [],
      typed: { ...given.typed, scenario: scenario.name, threshold: [] },
    };
    const hadLeader = choice.leader !== null && choice.placement[plan.initialLeader] === region;
    const successors = withEachLeader(plan).filter((_, replica) => hadLeader && choice.placement[replica] !== region);
    return [
      ...successors.map((each) => ({ ...candidate, plan: each, region, successor: each.typed.leader! })),
      { ...candidate, plan, region },
    ];
  });
}
