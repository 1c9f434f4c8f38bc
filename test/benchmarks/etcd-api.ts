/** Loads etcd and `serve --etcd-listen` with the same client, in interleaved rounds. Both have three replicas that sync. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { spreadName } from "../../src/report/series/spread.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { launcher } from "../support/command.ts";
import { roundsOf, spreadText } from "../support/rounds.ts";
import { Service } from "../support/service.ts";

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "raft" },
    clients: { type: "string", default: "100" },
    rounds: { type: "string", default: "5" },
  },
});
const rounds = roundsOf(flags.rounds);

const measure = async (start: (folder: string) => Promise<{ args: string; stop?: () => unknown }>) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const { args, stop } = await start(folder);
  try {
    const command = [launcher, ...`run ${args} --warmup 5s --duration 5s --json --no-report --out result`.split(" ")];
    const printed = execFileSync(process.execPath, command, { cwd: folder, encoding: "utf8", stdio: "pipe" });
    return (JSON.parse(printed) as ResultFile).runs[0]!;
  } finally {
    await stop?.();
    rmSync(folder, { recursive: true });
  }
};

const subjects = {
  etcd: () => Promise.resolve({ args: `-p etcd --clients ${flags.clients}` }),
  // The service has one endpoint where etcd has three, so it gets all their clients.
  async serve(folder: string) {
    const [port] = await freePorts(1);
    const service = await Service.start(
      `-p ${flags.protocol} --spares 0 --data data --etcd-listen ${port}`.split(" "),
      folder,
    );
    const args = `-p etcd --endpoints http://127.0.0.1:${port} --clients ${3 * Number(flags.clients)}`;
    return { args, stop: () => service.stop() };
  },
  floor: () => Promise.resolve({ args: `-p floor --transport tcp --durability fsync --clients ${flags.clients}` }),
};

const results: Record<string, RunResult>[] = [];
for (let round = 0; round < rounds; round++) {
  const result: Record<string, RunResult> = (results[round] = {});
  for (const [name, start] of Object.entries(subjects)) result[name] = await measure(start);
}

console.log(`medians; ${spreadName(rounds)}`);
const rowOf = (name: string) => ({
  "operations/s": spreadText(results, 0, (round) => round[name]!.throughputOpsPerSec),
  "p99, ms": spreadText(results, 1, (round) => round[name]!.latencyMs.response.p99),
  "over etcd": spreadText(results, 2, (round) => round[name]!.throughputOpsPerSec / round["etcd"]!.throughputOpsPerSec),
});
console.table(Object.fromEntries(Object.keys(subjects).map((name) => [name, rowOf(name)])));
