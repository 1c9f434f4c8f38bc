/**
 * Shows how much the seed moves a simulated result: `npm run bench -- seeds`. Each figure is the largest value divided by
 * the smallest, over six seeds. `--only 5,12` selects settings, and `--first 7` begins with another seed.
 */
import { parseArgs } from "node:util";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { execute, ownCheckout } from "../support/checkouts.ts";

const { values: flags } = parseArgs({
  options: { only: { type: "string" }, first: { type: "string", default: "1" } },
});
const aim = 1.03;

const cpus = "--warmup 100ms --duration 300ms --costs";
const disks = "--warmup 500ms --duration 2s --durability fsync";

/** With exact times, the seed moved these by up to a third. */
const known = [
  `-p raft --replicas 3 --workload ycsb --set mix=b --topology lan-10gbps@S0 ${cpus} measured`,
  `-p raft,epaxos --replicas 3 --clients 20 ${cpus} measured`,
  `-p multipaxos,epaxos --replicas 5 --clients 8 ${cpus} measured`,
  `-p raft,epaxos --replicas 3 --topology even-1ms ${disks} --set diskSync=5ms`,
  `-p raft,omnipaxos --replicas 3 --clients 4 --set ask=leader ${cpus} even`,
];

/** These were chosen before any of their results was known. Do not tune the simulator to them. */
const further = [
  `-p multipaxos --replicas 3 --clients 2 ${cpus} measured`,
  `-p omnipaxos --replicas 5 --clients 30 ${cpus} measured`,
  `-p raft --replicas 7 --clients 5 --set ask=leader ${cpus} measured`,
  `-p epaxos --replicas 5 --clients 10 --conflict 0.25 ${cpus} measured`,
  `-p raft --replicas 3 --clients 10 --set cores=2 ${cpus} measured`,
  `-p raft --replicas 3 --workload ycsb --set mix=a --read-by index ${cpus} measured`,
  `-p multipaxos --replicas 5 --clients 16 ${cpus} even`,
  `-p atlas --replicas 5 --clients 6 ${cpus} even`,
  `-p mencius --replicas 3 --clients 12 ${cpus} even`,
  `-p chain --replicas 3 --clients 8 ${cpus} even`,
  `-p swiftpaxos --replicas 5 --clients 4 ${cpus} even`,
  `-p raft --replicas 5 --clients 10 ${cpus} even-serial`,
  `-p epaxos --replicas 3 --clients 25 --topology even-1ms ${cpus} even`,
  `-p raft,multipaxos --replicas 3 --topology even-1ms ${disks} --set diskSync=2ms --set syncBlocks=true`,
  `-p epaxos --replicas 5 --topology even-2ms ${disks} --set diskSync=3ms --set syncBlocks=true`,
  `-p omnipaxos --replicas 5 --clients 3 --topology even-2ms ${disks} --set diskSync=1ms`,
  `-p multipaxos --replicas 3 --clients 1 --topology even-1ms ${disks} --set diskSync=3ms`,
  `-p tempo --replicas 3 --clients 5 --topology even-2ms ${disks} --set diskSync=2ms`,
  `-p chain --replicas 3 --clients 6 ${disks} --set diskSync=4ms`,
  `-p raft --replicas 3 --clients 15 --durability fsync --set diskSync=500us ${cpus} measured`,
];

const spreadOf = (values: readonly number[]): number => Math.max(...values) / Math.min(...values);
const seeds = `${flags.first}..${Number(flags.first) + 5}`;

for (const [index, setting] of [...known, ...further].entries()) {
  if (flags.only?.split(",").includes(`${index + 1}`) === false) continue;
  const { printed } = execute(ownCheckout, `sweep ${setting} --transport sim --vary seed=${seeds} --no-report`);
  const { runs } = JSON.parse(printed) as ResultFile;
  console.log(`${index + 1}. ${setting}`);
  for (const [protocol, own] of Map.groupBy(runs, (run: RunResult) => run.protocol)) {
    const throughput = spreadOf(own.map((run) => run.throughputOpsPerSec));
    const latency = spreadOf(own.map((run) => run.latencyMs.response.mean));
    const mark = Math.max(throughput, latency) <= aim ? "✓" : "✗";
    console.log(`  ${mark} ${protocol}: throughput ${throughput.toFixed(3)}, mean latency ${latency.toFixed(3)}`);
  }
}
