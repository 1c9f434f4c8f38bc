/**
 * The entry point of the linearizability checker. It splits a history into partitions and searches them in turns,
 * within limits of time and memory.
 */
import { defaultLimits, type Limits } from "./limits.ts";
import type { Interval, Model } from "./model.ts";
import { partition, type Partition } from "./partitions.ts";
import { Decision } from "./decision.ts";
import { explain, type Witness } from "./witness.ts";

export type Verdict<Op> =
  | { readonly linearizable: true }
  | { readonly linearizable: false; readonly witness: Witness<Op> }
  /** `keys` remain undecided. No violation was found on the other keys. */
  | { readonly linearizable: "unknown"; readonly reason: "time" | "memory"; readonly keys: readonly string[] };

/** The number of steps that one partition gets before the next has its turn. They take about a millisecond. */
const turn = 4096;
/** A search is slow if it passes fewer operations per turn than this. Earlier speed makes up for at most `maxLead` of them. */
const pace = 32;
const maxLead = 1024 * pace;

/** A history to check. Its search exists from its first turn until it is decided or runs out of memory. */
interface Task<Op extends Interval> {
  readonly partition: Partition<Op>;
  /** True for a whole partition. False for a projection onto one key, which can only prove a violation. */
  readonly whole: boolean;
  search: Decision<Op> | undefined;
  /** This is the number of operations by which the search is ahead of `pace`, or null if no projections are left to start. */
  lead: number | null;
}

/**
 * Checks whether `operations` have an order that `model` allows and that respects real time (Herlihy and Wing,
 * "Linearizability: a correctness condition for concurrent objects", 1990).
 *
 * Partitions take turns, so that a hard one does not hide a violation in an easy one. The first violation ends the
 * check. If operations span keys and their search is slow or fails, each key is also checked alone, which finds most
 * violations and explains them more simply. Reaching a limit makes the verdict "unknown", unless a violation was found
 * before.
 *
 * If the history is linearizable, `onOrder` receives a valid order of all operations that returned, and of those with
 * unknown outcomes that they need.
 */
export const checkLinearizability = <Op extends Interval>(
  operations: readonly Op[],
  model: Model<Op>,
  limits: Limits = defaultLimits,
  onOrder?: (order: Op[]) => void,
): Verdict<Op> => {
  const orders: Op[][] = [];
  const outOfMemory: Partition<Op>[] = [];
  let refuted: (() => Witness<Op>) | undefined;
  let bytes = 0;
  let passed = 0;
  let open = partition(operations, model).map((partition): Task<Op> => ({
    partition,
    whole: true,
    search: undefined,
    lead: 0,
  }));
  while (open.some(({ whole }) => whole || outOfMemory.length > 0)) {
    const more: Task<Op>[] = [];
    for (const [i, task] of open.entries()) {
      if (limits.clock() >= limits.deadline) {
        if (refuted !== undefined) return { linearizable: false, witness: refuted() };
        const left = [...more, ...open.slice(i)].filter(({ whole }) => whole).map(({ partition }) => partition);
        return { linearizable: "unknown", reason: "time", keys: [...outOfMemory, ...left].flatMap(({ keys }) => keys) };
      }
      bytes -= task.search?.bytes ?? 0;
      if (task.whole) passed -= task.search?.deepest ?? 0;
      const search = (task.search ??= new Decision(task.partition.operations, model));
      const before = search.deepest;
      const outcome = search.advance(turn);
      const continues = outcome === "more" && bytes + search.bytes <= limits.memory;
      if (task.lead !== null)
        task.lead = continues ? Math.min(maxLead, task.lead + search.deepest - before - pace) : -1;
      const parts = outcome !== "found" && (task.lead ?? 0) < 0 ? startProjections(task, model) : [];
      for (const part of parts) more.push(part);
      if (outcome === "none" && parts.length === 0)
        return { linearizable: false, witness: explain(task.partition, model, search.deepest, limits) };
      // A refuted partition waits one turn, in which a single key may give a simpler witness.
      if (outcome === "none") refuted ??= () => explain(task.partition, model, search.deepest, limits);
      if (continues || outcome === "none") {
        bytes += search.bytes;
        if (task.whole) passed += search.deepest;
        more.push(task);
      } else {
        if (onOrder !== undefined && task.whole && outcome === "found") orders.push(search.order);
        task.search = undefined;
        if (task.whole) passed += task.partition.operations.length;
        if (task.whole && outcome === "more") outOfMemory.push(task.partition);
      }
      limits.progress?.(passed / operations.length);
    }
    open = more;
  }
  if (refuted !== undefined) return { linearizable: false, witness: refuted() };
  if (outOfMemory.length > 0)
    return { linearizable: "unknown", reason: "memory", keys: outOfMemory.flatMap(({ keys }) => keys) };
  onOrder?.(merged(orders, operations));
  return { linearizable: true };
};

/**
 * Merges the orders of all partitions. An operation takes effect as soon as it and those before it in its partition
 * have been called. That instant precedes its return, so sorting by it respects real time.
 */
const merged = <Op extends Interval>(orders: readonly Op[][], operations: readonly Op[]): Op[] => {
  const instants = new Map<Op, number>();
  for (const order of orders) {
    let instant = -Infinity;
    for (const operation of order) instants.set(operation, (instant = Math.max(instant, operation.called)));
  }
  // An operation without keys is in no partition.
  for (const operation of operations)
    if (operation.returned < Infinity && !instants.has(operation)) instants.set(operation, operation.called);
  return [...instants].sort(([, a], [, b]) => a - b).map(([operation]) => operation);
};

const startProjections = <Op extends Interval>(task: Task<Op>, model: Model<Op>): Task<Op>[] => {
  task.lead = null;
  return model.projections(task.partition.operations).map(({ key, operations }) => ({
    partition: { keys: [key], operations },
    whole: false,
    search: undefined,
    lead: null,
  }));
};
