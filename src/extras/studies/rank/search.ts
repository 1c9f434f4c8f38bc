/** Searches all placements of the replicas by closed forms, and keeps the best of each protocol. */
import { setImmediate } from "node:timers/promises";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { RunFlags } from "../../../bench/plan/state/flags.ts";
import { planOf } from "../../../bench/plan/plan.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import type { SiteChoice } from "../../../bench/plan/draft/site-choice.ts";
import { whole } from "../../../report/terminal/table.ts";
import { constants } from "./constants.ts";
import { type Entrant, Estimates } from "./estimates.ts";
import type { Mix } from "./latency.ts";
import { firstPlacement, placementCount, placementsOf, reachable } from "./placements.ts";
import type { RankedKind } from "./row.ts";
import { ordersOf, Shortlist } from "./shortlist.ts";
import type { Estimate, Goal } from "./target.ts";
import { tourOrders } from "./tour.ts";

export type Progress = (doing: string, done: number) => void;

/** Returns a plan for each number of replicas. If `sizes` is empty, each site gets one. May throw a `UsageError`. */
export async function plansOf(
  flags: RunFlags,
  sizes: readonly number[],
  choice: SiteChoice | undefined,
  cwd: string,
  given?: ReadonlySet<string>,
): Promise<Plan[]> {
  const plans: Plan[] = [];
  for (const size of sizes.length === 0 ? [undefined] : sizes) {
    const own = { ...flags, replicas: size?.toString() };
    if (choice === undefined) plans.push(await planOf(own, cwd, { given }));
    else if (size === undefined || (size === choice.regions.length && sizes.length === 1))
      plans.push(ordersAt(await planOf(own, cwd, { given }), choice, choice.regions)[0]!);
    else {
      const first = firstPlacement(choice, size);
      // This plan stands for all placements, so fit.ts checks the timers for each.
      const placement = { topology: choice.topologyAt(first), replicas: size };
      plans.push(ordersAt(await planOf(own, cwd, { given, placement }), choice, first)[0]!);
    }
  }
  return plans;
}

/** Returns the plan with these regions, in each order that may be the best. `placements` is the size of the whole search. */
export function ordersAt(plan: Plan, choice: SiteChoice, regions: readonly string[], placements = 1): Plan[] {
  const { reads } = plan.workload.options as Mix;
  const orders =
    regions === choice.regions && namesReplicas(plan) ? [regions] : tourOrders(regions, choice, reads, placements);
  return orders.map((placement) => {
    const topology = choice.topologyAt(placement);
    return { ...plan, topology, sites: topology.sites, typed: { ...plan.typed, ...choice.flagsAt(placement) } };
  });
}

/** Returns the first order unless another is faster, as it can be only for a protocol that passes requests along. */
export function fastestOrder(
  orders: readonly Estimates[],
  entrant: Entrant,
  readBy: RankedKind,
  mix: Mix,
  { by }: Goal,
): Estimates {
  const scoreOf = (order: Estimates): number =>
    Math.min(
      ...Array.from({ length: order.plan.replicas }, (_, leader) => order.withAllUp(entrant, leader, readBy, mix)[by]),
    );
  return orders.reduce((best, order) => (constants.overhead * scoreOf(order) < scoreOf(best) ? order : best));
}

/** An option such as `order=2,0,1` counts the replicas in the order in which the user has named their sites. */
const namesReplicas = ({ protocols }: Plan): boolean =>
  protocols.some(({ options }) =>
    Object.values(options).some((value) => typeof value === "string" && /^\d/.test(value)),
  );

export const countOf = (choice: SiteChoice, { replicas }: Plan): number => placementCount(reachable(choice), replicas);

/** Throws a `UsageError` if the closed forms would take too long. */
export function refuseTooMany(choice: SiteChoice, plan: Plan, protocols: number): void {
  const { replicas } = plan;
  const work = replicas * (choice.clients.length * protocols + constants.workPerReplica);
  const most = Math.floor(constants.mostWork / work);
  if (countOf(choice, plan) > most)
    throw new UsageError(
      `--replicas ${plan.replicas}: there are ${whole(countOf(choice, plan))} placements among ${choice.regions.length} sites, but rank can search at most ${whole(most)}; name fewer --sites or protocols`,
    );
}

/** Returns for each entrant the plans of its best placements, each with its leader and kind of read. */
export async function bestPlacements(
  plan: Plan,
  entrants: readonly Entrant[],
  choice: SiteChoice,
  goal: Goal,
  progress?: Progress,
): Promise<Plan[][]> {
  const count = countOf(choice, plan);
  const mix = plan.workload.options as Mix;
  // Conflicts may cost less than the closed form says, so the best placements without them are kept too.
  const mixes = [mix, { ...mix, conflict: 0 }];
  const shortlists = () => ordersOf(goal).map((order) => new Shortlist<Plan>(order, goal));
  const lists = entrants.map(({ kinds }) =>
    kinds.flatMap((readBy) => mixes.map((own) => ({ readBy, mix: own, best: shortlists() }))),
  );
  let done = 0;
  for (const placement of placementsOf(choice, plan.replicas)) {
    const orders = ordersAt(plan, choice, placement, count).map((placed) => new Estimates(placed));
    for (const [index, entrant] of entrants.entries())
      for (const { readBy, mix: own, best } of lists[index]!) {
        const estimates = fastestOrder(orders, entrant, readBy, own, goal);
        const byLeader = placement.map((_, leader) => estimates.withAllUp(entrant, leader, readBy, own));
        const hasLeader = byLeader.some(({ mean, p99 }) => mean !== byLeader[0]!.mean || p99 !== byLeader[0]!.p99);
        for (const [initialLeader, now] of byLeader.slice(0, hasLeader ? undefined : 1).entries()) {
          let after: Estimate | undefined;
          const afterLoss = () => (after ??= estimates.afterLoss(entrant, initialLeader, readBy, own));
          for (const list of best) list.offer(now, afterLoss, () => ({ ...estimates.plan, readBy, initialLeader }));
        }
      }
    if (++done % 100 > 0) continue;
    progress?.(`estimating ${whole(count)} placements`, done / count);
    await setImmediate();
  }
  return lists.map((own) => own.flatMap(({ best }) => best.flatMap(({ values }) => values)));
}
