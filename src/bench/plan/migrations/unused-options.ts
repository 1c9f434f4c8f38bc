/** Finds the options without effect in results and sweeps of 2.0.0 and earlier, which accepted these four in any run. */
import { distinct } from "../../../sdk/core/lists.ts";
import { withoutOwner } from "../../../sdk/core/setting.ts";
import type { RunResult } from "../../result/result.ts";
import type { Plan } from "../planned.ts";
import { harnessName, harnessOptionsIn } from "../state/precedence.ts";

interface Needs {
  /** These flags give the option its effect. */
  readonly flags: string;
  readonly areMet: (simulated: boolean, durability: string) => boolean;
}

const liveRun: Needs = { flags: "--transport inproc or tcp", areMet: (simulated) => !simulated };

export const formerNeeds: ReadonlyMap<string, Needs> = new Map<string, Needs>([
  ["jitter", { flags: "--transport sim", areMet: (simulated) => simulated }],
  [
    "diskSync",
    {
      flags: "--transport sim and --durability fsync",
      areMet: (simulated, durability) => simulated && durability === "fsync",
    },
  ],
  ["generators", liveRun],
  ["tuning", liveRun],
]);

export const unusedAmong = (names: readonly string[], simulated: boolean, durability: string): string[] =>
  names.filter((name) => formerNeeds.get(name)?.areMet(simulated, durability) === false);

export function unusedOptionsOf(plan: Plan): Pick<RunResult, "unusedOptions"> {
  const unusedOptions = unusedAmong(harnessOptionsIn(plan), plan.transport === "sim", plan.durability);
  return unusedOptions.length === 0 ? {} : { unusedOptions };
}

/**
 * Adds `unusedOptions` to the runs of a result of 1.2.0 or earlier. Such a result does not say whether a plug-in had
 * an option of the same name, so it stays as it is if it has a plug-in.
 */
export function withUnusedOptions(runs: readonly RunResult[]): readonly RunResult[] {
  if (runs.some(({ plugin, digests }) => plugin || digests?.workload)) return runs;
  return runs.map((run) => {
    const names = distinct(Object.keys({ ...run.nonDefault, ...run.varied }).map(withoutOwner));
    const unusedOptions = unusedAmong(names, run.simulated, run.environment.durability);
    return unusedOptions.length === 0 ? run : { unusedOptions, ...run };
  });
}

/** `key` is one of `nonDefault` or `varied`. Beside the harness' qualified name, the plain one is that of a plug-in. */
export const isUnused = ({ unusedOptions = [], nonDefault = {} }: RunResult, key: string): boolean =>
  unusedOptions.some((name) => {
    const qualified = `${harnessName}.${name}`;
    return key === qualified || (key === name && !Object.hasOwn(nonDefault, qualified));
  });
