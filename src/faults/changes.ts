import { membersOf, type Micros, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { CatchUps } from "./catch-ups.ts";

/** Members changed, or were to. */
export interface Change {
  readonly before: ReplicaSet;
  readonly after: ReplicaSet;
  /** When the operator asked for it. µs, from wherever its recorder counts. */
  readonly from: Micros;
  /** When the operator had the answer, or the load ended. */
  readonly to: Micros;
  /** It was carried out by then. */
  readonly done: boolean;
  /** By replica: bytes that it sent to all others meanwhile. */
  readonly sent: readonly number[];
  /** The replica that led when it was asked for; null: none had said so. */
  readonly leader: ReplicaId | null;
}

/**
 * Takes down what an operator sees of changes of members, one after the other. Newcomers are from then on among the
 * replicas that catch up, whether their protocol has them do so before the change or after it.
 */
export class Changes {
  readonly #catchUps: CatchUps;
  readonly #all: Change[] = [];
  /** `sent`: until it was asked for. */
  #open: Omit<Change, "to" | "done"> | null = null;
  #over = false;

  constructor(catchUps: CatchUps) {
    this.#catchUps = catchUps;
  }

  /** Those that are over. */
  get all(): readonly Change[] {
    return this.#all;
  }

  asked(before: ReplicaSet, after: ReplicaSet, now: Micros): void {
    if (this.#over) return;
    const { sentBy, leader } = this.#catchUps;
    this.#open = { before, after, from: now, sent: [...sentBy], leader };
    this.#catchUps.membersAre(before, now);
    this.#catchUps.membersAre((before | after) as ReplicaSet, now);
    for (const newcomer of membersOf((after & ~before) as ReplicaSet)) this.#catchUps.back(newcomer, now);
  }

  carriedOut(now: Micros): void {
    if (this.#open !== null) this.#catchUps.membersAre(this.#open.after, now);
    this.#end(now, true);
  }

  /** The load is over. */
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
