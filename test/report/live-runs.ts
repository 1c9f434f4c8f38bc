/** Synthetic live runs on one machine, paired or not. */
import { pairingOf } from "../../src/bench/analysis/paired.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { resultOf, run } from "./fixture.ts";

/** Returns a closed loop without distances. At speed 1 it answers 10,000 ops/s. */
export function localRun(protocol: number, speed: number, changes: Partial<RunResult> = {}): RunResult {
  const { sites, latencyMs } = run(0, { baseMs: 1 / speed });
  return run(protocol, {
    simulated: false,
    transport: "inproc",
    topology: null,
    machine: { cores: 2, usedCores: 1, ownCores: 1 },
    sites: sites.map((site) => ({ ...site, floorMs: null })),
    latencyMs,
    throughputOpsPerSec: 10_000 * speed,
    ...changes,
  });
}

/** This holds the machine's speed in each of six starts. */
const drift = [1, 0.5, 1.4, 0.7, 1.2, 0.9];

/** Each protocol has its speed relative to protocol 0 in six starts. */
export const pairedRuns = (
  speeds: readonly (readonly number[])[],
  changes: Partial<RunResult> = {},
  clusters = speeds.length + 1,
): RunResult[] =>
  drift.flatMap((machine, repeat) =>
    [1, ...speeds.map((own) => own[repeat]!)]
      .map((speed, protocol) => localRun(protocol, machine * speed, { repeat, seed: repeat + 1, ...changes }))
      .map((one, _, [first]) => ({ ...one, pairing: pairingOf(one, first, first!.protocol, clusters) })),
  );

/** Returns six speeds with this geometric mean. */
export const around = (mean: number, factor = 1.01): number[] => drift.map((_, i) => mean * factor ** (i % 2 ? 1 : -1));

/** Protocol 1 falls from 4 % above protocol 0 to 4 % below it. A repeat has nine runs. */
export const pairedSweep = (
  clusters = 9,
  key = "conflict",
  values: (string | number)[] = [0, 0.2, 0.4],
): ResultFile => ({
  ...resultOf(
    ...values.flatMap((x, i) =>
      pairedRuns([around(1.04 - 0.04 * i), around(0.8, 1.05)], { varied: { [key]: x } }, clusters),
    ),
  ),
  sweep: { vary: [{ key, values }] },
});
