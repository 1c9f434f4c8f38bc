/** Fetches missing slots for a new leader, a lagging follower or a migration. A *donor* is a server that sends them. */
import { byteSizeOf, LogTransfer, millisecond, noBallot } from "paxbench";
import type { Ballot, Command, Env, ReplicaId } from "paxbench";
import type { Log } from "./log.ts";
import type { MessageOf, Options, Output } from "./messages.ts";

/** Describes a donor's log: its accepted round, its length, its decided index and its first untrimmed slot. */
export type Offer = Pick<MessageOf<"promise">, "acceptedRound" | "length" | "decided" | "trimmed">;
export type Offers = ReadonlyMap<ReplicaId, Offer>;

/**
 * Fetches a long range of the log in parts, from several servers at once. Decided slots come from any server that has
 * decided them. Slots that are only accepted come from logs of the same round, which are prefixes of each other.
 * README.md says why that is safe.
 */
export class LogFetch {
  /** The preferred donor of a snapshot. If it is undefined or cannot help, the nearest donor is asked. */
  snapshotDonor: ReplicaId | undefined;
  readonly transfer: LogTransfer<Command>;
  readonly #env: Env;
  readonly #log: Log;
  /** The round in which this server leads or follows. */
  #ballot: Ballot = noBallot;
  /** The acceptedRnd of the log that is being fetched. */
  #round: Ballot = noBallot;

  constructor(env: Env, effects: Output, log: Log, options: Options) {
    this.#env = env;
    this.#log = log;
    this.transfer = new LogTransfer(env, {
      timeout: options.electionTimeout * millisecond,
      partBytes: options.promise * 1024,
      byteSizeOf,
      request: (donor, from, end) => effects.send(donor, { type: "fetch", ballot: this.#ballot, from, end }),
    });
  }

  /** Called when a round is promised. Parts that were requested in an earlier round will not arrive. */
  enter(ballot: Ballot): void {
    if (ballot !== this.#ballot) this.transfer.cancel();
    this.#ballot = ballot;
  }

  /** Up to this slot the local log equals the one that is being fetched. */
  get agreed(): number {
    return this.#log.acceptedRound === this.#round ? this.#log.length : this.#log.decided;
  }

  /**
   * Returns the slots from `agreed` up to but excluding `end` of the log that was accepted in `round`, the highest
   * round of a quorum. If some are missing, it requests them and returns null.
   */
  upTo(end: number, round: Ballot, offers: Offers): readonly Command[] | null {
    if (round !== this.#round) this.transfer.cancel();
    this.#round = round;
    this.#learn(Math.max(...Array.from(offers.values(), ({ decided }) => decided)));
    const { agreed } = this;
    if (this.transfer.arrivedUpTo(agreed) < end) {
      this.#ask(end, offers);
      return null;
    }
    // Decided slots or a snapshot may have moved `agreed` past `end`, and then no part is needed.
    const fetched = this.transfer.take(agreed, end);
    this.transfer.cancel();
    return fetched;
  }

  /** Decided slots are executed and journaled as they arrive, so they survive a change of role and a crash. */
  #learn(decided: number): void {
    const log = this.#log;
    if (log.acceptedRound === this.#round) log.executeUpTo(Math.min(decided, log.length));
    const commands = this.transfer.take(log.decided, decided);
    if (commands.length > 0) log.learn(log.decided, commands);
  }

  #ask(end: number, offers: Offers): void {
    const { self, nearest } = this.#env;
    const { agreed } = this;
    const candidates = nearest.filter((donor) => donor !== self && this.#reach(offers.get(donor)) > agreed);
    const ranges = candidates.map((donor) => {
      const offer = offers.get(donor)!;
      return { donor, from: offer.trimmed, end: Math.min(end, this.#reach(offer)) };
    });
    if (ranges.some(({ from }) => from <= agreed)) return this.transfer.fetch(agreed, ranges);
    // All donors have trimmed the next slot, so one of them must send a snapshot, which covers all that it has decided.
    const donor = candidates.find((each) => each === this.snapshotDonor) ?? candidates[0]!;
    const { decided } = offers.get(donor)!;
    const later = ranges.map((range) => ({ ...range, from: Math.max(range.from, decided) }));
    this.#env.probe?.("snapshot requested");
    this.transfer.fetch(agreed, [{ donor, from: agreed, end: agreed + 1 }, ...later]);
  }

  /** Returns the slot up to which a donor can help. */
  #reach(offer: Offer | undefined): number {
    if (offer === undefined) return 0;
    return offer.acceptedRound === this.#round ? offer.length : offer.decided;
  }

  onPart(donor: ReplicaId, { ballot, from, commands }: MessageOf<"part">): void {
    // A part that was requested in another round may hold slots that were accepted there and never chosen.
    if (ballot !== this.#ballot) return;
    this.transfer.onPart(donor, from, commands);
  }

  /** Called once per heartbeat round. `giveUp` gets each donor that has timed out. */
  tick(giveUp: (donor: ReplicaId) => void): void {
    this.transfer.tick(this.agreed, giveUp);
  }
}
