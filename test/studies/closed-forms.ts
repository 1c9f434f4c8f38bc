/** The closed forms of docs/studies/transactions.md, for a closed loop of writes that do not conflict. */
import { clientTrip, distancesFrom } from "../../src/cluster/network/closed-forms.ts";
import { clientSites } from "../../src/cluster/network/topology.ts";
import { layoutOf, spreadOf, type Plan } from "../../src/bench/plan/planned.ts";
import type { SystemUnderTest } from "../../src/bench/plan/draft/system-under-test.ts";
import { loadProtocol } from "../../src/hosts/plugins/modules.ts";

export interface Prediction {
  /** The mean latency in ms at each site with clients, and that of all requests together. */
  readonly bySite: readonly number[];
  readonly mean: number;
  readonly throughput: number;
}

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length;

/** A transaction across groups has two of them, and all pairs are equally likely. */
export const predictionOf = async (plan: Plan, use: SystemUnderTest): Promise<Prediction> => {
  const { url, options } = use;
  const protocol = await loadProtocol(url);
  const { groups, ranges } = layoutOf(plan);
  const share = Number(plan.workload.options["crossGroup"] ?? 0);
  const withWait = (ms: number): number => Math.max(ms, 2 * plan.harness.epsilon);
  const bySite = clientSites(plan.topology!, plan.replicas).map((site) => {
    const commands = groups.slice(0, ranges).map(({ initialLeader: leader }) => {
      const spread = { ...spreadOf(plan, use), leader };
      return (clientTrip(spread, site) + protocol.closedForm!(distancesFrom(spread, site), options).log) / 1000;
    });
    const within = meanOf(commands.map(withWait));
    const across = commands.flatMap((coordinator, group) =>
      commands.toSpliced(group, 1).map((other) => withWait(Math.max(coordinator, other) + coordinator)),
    );
    return ranges === 1 ? within : (1 - share) * within + share * meanOf(across);
  });
  // Each client has one transaction open, so a site sends at the inverse of its latency.
  const mean = 1 / meanOf(bySite.map((ms) => 1 / ms));
  return { bySite, mean, throughput: (1000 * bySite.length * plan.clientsPerSite) / mean };
};
