/**
 * Keeps the nodes of a graph in topological order while edges are added and removed (D. Pearce and P. Kelly, "A Dynamic
 * Topological Sort Algorithm for Directed Acyclic Graphs", 2006). An edge costs only the nodes between its ends.
 */
import type { Adjacency, Edges } from "./graph.ts";

/** The reason for an added edge. Cycles are explained by the reasons that are not proved. */
export interface Reason {
  readonly isProved: boolean;
}

export interface AddedEdge<R> {
  readonly from: number;
  readonly to: number;
  readonly reason: R;
}

export class TopologicalOrder<R extends Reason> {
  readonly position: Int32Array;
  /** The number of nodes that searches have visited. */
  work = 0;
  readonly #forward: Adjacency;
  readonly #backward: Adjacency;
  readonly #addedFrom: (AddedEdge<R>[] | undefined)[];
  readonly #addedTo: (AddedEdge<R>[] | undefined)[];
  readonly #onMove: (node: number) => void;
  readonly #visit: Int32Array;
  #visits = 0;

  constructor(edges: Edges, onMove: (node: number) => void) {
    this.position = new Int32Array(edges.nodes);
    this.#forward = edges.adjacency("forward");
    this.#backward = edges.adjacency("backward");
    this.#addedFrom = Array.from({ length: edges.nodes });
    this.#addedTo = Array.from({ length: edges.nodes });
    this.#onMove = onMove;
    this.#visit = new Int32Array(edges.nodes);
  }

  /**
   * Sets the first order, and returns false if there is a cycle. It follows `preferred` as far as the edges allow, and
   * places a node that `isEager` as soon as its predecessors are placed.
   */
  sort(preferred: Iterable<number>, isEager: (node: number) => boolean): boolean {
    const [{ position }, forward, { first, neighbour }] = [this, this.#forward, this.#backward];
    const cursor = first.slice();
    const missing = position.map((_, node) => first[node + 1]! - first[node]!);
    const isEntered = new Uint8Array(position.length);
    const path: number[] = [];
    let placed = 0;
    for (const root of [preferred, position.keys()].values().flatMap((nodes) => nodes)) {
      for (path.push(root); path.length > 0;) {
        const node = path.at(-1)!;
        isEntered[node] = 1;
        if (position[node] !== 0) path.pop();
        else if (missing[node]! > 0) {
          const before = neighbour[cursor[node]!++]!;
          if (position[before] === 0 && isEntered[before] === 1) return false;
          path.push(before);
        } else {
          position[node] = ++placed;
          for (let at = forward.first[node]!; at < forward.first[node + 1]!; at++) {
            const after = forward.neighbour[at]!;
            if (--missing[after]! === 0 && isEager(after)) path.push(after);
          }
        }
      }
    }
    return true;
  }

  /** Adds an edge and returns null, unless it would close a cycle. Then it returns the unproved reasons on that cycle. */
  add(edge: AddedEdge<R>): R[] | null {
    const { position } = this;
    const { from, to } = edge;
    if (position[from]! > position[to]!) {
      const later: number[] = [];
      const cycle = this.#descend(to, from, later);
      if (cycle !== null) return cycle;
      const byPosition = (a: number, b: number): number => position[a]! - position[b]!;
      const moved = this.#ancestors(from, position[to]!).sort(byPosition).concat(later.sort(byPosition));
      const places = Int32Array.from(moved, (node) => position[node]!).sort();
      moved.forEach((node, i) => {
        position[node] = places[i]!;
        this.#onMove(node);
      });
    }
    (this.#addedFrom[from] ??= []).push(edge);
    (this.#addedTo[to] ??= []).push(edge);
    return null;
  }

  /** Returns whether an edge would close a cycle that has only proved reasons. */
  isImpossible({ from, to }: AddedEdge<R>): boolean {
    return this.#descend(to, from, [])?.length === 0;
  }

  remove(edge: AddedEdge<R>): void {
    for (const edges of [this.#addedFrom[edge.from]!, this.#addedTo[edge.to]!]) edges.splice(edges.indexOf(edge), 1);
  }

  /**
   * Collects the descendants of `start` that lie before `goal`. If `goal` is a descendant, it returns the reasons on the
   * path to it that has the fewest.
   */
  #descend(start: number, goal: number, found: number[]): R[] | null {
    const [{ position }, { first, neighbour }, visit] = [this, this.#forward, ++this.#visits];
    const entries = [{ entry: start, reasons: [] as R[] }];
    for (const { entry, reasons } of entries) {
      const pending = [entry];
      for (const node of pending) {
        if (node === goal) return reasons;
        if (this.#visit[node] === visit || position[node]! > position[goal]!) continue;
        this.#visit[node] = visit;
        this.work++;
        found.push(node);
        for (let at = first[node]!; at < first[node + 1]!; at++) pending.push(neighbour[at]!);
        for (const { to, reason } of this.#addedFrom[node] ?? []) {
          if (reason.isProved) pending.push(to);
          else if (position[to]! <= position[goal]!) entries.push({ entry: to, reasons: [...reasons, reason] });
        }
      }
    }
    return null;
  }

  #ancestors(start: number, after: number): number[] {
    const [{ position }, { first, neighbour }, visit] = [this, this.#backward, ++this.#visits];
    const found: number[] = [];
    const reach = (node: number): void => {
      if (this.#visit[node] === visit || position[node]! < after) return;
      this.#visit[node] = visit;
      found.push(node);
    };
    reach(start);
    for (const node of found) {
      for (let at = first[node]!; at < first[node + 1]!; at++) reach(neighbour[at]!);
      for (const { from } of this.#addedTo[node] ?? []) reach(from);
    }
    this.work += found.length;
    return found;
  }
}
