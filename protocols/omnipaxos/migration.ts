/** Log migration (§6), at the server that needs the log. The service layer owns it. */
import {
  hasReplica,
  invariant,
  membersOf,
  noReplicas,
  withReplica,
  type Env,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import { lowestBallotOf } from "./configuration.ts";
import { LogFetch, type Offer } from "./log-fetch.ts";
import type { Log } from "./log.ts";
import type { MessageOf, Options, Output } from "./messages.ts";

type Configured = MessageOf<"configured">;

/**
 * Fetches the log for a learner before its configuration starts, and for any server that lacks a part of it afterwards.
 * The decided slots come from all servers that offer them, different parts from each.
 */
export class Migration {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #fetch: LogFetch;
  /** The option `donors`. It is null if all servers may donate. */
  readonly #named: readonly ReplicaId[] | null;
  /** The last offer of each donor. The map is empty while this server lacks nothing. */
  readonly #donors = new Map<ReplicaId, Configured>();
  /** Once a learner has the slots below `decided`, it reports that to the servers in `by`. */
  #invited = { decided: 0, by: noReplicas };
  /** Whether anything has arrived since the last `tick`. */
  #hasProgress = false;

  constructor(env: Env, effects: Output, log: Log, options: Options) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#fetch = new LogFetch(env, effects, log, options);
    this.#named = donorsOf(options);
  }

  /** Returns whether a learner may ask this donor. Once all named donors have left, any member may donate. */
  #mayDonate(donor: ReplicaId, members: ReplicaSet): boolean {
    const named = this.#named;
    return named === null || named.includes(donor) || !named.some((each) => hasReplica(members, each));
  }

  /** Whether this server lacks slots that it has been offered. */
  get isOpen(): boolean {
    return this.#donors.size > 0;
  }

  /**
   * The sender is in a later configuration. It need not be a named donor, because a quorum may be waiting for this
   * server.
   */
  onConfigured(from: ReplicaId, message: Configured): void {
    this.#hasProgress = true;
    this.#donors.set(from, message);
    this.#resume();
  }

  /** This server is invited as a learner. It replies as long as it has either the log or a donor for it. */
  onOffer(from: ReplicaId, { members, decided, trimmed, followers }: MessageOf<"offer">): void {
    const { number } = this.#log.latest;
    if (this.#mayDonate(from, members)) {
      // The leader may have offered the log before any donor did, and must still hear the result.
      if (!this.isOpen) this.#invited.decided = decided;
      this.#hasProgress = true;
      this.#donors.set(from, { type: "configured", number, decided, trimmed, stopSign: null });
      // A follower sends the snapshot, to spare the leader, and each learner picks a different one.
      const candidates = membersOf(followers).filter((follower) => this.#mayDonate(follower, members));
      const chosen = (this.#fetch.snapshotDonor = candidates[this.#env.self % candidates.length]);
      if (chosen === undefined || this.#donors.has(chosen) || trimmed <= this.#log.decided) this.#resume();
    }
    this.#invited.by = withReplica(this.#invited.by, from);
    if (this.isOpen || this.#log.decided >= decided)
      this.#effects.send(from, { type: "learned", decided: this.#log.decided });
  }

  onPart(from: ReplicaId, message: MessageOf<"part">): void {
    this.#hasProgress = true;
    this.#log.decidesUpTo(message.decidedRound);
    this.#fetch.onPart(from, message);
    this.#resume();
  }

  /** Called for each part of a donor's snapshot. `isComplete` is true for the last one. */
  onSnapshotPart(from: ReplicaId, isComplete: boolean): void {
    this.#hasProgress = true;
    this.#fetch.transfer.onSnapshotPart(from, isComplete);
    if (isComplete) this.#resume();
  }

  /** Called once per heartbeat round. Other donors replace one that has fallen silent. */
  tick(): void {
    if (!this.#hasProgress) this.#close();
    this.#hasProgress = false;
    this.#fetch.tick((donor) => this.lost(donor));
  }

  lost(donor: ReplicaId): void {
    this.#fetch.transfer.drop(donor);
    if (this.#donors.delete(donor)) this.#resume();
  }

  /** Parts that arrive while no migration is open are dropped, so the next migration must not wait for them. */
  #close(): void {
    this.#donors.clear();
    this.#fetch.transfer.cancel();
  }

  #resume(): void {
    if (!this.isOpen) return;
    const log = this.#log;
    const last = [...this.#donors.values()].reduce((a, b) => (b.number > a.number ? b : a));
    const ballot = lowestBallotOf(last.number);
    const offers = new Map(
      [...this.#donors].map(([donor, { decided, trimmed }]) => [donor, offerOf(decided, trimmed)]),
    );
    this.#fetch.enter(ballot);
    const end = Math.max(...offers.values().map(({ decided }) => decided));
    this.#fetch.upTo(end, ballot, offers);
    // The next configuration starts here once all slots before the StopSign are executed, which gives it its slot.
    if (log.decided >= end && last.stopSign !== null && log.latest.number === last.number - 1) {
      invariant(log.decided === last.decided, "a StopSign has the same slot at all servers");
      log.stop(last.stopSign);
    }
    if (log.latest.number < last.number || log.decided < this.#invited.decided) return;
    this.#close();
    this.#effects.broadcast(this.#invited.by, { type: "learned", decided: log.decided });
    this.#invited = { decided: 0, by: noReplicas };
  }
}

/** Returns an offer of decided slots only, for which the round does not matter. */
const offerOf = (decided: number, trimmed: number): Offer => ({
  acceptedRound: lowestBallotOf(0),
  length: decided,
  decided,
  trimmed,
});

/** Parses the option `donors`. Returns null for "all". */
export const donorsOf = ({ donors }: Pick<Options, "donors">): readonly ReplicaId[] | null =>
  donors === "all" ? null : donors.split(",").map(Number);
