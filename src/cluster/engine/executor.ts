/**
 * Executes decided commands, each once, and passes their requests to the shards. It owns the replicated state that
 * concerns the whole group: the set of executed commands and the members.
 */
import { Reader } from "../../sdk/core/bytes.ts";
import { commandName, counterOf, noop, originOf, wantedMembers, type Command } from "../../sdk/core/command.ts";
import { noReplicas, type ReplicaSet } from "../../sdk/core/ids.ts";
import { IntervalSet, readIntervals, writeIntervals } from "../../sdk/core/interval-set.ts";
import { keysOf } from "../../sdk/core/operation.ts";
import { hashText } from "../../sdk/core/random.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import { operationsOf, requestsOf } from "../../sdk/core/request.ts";
import { ConfChangeChecker } from "./conf-change-checker.ts";
import type { Contention } from "./contention.ts";
import type { EngineSettings } from "./env.ts";
import type { Observer } from "./host.ts";
import { plainFormat, requireFormat, snapshotWriter, type StateMachine } from "./machine.ts";
import { RangeRouter } from "./range-router.ts";
import { Shard, type Progress, type RequestExecutor, type ShardHost } from "./shard.ts";

export type ExecutorObserver = Pick<Observer, "opened" | "membersChanged" | "violated" | "reached">;

export class Executor implements Progress {
  readonly confChanges = new ConfChangeChecker();
  readonly requests: RequestExecutor;
  reportsVersions = false;
  /** The shard that snapshots contain. In a partition its machine is the table of ranges, which contains theirs. */
  readonly #main: Shard;
  /** This is null unless the group is a partition. */
  readonly #router: RangeRouter | null;
  readonly #observer: ExecutorObserver;
  /** The counters of the executed commands, indexed by their origin. */
  #executed: readonly IntervalSet[];
  /** The number of executed commands. */
  #position = 0;
  /** Caches `ResponseHeader.mark` for one position. */
  #marked = { position: 0, mark: 0 };
  readonly #reader = new Reader(new Uint8Array(0));
  /** The number of membership changes so far, and the members after the last one. */
  #changes = 0;
  #members = noReplicas;

  /** `contention` is null if the protocol orders all commands. */
  constructor(
    settings: EngineSettings,
    replier: ShardHost["replier"],
    observer: ExecutorObserver,
    contention: Contention | null,
  ) {
    const { machine, ranges, replicas } = settings;
    const host = { replier, observer, contention, progress: this };
    this.#observer = observer;
    this.#router = ranges === undefined ? null : new RangeRouter(ranges, machine, host);
    const state = this.#router?.control.machine ?? machine();
    this.#main = this.#router?.control ?? new Shard(state, { ...host, observer: observer.opened(state, null) });
    this.requests = this.#router ?? this.#main;
    this.#executed = Array.from({ length: replicas }, () => new IntervalSet());
  }

  /** The whole state of the group. */
  get machine(): StateMachine {
    return this.#main.machine;
  }

  /** Returns undefined if the group does not serve the range. A group without partitions serves all. */
  machineOf(range: RangeId): StateMachine | undefined {
    return this.#router === null ? this.machine : this.#router.machineOf(range);
  }

