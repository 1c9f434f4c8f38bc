/**
 * Divides a trace among clients. Processes are assigned round-robin in the order of their first appearance. Operations
 * without a process are assigned round-robin themselves, and so are all if there are fewer processes than clients.
 *
 * Each client finds its own operations through the index, so a slow client makes no other wait or buffer.
 */
import { none, type Recording } from "./recording.ts";

/** Yields the numbers of a client's operations in the order of the file, and starts over at the end. */
export function* shareOf(recording: Recording, client: number, clients: number): Generator<number, never> {
  const { length, firsts } = recording;
  for (;;) {
    if (firsts.length >= clients) yield* byProcess(recording, client, clients);
    else if (client >= length) yield client % length;
    else for (let index = client; index < length; index += clients) yield index;
  }
}

/** Merges the lists of the client's processes with its share of the operations that have no process. */
function* byProcess(recording: Recording, client: number, clients: number): Generator<number, void> {
  const { firsts, unowned } = recording;
  /** The next operation of each process that has begun and not ended, and of the next process to begin. */
  const heads = [firsts[client]!];
  let newest = client;
  let turn = client + clients * Math.ceil((unowned.start - client) / clients);
  for (;;) {
    const index = heads[0] ?? none;
    for (; turn < Math.min(index, unowned.end); turn += clients) if (!recording.hasProcess(turn)) yield turn;
    if (index === none) return;
    yield index;
    removeLeast(heads);
    const following = recording.following(index);
    if (following !== none) insert(heads, following);
    if (index === firsts[newest] && newest + clients < firsts.length) insert(heads, firsts[(newest += clients)]!);
  }
}

// `heap` is a binary heap with its least element first.

const insert = (heap: number[], value: number): void => {
  let at = heap.length;
  for (; at > 0 && heap[(at - 1) >> 1]! > value; at = (at - 1) >> 1) heap[at] = heap[(at - 1) >> 1]!;
  heap[at] = value;
};

const removeLeast = (heap: number[]): void => {
  const last = heap.pop()!;
  if (heap.length === 0) return;
  let at = 0;
  for (let child = 1; child < heap.length; at = child, child = 2 * at + 1) {
    if (child + 1 < heap.length && heap[child + 1]! < heap[child]!) child++;
    if (heap[child]! >= last) break;
    heap[at] = heap[child]!;
  }
  heap[at] = last;
};
