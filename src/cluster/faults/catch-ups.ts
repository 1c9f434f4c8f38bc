/** Measures how long replicas take to catch up after a crash, a pause or a partition. */
import { hasReplica, second, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";

/** The time in which a replica that was away executes what it has missed. */
export interface CatchUp {
  readonly replica: ReplicaId;
  /** When it came back. */
  readonly from: Micros;
  /** When it had caught up, was away again, was removed, or the load ended. */
  readonly to: Micros;
  /** This is true if it had caught up by then. */
  readonly done: boolean;
  /** The bytes that each replica sent to this one meanwhile. */
  readonly sent: readonly number[];
  /** The leader at the end, or null if there was none yet. */
  readonly leader: ReplicaId | null;
}

type Mutable = { -readonly [key in Exclude<keyof CatchUp, "sent">]: CatchUp[key] } & { readonly sent: number[] };

/** Under load every replica is somewhat behind the fastest one, so this much lag counts as caught up. */
const tolerated: Micros = second / 2;

/**
 * A replica has caught up when it has executed all that any other had when it came back, and is at most `tolerated`
 * behind. A replica that was never further behind than that gets no entry.
 */
export class CatchUps {
  /** The latest leader. */
  leader: ReplicaId | null = null;
  /** The bytes that each replica has sent to all others so far. */
  readonly sentBy: number[];
  readonly #isCut: (from: ReplicaId, to: ReplicaId) => boolean;
  /** The commands that each replica's state contains, or null while it is down. */
  readonly #executed: (number | null)[];
  /** The recent history of the highest count of any replica, oldest first. */
  readonly #highest: { readonly since: Micros; readonly commands: number }[] = [];
  #all: Mutable[] = [];
  /** The members and the replicas that are joining. This is null until the first change names them. */
  #members: ReplicaSet | null = null;
  /** The latest catch-up of each replica. One that is still running has `to` at Infinity. */
  readonly #latest = new Map<ReplicaId, Mutable>();
  #over = false;

  constructor(replicas: number, isCut: (from: ReplicaId, to: ReplicaId) => boolean) {
    this.#executed = Array.from({ length: replicas }, () => 0);
    this.sentBy = Array.from({ length: replicas }, () => 0);
    this.#isCut = isCut;
  }

  get all(): readonly CatchUp[] {
    return this.#all;
  }

  /** Notes how many commands the replica's state contains. */
  executed(replica: ReplicaId, commands: number, now: Micros): void {
    if (this.#executed[replica] === null) return; // The report is from before its crash.
    this.#executed[replica] = commands;
    if (commands > (this.#highest.at(-1)?.commands ?? 0)) this.#highest.push({ since: now, commands });
    while (this.#highest.length > 1 && this.#highest[1]!.since <= now - tolerated) this.#highest.shift();
    const running = this.#latest.get(replica);
    if (running?.to === Infinity && commands >= this.#highestAt(Math.max(running.from, now - tolerated)))
      this.#end(replica, now, true);
  }

  /** Notes bytes that were sent between `since` and now. */
  sent(from: ReplicaId, to: ReplicaId, bytes: number, since: Micros): void {
    this.sentBy[from]! += bytes;
    const latest = this.#latest.get(to);
    if (latest !== undefined && since < latest.to) latest.sent[from]! += bytes;
  }

  down(replica: ReplicaId, now: Micros): void {
    this.#executed[replica] = null;
    this.#end(replica, now, false);
  }

  /** A replica has restarted, with this many commands in its state. */
  restarted(replica: ReplicaId, commands: number, now: Micros): void {
    this.#executed[replica] = commands;
    this.back(replica, now);
  }

  /** Only these replicas are expected to catch up from now on. The first call also applies to the time before it. */
  setMembers(members: ReplicaSet, now: Micros): void {
    if (this.#members === null) this.#all = this.#all.filter(({ replica }) => hasReplica(members, replica));
    this.#members = members;
    for (const replica of this.#latest.keys()) if (!hasReplica(members, replica)) this.#end(replica, now, false);
  }

  /** Begins a catch-up if the replica, which can work again, is behind. */
  back(replica: ReplicaId, now: Micros): void {
    if (this.#members !== null && !hasReplica(this.#members, replica)) return;
    const commands = this.#executed[replica]!;
    const isBehind = commands !== null && commands < this.#highestAt(now - tolerated);
    if (this.#over || !isBehind || this.#latest.get(replica)?.to === Infinity) return;
    const sent = this.#executed.map(() => 0);
    const begun: Mutable = { replica, from: now, to: Infinity, done: false, sent, leader: null };
    this.#all.push(begun);
    this.#latest.set(replica, begun);
  }

  /** A replica that has lost its last link is away, which ends its catch-up. */
  cut(from: ReplicaId, to: ReplicaId, now: Micros): void {
    for (const end of [from, to]) if (this.#isAlone(end)) this.#end(end, now, false);
  }

  healed(from: ReplicaId, to: ReplicaId, now: Micros): void {
    for (const end of [from, to]) if (!this.#isAlone(end)) this.back(end, now);
  }

  /** Ends all catch-ups, because the load is over. */
  end(now: Micros): void {
    this.#over = true;
    for (const replica of this.#latest.keys()) this.#end(replica, now, false);
  }

  #end(replica: ReplicaId, now: Micros, done: boolean): void {
    const running = this.#latest.get(replica);
    if (running?.to !== Infinity) return;
    running.to = now;
    running.done = done;
    running.leader = this.leader;
  }

  #highestAt(time: Micros): number {
    return this.#highest.findLast(({ since }) => since <= time)?.commands ?? 0;
  }

  /** Returns true if the replica has no link that works in both directions. */
  #isAlone(replica: ReplicaId): boolean {
    return this.#executed.every(
      (_, other) => other === replica || this.#isCut(replica, other) || this.#isCut(other, replica),
    );
  }
}
