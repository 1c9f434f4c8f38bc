/** Orders the replicas of a placement, for protocols that pass a request from one replica to the next. */
import type { SiteChoice } from "../../../bench/plan/draft/site-choice.ts";
import { constants } from "./constants.ts";

/**
 * Returns the placement in the order of its shortest round tour, which does not depend on the order of `placement`. The tour is
 * cut where a write needs the least time from the clients through all regions and back. If this share of `reads` goes to the
 * last region and makes another cut faster, that follows as a second order.
 */
export function tourOrders(
  placement: readonly string[],
  choice: Pick<SiteChoice, "clients" | "roundTrip">,
  reads: number,
  placements = 1,
): string[][] {
  const regions = [...new Set(placement)].sort();
  const trips = regions.map((a) => regions.map((b) => choice.roundTrip(a, b)));
  const fromClients = regions.map(
    (region) => choice.clients.reduce((sum, site) => sum + choice.roundTrip(site, region), 0) / choice.clients.length,
  );
  const tour = affordsExactTours(regions.length, placements) ? shortestTour(trips) : shortTour(trips);
  const cuts = [tour, tour.toReversed()].flatMap((way) =>
    way.map((head, at) => ({ way, at, head, tail: way.at(at - 1)! })),
  );
  const bestFor = (share: number) => {
    const costs = cuts.map(
      ({ head, tail }) =>
        ((1 - share) * (fromClients[head]! + fromClients[tail]! - trips[head]![tail]!)) / 2 +
        share * fromClients[tail]!,
    );
    return cuts[costs.indexOf(Math.min(...costs))]!;
  };
  // For writes both directions are equal, so a trace of reads decides between them.
  return [...new Set([bestFor(1e-6), bestFor(Math.max(1e-6, reads))])].map(({ way, at }) =>
    [...way.slice(at), ...way.slice(0, at)].flatMap((index) => placement.filter((region) => region === regions[index])),
  );
}

const affordsExactTours = (regions: number, placements: number): boolean =>
  regions <= constants.cheapTour ||
  (regions <= constants.mostInTour && placements * 2 ** (regions - 1) * regions ** 2 <= constants.mostTourSteps);

/** Approximates the shortest tour by farthest insertion: the region that is farthest from the tour joins it where it adds least. */
function shortTour(trips: readonly (readonly number[])[]): number[] {
  const tour = [0];
  let gaps = trips[0]!.with(0, -1);
  while (tour.length < trips.length) {
    const next = gaps.indexOf(Math.max(...gaps));
    const fromNext = trips[next]!;
    const detours = tour.map((after, at) => {
      const before = tour.at(at - 1)!;
      return fromNext[before]! + fromNext[after]! - trips[before]![after]!;
    });
    tour.splice(detours.indexOf(Math.min(...detours)), 0, next);
    gaps = gaps.map((gap, region) => (region === next ? -1 : Math.min(gap, fromNext[region]!)));
  }
  return tour;
}

/** Uses the dynamic programme of Held and Karp (1962). */
function shortestTour(trips: readonly (readonly number[])[]): number[] {
  const others = trips.length - 1;
  // For each set of the other regions and each last one of them, the shortest path from region 0 through that set.
  const lengths = new Float64Array(others << others);
  const before = (set: number, last: number): number => lengths[set * others + last]!;
  const bestLast = (set: number, next: number): [last: number, length: number] => {
    let best: [number, number] = [-1, set === 0 ? trips[0]![next]! : Infinity];
    for (let last = 0; last < others; last++) {
      const length = set & (1 << last) ? before(set, last) + trips[last + 1]![next]! : Infinity;
      if (length < best[1]) best = [last, length];
    }
    return best;
  };
  for (let set = 1; set < 1 << others; set++)
    for (let last = 0; last < others; last++)
      if (set & (1 << last)) lengths[set * others + last] = bestLast(set ^ (1 << last), last + 1)[1];
  const tour = [0];
  for (let set = 2 ** others - 1; set !== 0; set ^= 1 << (tour.at(-1)! - 1))
    tour.push(bestLast(set, tour.at(-1)!)[0] + 1);
  return tour;
}
