/** The option `tellAll`: followers learn decisions from the acceptors' votes, without waiting for the leader. */
import { noBallot, noReplicas, withReplica, type Ballot, type ReplicaId, type ReplicaSet } from "paxbench";
import type { Log } from "./log.ts";

/** Votes are counted for at most this many slots. A replica that lags by more gets the decisions from the leader. */
const maxSlots = 65_536;

/** Counts the votes at a follower, when every acceptor sends its phase 2b message to every learner (§2.3). */
export class Tally {
  readonly #log: Log;
  /** Only votes of a single ballot choose a value, so only the highest ballot seen so far is counted. */
  #ballot = noBallot;
  readonly #votes = new Map<number, ReplicaSet>();
  /** `#votes` has no slot below this one. */
  #first = 0;

  constructor(log: Log) {
    this.#log = log;
  }

  count(from: ReplicaId, ballot: Ballot, slot: number): void {
    const { decided } = this.#log;
    if (ballot < this.#ballot || slot < decided || slot >= decided + maxSlots) return;
    if (ballot > this.#ballot) this.#votes.clear();
    this.#ballot = ballot;
    this.#votes.set(slot, withReplica(this.#votes.get(slot) ?? noReplicas, from));
  }

  /**
   * Executes the chosen slots, as far as this replica has accepted them too. Votes below the `promised` ballot do not
   * count: a later ballot may have decided a membership change in an earlier slot, which voids all proposals after it.
   */
  execute(promised: Ballot): void {
    if (this.#ballot !== promised) return;
    const log = this.#log;
    for (let slot = -1; slot < log.decided;) {
      slot = log.decided;
      if (log.configuration.isPhase2Quorum(this.#votes.get(slot) ?? noReplicas))
        log.executeAccepted(slot + 1, this.#ballot);
    }
    for (let slot = this.#first; slot < log.decided && this.#votes.size > 0; slot++) this.#votes.delete(slot);
    this.#first = log.decided;
  }
}
