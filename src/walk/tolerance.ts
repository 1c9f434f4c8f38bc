import { majorityOf } from "../core/ids.ts";
import type { Protocol } from "../core/protocol.ts";

/** Returns how many of so many members must be up and linked for the protocol to go on. */
export const quorumOf = (protocol: Protocol, options: object, members: number): number =>
  protocol.needsAll?.(options, members) === true
    ? members
    : (protocol.quorumSize?.(members, options) ?? majorityOf(members));

/**
 * Returns whether a replica may stay down for good under these drawn options. A protocol without snapshots has to keep
 * all that the replica misses, and a drawn option may leave it no room for that.
 */
export const outlastsLoss = ({ snapshots }: Protocol, drawn: object): boolean =>
  snapshots === true || Object.keys(drawn).length === 0;
