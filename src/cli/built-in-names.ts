/** The built-in names that flags take, for shell completion and for hints in error messages. */
import { planNames } from "../bench/sweep/plan-file.ts";
import { costNames } from "../bench/plan/draft/load-costs.ts";
import { scenarioNames } from "../bench/plan/draft/scenario.ts";
import { topologyNames } from "../bench/plan/draft/topology.ts";
import { listPlugins } from "../hosts/plugins/modules.ts";
import { protocolSets } from "../hosts/plugins/protocol-sets.ts";

const builtInNames: Readonly<Record<string, readonly string[]>> = {
  protocol: [...listPlugins("protocol"), ...listPlugins("external system"), ...protocolSets.keys()],
  workload: listPlugins("workload"),
  topology: topologyNames(),
  scenario: scenarioNames(),
  costs: costNames(),
  plan: planNames(),
};

/** Returns the names of protocols, workloads and so on, which `paxbench list` takes. */
export const listedNames = (): string[] => Object.values(builtInNames).flat();

/** Returns the known values of a flag. Its help value lists them if it takes one of a few words, as in inproc|tcp|sim. */
export const valuesOfFlag = (name: string, helpValue: unknown): readonly string[] =>
  builtInNames[name] ?? (/^[a-z]+(\|[a-z]+)+$/.test(String(helpValue)) ? String(helpValue).split("|") : []);
