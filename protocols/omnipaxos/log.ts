/** The log that all configurations share. It journals its own changes and executes decided commands. */
import {
  invariant,
  membersOf,
  noBallot,
  phase2QuorumOf,
  type Retention,
  sizeOf,
  type SnapshotTransfer,
  TrimmedArray,
  wantedMembers,
  byteSizeOf,
  type Ballot,
  type Command,
  type Env,
  type SnapshotLog,
  type Snapshot,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import { lowestBallotOf, type Configuration } from "./configuration.ts";
import type { JournalRecord, MessageOf, Options, Output, RecordOf } from "./messages.ts";

/** One record of a compacted journal holds at most this many commands. */
const recordLength = 4096;

type SnapshotMetadata = readonly [upTo: number, configuration: number, members: ReplicaSet, decidedRound: Ballot];

/** The log of Figure 3, with the round in which it was accepted and the decided index. All three are persistent. */
export class Log implements SnapshotLog {
  readonly #effects: Output;
  readonly sendsSnapshots = true;
  // `attach` sets these two.
  retention!: Retention;
  snapshots!: SnapshotTransfer;
  /** A prefix is trimmed once this server has executed it, and so has every server that is not left behind. */
  readonly #commands = new TrimmedArray<Command>(byteSizeOf);
  #acceptedRound: Ballot = noBallot;
  #decided = 0;
  #decidedRound: Ballot = noBallot;
  readonly #phase2Quorum: number;
  /** The configuration of slot `#decided`. */
  #configuration: Configuration;
  /**
   * The next configuration, if it has started while the StopSign before it, in slot `#decided`, is not executed yet.
   */
  #next: Configuration | null = null;

  constructor(env: Env, effects: Output, options: Options) {
    this.#effects = effects;
    this.#phase2Quorum = options.phase2Quorum;
    this.#configuration = { number: 0, members: env.members ?? env.everyone, start: 0 };
  }

  attach(retention: Retention, snapshots: SnapshotTransfer): void {
    this.retention = retention;
    this.snapshots = snapshots;
  }

  /** acceptedRnd applies to the whole log. Logs of one round are prefixes of each other, except for learned slots. */
  get acceptedRound(): Ballot {
    return this.#acceptedRound;
  }

  /** This is decidedIdx. The slots below it are decided and executed. */
  get decided(): number {
    return this.#decided;
  }

  /**
   * No decided slot was chosen in a later round than this, and a quorum has left all earlier rounds. A server must not
   * follow the leader of an earlier round, which would take the server's decided index for a fact about its own log.
   */
  get decidedRound(): Ballot {
    // A removed server may execute a StopSign without knowing its round, which is below all of the next configuration.
    const lowest = lowestBallotOf(this.#configuration.number);
    return this.#decidedRound > lowest ? this.#decidedRound : lowest;
  }

  /** Called before this server learns of slots that were chosen in rounds up to `ballot`. */
  decidesUpTo(ballot: Ballot): void {
    if (ballot <= this.#decidedRound) return;
    this.#decidedRound = ballot;
    this.#effects.persist({ type: "decidedRound", ballot });
  }

  /** The configuration that follows the executed slots. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  /** The last configuration that has started, which is `configuration` or the next one. */
  get latest(): Configuration {
    return this.#next ?? this.#configuration;
  }

  /** The StopSign before the latest configuration, until that configuration has decided it. */
  get stopSign(): Command | null {
    return this.#next === null ? null : this.#commands.at(this.#decided)!;
  }

  /** The slots below this one are trimmed. */
  get start(): number {
    return this.#commands.start;
  }

  get length(): number {
    return this.#commands.length;
  }

  /** The approximate memory that the commands take. */
  get byteSize(): number {
    return this.#commands.weight;
  }

  bytesBetween(from: number, end: number): number {
    return this.#commands.bytesBetween(from, end);
  }

  at(slot: number): Command | undefined {
    return this.#commands.at(slot);
  }

  /** Returns as many slots from `from` up to but excluding `end` as fit into `bytes`, but at least one if there is any. */
  part(from: number, end: number, bytes: number): Command[] {
    return this.#commands.part(from, end - from, bytes);
  }

  /** Returns the slots from `from` on if they are one command or take at most about `bytes`, and otherwise none. */
  shortSuffix(from: number, bytes: number): readonly Command[] {
    const first = Math.max(from, this.start);
    const suffix = this.#commands.part(first, this.length, bytes);
    return first + suffix.length < this.length ? [] : suffix;
  }

  restore(record: Exclude<JournalRecord, RecordOf<"elected" | "promised" | "grantsLeases" | "leftBehind">>): void {
    switch (record.type) {
      case "synchronized":
        this.#replaceFrom(record.from, record.suffix);
        this.#acceptedRound = record.ballot;
        break;
      case "appended":
        this.#commands.push(record.command);
        break;
      case "learned":
        this.#overwrite(record.from, record.commands);
        // If the next record is lost, the slots after a StopSign must not look as if its configuration had accepted
        // them.
        if (record.commands.some((command) => wantedMembers(command) !== null))
          this.restore({ type: "decided", upTo: record.from + record.commands.length, executedByAll: 0 });
        break;
      case "snapshot":
        this.#effects.install(record.state);
        this.#begin(record);
        break;
      case "decidedRound":
        this.#decidedRound = record.ballot;
        break;
      case "stopped":
        this.retention.restore(record.from, 0);
        this.executeUpTo(record.from);
        this.#stop(record.stopSign);
        break;
      case "decided":
        this.retention.restore(record.upTo, record.executedByAll);
        this.executeUpTo(record.upTo);
    }
  }

  *records(): Generator<JournalRecord> {
    const { start, stopSign } = this;
    const { number: configuration, members } = this.#configuration;
    yield { type: "snapshot", upTo: this.#decided, state: this.#effects.snapshot(), start, configuration, members };
    if (stopSign === null) {
      yield* this.#parts(start, this.length);
    } else {
      yield* this.#parts(start, this.#decided);
      yield { type: "stopped", from: this.#decided, stopSign };
      yield* this.#parts(this.#decided + 1, this.length);
    }
    yield { type: "decidedRound", ballot: this.#decidedRound };
    yield this.#decidedRecord();
  }

  /** Unlike `enter`, this may use several records, because a journal is replaced atomically. */
  *#parts(start: number, end: number): Generator<JournalRecord> {
    const ballot = this.#acceptedRound;
    let from = start;
    do {
      const suffix = this.#commands.slice(from, Math.min(end, from + recordLength));
      yield { type: "synchronized", ballot, from, suffix };
      from += recordLength;
    } while (from < end);
  }

  /** Accepts a command in the current round. */
  append(command: Command): void {
    this.#commands.push(command);
    this.#effects.persist({ type: "appended", command });
  }

  /** Enters a round with its leader's log: `suffix` replaces the slots from `from` on. */
  enter(ballot: Ballot, from: number, suffix: readonly Command[]): void {
    invariant(from >= this.#decided, "decided slots are not replaced");
    this.decidesUpTo(ballot);
    this.#replaceFrom(from, suffix);
    this.#acceptedRound = ballot;
    this.#effects.persist({ type: "synchronized", ballot, from, suffix });
  }

  /** Answers a fetch with about `bytes` of the log, or with a snapshot if those slots are trimmed. */
  donate(to: ReplicaId, { ballot, from, end }: MessageOf<"fetch">, bytes: number): void {
    if (from < this.start) return this.snapshots.offer(to);
    const commands = this.part(from, end, bytes);
    this.#effects.send(to, {
      type: "part",
      ballot,
      from,
      commands,
      decided: this.#decided,
      decidedRound: this.decidedRound,
    });
  }

  /** Stores and executes decided slots from another server. */
  learn(start: number, commands: readonly Command[]): void {
    const from = this.#decided;
    // This was requested before a restart, when the server had decided more than it had journaled.
    if (start > from) return;
    if (start + commands.length <= from) return;
    const chosen = commands.slice(from - start);
    this.#overwrite(from, chosen);
    this.#effects.persist({ type: "learned", from, commands: chosen });
    this.executeUpTo(from + chosen.length);
  }

  takeSnapshot(to: ReplicaId): Snapshot {
    const { number, members } = this.#configuration;
    this.retention.keepAfterSnapshot(to, [this.#decided]);
    return { metadata: [this.#decided, number, members, this.decidedRound], state: this.#effects.snapshot() };
  }

  /** The accepted slots that follow the snapshot stay in the log. */
  installSnapshot({ metadata, state }: Snapshot): void {
    const [upTo, configuration, members, decidedRound] = metadata as SnapshotMetadata;
    if (upTo <= this.#decided) return;
    this.#effects.install(state);
    this.decidesUpTo(decidedRound);
    const record = { type: "snapshot", upTo, state, start: upTo, configuration, members } as const;
    this.#effects.persist(record);
    this.#begin(record);
    this.retention.executed(upTo);
  }

  #begin({ upTo, start, configuration: number, members }: RecordOf<"snapshot">): void {
    if (start <= this.length) this.#commands.trim(start);
    else this.#commands.restart(start);
    this.#decided = upTo;
    if (number > this.#configuration.number) this.#enterConfiguration({ number, members, start: upTo }, upTo);
  }

  #replaceFrom(from: number, suffix: readonly Command[]): void {
    invariant(from <= this.#commands.length, "the log has no gap");
    this.#commands.truncate(from);
    for (const command of suffix) this.#commands.push(command);
  }

  /**
   * Chosen commands replace what was accepted in their slots. Later slots stay accepted, because they may be chosen.
   */
  #overwrite(from: number, chosen: readonly Command[]): void {
    for (const [offset, command] of chosen.entries()) {
      if (from + offset < this.#commands.length) this.#commands.replace(from + offset, command);
      else this.#commands.push(command);
    }
  }

  /**
   * The slots below `end` are chosen in the latest configuration. If the last is a StopSign, that configuration ends.
   * The next one starts with the StopSign in its log, and executes it when a majority of its own has accepted it too.
   * Only then may the removed servers shut down.
   */
  decide(end: number): void {
    const last = end > Math.max(this.#decided, this.latest.start) ? this.#commands.at(end - 1)! : null;
    if (last === null || wantedMembers(last) === null) return this.executeUpTo(end);
    this.executeUpTo(end - 1);
    this.stop(last);
  }

  /**
   * Executes the slots below `end`, which must be decided. A StopSign among them must be decided by both
   * configurations.
   */
  executeUpTo(end: number): void {
    invariant(end <= this.#commands.length, "slots are known before they are executed");
    while (this.#decided < end) {
      const command = this.#commands.at(this.#decided)!;
      this.#effects.commit(this.#decided++, command);
      const members = wantedMembers(command);
      if (members !== null) this.#pass(members, end);
      this.#effects.execute(command);
    }
    this.retention.executed(this.#decided);
  }

  // --- Configurations (§6). ---

  /** Keeps slots for these learners too, besides the members. */
  keepForLearners(learners: ReplicaSet): void {
    this.retention.keepFor((this.#configuration.members | this.latest.members | learners) as ReplicaSet);
    // Only one server sends a snapshot. If the others trimmed the slots that they offer, each would have to send its
    // own.
    for (const learner of membersOf(learners)) this.retention.keepAfterSnapshot(learner, [this.start]);
  }

  /**
   * Returns whether the log ends in a StopSign of the configuration that started at `start`, so that nothing may
   * follow.
   */
  isStopped(start: number): boolean {
    const { length } = this;
    return length > start && length > this.#decided && wantedMembers(this.#commands.at(length - 1)!) !== null;
  }

  /** Starts the next configuration. The StopSign must be chosen, and all slots before it executed. */
  stop(stopSign: Command): void {
    this.#effects.persist({ type: "stopped", from: this.#decided, stopSign });
    this.#stop(stopSign);
  }

  #stop(stopSign: Command): void {
    const [start, members] = [this.#decided + 1, wantedMembers(stopSign)!];
    this.#replaceFrom(this.#decided, [stopSign]);
    this.#next = { number: this.#configuration.number + 1, members, start };
    this.#acceptedRound = lowestBallotOf(this.#next.number);
    this.retention.keepFor((this.#configuration.members | members) as ReplicaSet);
  }

  /** Called when the StopSign in the slot before `#decided` is executed. The slots below `end` are decided. */
  #pass(members: ReplicaSet, end: number): void {
    const next = this.#next ?? { number: this.#configuration.number + 1, members, start: this.#decided };
    this.#enterConfiguration(next, end);
  }

  #enterConfiguration(configuration: Configuration, end: number): void {
    this.#configuration = configuration;
    this.#next = null;
    this.retention.keepFor(configuration.members);
    const lowest = lowestBallotOf(configuration.number);
    if (this.#acceptedRound >= lowest) return;
    // Slots that an earlier configuration accepted after `end` were never chosen.
    if (end < this.length) this.#commands.truncate(end);
    this.#acceptedRound = lowest;
  }

  // --- Compaction. ---

  canDecide(replicas: ReplicaSet): boolean {
    const { members } = this.latest;
    return sizeOf((replicas & members) as ReplicaSet) >= phase2QuorumOf(sizeOf(members), this.#phase2Quorum);
  }

  recordExecuted(): void {
    for (const record of [this.#decidedRecord(), ...this.retention.records()]) this.#effects.persist(record);
  }

  #decidedRecord(): JournalRecord {
    return { type: "decided", upTo: this.#decided, executedByAll: this.retention.executedByAll() };
  }

  trim(): void {
    this.#commands.trim(this.retention.compactableIndex());
  }

  assertInvariants(): void {
    invariant(this.#decided <= this.#commands.length, "decided slots are in the log");
    invariant(this.#commands.start <= this.#decided, "trimmed slots are decided");
    const end = this.length - 1;
    const before = end > Math.max(this.#decided, this.latest.start) ? this.#commands.at(end - 1)! : null;
    invariant(before === null || wantedMembers(before) === null, "nothing is accepted after a StopSign");
  }
}
