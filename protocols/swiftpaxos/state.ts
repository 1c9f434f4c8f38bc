/**
 * The durable state of a replica: its ballots, its proposals, and the commands that it has accepted. Followers accept in the leader's
 * order, so those commands are a log. Each change is one journal record, and `#apply` both makes it and replays it.
 */
import { byteSizeOf, invariant, mebibyte, noBallot, noReplicas, Retention, TrimmedArray } from "paxbench";
import type { Ballot, CompactableLog, Env, ReplicaSet, RetentionOptions } from "paxbench";
import type { Entry, JournalRecord, Output, Proposal } from "./messages.ts";
import { Paths } from "./paths.ts";

/** More entries than this are not sent unasked, because they would hold up heartbeats on a narrow link. */
export const maxBurstBytes = mebibyte / 4;

export class State implements CompactableLog {
  readonly sendsSnapshots = true;
  /** These are the paper's bal and cbal, and the fast quorum of cbal. */
  ballot = noBallot;
  synced = noBallot;
  fixed = noReplicas;
  readonly log = new TrimmedArray<Entry>(({ command }) => byteSizeOf(command));
  /** The entries before this slot are committed and executed. */
  committed = 0;
  /** The approximate memory that the other entries take. */
  uncommittedBytes = 0;
  /** The commands in the phase PREACCEPT, by request. */
  readonly proposals = new Map<number, Proposal>();
  paths = new Paths();
  readonly retention: Retention;
  readonly #effects: Output;
  readonly #uncommitted = new Set<number>();

  constructor(env: Env, effects: Output, options: RetentionOptions) {
    this.#effects = effects;
    this.retention = new Retention(env, effects, this, options);
  }

  /** The paper's status is NORMAL. */
  get isNormal(): boolean {
    return this.ballot === this.synced && this.ballot !== noBallot;
  }

  /** Returns whether the request is in the log, and not committed yet. */
  isAccepted(request: number): boolean {
    return this.#uncommitted.has(request);
  }

  /** Returns whether the request's session has executed it, so that a further slot would have no effect. */
  hasExecuted({ command: { payload } }: Entry): boolean {
    return this.#effects.hasExecuted(payload.bytes.subarray(payload.start, payload.end));
  }

  /** Returns whether one message may carry the entries from `first` up to `end`. */
  fitsMessage(first: number, end: number): boolean {
    const { log } = this;
    return first >= log.start && (first >= end || first + log.part(first, end - first, maxBurstBytes).length === end);
  }

  assertInvariants(): void {
    const { log, committed } = this;
    invariant(this.synced <= this.ballot, "cbal is at most bal");
    invariant(log.start <= committed && committed <= log.length, "only committed entries are trimmed");
    invariant((committed === log.length) === (this.uncommittedBytes === 0), "uncommitted entries are counted");
  }

  // --- Changes. ---

  join(ballot: Ballot): void {
    this.#change({ type: "joined", ballot });
  }

  preAccept(proposal: Proposal): void {
    this.#change({ type: "preAccepted", proposal });
  }

  /** Replaces the entries from `first` on. */
  accept(first: number, entries: readonly Entry[]): void {
    this.#change({ type: "accepted", first, entries });
  }

  /**
   * Lines 68-69. The log and cbal change in one record, because the next leader prefers the log with the highest cbal, and needs
   * all of it.
   */
  sync(ballot: Ballot, fixed: ReplicaSet, first: number, entries: readonly Entry[]): void {
    const known = this.committed - first;
    invariant(known >= 0, "Sync begins within the committed entries");
    this.#change({ type: "synced", ballot, fixed, first: this.committed, entries: entries.slice(known) });
  }

  /** Lines 32-35. The leader's order is consistent with the dependencies, so entries are executed in that order. */
  commit(count: number): void {
    this.#execute(count);
    this.retention.executed(this.committed);
  }

  /** Commits these entries, which follow the committed ones. */
  learn(entries: readonly Entry[]): void {
    const first = this.committed;
    // Entries that are already right stay, because those after them may be all that a quorum has of a command.
    const wrong = entries.findIndex(({ command }, i) => this.log.at(first + i)?.command.id !== command.id);
    if (wrong >= 0) this.accept(first + wrong, entries.slice(wrong));
    this.commit(first + entries.length);
  }

