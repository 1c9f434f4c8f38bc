/** Lets a replica that missed decisions fetch the chosen commands from another one (§2.3). */
import { byteSizeOf, LogTransfer, noBallot } from "paxbench";
import type { Ballot, Command, Env, Micros, ReplicaId } from "paxbench";
import type { Log } from "./log.ts";
import type { MessageOf, Output } from "./messages.ts";

/** Further gaps are merged into the last one, so that a lossy link does not cost a request for each lost accept. */
const maxGaps = 8;

export class CatchUp {
  readonly #effects: Output;
  readonly #log: Log;
  readonly #transfer: LogTransfer<Command>;
  readonly #promised: () => Ballot;
  #source: ReplicaId | null = null;
  /** The slots below `#upTo` are chosen. Those that were accepted here in `#ballot` have the chosen command. */
  #upTo = 0;
  #ballot: Ballot = noBallot;
  /** The other slots must be fetched. */
  #gaps: { readonly donor: ReplicaId; readonly from: number; end: number }[] = [];

  constructor(env: Env, effects: Output, log: Log, timeout: Micros, promised: () => Ballot) {
    this.#promised = promised;
    this.#effects = effects;
    this.#log = log;
    const request = (donor: ReplicaId, from: number, end: number): void =>
      effects.send(donor, { type: "learn", from, end });
    this.#transfer = new LogTransfer(env, { timeout, byteSizeOf, request });
  }

  /** Fetches the chosen slots below `upTo`. If the leader of `ballot` has announced them, its proposals are not fetched. */
  request(source: ReplicaId, upTo: number, ballot = noBallot): void {
    if (source !== this.#source || ballot !== this.#ballot) this.reset();
    this.#source = source;
    this.#ballot = ballot;
    for (let slot = Math.max(this.#upTo, this.#log.decided); slot < upTo; slot++) {
      if (this.#log.at(slot)?.ballot === ballot) continue;
      const from = slot;
      if (slot >= this.#log.length) slot = upTo - 1;
      const last = this.#gaps.at(-1);
      if (last?.end === from || this.#gaps.length === maxGaps) last!.end = slot + 1;
      else this.#gaps.push({ donor: source, from, end: slot + 1 });
    }
    this.#upTo = Math.max(this.#upTo, upTo);
    this.#resume();
  }

  /** Gives up the open requests. */
  reset(): void {
    this.#transfer.cancel();
    this.#upTo = 0;
    this.#gaps = [];
  }

  /** Repeats requests that have timed out, or calls `giveUp` instead. */
  tick(giveUp?: () => void): void {
    this.#transfer.tick(this.#log.decided, giveUp);
  }

  /** The link is up again, and has lost what was in flight. */
  onLinked(peer: ReplicaId): void {
    this.#transfer.drop(peer);
    this.#fetch();
  }

  /** Any replica may reply, not only the leader, because a chosen command never changes. */
  onLearn(from: ReplicaId, { from: fromSlot, end }: MessageOf<"learn">): void {
    if (fromSlot < this.#log.start) return this.#log.snapshots.offer(from);
    const commands = this.#log.executedBetween(fromSlot, end, this.#transfer.partBytes);
    this.#effects.send(from, { type: "learned", ballot: this.#promised(), from: fromSlot, commands });
  }

  onLearned(from: ReplicaId, { from: fromSlot, commands }: MessageOf<"learned">): void {
    this.#transfer.onPart(from, fromSlot, commands);
    // The commands are chosen, so they count even if their request was given up.
    this.#log.learn(fromSlot, commands, this.#promised());
    this.#resume();
  }

  onSnapshotPart(from: ReplicaId, isComplete: boolean): void {
    this.#transfer.onSnapshotPart(from, isComplete);
    if (isComplete) this.#resume();
  }

  /** Executes accepted and fetched slots up to the next gap, and requests more. */
  #resume(): void {
    for (;;) {
      this.#log.executeAccepted(this.#upTo, this.#ballot);
      const commands = this.#transfer.take(this.#log.decided);
      if (commands.length === 0) return this.#fetch();
      this.#log.learn(this.#log.decided, commands, this.#promised());
    }
  }

  #fetch(): void {
    const { decided } = this.#log;
    this.#gaps = this.#gaps.filter(({ end }) => end > decided);
    this.#transfer.fetch(decided, this.#gaps);
  }
}
