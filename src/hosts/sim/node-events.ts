/** The events of a simulated node. An event's kind has its type in the low bits, and its group above them. */
import type { GroupId } from "../../cluster/group/spec.ts";

/** The comments say what the event's numbers `a` and `b` are. A bare type is an event of the first group. */
export const nodeEvent = {
  /** The sender, and the session of its link. */
  frame: 0,
  request: 1,
  /** The timer, and the node's incarnation. */
  timer: 2,
  /** The operator's sequence number, and the members that it wants. */
  change: 3,
  /** The successor. */
  transfer: 4,
  snapshot: 5,
  /** With `gather`, the collected requests are taken in, and are proposed a moment later. */
  gathered: 6,
  proposed: 7,
  /** The payload is a function that gives the replica a message of a gateway. */
  gateway: 8,
  empty: 9,
  // The remaining events concern all replicas of the node.
  /** The node's incarnation. */
  synced: 10,
  /** The peer, and 1 if the link is up. */
  link: 11,
  started: 12,
  /** The payload is an input for the node's agent. */
  agent: 13,
  /** With `syncBlocks`, the next sync may begin once the node has taken this input. */
  maySync: 14,
} as const;

const typeBits = 4;

export const eventFor = (group: GroupId, type: number): number => (group << typeBits) | type;
export const typeOfEvent = (kind: number): number => kind & ((1 << typeBits) - 1);
export const groupOfEvent = (kind: number): GroupId => kind >> typeBits;
