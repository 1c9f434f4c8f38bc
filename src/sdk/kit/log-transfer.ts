/** Fetches missing log entries in paced parts. The protocol owns the messages, and decides whose entries it may trust. */
import type { Micros, ReplicaId } from "../core/ids.ts";
import { mebibyte } from "../core/option.ts";
import type { Env } from "../core/protocol.ts";
import { SendWindow } from "./send-window.ts";

/** Represents the positions from `from` up to but excluding `end`, and a replica that has them. */
interface Range {
  readonly donor: ReplicaId;
  readonly from: number;
  readonly end: number;
}

interface Settings<Entry> {
  /** This is the first timeout of a request. Parts delay other messages on their link by about a quarter of it. */
  readonly timeout: Micros;
  readonly partBytes?: number;
  readonly byteSizeOf: (entry: Entry) => number;
  /** Sends a request. The donor replies with as many entries as fit into `partBytes`, but at least one, or with a snapshot. */
  readonly request: (donor: ReplicaId, from: number, end: number) => void;
}

interface Part<Entry> {
  from: number;
  end: number;
  /** This is null until the part has arrived. */
  entries: readonly Entry[] | null;
}

interface Request<Entry> {
  readonly part: Part<Entry>;
  readonly sentAt: Micros;
  readonly isRepeat: boolean;
  /** This says when the request counts as lost, because a later one was answered. */
  lostAt: Micros;
}

interface Donor<Entry> {
  readonly window: SendWindow;
  /** The open requests, oldest first. */
  requests: Request<Entry>[];
  /** The timeout runs from the last progress, because the parts of a window queue behind each other. */
  waitsSince: Micros;
  timeout: Micros;
  sendsSnapshot: boolean;
  /** For the latest requests that left together, this holds when the first reply arrived, and the bytes that have followed it. */
  burst: { readonly sentAt: Micros; readonly firstAt: Micros; bytes: number } | null;
}

/** This many parts may be in flight from one donor at first, and at most. */
const firstParts = 4;
const maxParts = 256;
/** One measurement of the bandwidth opens the window at most this far, because jitter may have distorted it. */
const maxMeasuredBytes = 8 * mebibyte;
const maxBackoff = 8;

/**
 * Implements the receiver's side of catching up. It requests each position once, from one donor or from several, and
 * keeps as many parts in flight as each link carries without a long queue. Donors keep no state.
 */
export class LogTransfer<Entry> {
  /** This limits the size of a reply. */
  readonly partBytes: number;
  readonly #env: Env;
  readonly #settings: Settings<Entry>;
  readonly #maxDelay: Micros;
  readonly #donors = new Map<ReplicaId, Donor<Entry>>();
  /** The parts are sorted by position and do not overlap. */
  #parts: Part<Entry>[] = [];
  /** This is the mean size of the entries in the last part. Until one has arrived, entries are assumed to be small. */
  #entryBytes: number | null = null;

  constructor(env: Env, settings: Settings<Entry>) {
    this.#env = env;
    this.#settings = settings;
    this.#maxDelay = settings.timeout / 4;
    this.partBytes = settings.partBytes ?? mebibyte / 16;
  }

