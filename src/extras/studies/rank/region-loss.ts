/** Finds the region whose loss costs a choice the most, by simulating the cluster without each of its regions. */
import { regionDown } from "../../../bench/plan/regions.ts";
import { distinct } from "../../../report/list.ts";
import { type Candidate, withEachLeader } from "./candidates.ts";
import { measuredIn } from "./latency.ts";
import { fewSites } from "./length.ts";
import type { RegionLoss, Statistic } from "./row.ts";
import type { Simulations } from "./simulations.ts";

type Loss = Candidate & Pick<RegionLoss, "region" | "successor">;

/** With many sites, only the loss that brief runs find to be the worst gets a full one. */
export async function worstLosses(
  advised: readonly Candidate[],
  simulations: Simulations,
  by: Statistic,
): Promise<RegionLoss[]> {
  const outcomeOf = (loss: Loss): RegionLoss => {
    const { region, successor, choice } = loss;
    const sites = Object.keys(choice.theory.bySite);
    // If all clients are in the lost region, the only latency to report is theirs.
    const remaining = sites.length === 1 ? sites : sites.filter((site) => site !== region);
    const run = simulations.results.get(loss)!;
    return { region, ...(successor && { successor }), simulated: measuredIn(run, remaining), replay: run.replay };
  };
  const costOf = (loss: Loss): number => outcomeOf(loss).simulated?.[by] ?? Infinity;
  const worstOf = (own: readonly Loss[]): Loss => own.reduce((a, b) => (costOf(b) > costOf(a) ? b : a));
  let losses = advised.map(lossesOf);
  if (advised.some(({ plan }) => plan.sites.length > fewSites)) {
    await simulations.runBriefly(losses.flat());
    if (simulations.isComplete) losses = losses.map((own) => [{ ...worstOf(own) }]);
  }
  await simulations.run(losses.flat());
  return simulations.isComplete ? losses.map(worstOf).map(outcomeOf) : [];
}

/** The winner of an election depends on the seed, so the loss of the leader is also simulated with each successor in place. */
function lossesOf(candidate: Candidate): Loss[] {
  const { plan: given, choice } = candidate;
  return distinct(choice.placement).flatMap((region) => {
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
      { ...candidate, plan, region },
      ...successors.map((each) => ({ ...candidate, plan: each, region, successor: each.typed.leader })),
    ];
  });
}
