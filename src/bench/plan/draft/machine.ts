/** Plans `--machine`, and refuses the flags that do not go with it. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { parseWhole } from "../../../sdk/core/spelling.ts";
import { loadWorkloadOfMachine, resolveMachine } from "../../../hosts/plugins/machine.ts";
import { keyOfFlag, runDefaults, type RunFlags } from "../state/flags.ts";
import type { Refusal } from "../check/hosts.ts";
import type { LoadedWorkload } from "./workload.ts";
import { parseSettings } from "../../../sdk/core/setting.ts";

const ofTransactions = ["transactions", "epsilon", "staleness", "versions"];

/** `refusal` is that of a host which takes no state machine. Throws a `UsageError`. */
export const findMachine = async (
  flags: RunFlags,
  refusal: Refusal | undefined,
  cwd: string,
): Promise<LoadedWorkload> => {
  const spec = flags.machine!;
  const url = resolveMachine(spec, cwd);
  const module = await loadWorkloadOfMachine(url);
  const settings = parseSettings(flags.set);
  const setting = ofTransactions.find((name) => settings.has(name) && !Object.hasOwn(module.options, name));
  const conflicts = [
    flags.workload !== runDefaults.workload && `--workload ${flags.workload}: the machine brings its own`,
    flags.cluster !== undefined &&
      "--cluster: its history is checked from the initial state, which a running cluster has left",
    parseWhole(flags.partitions ?? "1") !== 1 && "--partitions: its state cannot be split",
    flags["read-by"]?.toLowerCase() === "snapshot" && "--read-by snapshot: it keeps no old versions",
    setting !== undefined && `--set ${setting}: that is for the key-value store`,
    refusal !== undefined && `--protocol ${refusal.name}: ${refusal.reason}`,
  ];
  const conflict = conflicts.find((each) => each !== false);
  if (conflict !== undefined)
    throw new UsageError(`--machine with ${conflict}; give only one of the two`).about("machine", keyOfFlag(conflict));
  return { spec, isFile: false, url, module };
};
