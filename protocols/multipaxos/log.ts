/** The acceptor's and the learner's state for all slots. It journals its own changes and executes chosen commands. */
import {
  invariant,
  type Retention,
  type SnapshotTransfer,
  TrimmedArray,
  byteSizeOf,
  type Ballot,
  type Command,
  type Env,
  type SnapshotLog,
  type Snapshot,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import { Configuration } from "./configuration.ts";
import type { AcceptedSlot, JournalRecord, Output } from "./messages.ts";

/** The proposal that this acceptor has accepted in a slot. */
interface Entry {
  readonly ballot: Ballot;
  readonly command: Command;
}

interface LogEvents {
  /** Returns the promised ballot. No slot that is decided here was chosen in a higher one. */
  readonly promised: () => Ballot;
  /** Called before a snapshot decides the slots < `upTo`, which were chosen in ballots up to `ballot`. */
  readonly beforeSnapshot: (upTo: number, ballot: Ballot) => void;
  /** Called when the members or the voters of the next slot have changed. */
  readonly reconfigured: () => void;
}

/**
 * One replica's log: the proposal that it has accepted in each slot, and how far the slots are chosen and executed
 * (§2.3).
 */
export class Log implements SnapshotLog {
  readonly #effects: Output;
  readonly sendsSnapshots = true;
  // `attach` sets these two.
  retention!: Retention;
  snapshots!: SnapshotTransfer;
  readonly #events: LogEvents;
  /** A prefix is trimmed once this replica has executed it, and so has every replica that is not left behind. */
  readonly #entries = new TrimmedArray<Entry | undefined>((entry) => (entry ? byteSizeOf(entry.command) : 0));
  /** The slots below this one are chosen and executed. */
  #decided = 0;
  /** The configuration of the next slot to be decided. */
  #configuration: Configuration;
  /** The journal records the slots below this one as decided. */
  #restored = 0;

  constructor(env: Env, effects: Output, phase2Quorum: number, events: LogEvents) {
    this.#effects = effects;
    this.#events = events;
    this.#configuration = new Configuration(env.members ?? env.everyone, phase2Quorum);
  }

  attach(retention: Retention, snapshots: SnapshotTransfer): void {
    this.retention = retention;
    this.snapshots = snapshots;
  }

  get decided(): number {
    return this.#decided;
  }

  get configuration(): Configuration {
    return this.#configuration;
  }

  /**
   * The decided index that promises and snapshots report. It excludes the first slot of an open change, so that the
   * receiver gets that command. The old members decide that slot, and nothing was executed after it.
   */
  get settled(): number {
    return this.#configuration.change === null ? this.#decided : this.#decided - 1;
  }

  get start(): number {
    return this.#entries.start;
  }

  get length(): number {
    return this.#entries.length;
  }

  get byteSize(): number {
    return this.#entries.weight;
  }

  /** Returns the size of the slots from `from` up to but excluding `end`, which must be in the log. */
  bytesBetween(from: number, end: number): number {
    return this.#entries.bytesBetween(from, end);
  }

  at(slot: number): Entry | undefined {
    return this.#entries.at(slot);
  }

  // --- The journal. ---

  /** A `decided` record executes nothing yet: `restored` does that, with the commands of the `accepted` records. */
  restore(record: Exclude<JournalRecord, { type: "promised" | "grantsLeases" | "leftBehind" }>): void {
    if (record.type === "accepted") return this.#enter(record.slot, { ballot: record.ballot, command: record.command });
    if (record.type === "snapshot") {
      this.#effects.install(record.state);
      return this.#begin(record);
    }
    this.#restored = record.upTo;
    this.retention.restore(record.upTo, record.executedByAll);
  }

  /** Call it after the last record. */
  restored(): void {
    while (this.#decided < this.#restored) this.#execute();
  }

  *records(): Generator<JournalRecord> {
    const { start } = this;
    const { before } = this.#configuration;
    yield { type: "snapshot", upTo: this.settled, state: this.#effects.snapshot(), start, members: before };
    for (const accepted of this.acceptedFrom(start)) yield { type: "accepted", ...accepted };
    yield this.#decidedRecord();
  }

  // --- Accepted proposals. ---

  accept(slot: number, ballot: Ballot, command: Command): void {
    this.#enter(slot, { ballot, command });
    this.#effects.persist({ type: "accepted", ballot, slot, command });
  }

  *acceptedFrom(first: number): Generator<AcceptedSlot> {
    for (let slot = first; slot < this.#entries.length; slot++) {
      const entry = this.#entries.at(slot);
      if (entry !== undefined) yield { slot, ...entry };
    }
  }

  #enter(slot: number, entry: Entry): void {
    if (slot < this.start) return;
    while (this.#entries.length < slot) this.#entries.push(undefined);
    if (this.#entries.length === slot) this.#entries.push(entry);
    else this.#entries.replace(slot, entry);
  }

  // --- Chosen commands. ---

  /**
   * The leader of `ballot` has announced that the slots below `upTo` are chosen. This executes them in order, as far as
   * they were accepted in that ballot. A command that was accepted in an older ballot need not be the chosen one.
   */
  executeAccepted(upTo: number, ballot: Ballot): void {
    while (this.#decided < upTo && this.#entries.at(this.#decided)?.ballot === ballot) this.#execute();
  }

  /**
   * Executes `commands`, which were chosen for the slots from `from` on in ballots ≤ `ballot`. They are stored as
   * accepted in `ballot`. That cannot mislead a later phase 1, because every proposal in so high a ballot has the same
   * command (P2b).
   */
  learn(from: number, commands: readonly Command[], ballot: Ballot): void {
    for (const [offset, command] of commands.entries()) {
      if (from + offset !== this.#decided) continue;
      this.accept(this.#decided, ballot, command);
      this.#execute();
    }
  }

  takeSnapshot(to: ReplicaId): Snapshot {
    const { settled } = this;
    this.retention.keepAfterSnapshot(to, [settled]);
    return {
      metadata: [settled, this.#configuration.before, this.#events.promised()],
      state: this.#effects.snapshot(),
    };
  }

  installSnapshot({ metadata, state }: Snapshot): void {
    const [upTo, members, ballot] = metadata as readonly [number, ReplicaSet, Ballot];
    if (upTo <= this.#decided) return;
    this.#effects.install(state);
    this.#events.beforeSnapshot(upTo, ballot);
    const record = { type: "snapshot", upTo, state, start: upTo, members } as const;
    this.#effects.persist(record);
    this.#begin(record);
    this.retention.executed(upTo);
  }

  #begin({ upTo, start, members }: Extract<JournalRecord, { type: "snapshot" }>): void {
    if (start <= this.#entries.length) this.#entries.trim(start);
    else this.#entries.restart(start);
    this.#decided = upTo;
    this.#reconfigure(this.#configuration.of(members));
  }

  /** Executes the next slot, whose command must be chosen. */
  #execute(): void {
    const entry = this.#entries.at(this.#decided);
    invariant(entry !== undefined, "a slot is known before it is executed");
    const next = this.#configuration.after(entry.command);
    this.#effects.commit(this.#decided++, entry.command);
    // A membership change is executed with its second slot.
    if (next.change === null) this.#effects.execute(entry.command);
    if (next !== this.#configuration) this.#reconfigure(next);
    this.retention.executed(this.#decided);
  }

  #reconfigure(next: Configuration): void {
    this.#configuration = next;
    this.retention.keepFor(next.voters);
    this.#events.reconfigured();
  }

  /** Returns up to `bytes` of the executed commands in these untrimmed slots, but at least one if there is any. */
  executedBetween(from: number, end: number, bytes: number): Command[] {
    const count = Math.max(0, Math.min(end, this.#decided) - from);
    return this.#entries.part(from, count, bytes).map((entry) => entry!.command);
  }

  // --- Compaction. ---

  canDecide(replicas: ReplicaSet): boolean {
    return this.#configuration.isPhase2Quorum(replicas);
  }

  recordExecuted(): void {
    for (const record of [this.#decidedRecord(), ...this.retention.records()]) this.#effects.persist(record);
  }

  #decidedRecord(): JournalRecord {
    return { type: "decided", upTo: this.#decided, executedByAll: this.retention.executedByAll() };
  }

  trim(): void {
    this.#entries.trim(Math.min(this.retention.compactableIndex(), this.settled));
  }
}
