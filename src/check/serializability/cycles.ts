/**
 * Finds a short cycle of each type. Whether there is any cycle is decided exactly, in linear time. Only the search for
 * shorter ones and for further types has a budget.
 */
import { typeOfCycle, type CycleType, type Step } from "./anomaly.ts";
import { alsoRw, inferred, relay, rw, splitAtSnapshots, wr, ww, type Dependencies } from "./dependencies.ts";
import { componentsOf, Edges, type Adjacency } from "./graph.ts";
import type { IsolationLevel } from "./models.ts";
import type { RealTime } from "./real-time.ts";
import { none } from "./transactions.ts";

const any = ww | wr | rw | relay;

/** Short cycles are tried first, so that long ones cannot use up the budget. */
const lengthLimits = [2, 3, 5, Infinity];
/** For each of these limits, a search may follow this many edges, and as many again as the graph has. */
const leastBudget = 500_000;

/** A search for paths that begin with an edge of `first`, continue with edges of `rest`, and close a cycle. */
interface Search {
  readonly wanted: CycleType;
  readonly edges: Edges;
  readonly first: number;
  readonly rest: number;
  /** Returns false if no path from `node` can close a cycle that began at `origin`. */
  readonly mayClose: (origin: number, node: number) => boolean;
  readonly closes: (origin: number, node: number) => boolean;
}

export type FoundCycles = ReadonlyMap<CycleType, readonly Step[]>;

/** Returns the shortest cycle that was found of each type that a level forbids. It is empty only if there is none. */
export const findCycles = (graph: Dependencies, time: RealTime, level: IsolationLevel): FoundCycles => {
  const cycles = new Cycles(graph);
  cycles.searchDependencies(level !== "snapshot-isolation");
  if (level === "strict-serializable") cycles.searchRealTime(time);
  return cycles.found;
};

class Cycles {
  readonly found = new Map<CycleType, readonly Step[]>();
  readonly #edges: Edges;
  readonly #transactions: number;

  constructor({ edges, history }: Dependencies) {
    this.#edges = edges;
    this.#transactions = history.count;
  }

