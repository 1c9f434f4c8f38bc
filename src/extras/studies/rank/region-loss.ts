/** Finds the region whose loss costs a choice the most, by simulating the cluster without each of its regions. */
import { regionDown } from "../../../bench/plan/regions.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { checkThresholds } from "../../../bench/analysis/threshold.ts";
import { distinct } from "../../../sdk/core/lists.ts";
import { type Candidate, withEachLeader } from "./candidates.ts";
import { constants } from "./constants.ts";
import { refusalOf } from "./fit.ts";
import { doubtfulIn, measuredIn, typicalOf, upperBoundIn } from "./latency.ts";
import { areLevel, type Verdict, worstVerdict } from "./preference.ts";
import { type RegionLoss, remainingSites, toleratesRegionLoss, type WorstLoss } from "./row.ts";
import type { Simulations } from "./simulations.ts";
import { type Goal, missOf } from "./target.ts";

type Loss = Candidate & Pick<RegionLoss, "region" | "successor">;

const sitesOf = ({ choice, region }: Loss) => remainingSites(Object.keys(choice.theory.bySite), region);

/** Returns the worst loss of each candidate, or none if the simulations were interrupted. */
export async function worstLosses(
  candidates: readonly Candidate[],
  simulations: Simulations,
  goal: Goal,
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
  const costOf = (loss: Loss): number => outcomeOf(loss).simulated?.[goal.by] ?? Infinity;
  const verdictOn = (loss: Loss): Verdict => (costOf(loss) === Infinity ? "missed" : goal.verdictOn(runsOf(loss)));
  const unsettled = (own: readonly Loss[]): Loss[] => {
    const [highest, verdict] = [Math.max(...own.map(costOf)), worstVerdict(own.map(verdictOn))];
    return own.filter((loss) => {
      const bound = upperBoundIn(runsOf(loss), sitesOf(loss), goal.by);
      const isOpen =
        (bound > highest && !areLevel(bound, highest)) || (verdict === "open" && verdictOn(loss) === "open");
      return isOpen && simulations.mayRunLonger(loss);
    });
  };
  const summaryOf = (own: readonly Loss[]): WorstLoss => {
    const worst = outcomeOf(worstOf(own, costOf));
    if (!goal.hasTarget) return worst;
    const target = toleratesRegionLoss(own[0]!.choice) ? worstVerdict(own.map(verdictOn)) : "missed";
    const [decidedBy] = own
      .filter((loss) => verdictOn(loss) === target)
      .map((loss) => {
        const run = goal.decidingIn(runsOf(loss), runOf(loss));
        return { ...outcomeOf(loss, run), thresholds: checkThresholds(goal.thresholds, run) };
      })
      .filter(({ thresholds }) => target !== "met" || thresholds.some(({ missedAt }) => missedAt))
      .sort((a, b) => missOf(b.thresholds) - missOf(a.thresholds));
    return { ...worst, target, ...(decidedBy && { decidedBy }) };
  };

  const losses = await Promise.all(candidates.map((one) => possible(lossesOf(one))));
  await simulations.run(losses.flat());
  while (simulations.isComplete) {
    const open = losses.flatMap(unsettled);
    if (open.length === 0) return losses.map(summaryOf);
    await simulations.runLonger(open, (loss) => doubtfulIn(runsOf(loss), sitesOf(loss), goal));
  }
  return [];
}

/** The seed must not choose among losses that cost the same, so the first is taken. It names a successor only if that matters. */
function worstOf(losses: readonly Loss[], costOf: (loss: Loss) => number): Loss {
  const highest = Math.max(...losses.map(costOf));
  const isWorst = (loss: Loss): boolean => (1 + constants.alike) * costOf(loss) >= highest;
  const first = losses.find(isWorst)!;
  const ofRegion = losses.filter(({ region }) => region === first.region);
  return ofRegion.every(isWorst) ? ofRegion.at(-1)! : first;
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
