/** Runs fuzz cases without the command line. */
import { fileURLToPath } from "node:url";
import { parseOptions } from "../../src/sdk/core/option.ts";
import type { SubjectSpec } from "../../src/extras/fuzz/task.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../src/hosts/plugins/modules.ts";

/** This folder has the failing cases of each release, and their plug-ins. */
export const failures = fileURLToPath(new URL("../released/failures/", import.meta.url));

/** A path starts at `failures`. All options have their defaults. */
export const specOf = async (name: string, load = "mixed"): Promise<SubjectSpec> => {
  const [protocol, workload] = [resolvePlugin("protocol", name, failures), resolvePlugin("workload", load, failures)];
  const { options, registers } = await loadProtocol(protocol);
  const set = new Map(registers === true ? [["registers", "true"]] : []);
  return {
    protocol,
    options: parseOptions<object>(name, options, new Map()),
    workload,
    workloadOptions: parseOptions<object>(load, (await loadWorkload(workload)).options, set),
  };
};