  /** Looks for the cycles that snapshot isolation forbids and, with `writeSkew`, for all others. */
  searchDependencies(writeSkew: boolean): void {
    const cyclic = withinComponents(this.#edges);
    if (cyclic.count === 0) return;
    const split = splitAtSnapshots(cyclic, this.#transactions);
    const search = (wanted: CycleType, edges: Edges, first: number, rest: number): void => {
      const component = componentsOf(edges.adjacency("forward", first | rest));
      const mayClose = (origin: number, node: number): boolean => component[origin] === component[node];
      this.#search({ wanted, edges, first, rest, mayClose, closes: (origin, node) => origin === node });
    };
    search("G0", cyclic, ww, ww);
    search("G1c", cyclic, wr, ww | wr);
    search("G-single", split, rw, ww | wr | relay);
    search("G-nonadjacent", split, rw, any);
    if (writeSkew) search("G2-item", cyclic, rw, any);
  }

  /**
   * Looks for a path of dependencies to a transaction that finished before the first one began. One real-time edge
   * suffices, because of two such edges a → b and c → d, either a → d or c → b is one too, and gives a shorter cycle.
   */
  searchRealTime({ finished, rank, finishedBefore }: RealTime): void {
    const edges = this.#edges;
    const closes = (origin: number, node: number): boolean =>
      node < rank.length && rank[node]! < finishedBefore[origin]!;
    const search = (wanted: CycleType, first: number, rest: number): boolean => {
      const earliest = earliestReachable(edges, rest, finished);
      const mayClose = (origin: number, node: number): boolean =>
        node !== origin && earliest[node]! < finishedBefore[origin]!;
      return this.#search({ wanted, edges, first, rest, mayClose, closes });
    };
    if (!search("G2-item-realtime", ww | wr | rw, any)) return;
    search("G0-realtime", ww, ww);
    search("G1c-realtime", ww | wr, ww | wr);
    search("G-single-realtime", rw, ww | wr | relay);
  }

  /** Returns whether any edge could begin a cycle. */
  #search(search: Search): boolean {
    const { wanted, edges, first, mayClose } = search;
    const starts: number[] = [];
    for (let edge = 0; edge < edges.count; edge++)
      if (edges.flags[edge]! & first && mayClose(edges.from[edge]!, edges.to[edge]!)) starts.push(edge);
    if (starts.length === 0) return false;
    const paths = new Paths(search);
    let shortestLeft = 2;
    for (const limit of lengthLimits) {
      const budget = paths.work + leastBudget + edges.count;
      for (const start of starts) {
        const longest = Math.min(limit, (this.found.get(wanted)?.length ?? Infinity) - 1);
        if (longest < shortestLeft || paths.work > budget) break;
        // A real-time edge completes the path, and counts towards the length.
        const path = paths.shortest(start, wanted.endsWith("realtime") ? longest - 1 : longest);
        if (path === null) continue;
        const cycle = this.#stepsOf(edges, path);
        const type = typeOfCycle(cycle);
        if (cycle.length < (this.found.get(type)?.length ?? Infinity)) this.found.set(type, cycle);
      }
      shortestLeft = limit + 1;
    }
    return true;
  }

  #stepsOf({ from, to, flags, key }: Edges, path: readonly number[]): Step[] {
    const transactionOf = (node: number): number => (node < this.#edges.nodes ? node : node - this.#edges.nodes);
    let steps: (Step & { readonly flags: number })[] = [];
    for (const edge of path) {
      const own = flags[edge]!;
      const end = { to: transactionOf(to[edge]!), isInferred: (own & inferred) !== 0 };
      const type = own & ww ? "ww" : own & wr ? "wr" : "rw";
      if ((own & relay) === 0)
        steps.push({ from: transactionOf(from[edge]!), type, key: key[edge]!, flags: own, ...end });
      else if (transactionOf(from[edge]!) !== end.to) steps.push({ ...steps.pop()!, ...end });
    }
    const [origin, last] = [steps[0]!.from, steps.at(-1)!.to];
    if (origin !== last) steps.unshift({ from: last, to: origin, type: "rt", key: none, isInferred: false, flags: 0 });
    steps = firstLoopOf(steps);
    // G0 and G1c are graver than G-single, so they must not rest on the assumption that an update was atomic.
    const assumed = steps.some(({ type }) => type === "rw") ? -1 : steps.findIndex((step) => step.flags & alsoRw);
    return assumed < 0 ? steps : steps.with(assumed, { ...steps[assumed]!, type: "rw" });
  }
}

/** A path in a split graph may pass a transaction's commit and later its snapshot. The part between is a cycle too. */
const firstLoopOf = <S extends Step>(steps: S[]): S[] => {
  const left = new Map<number, number>();
  for (const [i, { from, to }] of steps.entries()) {
    left.set(from, i);
    if (left.has(to)) return steps.slice(left.get(to), i + 1);
  }
  return steps;
};

/** Returns the edges that lie on a cycle. */
const withinComponents = (edges: Edges): Edges => {
  const { from, to, flags, key } = edges;
  const component = componentsOf(edges.adjacency("forward"));
  const kept = new Edges(edges.nodes);
  for (let i = 0; i < edges.count; i++)
    if (component[from[i]!] === component[to[i]!]) kept.add(from[i]!, to[i]!, flags[i], key[i]);
  return kept;
};

/** Returns for each node the lowest index in `finished` that it reaches by edges of `mask`. */
const earliestReachable = (edges: Edges, mask: number, finished: readonly number[]): Int32Array => {
  const { first, neighbour } = edges.adjacency("backward", mask);
  const earliest = new Int32Array(edges.nodes).fill(finished.length);
  const pending: number[] = [];
  finished.forEach((transaction, rank) => {
    for (let node: number | undefined = transaction; node !== undefined; node = pending.pop()) {
      if (earliest[node]! <= rank) continue;
      earliest[node] = rank;
      for (let at = first[node]!; at < first[node + 1]!; at++) pending.push(neighbour[at]!);
    }
  });
  return earliest;
};

/** Breadth-first searches, in which a relay has no length. */
class Paths {
  /** The number of edges that have been followed. */
  work = 0;
  readonly #search: Search;
  readonly #adjacency: Adjacency;
  /** For each node, the last search that reached it, and the edge by which it did. */
  readonly #visit: Int32Array;
  readonly #arrival: Int32Array;
  #visits = 0;

  constructor(search: Search) {
    this.#search = search;
    this.#adjacency = search.edges.adjacency("forward", search.rest);
    this.#visit = new Int32Array(search.edges.nodes);
    this.#arrival = new Int32Array(search.edges.nodes);
  }

  /** Returns the edges of the shortest path that begins with `start`, closes, and has at most `limit` dependencies. */
  shortest(start: number, limit: number): number[] | null {
    const { edges, mayClose, closes } = this.#search;
    const { first, neighbour, edge: edgeAt } = this.#adjacency;
    const [origin, visit] = [edges.from[start]!, ++this.#visits];
    for (let level = [start], length = 1; level.length > 0; length++) {
      const next: number[] = [];
      for (const edge of level) {
        const node = edges.to[edge]!;
        if (this.#visit[node] === visit) continue;
        this.#visit[node] = visit;
        this.#arrival[node] = edge;
        if (closes(origin, node)) return this.#pathTo(edge, start);
        this.work += 1 + first[node + 1]! - first[node]!;
        for (let at = first[node]!; at < first[node + 1]!; at++) {
          if (!mayClose(origin, neighbour[at]!)) continue;
          if (edges.flags[edgeAt[at]!]! & relay) level.push(edgeAt[at]!);
          else if (length < limit) next.push(edgeAt[at]!);
        }
      }
      level = next;
    }
    return null;
  }

  #pathTo(last: number, start: number): number[] {
    const path = [last];
    while (path.at(-1) !== start) path.push(this.#arrival[this.#search.edges.from[path.at(-1)!]!]!);
    // Describing a path costs more than following it.
    this.work += 10 * path.length;
    return path.toReversed();
  }
}
