/** Finds the sites whose clients got so few replies that figures over all requests do not show them. */
import type { RunResult, SiteResult } from "../result/result.ts";
import { clientSitesIn } from "../result/metric.ts";

/** A starved site has this many times less throughput than the busiest. */
const shortfall = 10;
/** Distance can explain a mean latency of this many round trips to a majority, from the farthest site. */
const roundTrips = 5;
/** With fewer replies at the busiest site, another may have none by chance. */
const fewestReplies = 50;

type Observed = Pick<RunResult, "sites" | "clientSites" | "replicas">;

/** A site with fewer clients is not starved by that. */
const rateAt = ({ throughputOpsPerSec, clients = 1 }: SiteResult): number => throughputOpsPerSec / clients;

/** Returns the text of the warning, or null. */
export const starvation = (run: Observed): string | null => {
  const loaded = run.sites.filter(({ site }) => clientSitesIn(run).includes(site));
  const busiest = loaded.reduce((a, b) => (rateAt(b) > rateAt(a) ? b : a));
  if (busiest.latencyMs.response.count < fewestReplies) return null;
  const explainedMs = roundTrips * Math.max(...loaded.map(({ floorMs }) => floorMs ?? 0));
  const starved = loaded.filter(
    (site) =>
      rateAt(site) * shortfall < rateAt(busiest) &&
      (site.latencyMs.response.count === 0 || site.latencyMs.response.mean > explainedMs),
  );
  if (starved.length === 0) return null;
  const [most, ...others] = [busiest, ...starved].map(
    ({ site, throughputOpsPerSec }) => `${Number(throughputOpsPerSec.toPrecision(3))} ops/s at ${site}`,
  );
  return `clients got ${others.join(", ")}, but ${most}; pooled latencies hide a starved site, so compare the sites in the report (rule: ${shortfall} times less than the busiest site, at a latency that distance does not explain)`;
};
