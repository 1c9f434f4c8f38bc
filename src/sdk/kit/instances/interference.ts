import { everyKey, noop, touchesEveryKey, type Command } from "../../core/command.ts";
import type { Micros, ReplicaId } from "../../core/ids.ts";
import type { Attributes } from "../../core/protocol.ts";
import { unionOfDeps, zeros, type Instance } from "./instance.ts";
import { areCommitted, collect, KeyTable, type Row } from "./key-table.ts";
import type { InstanceLog } from "./log.ts";
import type { Committed } from "./messages.ts";
import { OpenList } from "./open-list.ts";

/**
 * Tracks which known commands interfere: two do if they share a key and at least one writes (§4.1). Phase 1 gets a new
 * command's attributes from here, and execution gets the open dependencies of a committed command.
 *
 * A command that touches every key, such as a scan, is entered in the row of `everyKey`. Every other command checks
 * that row as well as the rows of its own keys. The scan itself takes its attributes from the row of all commands, and
 * its open dependencies from the lists of all open commands.
 */
export class Interference {
  readonly #log: InstanceLog;
  readonly #replicas: number;
  readonly #table: KeyTable;
  readonly #everyKey: Row;
  /** The row of the instances whose current value is a no-op, whether it is committed or only proposed. */
  readonly #noops: Row;
  /** The row of all commands. It records only the latest instances, and not which are open. */
  readonly #all: Row;
  /** The open commands by leader. Only a command on every key needs them, so they are listed from the first such one on. */
  #open: readonly OpenList[] | null = null;
  /** The attributes of a command that interferes with no other. */
  readonly #free: Attributes;
  /** This caches the last lookup, because one vote needs a command's rows several times. */
  #command: Command = noop;
  #commandRows: readonly Row[] = [];

  constructor(log: InstanceLog) {
    this.#log = log;
    this.#replicas = log.known.length;
    this.#table = new KeyTable(log);
    // Keys above `everyKey` are free, since no client's command has them.
    [this.#everyKey, this.#noops, this.#all] = [
      this.#table.of(everyKey),
      this.#table.of(everyKey + 1),
      this.#table.of(everyKey + 2),
    ];
    this.#free = { seq: 1, deps: zeros(this.#replicas) };
  }

