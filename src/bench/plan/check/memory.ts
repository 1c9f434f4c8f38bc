/**
 * Estimates the memory of one run, and refuses a workload whose records would not fit. The estimate is that of the most
 * demanding protocol, because the system ends a process that takes too much without any message.
 */
import { getHeapStatistics } from "node:v8";
import { preloadOf } from "../../../hosts/plugins/demand.ts";
import { loadWorkload } from "../../../hosts/plugins/modules.ts";
import { withFiles } from "../../../hosts/plugins/option-files.ts";
import { usableMemory } from "../../../hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { Conflict } from "./conflicts.ts";
import { historyOf, layoutOf, type Plan } from "../planned.ts";
import { endpointsOf } from "../draft/system-under-test.ts";

const nodeBytes = { tcp: 130 * mebibyte, inproc: 70 * mebibyte, sim: 0 };
const historyBytes = 800 * mebibyte;
/** Each replica's key takes this much in the tables of the store, the protocol and the checkers. Part of it is in V8's heap. */
const [keyBytes, keyBytesInHeap] = [500, 250];

/** Returns the number of replicas that the run starts and that get each record. */
const holdersOf = ({ cluster, protocols, replicas, spares }: Plan): number =>
  cluster !== null || protocols.every(endpointsOf) ? 0 : replicas + spares;

const memoryOfRecords = (plan: Plan): number => {
  const { preload: { keys, bytes } = { keys: 0, bytes: 0 }, scenario, durability, protocols } = plan;
  const hasJournalsOrSnapshots = scenario !== null || durability !== "none";
  const hasCheckpoints = protocols.some(({ byzantine }) => byzantine);
  // Each copy exists twice while it moves to a larger buffer.
  const copies = 2 * (1 + Number(hasJournalsOrSnapshots) + Number(hasCheckpoints));
  return holdersOf(plan) * (copies * bytes + keys * keyBytes);
};

export const valueBytesOf = ({ workload }: Plan): number => Number(workload.options["valueBytes"]) || 0;

/** Large values fill the log and the buffers of a live replica. With 4 KiB, each took about this much more under load. */
const memoryOfValues = (plan: Plan): number =>
  plan.transport === "sim" ? 0 : holdersOf(plan) * 220 * mebibyte * Math.min(1, valueBytesOf(plan) / 4096);

/** Estimates the bytes of one cluster under load, without those of the command and of a simulation's thread. */
export const memoryOf = (plan: Plan, generators = 1): number =>
  (layoutOf(plan).nodes + generators) * nodeBytes[plan.transport] +
  (historyOf(plan) === true ? historyBytes : 0) +
  memoryOfValues(plan) +
  memoryOfRecords(plan);

/** The estimate can be twice the real need, so this variable turns the refusal off. It is no flag, because it changes no result. */
const override = "PAXBENCH_SKIP_MEMORY_CHECK";

/** Adds `Plan.preload`. Throws a `UsageError` if that does not fit into this machine. */
export const withPreload = async (plan: Plan): Promise<Plan> => {
  const workload = await loadWorkload(plan.workload.url);
  const preparation = workload.prepare?.(withFiles(workload, plan.workload.options));
  if (preparation === undefined) return plan;
  const loaded = { ...plan, preload: preloadOf(preparation) };
  const conflict = memoryConflict(loaded);
  if (conflict !== undefined) throw conflict;
  return loaded;
};

export const memoryConflict = (
  plan: Plan,
  memory = usableMemory(),
  heap = getHeapStatistics().heap_size_limit,
): Conflict => {
  if (plan.preload === undefined || process.env[override] === "1") return undefined;
  const { keys } = plan.preload;
  const clusters = plan.typed.paired === true ? Math.min(2, plan.protocols.length) : 1;
  const holders = clusters * holdersOf(plan);
  const what = `${plan.workload.name}: ${keys} records on ${holders} ${holders === 1 ? "replica" : "replicas"} may need`;
  // The estimate for the records is generous enough to cover the command and its nodes too.
  const needed = clusters * memoryOfRecords(plan);
  if (needed > memory)
    return new UsageError(
      `${what} ${inMebibytes(needed)} MiB of memory, and ${inMebibytes(memory)} MiB are usable here; use fewer or smaller records or fewer replicas, or set ${override}=1 in the environment to try anyway`,
    );
  // Only simulated replicas share the limit of one heap.
  const inHeap = keys * keyBytesInHeap * (plan.transport === "sim" ? holders : Math.min(1, holders));
  if (inHeap <= heap) return undefined;
  return new UsageError(
    `${what} ${inMebibytes(inHeap)} MiB of heap memory, and Node's limit is ${inMebibytes(heap)} MiB; use fewer records, or set NODE_OPTIONS=--max-old-space-size=${inMebibytes(inHeap)}`,
  );
};

const inMebibytes = (bytes: number): number => Math.ceil(bytes / mebibyte);
