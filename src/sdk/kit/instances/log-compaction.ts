import { membersOf, noReplicas, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import { mebibyte } from "../../core/option.ts";
import type { Env } from "../../core/protocol.ts";
import { Retention, type CompactableLog, type RetentionOptions } from "../retention.ts";
import { unionOfDeps, zeros } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { Output } from "./messages.ts";

/**
 * Decides when executed instances are dropped from the log. Normally an instance is kept until every replica has
 * executed it. If that takes too much memory, it is dropped when a `compactCommand` that depends on it is executed.
 */
export class LogCompaction implements CompactableLog {
  readonly retention: Retention;
  readonly sendsSnapshots = true;
  /** The executions that are not journaled yet. It stays empty if dependencies give the order, because the commits have those. */
  readonly executedInOrder: number[] = [];
  readonly #effects: Output;
  readonly #log: InstanceLog;
  /** A compaction command is proposed only if it frees at least this many bytes. */
  readonly #minBytes: number;
  readonly #self: ReplicaId;
  readonly #others: ReplicaSet;
  readonly #propose: (upTo: readonly number[]) => number;
  /** For each command leader, the last instance on which any executed compaction command depends. */
  #decided: readonly number[];
  /** Whether everything up to `#decided` has been dropped. */
  #isDone = true;
  /**
   * The instance of the last compaction command proposed here and, until it is executed, the bytes that it will free.
   */
  #proposed = 0;
  #droppedBytes = 0;
  readonly #keep: number;
  /** Client requests trigger at most one round of reports per compaction command and per tick. */
  #mayAsk = true;

  /**
   * `propose` proposes a compaction command with the given dependencies. It returns the instance's number, or 0 if it
   * cannot.
   */
  constructor(
    env: Env,
    effects: Output,
    log: InstanceLog,
    options: RetentionOptions,
    propose: (upTo: readonly number[]) => number,
  ) {
    this.#self = env.self;
    this.#others = env.others;
    this.#effects = effects;
    this.#log = log;
    this.#minBytes = Math.min(options.keep / 4, Math.max(options.keep / 32, 1)) * mebibyte;
    this.#keep = options.keep * mebibyte;
    this.#propose = propose;
    this.#decided = zeros(env.replicas);
    this.retention = new Retention(env, effects, this, options, env.replicas);
  }

  get byteSize(): number {
    return this.#log.byteSize - this.#droppedBytes;
  }

  get decided(): readonly number[] {
    return this.#decided;
  }

  /**
   * Is called when a compaction command with these dependencies is executed. All replicas compute the same sequence of
   * unions.
   */
  decide(deps: readonly number[]): void {
    this.#decided = unionOfDeps(this.#decided, deps);
    this.#isDone = false;
    this.#mayAsk = true;
  }

  get executedByAll(): number[] {
    return this.#log.executed.map((_, leader) => this.retention.executedByAll(leader));
  }

  /**
   * Handles a peer's summary of what every replica has executed. Their own reports may be unable to reach this replica.
   */
  onExecutedByAll(counts: readonly number[]): void {
    if (counts.every((count, leader) => count <= this.retention.executedByAll(leader))) return;
    for (const peer of membersOf(this.#others)) this.retention.onMessage(peer, { type: "executed", counts });
  }

  reportExecuted(): void {
    const { executed } = this.#log;
    for (let leader = 0; leader < executed.length; leader++) this.retention.executed(executed[leader]!, leader);
  }

  /**
   * Makes progress durable before it is reported, so that a restarted replica can execute again what it had executed.
   */
  recordExecuted(): void {
    this.#recordOrder();
    this.#effects.persist({ type: "executedByAll", upTo: this.executedByAll });
  }

  #recordOrder(): void {
    if (this.executedInOrder.length > 0)
      this.#effects.persist({ type: "executedInOrder", keys: this.executedInOrder.splice(0) });
  }

  trim(): void {
    this.drop();
    // Only one is proposed at a time. A scan interferes with them, and a steady stream could keep it from being
    // recovered.
    if (this.#isWaiting()) return;
    // Another would free nothing before the decided ones are carried out, so this replica would propose one in each round
    // trip until it has caught up.
    if (!this.#isDone) return;
    if (this.retention.leftBehind === noReplicas || this.byteSize < this.#minBytes) return;
    const upTo = this.#log.executed.map((_, leader) => this.retention.compactableIndex(leader));
    const droppedBytes = this.#log.bytesUpTo(upTo);
    if (droppedBytes < this.#minBytes) return;
    this.#proposed = this.#propose(upTo);
    if (this.#proposed > 0) this.#droppedBytes = droppedBytes;
  }

  /**
   * Returns whether there is room for a client's command. A compaction command covers only what the peers have
   * reported. They report every `trim` commands, which may be more than `keep` holds, so they are asked once half of
   * `keep` is used.
   */
  makeRoom(): boolean {
    if (this.#mayAsk && this.byteSize >= this.#keep / 2) {
      this.#mayAsk = false;
      this.retention.tick();
    }
    return this.retention.makeRoom();
  }

  onTimer(): void {
    this.#mayAsk = true;
  }

  sweep(): void {
    // Reports may be thousands of commands apart, and a replica that is saved alone cannot ask its peers for the order.
    this.#recordOrder();
    this.drop();
    this.retention.tick();
  }

  /** Whether the last compaction command proposed here, or a no-op that replaced it, has yet to be executed. */
  #isWaiting(): boolean {
    const instance = this.#log.at(this.#self, this.#proposed);
    return instance !== undefined && instance.status !== "executed";
  }

  /** Drops every instance that may be dropped. */
  drop(): void {
    const { executed } = this.#log;
    for (let leader = 0; leader < executed.length; leader++)
      this.#log.trim(leader, this.retention.executedByAll(leader));
    if (!this.#isWaiting()) this.#droppedBytes = 0;
    if (this.#isDone) return;
    // This is all or nothing. Otherwise two replicas could each drop something that the other lacks.
    if (!this.#decided.every((last, leader) => last <= executed[leader]!)) return;
    this.#decided.forEach((last, leader) => this.#log.trim(leader, last));
    this.#isDone = true;
  }
}
