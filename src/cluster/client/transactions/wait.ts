/**
 * Decides how an attempt waits for its locks: when it prepares again, in which ranges, and whom it aborts. A range cannot tell
 * a waiter that its turn has come, so the waiter polls, and each poll is a command.
 */
import { millisecond, type Micros } from "../../../sdk/core/ids.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { isOlder, type Holder, type Ticket } from "../../../sdk/core/transaction-calls.ts";

export type Blocker = Holder & { readonly range: RangeId };

export interface WaitSettings {
  /** An attempt that has not renewed its ticket for this long is aborted whatever its age, because its client may be dead. */
  readonly timeout: Micros;
  /** A waiting attempt renews its ticket in all its ranges at this interval, which is at most a third of the timeout. */
  readonly renewal: Micros;
}

/** These are false only in the fuzz cases that earlier versions have saved. */
export interface LockRules {
  /** A waiting transaction renews its ticket, and polls by its place in line. Otherwise others abort it after their timeout. */
  readonly waitsInLine: boolean;
  /** A call that takes no place in line has the same `lockTimeout` as a transaction. Otherwise it has its timeout. */
  readonly allowsForRounds: boolean;
}

/** A client that is next in line sleeps for a quarter of the time that it has waited there, within these bounds. */
const [minBackoff, maxBackoff] = [100, 50 * millisecond];

export const backoffAfter = (waited: Micros): Micros => Math.min(Math.max(waited >> 2, minBackoff), maxBackoff);

/** A transaction takes this many commands in a row: prepare, decide and resolve. */
const roundsPerTurn = 3;

/**
 * Returns how long a ticket may go without renewal, if a command takes `round`. A timeout that is too short for two
 * transactions says nothing about the holder, and aborting each of its attempts would block the keys for ever.
 */
export const lockTimeout = (timeout: Micros, round: Micros): Micros => Math.max(timeout, 2 * roundsPerTurn * round);

/** A waiter that oversleeps holds up all behind it, so it sleeps for only this share of the time that it expects to wait. */
const sleptShare = 2 / 3;
/** Readers leave a line all at once, whatever its length. So a sleep is at most this many times as long as the wait before it. */
const maxGrowth = 4;

/** The blockers in one range, by attempt. `since` is when the blocker's latest renewal was first seen. */
type Sightings = ReadonlyMap<string, Blocker & { readonly since: Micros }>;

interface Line {
  readonly blockers: Sightings;
  /** The number of blockers that are older than the waiter, and alive. */
  readonly ahead: number;
  /** The number of blockers that have left, and when the last one was missed. */
  readonly left: number;
  readonly movedAt: Micros;
}

export class Wait {
  readonly #ticket: Ticket;
  readonly #ranges: readonly RangeId[];
  readonly #settings: WaitSettings;
  readonly #began: Micros;
  /** The ranges in which the attempt is not prepared. */
  readonly #lines = new Map<RangeId, Line>();
  #polled: readonly RangeId[];
  #polledAt: Micros;
  #renewedAt: Micros;
  /** The duration of the fastest poll. */
  #round: Micros = Infinity;

  /** The attempt has sent its first prepares to all `ranges` at `began`. */
  constructor(ticket: Ticket, ranges: readonly RangeId[], settings: WaitSettings, began: Micros) {
    this.#ticket = ticket;
    this.#ranges = this.#polled = ranges;
    this.#settings = settings;
    this.#began = this.#polledAt = this.#renewedAt = began;
  }

  /** Takes a range's reply to the latest poll. */
  record(range: RangeId, holders: readonly Holder[], now: Micros): void {
    this.#round = Math.min(this.#round, now - this.#polledAt);
    if (holders.length === 0) return void this.#lines.delete(range);
    const before = this.#lines.get(range);
    const blockers = new Map<string, Blocker & { readonly since: Micros }>();
    let [ahead, gone] = [0, before?.blockers.size ?? 0];
    for (const { ticket, keys } of holders) {
      const name = `${ticket.client}.${ticket.attempt}`;
      const seen = before?.blockers.get(name);
      const since = seen !== undefined && seen.ticket.renewals === ticket.renewals ? seen.since : now;
      blockers.set(name, { ticket, keys, range, since });
      if (seen !== undefined) gone--;
      if (isOlder(ticket, this.#ticket) && !this.#isDead(since)) ahead++;
    }
    const movedAt = before === undefined || gone > 0 ? this.#polledAt : before.movedAt;
    this.#lines.set(range, { blockers, ahead, left: (before?.left ?? 0) + gone, movedAt });
  }

  /** Returns the younger and the dead attempts to abort. Only the first in a line does that, or all in it would send the same calls. */
  victims(): Blocker[] {
    return this.#polled.flatMap((range) => {
      const line = this.#lines.get(range);
      return line?.ahead === 0 ? [...line.blockers.values()] : [];
    });
  }

  /** Returns the time until the next poll. Each sleep covers a share of the line, so the polls are logarithmic in its length. */
  sleep(now: Micros): Micros {
    const [range, { ahead, left, movedAt }] = this.#longest;
    if (!this.#polled.includes(range)) return minBackoff;
    const waited = now - this.#began;
    // A line that has stood still, as during an election, is not that slow afterwards.
    const turn = Math.min(waited / (left + 1), roundsPerTurn * this.#round);
    const share = Math.min(sleptShare * (ahead - 1) * turn, maxGrowth * waited);
    const wanted = Math.max(Math.floor(share), backoffAfter(now - movedAt));
    return Math.max(Math.min(wanted, this.#renewalDue - now), minBackoff);
  }

  /** Begins a poll, and returns the ranges in which to prepare again. Until its turn is near, a waiter follows only one line. */
  poll(now: Micros): readonly RangeId[] {
    const [longest, { ahead }] = this.#longest;
    if (now >= this.#renewalDue) this.#polled = this.#ranges;
    else this.#polled = ahead > 2 ? [longest] : [...this.#lines.keys()];
    if (this.#polled.length === this.#ranges.length) this.#renewedAt = now;
    this.#polledAt = now;
    return this.#polled;
  }

  #isDead(since: Micros): boolean {
    return this.#polledAt - since >= lockTimeout(this.#settings.timeout, this.#round);
  }

  get #renewalDue(): Micros {
    return this.#renewedAt + this.#settings.renewal;
  }

  /** Returns the longest line that the latest poll has seen, or any if it has seen none. */
  get #longest(): readonly [RangeId, Line] {
    const length = ([range, { ahead }]: readonly [RangeId, Line]): number =>
      this.#polled.includes(range) ? ahead : -1;
    return this.#lines.entries().reduce((a, b) => (length(b) > length(a) ? b : a));
  }
}
