/**
 * Checks failed conditions against real time. A mismatch is wrong if each version that it expected was certainly written
 * before its call, and cannot have been overwritten before its return. It does not say what it saw instead, so it adds
 * no edge to the graph, and each one is checked alone.
 */
import type { Dependencies } from "./dependencies.ts";
import { idOf, keyText, valueText } from "./describe.ts";
import type { Adjacency } from "./graph.ts";
import type { Observations } from "./observations.ts";
import { countBelow, instantsOf, type RealTime } from "./real-time.ts";
import { none } from "./transactions.ts";

/** Represents the instants between which each transaction took effect, if it did. */
interface Bounds {
  readonly earliest: Float64Array;
  readonly latest: Float64Array;
}

/** Reports the first wrong mismatch to `seen`. With `hasStaleReads`, a read-only transaction may precede its call. */
export const observeMismatches = (
  seen: Observations,
  graph: Dependencies,
  time: RealTime,
  hasStaleReads: boolean,
): void => {
  const { history } = seen;
  if (history.mismatches.length === 0 || history.order === null) return;
  const [calls, returns] = instantsOf(history);
  const lastCalledFirst = [...calls.keys()]
    .filter((transaction) => !(hasStaleReads && history.isReadOnly(transaction)))
    .sort((a, b) => calls[b]! - calls[a]!);
  const earliest = spread(graph.edges.adjacency("forward"), lastCalledFirst, calls, -Infinity);
  const latest = spread(graph.edges.adjacency("backward"), time.finished, returns, Infinity);
  const heldUntil = firstOverwrites(seen, { earliest, latest });
  const heldSince = (key: number, version: number): number => {
    if (version === history.initial[key]) return -Infinity;
    return seen.ownFinal[version] === version ? latest[history.writer[version]!]! : Infinity;
  };

  for (const mismatch of history.mismatches) {
    const conditions: { key: number; version: number; isOwn: boolean }[] = [];
    seen.forEachRead(mismatch, (_, key, version, written) =>
      conditions.push({ key, version, isOwn: written !== none }),
    );
    const isWrong = conditions.every(
      ({ key, version, isOwn }) =>
        !isOwn && heldSince(key, version) < calls[mismatch]! && returns[mismatch]! < heldUntil(key, version),
    );
    if (!isWrong) continue;
    const writers = conditions.map(({ version }) => history.writer[version]!).filter((writer) => writer !== none);
    const held = conditions.map(
      ({ key, version }) => `key ${keyText(history, key)} held ${valueText(history, version)}`,
    );
    const evidence = `${idOf(mismatch)} did not match, but ${held.join(" and ")} from its call to its return`;
    return seen.report("false-mismatch", [...writers, mismatch], () => evidence);
  }
};

/** Gives each node the instant of the first of `sources` that reaches it, or else `unbounded`. */
const spread = (
  { first, neighbour }: Adjacency,
  sources: readonly number[],
  instants: readonly number[],
  unbounded: number,
): Float64Array => {
  const bounds = new Float64Array(first.length - 1).fill(unbounded);
  for (const source of sources) {
    for (let todo = [source], node = todo.pop(); node !== undefined; node = todo.pop()) {
      if (bounds[node] !== unbounded) continue;
      bounds[node] = instants[source]!;
      for (let at = first[node]!; at < first[node + 1]!; at++) todo.push(neighbour[at]!);
    }
  }
  return bounds;
};

/**
 * Returns a function that gives the earliest instant at which a version can have been overwritten. Transactions with an
 * unknown outcome count even if no read saw them, because a mismatch may be their only trace.
 */
const firstOverwrites = (seen: Observations, bounds: Bounds): ((key: number, version: number) => number) => {
  const { history, next, ownFinal } = seen;
  const { writer, outcome } = history;
  const updatedAt = new Float64Array(writer.length).fill(Infinity);
  const isUpdate = new Uint8Array(writer.length);
  const visit = (reader: number, _key: number, version: number, written: number, update: number): void => {
    if (written !== none || update === none) return;
    isUpdate[update] = 1;
    updatedAt[version] = Math.min(updatedAt[version]!, bounds.earliest[reader]!);
  };
  for (let reader = 0; reader < history.count; reader++)
    if (outcome[reader] !== "fail") seen.forEachRead(reader, visit);

  const blindWritersOf = (key: number): number[] =>
    [...history.versionsOf(key)]
      .filter((version) => ownFinal[version] === version && isUpdate[version] === 0)
      .map((version) => writer[version]!);
  const blindWrites: ((after: number) => number)[] = [];
  return (key, version) => {
    if (next[version] !== none) return bounds.earliest[writer[next[version]!]!]!;
    const firstAfter = (blindWrites[key] ??= firstAmong(blindWritersOf(key), bounds));
    return Math.min(updatedAt[version]!, firstAfter(writer[version]!));
  };
};

/** Returns a function that gives the earliest instant of those `writers` that may follow a transaction, or of all for `none`. */
const firstAmong = (writers: number[], { earliest, latest }: Bounds): ((after: number) => number) => {
  writers.sort((a, b) => latest[a]! - latest[b]! || 0);
  const ends = Float64Array.from(writers, (writer) => latest[writer]!);
  // Each suffix keeps its two earliest writers, because one of them may be the transaction itself.
  const firstTwo = writers.map((writer) => [writer]);
  for (let i = writers.length - 2; i >= 0; i--)
    firstTwo[i] = [writers[i]!, ...firstTwo[i + 1]!].sort((a, b) => earliest[a]! - earliest[b]!).slice(0, 2);
  return (after) => {
    const first = firstTwo[after === none ? 0 : countBelow(ends, earliest[after]!)]?.find((writer) => writer !== after);
    return first === undefined ? Infinity : earliest[first]!;
  };
};
