/** Ranks combinations of protocol, placement, leader and kind of read, by closed forms and by simulation. */
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import { distinct } from "../../../report/list.ts";
import { advisedRows } from "./advice.ts";
import { type Candidate, candidatesOf } from "./candidates.ts";
import { measuredIn } from "./latency.ts";
import { fewSites } from "./length.ts";
import { placementCount, type Search } from "./placements.ts";
import { worstLosses } from "./region-loss.ts";
import { fastestFirst, meetsTarget, type RankedKind, type Row, scoreOf, type Statistic } from "./row.ts";
import { type Simulate, Simulations } from "./simulations.ts";
import { estimateIn, type Order, ordersOf } from "./target.ts";

export interface Ranking {
  /** The rows, fastest first. */
  readonly rows: readonly Row[];
  readonly by: Statistic;
  /** The number of placements that were searched, or null if the user has placed the replicas. */
  readonly placements: number | null;
  /** These include the runs without a region, which have a scenario. */
  readonly results: readonly RunResult[];
  /** False if the simulations ended early. */
  readonly isComplete: boolean;
}

interface RankOptions {
  readonly by?: Statistic;
  readonly search?: Search | undefined;
  /** If this is true, each simulation runs until it has enough samples, instead of for the plan's duration. */
  readonly fitsLength?: boolean;
}

type Wanted = "best" | "all" | "none";

/**
 * Ranks all choices. With `best`, the first row of each protocol is a simulated one. `plan` must be simulated, and its
 * workload must have the options `conflict` and `reads`. May throw a `UsageError`.
 */
export async function rank(
  plan: Plan,
  kinds: readonly RankedKind[],
  wanted: Wanted,
  simulate: Simulate,
  { by = "mean", search, fitsLength = false }: RankOptions = {},
): Promise<Ranking> {
  refuseUnranked(plan, wanted);
  const [orders, hasTarget] = [ordersOf(by, plan.thresholds), plan.thresholds.length > 0];
  const candidates = await candidatesOf(plan, kinds, orders, search);
  // A tail needs more samples than a mean, but many sites make each sample costly.
  const length = plan.sites.length > fewSites ? 0.6 : by === "p99" || hasTarget ? 3 : 1;
  const simulations = new Simulations(simulate, fitsLength ? length : null);
  const rowOf = (candidate: Candidate): Row => {
    const [{ choice }, result] = [candidate, simulations.results.get(candidate)];
    return {
      ...choice,
      wasSimulated: result !== undefined,
      simulated: result ? measuredIn(result, Object.keys(choice.theory.bySite)) : null,
      replay: result || search ? simulations.replayOf(candidate) : null,
      ...(result && hasTarget && { thresholds: result.thresholds }),
    };
  };
  if (wanted === "all" || (hasTarget && !search)) await simulations.run(candidates);
  else if (wanted === "best") {
    const byProtocol = [...Map.groupBy(candidates, ({ choice }) => choice.protocol).values()];
    const firsts = byProtocol.flatMap((own) => orders.map((order) => sorted(own, order)[0]!));
    await simulations.run(distinct([...firsts, ...(search ? sorted(candidates, orders[0]!).slice(0, 3) : [])]));
    // A run may be slower than its closed form. Rows that would then overtake it on theory alone need a run, too.
    const overtaking = (own: readonly Candidate[]): Candidate[] => {
      const simulated = own
        .map(rowOf)
        .filter((row) => row.wasSimulated)
        .sort(fastestFirst(by));
      const best = simulated.find(meetsTarget) ?? simulated[0];
      const open = sorted(own, orders[0]!).filter((one) => !simulations.results.has(one));
      const scoreAtBest = (one: Candidate): number => (search ? 1.01 * one.atBest[by] : scoreOf(rowOf(one), by));
      return open.filter((one) => best === undefined || scoreAtBest(one) < scoreOf(best, by));
    };
    // A simulation takes longer with more sites, so a large search looks at fewer placements.
    const most = search ? Math.ceil(250 / plan.sites.length ** 2) : Infinity;
    await simulations.run(byProtocol.flatMap((own) => overtaking(own).slice(0, most)));
    if (search) await simulations.run(overtaking(candidates).slice(0, 3 * most));
  }
  const all = new Map(candidates.map((one) => [rowOf(one), one]));
  const rows = [...all.keys()].filter((row) => row.wasSimulated || !search || wanted === "none").sort(fastestFirst(by));
  const advised = advisedRows(rows, by).filter(({ simulated }) => simulated !== null);
  const losses = await worstLosses(
    advised.map((row) => all.get(row)!),
    simulations,
    by,
  );
  for (const [index, worstLoss] of losses.entries())
    rows[rows.indexOf(advised[index]!)] = { ...advised[index]!, worstLoss };
  const placements = search ? placementCount(search.regions, plan.replicas) : null;
  return { rows, by, placements, results: [...simulations.results.values()], isComplete: simulations.isComplete };
}

const sorted = (candidates: readonly Candidate[], order: Order): Candidate[] =>
  candidates.toSorted((a, b) => order(estimateIn(a.choice)) - order(estimateIn(b.choice)));

function refuseUnranked(plan: Plan, wanted: Wanted): void {
  if (plan.transactions !== undefined)
    throw new UsageError(
      `--set ${plan.harness.transactions ? "transactions" : "epsilon"}: the closed forms of rank do not cover transactions; allowed with run and sweep`,
    );
  if (plan.harness.packetLoss > 0 && wanted === "none")
    throw new UsageError(
      `--set packetLoss=${plan.harness.packetLoss}: the closed forms do not cover it; allowed with --simulate best or all`,
    );
  if (plan.thresholds.length > 0 && wanted === "none")
    throw new UsageError(
      `--threshold ${plan.thresholds[0]!.text}: only a run can show that it holds; allowed with --simulate best or all`,
    );
}
