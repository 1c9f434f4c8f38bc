/** Says how many load generators a local run can have without losing a check. */
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Remedy } from "../../analysis/warning-rules.ts";
import type { Conflict } from "./conflicts.ts";
import { maxGenerators } from "../state/harness-options.ts";
import { clientsOf, historyOf, layoutOf, type Plan, type PlannedRun } from "../planned.ts";
import { automaticShare, smallestShare } from "../draft/replica-cpu.ts";
import { isProtocol } from "../draft/system-under-test.ts";

/** Returns what rules out further generators, or null. */
const obstacleOf = (plan: Plan): string | null => {
  if (plan.transport === "sim") return "a simulation";
  if (plan.cluster !== null) return "--cluster";
  if (!plan.protocols.every(isProtocol)) return "another program";
  // These are checked by the order in which one generator sees all replies.
  if (historyOf(plan) === true) return "a whole history";
  if (plan.transactions !== undefined) return "transactions";
  if (plan.readBy !== "log") return `--read-by ${plan.readBy}`;
  const reader = plan.protocols.find(({ readBy = "log" }) => readBy !== "log");
  if (reader !== undefined) return `the reads of ${reader.name}, which bypass the log`;
  // Each generator would measure its own stalls, and have the bandwidth to itself.
  if (plan.scenario !== null) return "a scenario";
  return plan.topology?.mbps === undefined ? null : "limited bandwidth";
};

/**
 * Returns the numbers of generators with which each has clients at all sites, and so can notice a stale replica. Clients go to
 * generators and to the shares of the load in turn, so the two numbers must have no common divisor.
 */
export const generatorCounts = (plan: Plan): number[] => {
  const { clients, sites: shares } = clientsOf(plan);
  const fewest = Math.max(1, Math.floor(clients / shares.length));
  const length = obstacleOf(plan) === null ? Math.min(fewest, maxGenerators) : 1;
  return Array.from({ length }, (_, index) => index + 1).filter((count) => gcd(count, shares.length) === 1);
};

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));

export const generatorsOf = ({ harness }: Plan, run: PlannedRun): number => run.generators ?? (harness.generators || 1);

/** Returns a conflict if the plan cannot have the generators that it asks for. */
export const generatorConflict = (plan: Plan): Conflict => {
  const { generators } = plan.harness;
  // In a simulation, the option has no effect at all.
  if (generators <= 1 || plan.transport === "sim") return undefined;
  const [flag, obstacle, counts] = [`--set generators=${generators}`, obstacleOf(plan), generatorCounts(plan)];
  if (obstacle !== null)
    return new UsageError(`${flag}: not possible with ${obstacle}; allowed: 0 or 1`).about(
      "generators",
      ...(plan.readBy === "log" ? [] : ["read-by"]),
    );
  if (!counts.includes(generators))
    return new UsageError(
      `${flag}: each needs clients at all ${plan.topology?.clients ? `${plan.topology.clients.length} shares of the load` : `${plan.replicas} sites`}; allowed: 0, ${counts.join(", ")}`,
    ).about("generators");
  return undefined;
};

/** Returns the flags that can relieve the generator of this live run, and that its command would accept. */
export const generatorRemediesOf = (plan: Plan, run: PlannedRun, cores: number): Remedy[] => {
  if (plan.cluster !== null || !plan.protocols.every(isProtocol)) return [];
  const [generators, share] = [generatorsOf(plan, run), plan.replicaCpu ?? 1];
  const more = generatorCounts(plan).find((count) => count > generators);
  const autoWith = (count: number): number => automaticShare(layoutOf(plan).nodes, count, cores);
  const half = Math.max(smallestShare, Number((share / 2).toFixed(2)));
  const slower = autoWith(generators) <= half ? "auto" : half;
  // If the share came from `auto`, more generators may bring faster replicas, and would then be just as busy.
  const moreHelp = more !== undefined && !(share === autoWith(generators) && autoWith(more) > share);
  return [
    ...(share > smallestShare
      ? [{ flag: `--replica-cpu ${slower}`, rest: plan.transport === "tcp" ? "" : " over tcp" }]
      : []),
    ...(moreHelp ? [{ flag: "--set run.generators", rest: `=${more} if cores are free` }] : []),
  ];
};
