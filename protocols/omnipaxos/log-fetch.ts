/** Fetches missing slots for a new leader, a lagging follower or a migration. A *donor* is a server that sends them. */
import {
  invariant,
  noBallot,
  SendWindow,
  byteSizeOf,
  type Ballot,
  type Command,
  type Env,
  type Micros,
  type ReplicaId,
} from "paxbench";
import type { Log } from "./log.ts";
import type { MessageOf, Output } from "./messages.ts";

/** Describes a donor's log: its accepted round, its length, its decided index and its first untrimmed slot. */
export type Offer = Pick<MessageOf<"promise">, "acceptedRound" | "length" | "decided" | "trimmed">;
export type Offers = ReadonlyMap<ReplicaId, Offer>;

/** This many parts may be in flight from one donor at first, and at most. */
const firstParts = 32;
const maxParts = 256;
/** The assumed size of a command until the first part has arrived. */
const initialCommandBytes = 300;

/** The slots from `from` up to but excluding `end`. */
interface Part {
  readonly from: number;
  readonly end: number;
  readonly donor: ReplicaId;
  readonly requestedAt: Micros;
  /** This is null until the part has arrived. */
  readonly commands: readonly Command[] | null;
}

interface Donor {
  readonly window: SendWindow;
  /** When the donor last sent something, or was asked while nothing was in flight. */
  heardAt: Micros;
}

/**
 * Fetches a long range of the log in parts, from several servers at once. Decided slots come from any server that has
 * decided them. Slots that are only accepted come from logs of the same round, which are prefixes of each other.
 * README.md says why that is safe.
 */
export class LogFetch {
  /** The preferred donor of a snapshot. If it is undefined or cannot help, the nearest donor is asked. */
  snapshotDonor: ReplicaId | undefined;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #partBytes: number;
  /** The round in which this server leads or follows. */
  #ballot: Ballot = noBallot;
  /** The acceptedRnd of the log that is being fetched. */
  #round: Ballot = noBallot;
  /** The parts are sorted by slot and do not overlap. */
  #parts: Part[] = [];
  readonly #donors = new Map<ReplicaId, Donor>();
  /** The estimated number of slots that fit into one part. */
  #slots: number;

