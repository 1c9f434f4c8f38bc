/** Tracks the peers' status messages, and which of this replica's messages can still be on their way to them. */
import type { Micros, ReplicaId } from "paxbench";
import type { MessageOf } from "./messages.ts";

export type Status = MessageOf<"status">;

interface Heard {
  readonly status: Status;
  readonly at: Micros;
  /** This says how far this replica had got when the status arrived. */
  readonly executed: number;
}

export class Statuses {
  /** This is the number of this replica's latest status. */
  round = 0;
  readonly latest = new Map<ReplicaId, Heard>();

  /**
   * Returns whether the peer has echoed a later status than that one. Links keep their order, so all that was sent in that round,
   * and every reply to it, has then arrived or is lost. Unlike a timeout, this holds however long the queues are.
   */
  isSettled(peer: ReplicaId, round: number): boolean {
    return (this.latest.get(peer)?.status.echo ?? 0) > round;
  }

  /** Returns the highest value that so many peers have reached, or 0. */
  reachedBy(peers: number, field: "executed" | "baseBytes"): number {
    return Array.from(this.latest.values(), ({ status }) => status[field]).sort((a, b) => b - a)[peers - 1] ?? 0;
  }
}
