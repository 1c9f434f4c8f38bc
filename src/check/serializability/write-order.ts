/**
 * Searches for an order of the writes that no read has ordered. The problem is NP-complete (C. Papadimitriou, 1979), but
 * in a recorded history only writes that are close in time compete.
 *
 * The search keeps all transactions in one order that respects the known dependencies. That order explains every read
 * unless two chains of a key overlap in it. So the search puts one chain of such a pair before the other, until none
 * overlap. If both ways close a cycle, it revises the latest choice on these cycles and keeps the unrelated ones
 * (M. Ginsberg, "Dynamic Backtracking", 1993).
 */
import type { Limits } from "../linearizability/limits.ts";
import { splitAtSnapshots, type Chain, type ChainOrder, type Dependencies } from "./dependencies.ts";
import { Edges, type Adjacency } from "./graph.ts";
import type { IsolationLevel } from "./models.ts";
import type { RealTime } from "./real-time.ts";
import { TopologicalOrder, type AddedEdge } from "./topological-order.ts";
import { none } from "./transactions.ts";

export type WriteOrder =
  /** These orders explain every read or, if that is impossible, they are forced and close a cycle. */
  | { readonly outcome: "found" | "impossible"; readonly orders: Iterable<ChainOrder> }
  | { readonly outcome: "time" | "memory" };

export interface Budget extends Limits {
  /** The number of nodes that may be visited. Unlike a deadline, this gives the same result on every machine. */
  readonly work: number;
}

interface Rules {
  /** Under snapshot isolation, a transaction reads from a snapshot that precedes its commit. */
  readonly hasSnapshots: boolean;
  /** The transactions that must follow those that finished before they began. */
  readonly boundByTime: "all" | "writers" | "none";
}

/** The choice to put one chain before another. */
class Choice {
  readonly before: number;
  readonly after: number;
  readonly opposite: Choice;
  /** This counts up with every choice that is made. It is 0 while this one does not hold. */
  madeAt = 0;
  /** This is set once the opposite order is known to fail under all other choices. */
  isProved = false;
  edges: readonly AddedEdge<Choice>[] = [];
  /** Sets of choices with which this one is impossible. */
  conflicts: (readonly Choice[])[] | undefined;

  constructor(before: number, after: number, opposite?: Choice) {
    this.before = before;
    this.after = after;
    this.opposite = opposite ?? new Choice(after, before, this);
  }
}

/** The approximate sizes in V8's heap of a pair of choices with its edges, and of a conflict. */
const pairBytes = 700;
const conflictBytes = 200;
/** The clock is read after this much work. */
const workPerReading = 1000;

/**
 * Real time narrows the search a great deal, and most stores keep to it for writes even if they do not promise that. So
 * a weaker level first looks for an order in which the writers do.
 */
export const searchWriteOrder = (
  graph: Dependencies,
  time: RealTime,
  level: IsolationLevel,
  budget: Budget,
): WriteOrder => {
  const hasSnapshots = level === "snapshot-isolation";
  const chains = hasSnapshots ? graph.chains.concat(graph.unreadChains) : graph.chains;
  if (chains.length === 0) return { outcome: "found", orders: [] };
  const search = (boundByTime: Rules["boundByTime"], deadline: number): WriteOrder =>
    new Search(graph, chains, time, { hasSnapshots, boundByTime }, { ...budget, deadline }).run();
  if (level === "strict-serializable") return search("all", budget.deadline);
  const guess = search("writers", (budget.clock() + budget.deadline) / 2);
  return guess.outcome === "found" ? guess : search("none", budget.deadline);
};

class Search {
  readonly #chains: readonly Chain[];
  readonly #limits: Budget;
  /** The node of a transaction's commit is this much higher than that of its snapshot. */
  readonly #commit: number;
  readonly #order: TopologicalOrder<Choice>;
  readonly #isAcyclic: boolean;
  /** For each node, the chains whose extent in the order depends on it. */
  readonly #chainsAt: Adjacency;
  /** The chains of each key in their present order, and the slot of each chain in this list. */
  readonly #sorted: Int32Array;
  readonly #slot: Int32Array;
  /** The slots whose chain may overlap the next one, or may belong after it. */
  readonly #suspects: number[] = [];
  readonly #isSuspect: Uint8Array;
  readonly #choices = new Map<number, Choice>();
  #made = 0;
  #bytes = 0;
  #nextReading = 0;

