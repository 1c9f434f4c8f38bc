/** Lists the placements of a number of replicas among some regions. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { notice } from "../../../sdk/text/notices.ts";
import { someOf } from "../../../bench/plan/draft/distances/measured.ts";
import type { SiteChoice } from "../../../bench/plan/draft/site-choice.ts";

/** Yields each multiset once. Equal regions must be neighbours. */
function* subsets(regions: readonly string[], size: number): Generator<string[]> {
  if (size === 0) return yield [];
  for (let first = 0; first + size <= regions.length; first++)
    if (regions[first] !== regions[first - 1])
      for (const rest of subsets(regions.slice(first + 1), size - 1)) yield [regions[first]!, ...rest];
}

/** Where the regions do not suffice, naming one twice gives it no larger share. */
const poolOf = (regions: readonly string[], replicas: number): readonly string[] =>
  replicas > regions.length ? [...new Set(regions)] : regions;

/** Counts those with gaps too. */
export function placementCount(given: readonly string[], replicas: number): number {
  const regions = poolOf(given, replicas);
  const size = replicas % regions.length;
  let counts: number[] = Array.from({ length: size + 1 }, (_, chosen) => Number(chosen === 0));
  for (const { length } of Map.groupBy(regions, String).values())
    counts = counts.map((_, chosen, all) =>
      all.slice(Math.max(0, chosen - length), chosen + 1).reduce((a, b) => a + b),
    );
  return counts[size]!;
}

const gapsOf = (choice: SiteChoice, region: string, others: readonly string[]): string[] =>
  others.filter((other) => Number.isNaN(choice.roundTrip(region, other)));

/** Returns the regions that have a round trip to all clients, sorted by name. */
export const reachable = (choice: SiteChoice): string[] =>
  choice.regions.filter((region) => gapsOf(choice, region, choice.clients).length === 0).sort();

/**
 * Yields the placements without gaps, in an order that depends only on the names. More replicas than regions are spread evenly,
 * so that the loss of a region takes as few as possible.
 */
export function* placementsOf(choice: SiteChoice, replicas: number): Generator<string[]> {
  const regions = poolOf(reachable(choice), replicas);
  if (regions.length === 0) return;
  const everywhere = Array.from({ length: Math.floor(replicas / regions.length) }, () => regions).flat();
  for (const rest of subsets(regions, replicas % regions.length)) {
    const placement = [...everywhere, ...rest];
    if (placement.every((region) => gapsOf(choice, region, placement).length === 0)) yield placement;
  }
}

/** Returns any placement, and gives notice of those that have gaps. Throws a `UsageError` if the search needs one of those. */
export function firstPlacement(choice: SiteChoice, replicas: number): string[] {
  const { name, regions } = choice;
  const clients = [...new Set(choice.clients)];
  // A gap between two sites with clients would rule out both, although probably only one was not measured.
  const served = regions.filter((region) => clients.includes(region));
  if (served.some((region) => gapsOf(choice, region, clients).length > 0)) choice.topologyAt(served);
  const usable = reachable(choice);
  const [first] = usable.length < Math.min(replicas, regions.length) ? [] : placementsOf(choice, replicas);
  const gaps = [...new Set(regions)].sort().flatMap((region) => {
    const others = usable.includes(region) ? usable.filter((other) => other > region) : clients;
    return gapsOf(choice, region, others).map((other) => `${region} and ${other}`);
  });
  if (first === undefined)
    throw new UsageError(
      `topology ${name}: every placement of ${replicas} replicas needs a delay that is missing, such as between ${gaps[0]!}; add it in either direction, or use fewer --replicas`,
    );
  if (gaps.length > 0)
    notice(`topology ${name}: some placements are skipped, because the delay is missing between ${someOf(gaps, 3)}`);
  return first;
}
