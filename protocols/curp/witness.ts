/** A witness (§3.2.2) keeps requests that commute with each other durable, in no order, until they are committed. */
import { WaitingRoom, type Command, type Env, type Micros } from "paxbench";
import { Conflicts } from "./conflicts.ts";
import type { JournalRecord, Output } from "./messages.ts";

/** A request that this replica has received and not executed. */
export interface Pending {
  readonly request: number;
  readonly command: Command;
  readonly since: Micros;
  /** The number of entries that this replica had executed when it recorded the request, or null if it has not. */
  recordedAt: number | null;
  isPassedOn: boolean;
}

export class Witness {
  /** The latest ballot whose leader this witness has reported to. */
  ballot = 0;
  readonly pending = new Map<number | null, Pending>();
  readonly #room = new WaitingRoom();
  readonly #conflicts = new Conflicts();
  #freeSlots: number;
  /** A witness without slots is turned off, and has not met a limit. */
  readonly #hasSlots: boolean;
  /** A drop needs to be durable only with the next record, which may conflict with it. */
  #dropped: number[] = [];
  readonly #env: Env;
  readonly #effects: Output;

  constructor(env: Env, effects: Output, slots: number) {
    [this.#env, this.#effects, this.#freeSlots] = [env, effects, slots];
    this.#hasSlots = slots > 0;
  }

  /** Records the request if it commutes with all recorded ones, and there is a slot. Returns null if it cannot even wait here. */
  receive(request: number, command: Command, executed: number): Pending | null {
    const pending = this.pending.get(request) ?? (this.#room.isFull ? null : this.#add(request, command));
    if (pending === null && this.#hasSlots) this.#effects.note("limit");
    if (pending?.recordedAt !== null) return pending;
    if (this.#freeSlots <= 0 && this.#hasSlots) this.#effects.note("limit");
    if (this.#freeSlots <= 0) this.#env.probe?.("witness is full");
    else if (!this.#conflicts.commutesWith(command)) this.#env.probe?.("witness has a conflict");
    else {
      this.#record(pending, executed);
      this.#effects.persist({ type: "witnessed", request, command, executed, dropped: this.#dropped.splice(0) });
    }
    return pending;
  }

  /** Garbage collection (§3.4). This replica must have executed the request, so that every later leader has it. */
  drop(pending: Pending): void {
    this.pending.delete(pending.request);
    this.#room.leave(pending.command);
    if (pending.recordedAt === null) return;
    this.#conflicts.count(pending.command, -1);
    this.#freeSlots++;
    this.#dropped.push(pending.request);
  }

  /** From now on, the votes of this witness complete no request of an earlier leader (B.2). */
  report(ballot: number): Pending[] {
    if (ballot > this.ballot) this.#effects.persist({ type: "reported", ballot: (this.ballot = ballot) });
    return this.recorded;
  }

  get recorded(): Pending[] {
    return [...this.pending.values()].filter(({ recordedAt }) => recordedAt !== null);
  }

  #add(request: number, command: Command): Pending {
    const pending = { request, command, since: this.#env.now, recordedAt: null, isPassedOn: false };
    this.pending.set(request, pending);
    this.#room.enter(command);
    return pending;
  }

  #record(pending: Pending, executed: number): void {
    pending.recordedAt = executed;
    this.#conflicts.count(pending.command, 1);
    this.#freeSlots--;
  }

  restore(record: JournalRecord): void {
    if (record.type === "reported") return void (this.ballot = record.ballot);
    for (const request of [...record.dropped, record.request])
      if (this.pending.has(request)) this.drop(this.pending.get(request)!);
    this.#dropped = [];
    this.#record(this.#add(record.request, record.command), record.executed);
  }

  *records(): Generator<JournalRecord> {
    yield { type: "reported", ballot: this.ballot };
    for (const { request, command, recordedAt } of this.recorded)
      yield { type: "witnessed", request, command, executed: recordedAt!, dropped: [] };
  }
}
