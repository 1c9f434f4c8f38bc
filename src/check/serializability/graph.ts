/** Directed graphs in flat arrays. Nothing here recurses, because a path may have millions of nodes. */

/** A growing list of edges. An edge has a set of flags and a key, whose meaning is up to the caller. */
export class Edges {
  nodes: number;
  count = 0;
  from: Int32Array = new Int32Array(16);
  to: Int32Array = new Int32Array(16);
  flags: Int32Array = new Int32Array(16);
  key: Int32Array = new Int32Array(16);

  constructor(nodes: number) {
    this.nodes = nodes;
  }

  add(from: number, to: number, flags = 1, key = 0): void {
    if (this.count === this.from.length) {
      for (const column of ["from", "to", "flags", "key"] as const) {
        const grown = new Int32Array(2 * this.count);
        grown.set(this[column]);
        this[column] = grown;
      }
    }
    this.from[this.count] = from;
    this.to[this.count] = to;
    this.flags[this.count] = flags;
    this.key[this.count++] = key;
  }

  copy(): Edges {
    const copy = new Edges(this.nodes);
    for (let i = 0; i < this.count; i++) copy.add(this.from[i]!, this.to[i]!, this.flags[i], this.key[i]);
    return copy;
  }

  /** Returns the edges that have a flag in `mask`, by their source or by their target. */
  adjacency(direction: "forward" | "backward", mask = -1): Adjacency {
    const [sources, targets] = direction === "forward" ? [this.from, this.to] : [this.to, this.from];
    const first = new Int32Array(this.nodes + 1);
    for (let i = 0; i < this.count; i++) if (this.flags[i]! & mask) first[sources[i]!]!++;
    for (let node = 0; node < this.nodes; node++) first[node + 1]! += first[node]!;
    const [neighbour, edge] = [new Int32Array(first[this.nodes]!), new Int32Array(first[this.nodes]!)];
    for (let i = this.count - 1; i >= 0; i--) {
      if ((this.flags[i]! & mask) === 0) continue;
      const at = --first[sources[i]!]!;
      neighbour[at] = targets[i]!;
      edge[at] = i;
    }
    return { first, neighbour, edge };
  }
}

/** The neighbours of node `n`, and the edges to them, are at `first[n]` … `first[n + 1] - 1`. */
export interface Adjacency {
  readonly first: Int32Array;
  readonly neighbour: Int32Array;
  readonly edge: Int32Array;
}

/** Numbers the strongly connected components (R. Tarjan, 1972), and returns the component of each node. */
export const componentsOf = ({ first, neighbour }: Adjacency): Int32Array => {
  const nodes = first.length - 1;
  const component = new Int32Array(nodes);
  const [index, low, cursor] = [new Int32Array(nodes), new Int32Array(nodes), first.slice()];
  const [path, open]: [number[], number[]] = [[], []];
  let visited = 0;
  const enter = (node: number): void => {
    index[node] = low[node] = ++visited;
    path.push(node);
    open.push(node);
  };
  for (let root = 0; root < nodes; root++) {
    if (index[root] === 0) enter(root);
    while (path.length > 0) {
      const node = path.at(-1)!;
      if (cursor[node]! < first[node + 1]!) {
        const next = neighbour[cursor[node]!++]!;
        if (index[next] === 0) enter(next);
        else if (component[next] === 0) low[node] = Math.min(low[node]!, index[next]!);
        continue;
      }
      path.pop();
      if (low[node] === index[node]) while (component[node] === 0) component[open.pop()!] = index[node]!;
      else low[path.at(-1)!] = Math.min(low[path.at(-1)!]!, low[node]!);
    }
  }
  return component;
};