  constructor(graph: Dependencies, chains: readonly Chain[], time: RealTime, rules: Rules, limits: Budget) {
    const { history } = graph;
    const transactions = history.count;
    const { nodes } = graph.edges;
    const commit = (this.#commit = rules.hasSnapshots ? nodes : 0);
    this.#chains = chains;
    this.#limits = limits;
    const edges = rules.hasSnapshots ? splitAtSnapshots(graph.edges, transactions) : graph.edges.copy();
    const firstInstant = edges.nodes;
    const isBound = (transaction: number): boolean => rules.boundByTime === "all" || !history.isReadOnly(transaction);
    if (rules.boundByTime !== "none") addRealTime(edges, time, isBound, commit);

    const ends = new Edges(edges.nodes);
    chains.forEach(({ head, tail, readers }, chain) => {
      ends.add(head, chain);
      if (commit !== 0) ends.add(commit + head, chain);
      if (tail !== head) ends.add(commit + tail, chain);
      if (readers !== none) ends.add(readers, chain);
    });
    this.#chainsAt = ends.adjacency("forward");
    this.#order = new TopologicalOrder(edges, (node) => this.#suspectChainsAt(node));
    // The first guess is that writers take effect as they return, and everything else as early as it can.
    this.#isAcyclic = this.#order.sort(
      time.finished.map((transaction) => commit + transaction),
      (node) => (node < transactions ? history.isReadOnly(node) : node < nodes || node >= firstInstant),
    );
    this.#sorted = Int32Array.from(
      [...chains.keys()].sort((a, b) => chains[a]!.key - chains[b]!.key || this.#startOf(a) - this.#startOf(b)),
    );
    this.#slot = new Int32Array(chains.length);
    this.#sorted.forEach((chain, slot) => (this.#slot[chain] = slot));
    this.#isSuspect = new Uint8Array(chains.length);
  }

