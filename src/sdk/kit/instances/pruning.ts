/**
 * Bounds chains of dependencies by pruning the graph, after S. Tollman, S. Park, J. Ousterhout, "EPaxos Revisited" (NSDI 2021).
 * README.md numbers the rules, and explains why all replicas execute in one order. A restarted replica executes its journal
 * again, so these rules are a stored format.
 */
import { touchesEveryKey } from "../../core/command.ts";
import { oneOf } from "../../core/option.ts";
import type { Instance } from "./instance.ts";
import type { Interference } from "./interference.ts";
import type { InstanceLog } from "./log.ts";
import type { OpenList } from "./open-list.ts";

/** A protocol spreads these into its options. Without them, `InstanceSpace` follows the rule `hold`. */
export const executionOptions = {
  execution: {
    ...oneOf(
      "prune",
      ["prune", "hold"],
      "how to keep a command from waiting for an endless chain of newer ones: by ignoring dependencies that are ordered after it (prune), or by delaying new commands (hold)",
    ),
    tries: ["hold"] as const,
    former: "hold" as const,
  },
};

export interface ExecutionOptions {
  readonly execution: "prune" | "hold";
}

/** This is the order within a strongly connected component. */
export const bySeq = (a: Instance, b: Instance): number => a.seq - b.seq || a.leader - b.leader || a.number - b.number;

/** Returns the deps of an instance, extended to all earlier instances of its leader, which rule 1 must know. */
export const withPredecessors = ({ deps, leader, number }: Instance, into: number[]): readonly number[] => {
  for (let q = 0; q < deps.length; q++) into[q] = deps[q]!;
  into[leader] = Math.max(deps[leader]!, number - 1);
  return into;
};

/** The graph of the unexecuted instances. An instance may get new edges when the target of one of its edges is executed. */
export class PrunedGraph {
  readonly #log: InstanceLog;
  readonly #interference: Interference;

  constructor(log: InstanceLog, interference: Interference) {
    this.#log = log;
    this.#interference = interference;
  }

  /** Returns an instance within `deps` that may interfere with this one, and is not committed. */
  uncommittedDependency(instance: Instance, deps: readonly number[]): Instance | undefined {
    const { committed } = this.#log;
    for (const lists of this.#interference.openByKey(instance)) {
      const found = findBetween(lists, committed, deps, (other) => !other.isCommitted && oneWrites(instance, other));
      if (found !== undefined) return found;
    }
    return findBetween(this.#interference.openNoops, committed, deps, (other) => !other.isCommitted);
  }

  /** Returns the last unexecuted instance that rule 1 puts before a ready one. There is none if that one is free. */
  predecessorOf(instance: Instance): Instance | undefined {
    const { leader, number } = instance;
    let last: Instance | undefined;
    for (const lists of this.#interference.openByKey(instance)) {
      const open = lists[leader]!;
      let index = open.lastAtOrBelow(number - 1);
      while (index >= 0 && !oneWrites(instance, open.at(index)!)) index--;
      if (index >= 0 && open.at(index)!.number > (last?.number ?? 0)) last = open.at(index);
    }
    return last;
  }

  /** Returns the targets of a ready instance's edges. */
  edgesOf(instance: Instance): Instance[] {
    const { deps, leader, number } = instance;
    const byKey = this.#interference.openByKey(instance);
    const edges: Instance[] = [];
    // Rule 1: interfering instances of one leader are executed in their order.
    for (const lists of byKey) addOldest(edges, instance, lists[leader]!, number - 1);
    if (edges.length > 0) return edges;
    for (const lists of byKey)
      for (let q = 0; q < lists.length; q++) if (q !== leader) addOldest(edges, instance, lists[q]!, deps[q]!);
    // Rule 3: of two instances that depend on each other, only the one that sorts later keeps its edge.
    return edges.filter((other) => other.deps[leader]! < number || bySeq(other, instance) < 0);
  }

  /** Rule 4: returns the one instance that is executed of a component which no edge leaves. */
  firstOf(component: Instance[]): Instance {
    if (component.length === 1) return component[0]!;
    return component.sort(bySeq).find((instance) => this.edgesOf(instance)[0]!.leader !== instance.leader)!;
  }
}

const oneWrites = (a: Instance, b: Instance): boolean => !a.command.readOnly || !b.command.readOnly;

/** Returns an instance that blocks, among q.(above[q]+1) … q.upTo[q] in the list of any leader q. */
const findBetween = (
  lists: readonly OpenList[],
  above: readonly number[],
  upTo: readonly number[],
  blocks: (other: Instance) => boolean,
): Instance | undefined => {
  for (let q = 0; q < lists.length; q++) {
    if (upTo[q]! <= above[q]!) continue;
    const open = lists[q]!;
    const before = open.lastAtOrBelow(above[q]!);
    const last = open.lastAtOrBelow(upTo[q]!);
    // Commits tend to arrive in order, so waiting for a late one saves a call for each of those before it.
    for (let step = last - before; step > 0; step >>= 1)
      if (blocks(open.at(before + step)!)) return open.at(before + step);
    for (let index = before + 1; index < last; index++) if (blocks(open.at(index)!)) return open.at(index);
  }
  return undefined;
};

/** Rule 2: among one leader's open instances on a key, those after the first write get no edge, since they wait for it. */
const addOldest = (edges: Instance[], instance: Instance, open: OpenList, upTo: number): void => {
  const isScan = touchesEveryKey(instance.command);
  for (let index = 0, other; (other = open.at(index)) !== undefined && other.number <= upTo; index++) {
    if (oneWrites(instance, other)) edges.push(other);
    // A scan's list mixes all keys, so a write of particular keys does not hold up the rest.
    if (!other.command.readOnly && (!isScan || touchesEveryKey(other.command))) return;
  }
};