  /**
   * Returns a command's attributes (Figure 2, lines 2-3). seq is one above that of every interfering command. deps has
   * the latest interfering instance of each replica, and includes `InstanceLog.beforeAll`. An acceptor passes the
   * attributes that the command leader has `proposed`, and gets their union with its own (lines 6-7).
   */
  attributesOf(command: Command, proposed: Attributes = this.#free): { seq: number; deps: number[] } {
    const deps = unionOfDeps(proposed.deps, this.#log.beforeAll);
    return { seq: Math.max(proposed.seq, 1 + this.#include(deps, command)), deps };
  }

  /** Returns, for each replica, its last executed instance that interferes with the command, or 0. */
  executedFor(command: Command): number[] {
    const { readOnly } = command;
    const last = zeros(this.#replicas);
    if (command.keys.length === 0) return last;
    this.#table.includeExecuted(touchesEveryKey(command) ? this.#all : this.#everyKey, last, readOnly);
    for (const row of this.#rowsOf(command)) this.#table.includeExecuted(row, last, readOnly);
    return last;
  }

  /** Returns whether the known instances in q.(above+1) … q.upTo that interfere with `command` are all committed. */
  allCommitted(command: Command, q: ReplicaId, above: number, upTo: number): boolean {
    const { readOnly, keys } = command;
    if (keys.length === 0) return true;
    if (touchesEveryKey(command)) return areCommitted(this.#allOpen[q]!, readOnly, above, upTo);
    for (const row of this.#rowsOf(command)) if (!this.#table.areCommitted(row, q, readOnly, above, upTo)) return false;
    return this.#table.areCommitted(this.#everyKey, q, readOnly, above, upTo);
  }

  /** Returns the row of one of the command's keys on which the oldest open instance of `leader` is late, if any. */
  lateRow(command: Command, leader: ReplicaId, now: Micros): Row | undefined {
    const rows = this.#rowsOf(command);
    for (let i = 0; i < rows.length; i++) if (this.#table.isLate(rows[i]!, leader, now)) return rows[i];
    return undefined;
  }

  isLate(row: Row, leader: ReplicaId, now: Micros): boolean {
    return this.#table.isLate(row, leader, now);
  }

  /** Is called when an instance becomes known, gets another command, or gets a higher seq. */
  add(instance: Instance): void {
    const { command } = instance;
    this.#table.makeRoomFor(instance);
    if (command.keys.length > 0) {
      this.#table.enter(this.#all, instance);
      this.#open?.[instance.leader]!.add(instance);
    }
    const rows = (instance.rows = command.id === noop.id ? [this.#noops] : this.#rowsOf(command));
    for (let i = 0; i < rows.length; i++) this.#table.add(rows[i]!, instance);
  }

  /** Makes later commands depend on an instance, although it is not in the log. */
  expect(instance: Committed): void {
    this.#table.makeRoomFor(instance);
    for (const row of [this.#all, ...this.#rowsOf(instance.command)]) this.#table.enter(row, instance);
  }

  /** Is called before an instance gets another command, or is replaced by a snapshot. */
  remove(instance: Instance): void {
    this.#open?.[instance.leader]!.remove(instance);
    for (const row of instance.rows) this.#table.remove(row, instance);
  }

  executed(instance: Instance): void {
    const { command, rows } = instance;
    if (command.keys.length > 0) this.#table.enterExecuted(this.#all, instance);
    this.#open?.[instance.leader]!.remove(instance);
    for (let i = 0; i < rows.length; i++) this.#table.executed(rows[i]!, instance);
  }

  /** Returns a summary of what is executed on each key, which replaces the instances in a snapshot; see `KeyTable`. */
  executedByKey(): number[] {
    return this.#table.executedByKey();
  }

  addExecutedByKey(numbers: readonly number[]): void {
    this.#table.addExecutedByKey(numbers);
  }

  /** Returns whether no other open instance shares a key with this one. It then has no open dependencies. */
  isAlone({ rows, command }: Instance): boolean {
    if (this.#table.openCount(this.#noops) > 0 || this.#table.openCount(this.#everyKey) > 0 || touchesEveryKey(command))
      return false;
    for (let i = 0; i < rows.length; i++) if (this.#table.openCount(rows[i]!) > 1) return false;
    return true;
  }

  /**
   * Returns the unexecuted dependencies of a committed instance, except for those that `collect` omits. The result
   * cannot be cached between searches, because an uncommitted write may still become a no-op.
   */
  openDependencies(instance: Instance): Instance[] {
    const { command } = instance;
    const dependencies: Instance[] = [];
    if (touchesEveryKey(command)) {
      for (let q = 0; q < this.#replicas; q++) collect(dependencies, instance, q, this.#allOpen[q]!);
      return dependencies;
    }
    // The count includes the instance itself.
    for (const row of instance.rows)
      if (this.#table.openCount(row) > 1) this.#table.collect(row, dependencies, instance);
    if (command.keys.length > 0 && this.#table.openCount(this.#everyKey) > 0)
      this.#table.collect(this.#everyKey, dependencies, instance);
    return dependencies;
  }

  /** Returns the open instances that share a key with this one, by key and leader. */
  openByKey({ command, rows }: Instance): (readonly OpenList[])[] {
    if (command.keys.length === 0) return [];
    if (touchesEveryKey(command)) return [this.#allOpen];
    const lists = this.#table.openCount(this.#everyKey) > 0 ? [this.#table.open(this.#everyKey)] : [];
    for (const row of rows) if (this.#table.openCount(row) > 1) lists.push(this.#table.open(row));
    return lists;
  }

  /** The unexecuted no-ops by leader, whether they are committed or only proposed. */
  get openNoops(): readonly OpenList[] {
    return this.#table.openCount(this.#noops) === 0 ? [] : this.#table.open(this.#noops);
  }

  /**
   * Returns an instance within the dependencies for which a no-op is proposed and not committed. Execution must wait
   * for it, because the next recovery may find its original command.
   */
  undecidedBefore({ deps }: Instance): Instance | undefined {
    const noops = this.openNoops;
    for (let q = 0; q < noops.length; q++) {
      for (let index = 0, other; (other = noops[q]!.at(index)) !== undefined && other.number <= deps[q]!; index++) {
        if (!other.isCommitted) return other;
      }
    }
    return undefined;
  }

  /** The instances that are neither executed nor no-ops, by leader. */
  get #allOpen(): readonly OpenList[] {
    return (this.#open ??= this.#log.executed.map((executed, q) => {
      const open = new OpenList();
      for (const instance of this.#log.between(q, executed + 1))
        if (instance.status !== "executed" && instance.command.keys.length > 0) open.add(instance);
      return open;
    }));
  }

  /** Adds the instances with which `command` interferes to `deps`, and returns their highest seq. */
  #include(deps: number[], command: Command): number {
    const { keys, readOnly } = command;
    if (keys.length === 0) return 0;
    if (touchesEveryKey(command)) return this.#table.include(this.#all, deps, readOnly);
    let seq = this.#table.include(this.#everyKey, deps, readOnly);
    const rows = this.#rowsOf(command);
    for (let i = 0; i < rows.length; i++) seq = Math.max(seq, this.#table.include(rows[i]!, deps, readOnly));
    return seq;
  }

  #rowsOf(command: Command): readonly Row[] {
    if (command !== this.#command) {
      this.#command = command;
      this.#commandRows = this.#table.allOf(command.keys);
    }
    return this.#commandRows;
  }
}
