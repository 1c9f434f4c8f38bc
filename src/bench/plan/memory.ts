/** Estimates the memory of one run, and refuses a workload whose records cannot fit. */
import { preloadOf } from "../../hosts/plugins/demand.ts";
import { loadProtocol, loadWorkload } from "../../hosts/plugins/modules.ts";
import { withFiles } from "../../hosts/plugins/option-files.ts";
import { usableMemory } from "../../hosts/runtime/coordinator/machine.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { sizeOf } from "../../sdk/core/ids.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import { notice } from "../../sdk/text/notices.ts";
import { historyOf, layoutOf, type Plan } from "./planned.ts";
import { endpointsOf, isProtocol, type SubjectUse } from "./subject.ts";

const commandBytes = { least: 150 * mebibyte, most: 300 * mebibyte };
const nodeBytes = { tcp: 110 * mebibyte, inproc: 70 * mebibyte, sim: 0 };
const historyBytes = 800 * mebibyte;
/** Each replica's key takes this much in the tables of the store, the protocol and the checkers. */
const keyBytes = { least: 150, most: 500 };

/** Returns the number of replicas that the run starts and that get each record. */
const holdersOf = ({ cluster, protocols, replicas, spares }: Plan): number =>
  cluster !== null || protocols.every(endpointsOf) ? 0 : replicas + spares;

const memoryOfRecords = (plan: Plan): number => {
  const { preload: { keys, bytes } = { keys: 0, bytes: 0 }, scenario, costs, durability, protocols } = plan;
  const hasJournalsOrSnapshots = scenario !== null || costs !== null || durability !== "none";
  const hasCheckpoints = protocols.some(({ byzantine }) => byzantine);
  // Each copy exists twice while it moves to a larger buffer.
  const copies = 2 * (1 + Number(hasJournalsOrSnapshots) + Number(hasCheckpoints));
  return holdersOf(plan) * (copies * bytes + keys * keyBytes.most);
};

/** Estimates the bytes of one cluster of the most demanding protocol, without those of the command and of a simulation's thread. */
export const memoryOf = (plan: Plan, generators = 1): number =>
  (layoutOf(plan).nodes + generators) * nodeBytes[plan.transport] +
  (historyOf(plan) === true ? historyBytes : 0) +
  memoryOfRecords(plan);

/** Adds `Plan.preload`. Throws a `UsageError` if that does not fit into this machine. */
export const withPreload = async (plan: Plan): Promise<Plan> => {
  const workload = await loadWorkload(plan.workload.url);
  const preparation = workload.prepare?.(withFiles(workload, plan.workload.options));
  if (preparation === undefined) return plan;
  const loaded = { ...plan, preload: preloadOf(preparation) };
  await refuseTooLarge(loaded, usableMemory());
  return loaded;
};

/** Returns the number of replicas that are sure to keep each record in this machine's memory. */
const storesOf = async ({ cluster, replicas }: Plan, use: SubjectUse): Promise<number> =>
  cluster === null && isProtocol(use)
    ? replicas - sizeOf(capabilitiesOf(await loadProtocol(use.url)).witnesses(replicas, use.options))
    : 0;

/**
 * Refuses records if the stores alone cannot hold them. Those that only may not fit get a notice, because the system ends a
 * process that takes too much without any message. The plan must have a `preload`.
 */
export const refuseTooLarge = async (plan: Plan, memory: number): Promise<void> => {
  const { keys, bytes } = plan.preload!;
  const clusters = plan.typed.paired === true ? Math.min(2, plan.protocols.length) : 1;
  const most = commandBytes.most + clusters * memoryOf(plan);
  // The rest of the estimate is too generous to blame a few records.
  if (most <= memory || clusters * memoryOfRecords(plan) <= memory / 4) return;
  const [first = 0, ...others] = await Promise.all(plan.protocols.map((use) => storesOf(plan, use)));
  const stores = clusters === 1 ? Math.max(first, ...others) : first + Math.max(...others);
  const least = commandBytes.least + stores * (bytes + keys * keyBytes.least);
  const need = `${plan.workload.name}: ${keys} records need ${inMebibytes(least)} to ${inMebibytes(most)} MiB of memory, and ${inMebibytes(memory)} MiB are usable here`;
  if (least > memory) throw new UsageError(`${need}; allowed: fewer or smaller records, or fewer replicas`);
  notice(`${need}, so the system may end this command`);
};

const inMebibytes = (bytes: number): number => Math.ceil(bytes / mebibyte);
