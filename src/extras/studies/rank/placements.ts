/** Searches all placements of the replicas by closed forms, and keeps the best of each protocol. */
import { setImmediate } from "node:timers/promises";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { clientTrip, distancesFrom } from "../../../cluster/network/closed-forms.ts";
import { clientSites } from "../../../cluster/network/topology.ts";
import { spreadOf, type Plan } from "../../../bench/plan/planned.ts";
import type { SubjectUse } from "../../../bench/plan/subject.ts";
import type { SiteChoice } from "../../../bench/plan/topology.ts";
import { whole } from "../../../report/terminal/table.ts";
import { atSite, type Mix } from "./latency.ts";
import { type RankedKind, toleratesRegionLoss } from "./row.ts";
import type { Estimate, Order } from "./target.ts";

export interface Entrant {
  readonly use: SubjectUse;
  readonly protocol: Protocol;
  readonly kinds: readonly RankedKind[];
}

export interface Search extends SiteChoice {
  readonly progress?: (doing: string, done: number) => void;
}

/** This many placements are kept for each protocol, kind of read and order. */
const kept = 10;
/** The limit on placements × leaders × sites × protocols. It takes a few minutes. */
const mostClosedForms = 150_000_000;

/** Yields each multiset once. Equal regions must be neighbours. */
function* subsets(regions: readonly string[], size: number): Generator<string[]> {
  if (size === 0) return yield [];
  for (let first = 0; first + size <= regions.length; first++)
    if (regions[first] !== regions[first - 1])
      for (const rest of subsets(regions.slice(first + 1), size - 1)) yield [regions[first]!, ...rest];
}

export function placementCount(regions: readonly string[], size: number): number {
  let counts: number[] = Array.from({ length: size + 1 }, (_, chosen) => Number(chosen === 0));
  for (const { length } of Map.groupBy(regions, String).values())
    counts = counts.map((_, chosen, all) =>
      all.slice(Math.max(0, chosen - length), chosen + 1).reduce((a, b) => a + b),
    );
  return counts[size]!;
}

/** Returns for each entrant the plans of its best placements, each with its leader and kind of read. May throw a `UsageError`. */
export async function bestPlacements(
  plan: Plan,
  entrants: readonly Entrant[],
  search: Search,
  orders: readonly Order[],
): Promise<Plan[][]> {
  const { replicas } = plan;
  const regions = [...Map.groupBy(search.regions, String).values()].flat();
  const count = placementCount(regions, replicas);
  const most = Math.floor(mostClosedForms / (replicas * plan.topology!.clients!.length * entrants.length));
  if (count > most)
    throw new UsageError(
      `--replicas ${replicas}: there are ${whole(count)} placements among ${regions.length} sites; allowed: ${whole(most)}, so name fewer --sites or protocols`,
    );
  const mix = plan.workload.options as Mix;
  // Conflicts may cost less than the closed form says, so the best placements without them are kept too.
  const mixes = [mix, { ...mix, conflict: 0 }];
  const lists = entrants.map(({ kinds }) =>
    kinds.flatMap((readBy) => mixes.map((own) => ({ readBy, mix: own, best: orders.map((): [number, Plan][] => []) }))),
  );
  let done = 0;
  for (const placement of subsets(regions, replicas)) {
    const topology = search.topologyAt(placement);
    const placed = { ...plan, topology, sites: topology.sites, typed: { ...plan.typed, sites: placement.join(",") } };
    const formsOf = closedForms(placed);
    for (const [index, entrant] of entrants.entries()) {
      const survives = toleratesRegionLoss({ placement, toleratedFailures: entrant.use.toleratedFailures ?? null });
      const byLeader = formsOf(entrant);
      for (const { readBy, mix: own, best } of lists[index]!) {
        const estimates = byLeader.map((sites) => estimateOf(sites, readBy, own, survives));
        for (const [which, list] of best.entries()) {
          const scores = estimates.map(orders[which]!);
          const score = Math.min(...scores);
          if (score >= (list[kept - 1]?.[0] ?? Infinity)) continue;
          list.push([score, { ...placed, readBy, initialLeader: scores.indexOf(score) }]);
          list.sort(([a], [b]) => a - b).splice(kept);
        }
      }
    }
    if (++done % 100 > 0) continue;
    search.progress?.(`closed forms of ${whole(count)} placements`, done / count);
    await setImmediate();
  }
  return lists.map((own) => own.flatMap(({ best }) => best.flat().map(([, each]) => each)));
}

/** Returns a function that evaluates a protocol for each leader and site. The protocols share the distances. */
function closedForms(plan: Plan) {
  const viewsOf = (use: SubjectUse) =>
    Array.from({ length: plan.replicas }, (_, leader) => {
      const spread = { ...spreadOf(plan, use), leader };
      return clientSites(spread.topology, plan.replicas).map((site) => ({
        trip: clientTrip(spread, site),
        distances: distancesFrom(spread, site),
      }));
    });
  const views: Record<string, ReturnType<typeof viewsOf>> = {};
  return ({ use, protocol }: Entrant) =>
    (views[use.ask ?? ""] ??= viewsOf(use)).map((sites) =>
      sites.map(({ trip, distances }) => ({ trip, form: protocol.closedForm!(distances, use.options) })),
    );
}

function estimateOf(
  sites: ReturnType<ReturnType<typeof closedForms>>[number],
  readBy: RankedKind,
  mix: Mix,
  survives: boolean,
): Estimate {
  let [mean, slowest, p99] = [0, 0, 0];
  for (const { form, trip } of sites) {
    const site = atSite(form, trip, readBy, mix);
    mean += site.mean / sites.length;
    slowest = Math.max(slowest, site.mean);
    p99 = Math.max(p99, site.p99);
  }
  return { mean, slowest, p99, survives };
}
