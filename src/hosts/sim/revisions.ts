/**
 * Defines the behaviour of the simulator's earlier revisions. A saved fuzz case shows its failure only if everything
 * around the protocol acts as it did, so it is replayed under the revision that found it.
 *
 * To change when or where clients, operators or the engine send, add a field here, keep its old value in the existing
 * revisions, and append a revision. test/released/failures.test.ts fails after such a change without one.
 */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import type { LockRules } from "../../cluster/client/transactions/wait.ts";
import { nearestFirst, roundTrip, type Topology } from "../../cluster/network/topology.ts";

export interface Behaviour {
  /** Clients and operators notice a crash by their connection. Otherwise they wait for their timeout. */
  readonly noticesCrashes: boolean;
  /** Orders the replicas for quorums and for failover. */
  readonly nearestFirst: typeof nearestFirst;
  /** A workload's `competes` and `stickyClients` apply. */
  readonly competes: boolean;
  /** The traffic of clients has the jitter, delay and bandwidth of links, and their timeouts allow for its queues. */
  readonly shapesClients: boolean;
  /** Protocols get `Env.turn`. */
  readonly sharesTurns: boolean;
  /** Clients probe a replica that they have left. Otherwise they return after ten timeouts. */
  readonly probes: boolean;
  readonly lockRules: LockRules;
  /** `packetLoss` hits packets, which small messages share. Otherwise it hits each message once, whatever its size. */
  readonly losesPackets: boolean;
  /** Turns the time that a message takes in a network card into whole µs. Rounding up made even the fastest card add a delay. */
  readonly roundCardTime: (micros: number) => Micros;
  /** The clients' timeout follows their replies, and they go on with the replica that answers. Otherwise see former-retries.ts. */
  readonly adaptsTimeouts: boolean;
  /** Only a reply at its own site ends the time for which a slow reply lengthens the timeout. */
  readonly keepsSlowReplies: boolean;
}

const lowestAmongEquals = (topology: Topology, replicas: number, site: number): ReplicaId[] =>
  nearestFirst(topology, replicas, site).sort(
    (a, b) =>
      roundTrip(topology, site, a) - roundTrip(topology, site, b) || Number(b === site) - Number(a === site) || a - b,
  );

/** Revision 0 is that of version 0.3.0, and revision 1 that of 0.4.0. */
const revision0: Behaviour = {
  noticesCrashes: false,
  nearestFirst: lowestAmongEquals,
  competes: false,
  shapesClients: false,
  sharesTurns: false,
  probes: false,
  lockRules: { waitsInLine: false, allowsForRounds: false },
  losesPackets: false,
  roundCardTime: Math.ceil,
  adaptsTimeouts: false,
  keepsSlowReplies: true,
};
const revision1: Behaviour = { ...revision0, noticesCrashes: true, nearestFirst };
const revision2: Behaviour = { ...revision1, competes: true };
const revision3: Behaviour = { ...revision2, shapesClients: true, sharesTurns: true, probes: true };
const revision4: Behaviour = { ...revision3, lockRules: { waitsInLine: true, allowsForRounds: false } };
const revision5: Behaviour = { ...revision4, losesPackets: true };
const revision6: Behaviour = { ...revision5, lockRules: { waitsInLine: true, allowsForRounds: true } };
const revision7: Behaviour = { ...revision6, roundCardTime: Math.round };
const revision8: Behaviour = { ...revision7, adaptsTimeouts: true };
const revisions = [revision0, revision1, revision2, revision3, revision4, revision5, revision6, revision7, revision8];
revisions.push({ ...revision8, keepsSlowReplies: false });

export const latestRevision = revisions.length - 1;

export const behaviourOf = ({ revision = latestRevision }: { readonly revision?: number | undefined }): Behaviour =>
  revisions[revision]!;
