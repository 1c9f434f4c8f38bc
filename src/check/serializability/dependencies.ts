/** Builds Adya's graph of dependencies between transactions, as far as the reads reveal it. */
import { describeCycle } from "./describe.ts";
import { Edges } from "./graph.ts";
import type { Observations } from "./observations.ts";
import { none, type Transactions } from "./transactions.ts";

/** The flags of an edge. It has one of the first four. */
export const ww = 1;
export const wr = 2;
export const rw = 4;
/** The edge is no dependency by itself, but continues the one that led to its source. */
export const relay = 8;
/** The edge follows from an order of writes that the search has established. */
export const inferred = 16;
/** The source of this `ww` read the key before it wrote it, so there is also an `rw` that assumes less. */
export const alsoRw = 32;

/**
 * Versions of a key that directly follow each other, because a list shows that or because each writer read the version
 * before its own. The order of a key's chains is unknown, except that the one with the initial version is the first.
 */
export interface Chain {
  readonly key: number;
  /** The writers of the first and the last version. */
  readonly head: number;
  readonly tail: number;
  /**
   * A node to which all readers of the last version have an `rw`, or `none` if there are no readers. It takes one edge
   * from here to put all of them before another chain, which keeps the graph linear in the size of the history.
   */
  readonly readers: number;
  /** The flags of a `ww` from the tail. */
  readonly flags: number;
}

export type ChainOrder = readonly [before: Chain, after: Chain];

export class Dependencies {
  readonly history: Transactions;
  /** The nodes are the transactions, followed by the `readers` of chains. */
  readonly edges: Edges;
  /** The chains whose order is open, grouped by key. */
  readonly chains: Chain[] = [];
  /** The same for the keys on whose order no read depends. Only snapshot isolation constrains them. */
  readonly unreadChains: Chain[] = [];

  constructor(seen: Observations) {
    const { history, next, reads } = seen;
    const { writer } = history;
    this.history = history;
    const edges = (this.edges = new Edges(history.count));
    const hasPrevious = new Uint8Array(writer.length);
    for (const version of next) if (version !== none) hasPrevious[version] = 1;
    const isUpdate = linkUpdates(seen, hasPrevious);

    const isRead = new Uint8Array(writer.length);
    for (const version of reads.version) isRead[version] = 1;
    const readersOf = new Int32Array(writer.length).fill(none);
    const chainFrom = (key: number, first: number): Chain => {
      let last = first;
      while (next[last] !== none) last = next[last]!;
      if (isRead[last] === 1) readersOf[last] = edges.nodes++;
      const flags = isUpdate[last] === 1 ? ww | alsoRw : ww;
      return { key, head: writer[first]!, tail: writer[last]!, readers: readersOf[last]!, flags };
    };
    history.initial.forEach((initial, key) => {
      const chains: Chain[] = [];
      for (const version of history.versionsOf(key)) {
        const isInstalled = seen.ownFinal[version] === version && seen.isCommitted[writer[version]!] === 1;
        if (isInstalled && hasPrevious[version] === 0) chains.push(chainFrom(key, version));
        if (next[version] !== none) this.#add(writer[version]!, writer[next[version]!]!, ww, key);
      }
      if (chains.length === 0) return;
      const first = chainFrom(key, initial);
      for (const chain of chains) this.#order(first, chain, 0);
      if (chains.length === 1) return;
      const isAnyRead = chains.some(({ head, tail, readers }) => head !== tail || readers !== none);
      for (const chain of chains) (isAnyRead ? this.chains : this.unreadChains).push(chain);
    });

    reads.version.forEach((version, i) => {
      const [reader, key] = [reads.reader[i]!, reads.key[i]!];
      this.#add(writer[version]!, reader, wr, key);
      this.#add(reader, next[version] === none ? readersOf[version]! : writer[next[version]!]!, rw, key);
    });
  }

  /** Calls `use` while the graph has the edges of these orders. */
  assuming<T>(orders: Iterable<ChainOrder>, use: () => T): T {
    const { count } = this.edges;
    for (const [before, after] of orders) this.#order(before, after, inferred);
    const result = use();
    this.edges.count = count;
    return result;
  }

  /** Adds the edges that put one chain before another. */
  #order(before: Chain, after: Chain, flags: number): void {
    this.#add(before.tail, after.head, before.flags | flags, before.key);
    this.#add(before.readers, after.head, relay | flags, before.key);
  }

  #add(from: number, to: number, flags: number, key: number): void {
    if (from !== none && to !== none && from !== to) this.edges.add(from, to, flags, key);
  }
}

/**
 * Puts the write of a transaction directly after the version that it read, since every model here forbids a write in
 * between. Returns which versions were placed in this way.
 */
const linkUpdates = (seen: Observations, hasPrevious: Uint8Array): Uint8Array => {
  const { history, next, reads, anomalies } = seen;
  const isUpdate = new Uint8Array(next.length);
  const updater = new Int32Array(next.length).fill(none);
  reads.update.forEach((update, i) => {
    if (update === none) return;
    const [reader, key, version] = [reads.reader[i]!, reads.key[i]!, reads.version[i]!];
    if (next[version] === none && hasPrevious[update] === 0) {
      next[version] = update;
      hasPrevious[update] = isUpdate[update] = 1;
    }
    const other = updater[version]!;
    updater[version] = reader;
    if (other === none || anomalies.has("lost-update")) return;
    const [from, to] = history.writer[next[version]!] === reader ? [reader, other] : [other, reader];
    const isInferred = isUpdate[next[version]!] === 1 || history.writer[next[version]!] !== from;
    const cycle = [
      { from, to, type: "ww", key, isInferred },
      { from: to, to: from, type: "rw", key, isInferred: false },
    ] as const;
    anomalies.set("lost-update", describeCycle(history, "lost-update", cycle));
  });
  return isUpdate;
};

/**
 * Splits each transaction into its snapshot, which keeps its node, and its commit, which is `edges.nodes` higher. The
 * result has a cycle exactly if the graph has one without two adjacent `rw`, which is what snapshot isolation forbids
 * (A. Cerone and A. Gotsman, "Analysing Snapshot Isolation", 2016).
 */
export const splitAtSnapshots = (edges: Edges, transactions: number): Edges => {
  const { nodes, count, from, to, flags, key } = edges;
  const split = new Edges(nodes + transactions);
  for (let i = 0; i < count; i++) {
    if (flags[i]! & (ww | wr)) split.add(nodes + from[i]!, to[i]!, flags[i], key[i]);
    else split.add(from[i]!, to[i]! < transactions ? nodes + to[i]! : to[i]!, flags[i], key[i]);
  }
  for (let transaction = 0; transaction < transactions; transaction++)
    split.add(transaction, nodes + transaction, relay);
  return split;
};
