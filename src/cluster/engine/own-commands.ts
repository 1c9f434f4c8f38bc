/** The commands that this replica has created and not yet executed, and the measurements of their latency. */
import { isMerged, originOf, wantedMembers, type Command, type CommandId } from "../../sdk/core/command.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { partsOf } from "../../sdk/core/merged.ts";
import type { Env } from "../../sdk/core/protocol.ts";
import type { Arrival } from "./batch.ts";
import type { Contention, ProposalInfo } from "./contention.ts";
import type { Executor } from "./executor.ts";
import type { Observer } from "./host.ts";

/** When this many commands are pending, those whose retries have been executed are dropped. */
const minSwept = 4096;

export interface Waiting extends ProposalInfo {
  readonly command: Command;
  readonly arrivals: readonly Arrival[];
  /** The number of requests in the command. */
  readonly size: number;
  committed: boolean;
  fast: boolean;
  /** Once the command has copies, these are the ids under which it may still be executed. All map to this entry. */
  ids: Set<CommandId> | null;
}

export class OwnCommands {
  readonly #env: Pick<Env, "self" | "now">;
  readonly #executor: Executor;
  readonly #contention: Contention | null;
  readonly #observer: Observer;
  readonly #waiting = new Map<CommandId, Waiting>();
  #sweepAt = minSwept;

  constructor(env: Pick<Env, "self" | "now">, executor: Executor, contention: Contention | null, observer: Observer) {
    this.#env = env;
    this.#executor = executor;
    this.#contention = contention;
    this.#observer = observer;
  }

  add(command: Command, arrivals: readonly Arrival[], batchSize: number): void {
    const since = this.#contention?.now ?? 0;
    const size = arrivals.reduce((sum, { requests }) => sum + requests, 0);
    const waiting = { command, arrivals, size, since, batchSize, committed: false, fast: false, ids: null };
    this.#waiting.set(command.id, waiting);
    this.#observer.asked?.(false);
    if (this.#waiting.size < this.#sweepAt) return;
    // A forwarded command may be lost. Once the retries of its requests have been executed, no client waits for it.
    this.takeExecuted();
    this.#sweepAt = Math.max(minSwept, 2 * this.#waiting.size);
  }

  /** Returns undefined, without a lookup, if another replica created the command. */
  get(id: CommandId): Waiting | undefined {
    return originOf(id) === this.#env.self ? this.#waiting.get(id) : undefined;
  }

  /** Returns true if the command's clients may be told of the rejection, because no copy of it can be in a log. */
  rejected(id: CommandId): boolean {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return false;
    waiting.ids?.delete(id);
    this.#waiting.delete(id);
    return (waiting.ids?.size ?? 0) === 0;
  }

  isPending(id: CommandId): boolean {
    const waiting = this.#waiting.get(id);
    return waiting !== undefined && !waiting.committed && !this.#executor.hasExecutedAllOf(waiting.command);
  }

  /** See `Env.copyPending`. */
  copy(since: Micros, held: readonly Command[], nextId: () => CommandId): Command[] {
    const pending = new Set(this.#waiting.values());
    for (const { id } of held) pending.delete(this.#waiting.get(id)!);
    const copies: Command[] = [];
    for (const waiting of pending) {
      const { command, arrivals, committed } = waiting;
      if (committed || arrivals[0]!.at < since || this.#executor.hasExecutedAllOf(command)) continue;
      // Sessions do not stop a second membership change, which could undo a later one.
      if (wantedMembers(command) !== null) continue;
      const id = nextId();
      (waiting.ids ??= new Set([command.id])).add(id);
      this.#waiting.set(id, waiting);
      copies.push({ ...command, id });
    }
    return copies;
  }

  /** Removes and returns the commands whose requests have all been executed, in other commands or in a snapshot. */
  takeExecuted(): Command[] {
    const commands: Command[] = [];
    for (const waiting of this.#waiting.values()) {
      if (!this.#executor.hasExecutedAllOf(waiting.command)) continue;
      this.#remove(waiting);
      commands.push(waiting.command);
    }
    return commands;
  }

  /** Measures the commit latency of whatever this replica has contributed to the command. */
  decided(command: Command): void {
    if (isMerged(command.id)) for (const part of partsOf(command)) this.decided(part);
    const waiting = this.get(command.id);
    if (waiting !== undefined && !waiting.committed) this.committed(waiting);
  }

  committed(waiting: Waiting): void {
    waiting.committed = true;
    for (const { at, requests } of waiting.arrivals) this.#observer.committed(this.#env.now - at, requests);
  }

  executed(waiting: Waiting): void {
    this.#remove(waiting);
    for (const { at, requests } of waiting.arrivals) this.#observer.executed(this.#env.now - at, requests);
    if (this.#contention?.commandInterferes === true)
      this.#observer.interfered(this.#contention.interfered, waiting.size);
  }

  #remove({ command, ids }: Waiting): void {
    if (ids === null) this.#waiting.delete(command.id);
    else for (const id of ids) this.#waiting.delete(id);
  }
}