  /** Returns the key for a number that `Contention` got. */
  keyOf(key: number): string {
    return (this.#router ?? this.machine).keyOf(key);
  }

  /** Includes the commands that an installed snapshot covers, and excludes no-ops. */
  get executedCommands(): number {
    return this.#position;
  }

  get changes(): number {
    return this.#changes;
  }

  /**
   * `replies` is true at the replica that answers the command's clients. Returns false and reports a violation if the
   * command was executed before.
   */
  execute(command: Command, replies: boolean): boolean {
    if (!this.#executed[originOf(command.id)]!.add(counterOf(command.id))) {
      this.#reportRepeat(command);
      return false;
    }
    this.#position++;
    this.#apply(command, replies);
    return true;
  }

  /**
   * Is like `execute`, on a speculative copy. The command may have no id, or have been here before. The sessions still let each
   * request take effect once, and answer it again.
   */
  speculate(command: Command, replies: boolean): void {
    const { id } = command;
    if (id === noop.id || this.#executed[originOf(id)]!.add(counterOf(id))) this.#position++;
    this.#apply(command, replies);
  }

  #apply(command: Command, replies: boolean): void {
    const members = wantedMembers(command);
    if (members !== null) this.#applyConfChange(command, members);
    const reader = this.#reader;
    reader.bytes = command.payload.bytes;
    reader.position = command.payload.start;
    reader.end = command.payload.end;
    (members === null ? this.requests : this.#main).executeAll(reader, replies);
  }

  /** Answers the requests of a command from their sessions. All of them must have been executed. */
  answerAllOf(command: Command): void {
    const executor = this.#executorOf(command);
    for (const { client, sequence } of requestsOf(command)) executor.answerRetry(client, sequence);
  }

  /** Is like `RequestExecutor.answerRetry`, for a request to change the members. */
  answerRetryOfChange(client: number, sequence: number): boolean {
    return this.#main.answerRetry(client, sequence);
  }

  /** Returns whether all requests of the command have been executed, in this command or in others. */
  hasExecutedAllOf(command: Command): boolean {
    const executor = this.#executorOf(command);
    for (const { client, sequence } of requestsOf(command)) if (!executor.hasExecuted(client, sequence)) return false;
    return true;
  }

  get mark(): number {
    const position = this.#position;
    if (this.#marked.position !== position)
      this.#marked = { position, mark: hashText(this.#executed.map(({ size }) => size).join()) >>> 4 };
    return this.#marked.mark;
  }

  // --- Snapshots. ---

  /**
   * Journals contain snapshots, so all formats stay readable. Format 2 added the versions of keys, and format 3 the extension.
   * Format 4 appends the state of transactions to the machine's section and to the extension, and format 5 that of etcd's API to the former.
   * In format 6 a user's machine wraps that section:
   *
   *     format | executed commands | machine | members | machine's extension | sessions
   */
  snapshot(canonical = false): Uint8Array {
    const writer = snapshotWriter(this.machine.snapshotBytes?.() ?? 0);
    writer.byte(this.machine.snapshotFormat ?? plainFormat);
    for (const { intervals } of this.#executed) writeIntervals(writer, intervals);
    this.machine.snapshot(writer, canonical);
    writer.uint(this.#changes);
    writer.uint(this.#members);
    this.#main.writeRest(writer);
    return writer.bytes.subarray(0, writer.length); // A snapshot may be too large to copy.
  }

  /** Replaces the whole replicated state. Throws a `DecodeError`. */
  install(snapshot: Uint8Array): void {
    const reader = new Reader(snapshot);
    const format = requireFormat(reader.byte(), this.machine);
    this.#executed = this.#executed.map(() => IntervalSet.of(readIntervals(reader)));
    this.#position = this.#executed.reduce((sum, set) => sum + set.size, 0);
    this.machine.install(reader, format);
    const changes = reader.uint();
    const members = reader.uint() as ReplicaSet;
    if (changes > 0) this.#setMembers(members, changes);
    this.#main.observer.installed(this.#main.installRest(reader, format > 2));
  }

  // --- Internals. ---

  /** A change of members concerns the group, so its session must not depend on a range, or move with one. */
  #executorOf(command: Command): RequestExecutor {
    return wantedMembers(command) === null ? this.requests : this.#main;
  }

  #reportRepeat(command: Command): void {
    const [first] = operationsOf(command);
    const keys = first === undefined ? [] : keysOf(first)?.map((key) => `key ${JSON.stringify(key)}`);
    const on = keys === undefined ? "a scan" : keys.join(", ") || "no keys";
    this.#observer.violated(`command ${commandName(command.id)} (${on}) executed twice`, "exactlyOnce");
  }

  #applyConfChange(change: Command, members: ReplicaSet): void {
    const violation = this.confChanges.executed(change.id, this.#changes);
    if (violation !== null) this.#observer.violated(violation, "ledger");
    this.#setMembers(members, this.#changes + 1);
  }

  #setMembers(members: ReplicaSet, change: number): void {
    this.#members = members;
    this.#changes = change;
    this.#observer.membersChanged(members, change);
  }
}
