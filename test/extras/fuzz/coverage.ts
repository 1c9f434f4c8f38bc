/** Searches for the seeds that reach rare states. */
import { modes, type Mode } from "../../../src/extras/fuzz/case.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { limitsFor } from "../../../src/extras/fuzz/sizes.ts";
import { listPlugins } from "../../../src/hosts/plugins/modules.ts";
import { statesOf } from "../../../src/hosts/sim/coverage.ts";
import { loadSubject } from "../../mutants/hunter.ts";
import { Recorded } from "../../support/recorded.ts";

interface Goal {
  readonly id: string;
  readonly protocol: string;
  readonly modes: readonly Mode[];
  /** The search gives up after this seed. */
  readonly bound: number;
  readonly harnessOnly?: boolean;
}

/** Each mode must reach the states of the harness by itself, and the modes together all states of each protocol. */
export const goals: readonly Goal[] = [
  ...modes.map((mode) => ({ id: `mode ${mode}`, protocol: "raft", modes: [mode], bound: 200, harnessOnly: true })),
  ...listPlugins("protocol").map((protocol) => ({ id: protocol, protocol, modes, bound: 6000 })),
];

/** For each goal, this holds the seed that last reached each state. */
export const stateSeeds = new Recorded<Record<string, number>>(new URL("coverage-seeds.json", import.meta.url));

/** Runs the recorded seeds, and then the others, until each state is reached. Throws if a check fails. */
export const reach = async (goal: Goal): Promise<{ seeds: Record<string, number>; missed: string[] }> => {
  const subject = await loadSubject(goal);
  const { protocol, options } = subject;
  const limits = limitsFor(protocol, options);
  const missing = new Set(statesOf(goal.harnessOnly ? { ...protocol, probes: [] } : protocol));
  const all = Array.from({ length: goal.bound }, (_, index) => index + 1);
  const seeds: Record<string, number> = {};
  for (const seed of new Set([...Object.values(stateSeeds.get(goal.id) ?? {}), ...all])) {
    if (missing.size === 0) break;
    for (const mode of goal.modes) {
      const { reached, findings } = runSeed(subject, seed, { ...limits, mode });
      if (findings.length > 0) throw new Error(`${goal.id}, seed ${seed}, mode ${mode}: ${JSON.stringify(findings)}`);
      for (const state of reached.keys()) if (missing.delete(state)) seeds[state] = seed;
    }
  }
  return { seeds, missed: [...missing] };
};