  constructor(env: Env, effects: Output, log: Log, partBytes: number) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#partBytes = partBytes;
    this.#slots = Math.ceil(partBytes / initialCommandBytes);
  }

  /** Called when a round is promised. Parts that were requested in an earlier round will not arrive. */
  enter(ballot: Ballot): void {
    if (ballot !== this.#ballot) this.#parts = [];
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
    if (round !== this.#round) this.#parts = [];
    this.#round = round;
    this.#learn(Math.max(...Array.from(offers.values(), ({ decided }) => decided)));
    const { agreed } = this;
    this.#parts = joined(this.#parts.filter((part) => part.end > agreed));
    const [first] = this.#parts;
    // Decided slots or a snapshot may have moved `agreed` past `end`, and then no part is needed.
    const isFetched = agreed < end && first?.commands && first.from <= agreed && first.end >= end;
    if (agreed < end && !isFetched) {
      this.#ask(end, offers);
      return null;
    }
    this.#parts = [];
    return isFetched ? first.commands.slice(agreed - first.from, end - first.from) : [];
  }

  /** Decided slots are executed and journaled as they arrive, so they survive a change of role and a crash. */
  #learn(decided: number): void {
    const log = this.#log;
    if (log.acceptedRound === this.#round) log.executeUpTo(Math.min(decided, log.length));
    for (const { from, end, commands } of this.#parts) {
      if (end <= log.decided) continue; // A snapshot has overtaken this part, which may still be in flight.
      if (commands === null || from > log.decided || log.decided >= decided) return;
      log.learn(from, commands.slice(0, decided - from));
    }
  }

  #ask(end: number, offers: Offers): void {
    const { self, nearest } = this.#env;
    const { agreed } = this;
    const candidates = nearest.filter((donor) => donor !== self && this.#reach(offers.get(donor)) > agreed);
    // If all donors have trimmed the next slot, one of them must send a snapshot.
    if (
      candidates.every((donor) => offers.get(donor)!.trimmed > agreed) &&
      !this.#parts.some(({ from }) => from <= agreed)
    ) {
      const donor = candidates.find((each) => each === this.snapshotDonor) ?? candidates[0]!;
      this.#env.probe?.("snapshot requested");
      this.#send(donor, agreed, offers.get(donor)!.decided);
    }
    // The donors take turns, the nearest first, until their windows are full or all slots are requested.
    let asking = candidates;
    while (asking.length > 0) asking = asking.filter((donor) => this.#askOne(donor, offers.get(donor)!, end));
  }

  /** Returns the slot up to which a donor can help. */
  #reach(offer: Offer | undefined): number {
    if (offer === undefined) return 0;
    return offer.acceptedRound === this.#round ? offer.length : offer.decided;
  }

  /**
   * Requests the first slots that are missing and not in flight. Returns false if the donor has none, or its window is
   * full.
   */
  #askOne(donor: ReplicaId, offer: Offer, end: number): boolean {
    const window = this.#donors.get(donor)?.window;
    const room = window === undefined ? firstParts : Math.min(window.bytes / this.#partBytes, maxParts);
    if (this.#inFlight(donor).length >= room) return false;
    const limit = Math.min(end, this.#reach(offer));
    let from = Math.max(this.agreed, offer.trimmed);
    for (const part of this.#parts) {
      if (part.from > from) break;
      from = Math.max(from, part.end);
    }
    const next = this.#parts.find((part) => part.from > from)?.from ?? limit;
    const upTo = Math.min(limit, next, from + this.#slots);
    if (from >= upTo) return false;
    this.#send(donor, from, upTo);
    return true;
  }

  #inFlight(donor: ReplicaId): Part[] {
    return this.#parts.filter((part) => part.donor === donor && part.commands === null);
  }

  #send(donor: ReplicaId, from: number, end: number): void {
    const { now } = this.#env;
    const known = this.#donors.get(donor);
    if (known === undefined)
      this.#donors.set(donor, { window: new SendWindow(firstParts * this.#partBytes), heardAt: now });
    else if (this.#inFlight(donor).length === 0) known.heardAt = now;
    this.#parts.push({ from, end, donor, requestedAt: now, commands: null });
    this.#parts.sort((a, b) => a.from - b.from);
    this.#effects.send(donor, { type: "fetch", ballot: this.#ballot, from, end });
  }

  /** Late and duplicate parts are ignored, because they have been requested elsewhere or have already arrived. */
  onPart(donor: ReplicaId, { ballot, from, commands }: MessageOf<"part">): void {
    // A part that was requested in another round may hold slots that were accepted there and never chosen.
    if (ballot !== this.#ballot) return;
    const at = this.#parts.findIndex((part) => part.donor === donor && part.from === from && part.commands === null);
    if (at < 0) return;
    invariant(commands.length > 0, "a donor has the slots that it offered");
    const { requestedAt, end } = this.#parts[at]!;
    const taken = commands.slice(0, end - from);
    this.#parts[at] = { from, end: from + taken.length, donor, requestedAt, commands: taken };
    const bytes = taken.reduce((sum, command) => sum + byteSizeOf(command), 0);
    this.#slots = Math.max(1, Math.floor((this.#partBytes * taken.length) / bytes));
    const known = this.#donors.get(donor)!;
    // Later parts must not keep a donor from timing out when it will never send an earlier one.
    if (this.#inFlight(donor).every((part) => part.requestedAt >= requestedAt)) known.heardAt = this.#env.now;
    known.window.acknowledged(this.#env.now - requestedAt, this.#partBytes);
  }

  /** Called for each part of a donor's snapshot. `isComplete` is true for the last one. */
  onSnapshotPart(donor: ReplicaId, isComplete: boolean): void {
    const known = this.#donors.get(donor);
    if (known !== undefined) known.heardAt = this.#env.now;
    if (isComplete) this.dropDonor(donor);
  }

  /** Returns the donors that have open requests and have sent nothing for that time. */
  silent(time: Micros): ReplicaId[] {
    const { now } = this.#env;
    return [...this.#donors].flatMap(([donor, { heardAt }]) =>
      now - heardAt >= time && this.#inFlight(donor).length > 0 ? [donor] : [],
    );
  }

  /** Gives up the parts in flight, so that they are requested again if they are needed. */
  cancel(): void {
    this.#parts = [];
  }

  /** Gives up the parts in flight from this donor. */
  dropDonor(donor: ReplicaId): void {
    this.#donors.delete(donor);
    this.#parts = this.#parts.filter((part) => part.donor !== donor || part.commands !== null);
  }
}

/** Merges adjacent parts that have arrived. */
const joined = (parts: readonly Part[]): Part[] => {
  const all: Part[] = [];
  for (const part of parts) {
    const last = all.at(-1);
    if (last?.commands && part.commands && last.end === part.from)
      all[all.length - 1] = { ...last, end: part.end, commands: last.commands.concat(part.commands) };
    else all.push(part);
  }
  return all;
};
