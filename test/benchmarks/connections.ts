/**
 * What a leader pays for clients with connections of their own: `npm run bench -- connections`. Each round pairs a server that
 * only answers requests with the leader of five replicas, and compares their processes' CPU time per request.
 */
import { parseArgs } from "node:util";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { jobsOf } from "../../src/bench/run/experiment.ts";
import { inSlices, type Slices } from "../../src/hosts/runtime/coordinator/time-slices.ts";
import { spreadName } from "../../src/report/series/spread.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { echo } from "../support/echo-server.ts";
import { countOf, meanRatioText, ratioLegend, roundsOf, spreadText } from "../support/rounds.ts";
import { runInSlices } from "../support/sliced-run.ts";

const replicas = 5;
/** In ms. */
const [warmup, duration] = [5000, 3000];

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "multipaxos,raft,omnipaxos" },
    clients: { type: "string", default: "100" },
    rounds: { type: "string", default: "5" },
  },
});
const clients = replicas * countOf("--clients", flags.clients);
const count = roundsOf(flags.rounds, 2);

const plan = await planOf(
  {
    ...runDefaults,
    protocol: [flags.protocol],
    transport: "tcp",
    replicas: String(replicas),
    clients: flags.clients,
    warmup: `${warmup}ms`,
    duration: `${duration}ms`,
    set: ["connections=per-client", "ask=leader", "thrifty=true"],
  },
  process.cwd(),
);

/** Returns the CPU time of the busiest such node per request, in µs. */
const microsOf = ({ nodes, throughputOpsPerSec }: RunResult, kind: "replica" | "load"): number =>
  (1e6 * Math.max(...nodes!.filter(({ node }) => node.startsWith(kind)).map(({ processCpu }) => processCpu!))) /
  throughputOpsPerSec;

type Round = [echo: number, run: RunResult];

const random = createRandom(1, "turns");
const rows: Record<string, object> = {};
for (const job of jobsOf(plan)) {
  const tasks = [
    (slices: Slices) => echo(clients, warmup, duration, slices),
    (slices: Slices) => runInSlices(job, slices),
  ];
  const rounds: Round[] = [];
  while (rounds.length < count) rounds.push((await Promise.all(inSlices<Round[number]>(tasks, random))) as Round);
  rows[job.run.protocol.name] = {
    "echo server, µs": spreadText(rounds, 1, ([micros]) => micros),
    "leader, µs": spreadText(rounds, 1, ([, run]) => microsOf(run, "replica")),
    "load generator, µs": spreadText(rounds, 1, ([, run]) => microsOf(run, "load")),
    "leader ÷ echo server": meanRatioText(rounds, ([micros, run]) => microsOf(run, "replica") / micros),
  };
}

console.log(`${clients} connections; medians, ${spreadName(count)}; ${ratioLegend}`);
console.table(rows);
