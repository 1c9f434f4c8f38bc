/** Says how the replicas' cores differ from a machine for each, because that changes what a throughput means. */
import type { Said } from "./caveats.ts";
import { hadSlowCores, waitsForDistances } from "./lead.ts";
import { keptUp } from "./limit.ts";
import type { RunResult } from "../result/result.ts";

/** Returns the number of cores that the run's nodes had together, or null if each replica had its own or that is unknown. */
function sharedCoresOf(run: RunResult): number | null {
  const { simulated, options, machine, exec, environment, work, replicas } = run;
  // Another program has a scheduling policy only if the run has started it.
  const ofProgram = (exec ?? environment.scheduling) && environment.cores;
  const cores = simulated ? Number(options["cores"]) : (machine?.cores ?? ofProgram);
  const nodes = work === null ? replicas + 1 : work.replicas.length + work.loads.length;
  return cores && cores < nodes && !hadSlowCores(run) ? cores : null;
}

/** A stored run has no `work` if its Node could not measure CPU time. */
const canBeSlowed = (runs: readonly RunResult[]): boolean =>
  runs.every(({ simulated, external, work }) => !simulated && !external && work !== null);

/** Returns one note for a comparison of throughput if replicas shared cores, unless distances or an offered rate decided it. */
export function sharedCoresNote(runs: readonly RunResult[]): Said[] {
  const sharing = runs.filter(sharedCoresOf);
  if (sharing.every((run) => waitsForDistances(run) || keptUp(run))) return [];
  const cores = [...new Set(sharing.map(sharedCoresOf))].join(" or ");
  const where = sharing.length < runs.length ? "in some runs, " : "";
  const text = `${where}the replicas share ${cores} ${cores === "1" ? "core" : "cores"}, so throughput compares their total work, and hides the bottleneck of a busy leader`;
  return [{ text, remedy: canBeSlowed(runs) ? "to see it, use --transport tcp --replica-cpu auto" : undefined }];
}

/** Returns one note if `--replica-cpu` has slowed the replicas of all runs. */
export function slowCoresNote(runs: readonly RunResult[]): string[] {
  if (!runs.every(hadSlowCores)) return [];
  const shares = [...new Set(runs.map(({ replicaCpu }) => replicaCpu))];
  return [
    `the figures are those of replicas slowed to ${shares.join(" or ")} of a core each, which stand in for separate machines. Real machines are faster, so rely on the ratios`,
  ];
}