  run(): WriteOrder {
    if (!this.#isAcyclic) return { outcome: "impossible", orders: [] };
    // Forced choices come first, so that a hard part of the history cannot hide a plain violation after it.
    return (
      this.#separate(false) ??
      this.#separate(true) ?? { outcome: "found", orders: neighbours(this.#chains, this.#sorted) }
    );
  }

  /** Orders the chains that overlap, or only those whose order is forced. Returns null unless the search is over. */
  #separate(mayGuess: boolean): WriteOrder | null {
    const [chains, sorted] = [this.#chains, this.#sorted];
    // The earliest slots come first, so that the choices that depend on each other are made at about the same time.
    const slots = [...sorted.keys()].sort((a, b) => this.#startOf(sorted[b]!) - this.#startOf(sorted[a]!));
    for (const slot of slots) this.#suspect(slot);
    for (let slot; (slot = this.#suspects.pop()) !== undefined;) {
      this.#isSuspect[slot] = 0;
      const [a, b] = [sorted[slot]!, sorted[slot + 1]];
      if (b === undefined || chains[a]!.key !== chains[b]!.key) continue;
      if (this.#startOf(a) > this.#startOf(b)) {
        this.#slot[(sorted[slot] = b)] = slot;
        this.#slot[(sorted[slot + 1] = a)] = slot + 1;
        for (const changed of [slot + 1, slot, slot - 1]) this.#suspect(changed);
      } else if (this.#overlap(a, b)) {
        const limit = this.#reachedLimit();
        if (limit !== null) return { outcome: limit };
        const choice = this.#choiceOf(a, b);
        if (!this.#isForced(choice) && !mayGuess && !this.#isForced(choice.opposite)) continue;
        const end = this.#decide(choice);
        if (end !== null) return end;
        this.#suspect(slot);
      }
    }
    return null;
  }

  #startOf(chain: number): number {
    return this.#order.position[this.#commit + this.#chains[chain]!.head]!;
  }

  #overlap(before: number, after: number): boolean {
    const { position } = this.#order;
    const [{ tail, readers }, { head }] = [this.#chains[before]!, this.#chains[after]!];
    return (
      position[this.#commit + tail]! > position[head]! ||
      (readers !== none && position[readers]! > this.#startOf(after))
    );
  }

  #suspect(slot: number): void {
    if (slot < 0 || this.#isSuspect[slot] === 1) return;
    this.#isSuspect[slot] = 1;
    this.#suspects.push(slot);
  }

  #suspectChainsAt(node: number): void {
    const { first, neighbour } = this.#chainsAt;
    for (let at = first[node]!; at < first[node + 1]!; at++) {
      this.#suspect(this.#slot[neighbour[at]!]!);
      this.#suspect(this.#slot[neighbour[at]!]! - 1);
    }
  }

  #choiceOf(before: number, after: number): Choice {
    const pair = Math.min(before, after) * this.#chains.length + Math.max(before, after);
    let choice = this.#choices.get(pair);
    if (choice === undefined) {
      this.#choices.set(pair, (choice = new Choice(before, after)));
      this.#bytes += pairBytes;
    }
    return choice.before === before ? choice : choice.opposite;
  }

  /** Marks a choice as proved if its opposite closes a cycle. That keeps it out of conflicts. */
  #isForced(choice: Choice): boolean {
    if (choice.opposite.isProved) return false;
    return (choice.isProved ||= this.#edgesOf(choice.opposite).some((edge) => this.#order.isImpossible(edge)));
  }

  /** Makes a choice or its opposite, and revises others as needed. Returns null unless the search is over. */
  #decide(preferred: Choice): WriteOrder | null {
    const pending = [preferred];
    while (pending.length > 0) {
      const limit = this.#reachedLimit();
      if (limit !== null) return { outcome: limit };
      const next = pending.at(-1)!;
      const choice = next.opposite.isProved ? next.opposite : next;
      const against = this.#make(choice);
      if (against?.length === 0) {
        if (choice.isProved) return this.#refutation(choice);
        choice.opposite.isProved = true;
        continue;
      }
      const againstOpposite = against === null ? null : choice.isProved ? [] : this.#make(choice.opposite);
      if (against === null || againstOpposite === null) {
        pending.pop();
        continue;
      }
      const conflict = [...new Set([...against, ...againstOpposite])].sort((a, b) => a.madeAt - b.madeAt);
      const latest = conflict.pop()!;
      this.#retract(latest);
      (latest.conflicts ??= []).push(conflict);
      this.#bytes += conflictBytes + 8 * conflict.length;
      pending.push(latest);
    }
    return null;
  }

  /** Makes a choice and returns null, or returns the unproved choices that rule it out. */
  #make(choice: Choice): readonly Choice[] | null {
    // A proved choice is tried in any case, so that a refutation always ends with a cycle to show.
    const known = choice.isProved
      ? undefined
      : choice.conflicts?.findLast((set) => set.every(({ madeAt }) => madeAt > 0));
    return known?.filter(({ isProved }) => !isProved) ?? this.#addEdges(choice);
  }

  #edgesOf(choice: Choice): AddedEdge<Choice>[] {
    const [{ tail, readers }, { head }] = [this.#chains[choice.before]!, this.#chains[choice.after]!];
    const edges = [{ from: this.#commit + tail, to: head, reason: choice }];
    if (readers !== none) edges.unshift({ from: readers, to: this.#commit + head, reason: choice });
    return edges;
  }

  #addEdges(choice: Choice): readonly Choice[] | null {
    const edges = this.#edgesOf(choice);
    for (const [i, edge] of edges.entries()) {
      const cycle = this.#order.add(edge);
      if (cycle === null) continue;
      if (i > 0) this.#order.remove(edges[0]!);
      return cycle.filter((other) => other !== choice);
    }
    choice.edges = edges;
    choice.madeAt = ++this.#made;
    return null;
  }

  #retract(choice: Choice): void {
    for (const edge of choice.edges) this.#order.remove(edge);
    choice.edges = [];
    choice.madeAt = 0;
  }

  #refutation(last: Choice): WriteOrder {
    const proved = [...this.#choices.values()]
      .flatMap((choice) => [choice, choice.opposite])
      .filter(({ isProved, madeAt }) => isProved && madeAt > 0);
    const orders = [...proved, last].map(({ before, after }) => [this.#chains[before]!, this.#chains[after]!] as const);
    return { outcome: "impossible", orders };
  }

  #reachedLimit(): "time" | "memory" | null {
    if (this.#bytes > this.#limits.memory) return "memory";
    if (this.#order.work > this.#limits.work) return "time";
    if (++this.#order.work < this.#nextReading) return null;
    this.#nextReading = this.#order.work + workPerReading;
    return this.#limits.clock() >= this.#limits.deadline ? "time" : null;
  }
}

function* neighbours(chains: readonly Chain[], sorted: Int32Array): Generator<ChainOrder, void> {
  for (let slot = 1; slot < sorted.length; slot++) {
    const [before, after] = [chains[sorted[slot - 1]!]!, chains[sorted[slot]!]!];
    if (before.key === after.key) yield [before, after];
  }
}

/** Adds a node for each instant at which a transaction finished, so that real time takes three edges per transaction. */
const addRealTime = (
  edges: Edges,
  { finished, finishedBefore }: RealTime,
  isBound: (transaction: number) => boolean,
  commit: number,
): void => {
  const first = edges.nodes;
  edges.nodes += finished.length;
  finished.forEach((transaction, rank) => {
    edges.add(commit + transaction, first + rank);
    if (rank > 0) edges.add(first + rank - 1, first + rank);
  });
  finishedBefore.forEach((count, transaction) => {
    if (count > 0 && isBound(transaction)) edges.add(first + count - 1, transaction);
  });
};
