/** Tells the fuzzer how many replicas it may take away for good. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";

/** Returns how many of these members must be up and linked for the protocol to go on. */
export const quorumOf = (protocol: Protocol, options: object, members: number): number => {
  const capabilities = capabilitiesOf(protocol);
  return capabilities.needsAll(members, options) ? members : capabilities.quorumSize(members, options);
};

/**
 * Returns whether a replica may stay down for good under these drawn options. A protocol without snapshots has to keep
 * all that the replica misses, and a drawn option may leave it no room for that.
 */
export const outlastsLoss = (protocol: Protocol, drawn: object): boolean =>
  capabilitiesOf(protocol).snapshots || Object.keys(drawn).length === 0;
