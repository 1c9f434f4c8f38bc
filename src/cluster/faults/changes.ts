/** Measures the time and traffic of each change of members, as the operator sees it. */
import { membersOf, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { CatchUps } from "./catch-ups.ts";

/** A change of members that the operator has requested. */
export interface Change {
  readonly before: ReplicaSet;
  readonly after: ReplicaSet;
  /** When the operator requested it. */
  readonly from: Micros;
  /** When the operator got the reply, or the load ended. */
  readonly to: Micros;
  /** This is true if it had completed by then. */
  readonly done: boolean;
  /** The bytes that each replica sent to all others meanwhile. */
  readonly sent: readonly number[];
  /** The leader at the time of the request, or null if there was none yet. */
  readonly leader: ReplicaId | null;
}

/** A new member's catch-up counts from the request, whether its protocol lets it catch up before the change or after it. */
export class Changes {
  readonly #catchUps: CatchUps;
  readonly #all: Change[] = [];
  /** Here `sent` has the totals at the time of the request. */
  #open: Omit<Change, "to" | "done"> | null = null;
  #over = false;

  constructor(catchUps: CatchUps) {
    this.#catchUps = catchUps;
  }

  /** The changes that have ended. */
  get all(): readonly Change[] {
    return this.#all;
  }

  requested(before: ReplicaSet, after: ReplicaSet, now: Micros): void {
    if (this.#over) return;
    const { sentBy, leader } = this.#catchUps;
    this.#open = { before, after, from: now, sent: [...sentBy], leader };
    this.#catchUps.setMembers(before, now);
    this.#catchUps.setMembers((before | after) as ReplicaSet, now);
    for (const added of membersOf((after & ~before) as ReplicaSet)) this.#catchUps.back(added, now);
  }

  completed(now: Micros): void {
    if (this.#open !== null) this.#catchUps.setMembers(this.#open.after, now);
    this.#end(now, true);
  }

  /** Ends the open change, because the load is over. */
  end(now: Micros): void {
    this.#over = true;
    this.#end(now, false);
  }

  #end(to: Micros, done: boolean): void {
    const open = this.#open;
    if (open === null) return;
    this.#open = null;
    const sent = this.#catchUps.sentBy.map((bytes, replica) => bytes - open.sent[replica]!);
    this.#all.push({ ...open, to, done, sent });
  }
}