  /**
   * Requests the positions of `ranges` that are neither here nor in flight, as far as the windows allow. The ranges take
   * turns. `next` is the first position that the log lacks. Call it again after each part and each complete snapshot.
   */
  fetch(next: number, ranges: readonly Range[]): void {
    this.#forgetBelow(next);
    let open = ranges;
    while (open.length > 0) open = open.filter((range) => this.#requestPart(next, range));
  }

  /** Returns whether further requests to this donor must wait for its replies. */
  isBusy(donor: ReplicaId): boolean {
    return !this.#hasRoom(this.#donor(donor));
  }

  /** Stores a reply. One that is empty, a duplicate, or no longer awaited is ignored. */
  onPart(sender: ReplicaId, from: number, entries: readonly Entry[]): void {
    const donor = this.#donor(sender);
    const at = donor.requests.findIndex(({ part }) => part.from === from);
    if (at < 0 || entries.length === 0) return;
    const { now } = this.#env;
    const { part, sentAt, isRepeat } = donor.requests.splice(at, 1)[0]!;
    part.entries = entries.slice(0, part.end - from);
    part.end = from + part.entries.length;
    const bytes = part.entries.reduce((sum, entry) => sum + this.#settings.byteSizeOf(entry), 0);
    this.#entryBytes = Math.max(1, bytes / part.entries.length);
    // Later parts must not keep a donor from timing out when it will never send an earlier one.
    if (donor.requests.every((other) => other.part.from > from) || (at === 0 && isRepeat)) donor.waitsSince = now;
    // The reply to a repeated request may belong to either copy, so it gives no round trip (Karn's algorithm).
    const lostAt = now + (isRepeat ? donor.timeout : now - sentAt);
    for (const earlier of donor.requests.slice(0, at)) earlier.lostAt = Math.min(earlier.lostAt, lostAt);
    if (!isRepeat) this.#measure(donor, sentAt, bytes);
  }

  /** Returns the position up to which all entries from `next` on have arrived. */
  arrivedUpTo(next: number): number {
    let upTo = next;
    for (const { from, end, entries } of this.#parts) {
      if (end <= upTo) continue;
      if (from > upTo || entries === null) break;
      upTo = end;
    }
    return upTo;
  }

  /** Removes and returns the entries that have arrived without a gap from `next` on, and are below `limit`. */
  take(next: number, limit = Infinity): Entry[] {
    const upTo = Math.min(limit, this.arrivedUpTo(next));
    if (upTo <= next) return [];
    const taken = this.#parts
      .filter(({ from, end }) => end > next && from < upTo)
      .flatMap(({ from, entries }) => entries!.slice(Math.max(0, next - from), upTo - from));
    this.#forgetBelow(upTo);
    return taken;
  }

  /** Call it for each part of a snapshot. The snapshot answers all requests to its sender, so none follow meanwhile. */
  onSnapshotPart(sender: ReplicaId, isComplete: boolean): void {
    if (isComplete) return this.drop(sender);
    const donor = this.#donor(sender);
    donor.waitsSince = this.#env.now;
    donor.sendsSnapshot = donor.requests.length > 0;
  }

  /**
   * Repeats lost requests. Call it regularly. A donor that times out gets twice the time, and only one request again,
   * because its replies may just be late. With `giveUp`, it is dropped and reported instead.
   */
  tick(next: number, giveUp?: (donor: ReplicaId) => void): void {
    const { now } = this.#env;
    this.#forgetBelow(next);
    for (const [id, donor] of this.#donors) {
      if (donor.requests.length === 0) continue;
      const lost = donor.sendsSnapshot ? [] : donor.requests.filter(({ lostAt }) => lostAt <= now);
      if (now - donor.waitsSince >= donor.timeout) {
        donor.waitsSince = now;
        donor.sendsSnapshot = false;
        this.#adjustTimeout(donor, 2 * donor.timeout);
        if (giveUp !== undefined) {
          this.drop(id);
          giveUp(id);
          continue;
        }
        if (lost.length === 0) lost.push(donor.requests.reduce((a, b) => (b.part.from < a.part.from ? b : a)));
      }
      donor.requests = donor.requests.filter((request) => !lost.includes(request));
      for (const { part } of lost) {
        // The donor may have trimmed what the log has gained meanwhile, and would offer a snapshot that adds nothing.
        part.from = Math.max(part.from, next);
        this.#send(id, part, true);
      }
    }
  }

  /** Gives up the requests to a donor, for example when its link breaks. The parts that have arrived stay. */
  drop(id: ReplicaId): void {
    const donor = this.#donor(id);
    const open = new Set(donor.requests.map(({ part }) => part));
    this.#parts = this.#parts.filter((part) => !open.has(part));
    donor.requests = [];
  }

  /** Gives up all requests, and all parts that were not taken. */
  cancel(): void {
    this.#parts = [];
    for (const donor of this.#donors.values()) donor.requests = [];
  }

  #forgetBelow(next: number): void {
    if (this.#parts.length === 0 || this.#parts[0]!.end > next) return;
    this.#parts = this.#parts.filter(({ end }) => end > next);
    for (const donor of this.#donors.values()) donor.requests = donor.requests.filter(({ part }) => part.end > next);
  }

  /** Returns false if all of the range is requested, or the donor's window is full. */
  #requestPart(next: number, range: Range): boolean {
    const donor = this.#donor(range.donor);
    if (!this.#hasRoom(donor)) return false;
    const parts = this.#parts;
    let from = Math.max(next, range.from);
    let at = 0;
    for (; at < parts.length && parts[at]!.from <= from; at++) from = Math.max(from, parts[at]!.end);
    const end = Math.min(range.end, parts[at]?.from ?? Infinity, from + this.#entriesPerPart(range.end - next));
    if (from >= end) return false;
    if (donor.requests.length === 0) {
      donor.waitsSince = this.#env.now;
      donor.sendsSnapshot = false;
    }
    const part = { from, end, entries: null };
    parts.splice(at, 0, part);
    this.#send(range.donor, part, false);
    return true;
  }

  #entriesPerPart(missing: number): number {
    // The size is only an estimate. The margin keeps most parts from being split, which costs a round trip.
    const count = Math.max(1, Math.floor(this.partBytes / (1.25 * (this.#entryBytes ?? 200))));
    // A hundred entries of unknown size may fill the first window, so they are spread over all its parts.
    return this.#entryBytes === null ? Math.min(count, Math.max(16, Math.ceil(missing / firstParts))) : count;
  }

  #hasRoom({ requests, window, sendsSnapshot }: Donor<Entry>): boolean {
    if (requests.length === 0) return true;
    if (sendsSnapshot || requests.length >= maxParts) return false;
    const entryBytes = this.#entryBytes ?? this.partBytes;
    const largest = Math.max(this.partBytes, entryBytes);
    let bytes = 0;
    for (const { part } of requests) bytes += Math.min((part.end - part.from) * entryBytes, largest);
    return bytes < window.bytes;
  }

  #send(id: ReplicaId, part: Part<Entry>, isRepeat: boolean): void {
    this.#donor(id).requests.push({ part, sentAt: this.#env.now, isRepeat, lostAt: Infinity });
    this.#settings.request(id, part.from, part.end);
  }

  /**
   * Replies to requests that left together arrive as fast as the link carries them. That shows its bandwidth after one
   * round trip, where doubling the window would take five.
   */
  #measure(donor: Donor<Entry>, sentAt: Micros, bytes: number): void {
    const { now } = this.#env;
    const { window, burst } = donor;
    this.#adjustTimeout(donor, 2 * (now - sentAt));
    window.acknowledged(now - sentAt, bytes);
    if (burst?.sentAt !== sentAt) {
      donor.burst = { sentAt, firstAt: now, bytes: 0 };
      return;
    }
    burst.bytes += bytes;
    if (burst.bytes > 2 * this.partBytes)
      window.raise(Math.min((burst.bytes * this.#maxDelay) / (now - burst.firstAt), maxMeasuredBytes));
  }

  #adjustTimeout(donor: Donor<Entry>, wanted: Micros): void {
    const { timeout } = this.#settings;
    donor.timeout = Math.min(Math.max(wanted, timeout), maxBackoff * timeout);
  }

  #donor(id: ReplicaId): Donor<Entry> {
    let donor = this.#donors.get(id);
    if (donor === undefined) {
      const window = new SendWindow(firstParts * this.partBytes, this.#maxDelay);
      const { timeout } = this.#settings;
      donor = { window, requests: [], waitsSince: 0, timeout, sendsSnapshot: false, burst: null };
      this.#donors.set(id, donor);
    }
    return donor;
  }
}
