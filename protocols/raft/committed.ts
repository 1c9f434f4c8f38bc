import {
  invariant,
  Retention,
  SnapshotTransfer,
  type Env,
  type Keeper,
  type PlacedState,
  type ReplicaId,
  type ReplicaSet,
  type RetentionOptions,
  type SnapshotOptions,
  type SnapshotMessage,
} from "paxbench";
import type { Log } from "./log.ts";
import type { JournalRecord, Output } from "./messages.ts";

/**
 * The committed part of the log: executed as it grows, recorded in the journal, and dropped once every replica has
 * executed it. The paper's lastApplied is commitIndex here: what is committed is executed in the same step.
 */
export class Committed implements Keeper {
  readonly retention: Retention;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #trimming: () => void;
  readonly sendsSnapshots = true;
  /** Brings the state to replicas that lack what is dropped (§7). */
  readonly transfer: SnapshotTransfer;
  #commitIndex = 0;
  /** What the journal says to be committed. */
  #restored = 0;

  /** `trimming`: called before entries are dropped. */
  constructor(env: Env, effects: Output, log: Log, options: RetentionOptions & SnapshotOptions, trimming: () => void) {
    this.#effects = effects;
    this.#log = log;
    this.#trimming = trimming;
    this.retention = new Retention(env, effects, this, options);
    const take = (to: ReplicaId): PlacedState => {
      const index = this.#commitIndex;
      this.retention.snapshotLeaves(to, [index]);
      return { place: [index, log.termAt(index), log.configurations.at(index).members], state: effects.snapshot() };
    };
    this.transfer = new SnapshotTransfer(env, effects, take, (state) => this.#install(state), options);
  }

  /** commitIndex of Figure 2. */
  get index(): number {
    return this.#commitIndex;
  }

  restore({ commitIndex, executedByAll }: Extract<JournalRecord, { type: "commit" }>): void {
    this.#restored = commitIndex;
    this.retention.restore(commitIndex, executedByAll);
  }

  restoreSnapshot(record: Extract<JournalRecord, { type: "snapshot" }>): void {
    const { commitIndex, state, base, baseTerm, members } = record;
    this.#log.beginAt(base, baseTerm, members);
    this.#effects.install(state);
    this.#commitIndex = commitIndex;
    this.#log.configurations.committed(commitIndex);
  }

  /** To a replica that lacks what is dropped (§7). */
  offerSnapshot(to: ReplicaId): void {
    if (this.#isPlace) this.transfer.offer(to);
  }

  onSnapshotMessage(from: ReplicaId, message: SnapshotMessage): void {
    // The receiver has lost the beginning, and would get a state of now. It will say so again.
    const asksAgain = message.type === "snapshotReceived" && message.length === 0;
    if (!asksAgain || this.#isPlace) this.transfer.onMessage(from, message);
  }

  /** False under a joint configuration: to end its change takes its entry, which a state does not have. */
  get #isPlace(): boolean {
    return this.#log.configurations.at(this.#commitIndex).old === null;
  }

  /** InstallSnapshot, receiver implementation 5 … 8 (Figure 13), once all parts are here. */
  #install({ place, state }: PlacedState): void {
    const [commitIndex, term, members] = place as readonly [number, number, ReplicaSet];
    if (commitIndex <= this.#commitIndex) return;
    const record = { type: "snapshot", commitIndex, state, base: commitIndex, baseTerm: term, members } as const;
    this.#effects.persist(record);
    this.restoreSnapshot(record);
    this.retention.executed(commitIndex);
  }

  /** All records are restored: what the journal says to be committed is executed. */
  restored(): void {
    // The journal may end with a snapshot: that is no news to be recorded, and nothing may be persisted yet.
    if (this.#commitIndex > this.#restored) this.retention.restore(this.#commitIndex, 0);
    this.advance(this.#restored);
  }

  /** Entries up to `index` are committed: executed in the order of the log, each once (§5.3). */
  advance(index: number): void {
    invariant(index <= this.#log.lastIndex, "a committed entry is in the log");
    while (this.#commitIndex < index) {
      const { command } = this.#log.entryAt(++this.#commitIndex);
      this.#effects.commit(this.#commitIndex, command);
      // The first of a change's two entries is executed with the other.
      if (!this.#log.configurations.beginsChange(this.#commitIndex)) this.#effects.execute(command);
    }
    this.#log.configurations.committed(this.#commitIndex);
    this.retention.executed(this.#commitIndex);
  }

  // --- What is kept. ---

  get weight(): number {
    return this.#log.weight;
  }

  asRecord(): JournalRecord {
    return { type: "commit", commitIndex: this.#commitIndex, executedByAll: this.retention.executedByAll() };
  }

  asSnapshot(): JournalRecord {
    const { base } = this.#log;
    const state = this.#effects.snapshot();
    const { members } = this.#log.configurations.at(base);
    return { type: "snapshot", commitIndex: this.#commitIndex, state, base, baseTerm: this.#log.termAt(base), members };
  }

  recordExecuted(): void {
    this.#effects.persist(this.asRecord());
  }

  trim(): void {
    const base = this.retention.forgettable();
    if (base <= this.#log.base) return;
    this.#trimming();
    this.#log.trim(base);
  }
}
