/**
 * What consensus costs: every protocol beside the yardstick that replicates and orders nothing, round after round, once
 * saturated and once with one client a site. `npm run bench -- throughput --transport tcp`; for the other flags see
 * `flags`. Each protocol is paired with the yardstick, so a drift of the machine hits both sides.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { jobsOf, runExperiment } from "../../src/bench/run/experiment.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { meanRatio, type Ratio } from "../../src/bench/result/interval.ts";
import { spread, type Spread } from "../../src/report/series/spread.ts";
import { protocolSets } from "../../src/hosts/plugins/protocol-sets.ts";
import { cpuMicrosOf, ratioLegend, ratioText, roundsOf } from "../support/rounds.ts";

const yardstick = "floor";

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: protocolSets.get("all")!.join(",") },
    transport: { type: "string", default: "tcp" },
    durability: { type: "string", default: "none" },
    /** At each of the three sites: 1,020 requests outstanding in all. */
    clients: { type: "string", default: "340" },
    conflict: { type: "string", default: "0.02" },
    rounds: { type: "string", default: "5" },
    duration: { type: "string", default: "3s" },
    warmup: { type: "string", default: "jit" },
    set: { type: "string", multiple: true, default: [] },
  },
});

/** What is compared: more is better of the first, less of the others. */
const measures = {
  opsPerSec: (run: RunResult) => run.throughputOpsPerSec,
  p50Ms: (run: RunResult) => run.latencyMs.response.p50,
  p99Ms: (run: RunResult) => run.latencyMs.response.p99,
  cpuMicros: cpuMicrosOf,
} as const;
type Measure = keyof typeof measures;

const measured = async (clients: string, set: readonly string[]): Promise<Map<string, RunResult[]>> => {
  const { protocol, transport, durability, conflict, rounds, duration, warmup } = flags;
  const plan = await planOf(
    {
      protocol: [yardstick, protocol],
      workload: "conflict",
      conflict,
      clients,
      transport,
      leader: "0",
      duration,
      warmup,
      seed: "1",
      repeat: String(roundsOf(rounds, 2)),
      paired: true,
      durability,
      set,
    },
    process.cwd(),
  );
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const results = new Map(plan.protocols.map(({ name }): [string, RunResult[]] => [name, []]));
  const finished = (_: unknown, result: RunResult): void => {
    if (result.violations.length > 0) throw new Error(`${result.protocol}: ${result.violations[0]!.detail}`);
    results.get(result.protocol)!.push(result);
  };
  try {
    await runExperiment(jobsOf(plan), join(scratch, "cluster"), { finished }, new AbortController().signal);
  } finally {
    rmSync(scratch, { recursive: true });
  }
  return results;
};

const significant = (value: number): string =>
  Number(value.toPrecision(3)).toLocaleString("en", { maximumSignificantDigits: 3 });

const table = (rows: readonly (readonly string[])[]): string => {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows
    .map((row) =>
      row
        .map((cell, column) => (column === 0 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!)))
        .join("  "),
    )
    .join("\n");
};

const compare = async (
  title: string,
  clients: string,
  set: readonly string[],
  shown: readonly Measure[],
): Promise<void> => {
  const results = await measured(clients, set);
  const rows = [...results].map(([protocol, runs]) => {
    const values = Object.entries(measures).map(([measure, of]) => [measure, spread(runs.map(of))] as const);
    const samples = runs.flatMap(({ pairing }) => pairing!.ratios ?? []);
    const ratios: Partial<Record<Measure, Ratio>> = {
      opsPerSec: meanRatio(samples.map(({ throughput }) => throughput)),
      p50Ms: meanRatio(samples.map(({ medianLatency }) => medianLatency)),
    };
    return { protocol, values: Object.fromEntries(values) as Record<Measure, Spread>, ratios };
  });
  console.log(
    `\n${title}: ${flags.transport}, ${flags.durability}, 3 replicas, ${clients} clients per site; ${ratioLegend}`,
  );
  console.log(
    table([
      ["", ...shown.flatMap((measure) => [measure, measure in rows[0]!.ratios ? `over ${yardstick}` : ""])],
      ...rows.map(({ protocol, values, ratios }) => [
        protocol,
        ...shown.flatMap((measure) => [
          significant(values[measure].median),
          ratios[measure] ? ratioText(ratios[measure]) : "",
        ]),
      ]),
    ]),
  );
};

await compare("saturated", flags.clients, flags.set, ["opsPerSec", "p50Ms", "p99Ms", "cpuMicros"]);
// Who asks another replica than the leader pays for the way to it, in any protocol that has one: 1.5 times the floor.
await compare("unloaded, the leader asked", "1", [...flags.set, "ask=leader"], ["p50Ms", "p99Ms"]);
