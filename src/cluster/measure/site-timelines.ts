/** Keeps the replies of each site over time, which show who was served during a fault. */
import type { Micros } from "../../sdk/core/ids.ts";

/** The lists have an entry for each window, up to that of the site's last reply. Sums can be added across load generators. */
export interface SiteTimeline {
  readonly completed: number[];
  readonly latencySums: Micros[];
}

export type SiteTimelines = Map<number, SiteTimeline>;

export function addReplies(
  all: SiteTimelines,
  site: number,
  window: number,
  replies: number,
  latencySum: Micros,
): void {
  const { completed, latencySums } = all.getOrInsertComputed(site, emptyTimeline);
  while (completed.length <= window) {
    completed.push(0);
    latencySums.push(0);
  }
  completed[window]! += replies;
  latencySums[window]! += latencySum;
}

export function addSiteTimelines(sums: SiteTimelines, others: SiteTimelines): void {
  for (const [site, { completed, latencySums }] of others)
    completed.forEach((replies, window) => addReplies(sums, site, window, replies, latencySums[window]!));
}

const emptyTimeline = (): SiteTimeline => ({ completed: [], latencySums: [] });