  /** Drops the proposal of a request that is accepted or executed. This needs no record, because the journal implies it. */
  withdraw(request: number): void {
    const proposal = this.proposals.get(request);
    if (proposal === undefined) return;
    this.proposals.delete(request);
    this.paths.withdraw(proposal);
  }

  /** Installs a snapshot that is ahead of this replica. */
  install(count: number, state: Uint8Array): void {
    const record = { type: "snapshot", count, state, kept: [] } as const;
    // A snapshot that cannot be decoded must not reach the journal.
    this.#apply(record);
    this.#effects.persist(record);
    this.retention.executed(count);
  }

  // --- The journal. ---

  restore(journal: Iterable<JournalRecord>): void {
    for (const record of journal) this.#apply(record);
    this.retention.restore(this.committed, 0);
    for (const { entry } of this.proposals.values()) if (this.hasExecuted(entry)) this.withdraw(entry.request);
    // A compacted journal has only the open proposals, and a restart should not depend on whether it was compacted.
    this.paths = new Paths();
    for (const proposal of this.proposals.values()) this.paths.propose(proposal);
  }

  *compacted(): Generator<JournalRecord> {
    const { ballot, synced, fixed, committed } = this;
    this.trim();
    yield { type: "snapshot", count: committed, state: this.#effects.snapshot(), kept: this.log.slice(0, committed) };
    yield* this.#progress();
    yield { type: "synced", ballot: synced, fixed, first: committed, entries: this.log.slice(committed) };
    for (const proposal of this.proposals.values()) yield { type: "preAccepted", proposal };
    yield { type: "joined", ballot };
  }

  #progress(): JournalRecord[] {
    return [
      { type: "executed", count: this.committed, byAll: this.retention.executedByAll() },
      ...this.retention.records(),
    ];
  }

  #change(record: JournalRecord): void {
    this.#effects.persist(record);
    this.#apply(record);
  }

  #apply(record: JournalRecord): void {
    switch (record.type) {
      case "joined":
        return void (this.ballot = record.ballot);
      case "preAccepted":
        this.proposals.set(record.proposal.entry.request, record.proposal);
        return this.paths.propose(record.proposal);
      case "accepted":
        return this.#replace(record.first, record.entries);
      case "synced":
        [this.ballot, this.synced, this.fixed] = [record.ballot, record.ballot, record.fixed];
        this.proposals.clear();
        this.paths = new Paths();
        return this.#replace(record.first, record.entries);
      case "executed":
        this.#execute(record.count);
        return this.retention.restore(record.count, record.byAll);
      case "leftBehind":
        return this.retention.restoreLeftBehind(record);
      case "snapshot": {
        this.#effects.install(record.state);
        const rest = this.log.slice(record.count);
        this.#replace(this.committed, []);
        this.committed = record.count;
        this.log.restart(record.count - record.kept.length);
        for (const entry of record.kept) this.log.push(entry);
        for (const entry of rest) this.#append(entry);
      }
    }
  }

  #replace(first: number, entries: readonly Entry[]): void {
    invariant(
      this.committed <= first && first <= this.log.length,
      "only uncommitted entries are replaced, without a gap",
    );
    for (let slot = first; slot < this.log.length; slot++) this.#forget(this.log.at(slot)!);
    this.log.truncate(first);
    for (const entry of entries) {
      this.#append(entry);
      this.withdraw(entry.request);
    }
  }

  #append(entry: Entry): void {
    this.log.push(entry);
    this.#uncommitted.add(entry.request);
    this.uncommittedBytes += byteSizeOf(entry.command);
  }

  #forget({ request, command }: Entry): void {
    this.#uncommitted.delete(request);
    this.uncommittedBytes -= byteSizeOf(command);
  }

  #execute(count: number): void {
    while (this.committed < count) {
      const entry = this.log.at(this.committed)!;
      this.#forget(entry);
      this.#effects.commit(this.committed++, entry.command);
      this.#effects.execute(entry.command);
    }
  }

  // --- CompactableLog ---

  get byteSize(): number {
    return this.log.weight - this.uncommittedBytes;
  }

  recordExecuted(): void {
    for (const record of this.#progress()) this.#effects.persist(record);
  }

  trim(): void {
    this.log.trim(Math.min(this.retention.compactableIndex(), this.committed));
  }
}
