/**
 * Measures the CPU time per command of EPaxos with all commands on one key, relative to commands without conflicts. The
 * dependency graph grows with the outstanding commands, and the cost per command should not. It uses a simulated
 * cluster, batches of one, and medians of interleaved rounds: `npm run bench -- epaxos-conflict`.
 */
import { millisecond, second } from "../../src/sdk/core/ids.ts";
import { figure, table } from "../../src/report/terminal/table.ts";
import { evenTopology } from "../../src/cluster/network/topology.ts";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { simulateProtocol } from "../../src/extras/testing/simulation.ts";

const epaxos = await loadProtocol(resolvePlugin("protocol", "epaxos", "."));
const rounds = 3;
const rttMs = 20;
/** Round trips in which a run does its commands. */
const trips = (outstanding: number): number => Math.max(12, 12_000 / outstanding);

/** Returns the CPU time per executed command, in µs. */
const costOf = (replicas: number, outstanding: number, conflict: number): number => {
  const before = process.cpuUsage();
  const { recorder, violations } = simulateProtocol(epaxos, {
    replicas,
    conflict,
    topology: evenTopology(replicas, rttMs),
    jitter: 3000,
    batch: 1,
    clientsPerSite: Math.round(outstanding / replicas),
    warmup: 0,
    duration: trips(outstanding) * rttMs * millisecond,
    requestTimeout: 600 * second,
  });
  const { user, system } = process.cpuUsage(before);
  if (violations.length > 0) throw new Error(violations[0]!.detail);
  return (user + system) / recorder.counts.completed;
};

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

const rows = [3, 5].flatMap((replicas) =>
  [100, 1000, 2000].map((outstanding) => ({ replicas, outstanding, free: [] as number[], hot: [] as number[] })),
);
// This warms up the compiler.
costOf(3, 100, 0.5);
for (let round = 0; round < rounds; round++) {
  for (const { replicas, outstanding, free, hot } of rows) {
    free.push(costOf(replicas, outstanding, 0));
    hot.push(costOf(replicas, outstanding, 1));
  }
}
console.log(
  table(
    ["replicas", "outstanding", "no conflict, µs", "one key, µs", "ratio", "smallest", "largest"],
    rows.map(({ replicas, outstanding, free, hot }) => {
      const ratios = hot.map((cost, round) => cost / free[round]!);
      const figures = [median(free), median(hot), median(ratios), Math.min(...ratios), Math.max(...ratios)];
      return [String(replicas), String(outstanding), ...figures.map((value) => figure(value))];
    }),
  ),
);
