/**
 * A replica's role in its own slots, which the paper calls coordinator: Rules 1, 2 and 4 (§4.3), and how skips are sent
 * (§4.4).
 */
import {
  invariant,
  majorityOf,
  mebibyte,
  membersOf,
  noop,
  noReplicas,
  SendWindow,
  sizeOf,
  WaitingQueue,
  byteSizeOf,
  withReplica,
  type Command,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import { hasCommand, type Log } from "./log.ts";
import type { JournalRecord, MessageOf, Output, RecordOf, Span } from "./messages.ts";

/** The limit on open suggestions, and the initial limit on their bytes. Further commands wait. */
const maxOpen = 65_536;
const firstBytesOpen = mebibyte / 4;

interface Suggestion {
  readonly command: Command;
  /** Whether it was made before a restart. The command may then have been suggested again already. */
  readonly isInherited: boolean;
  readonly since: Micros;
  accepts: ReplicaSet;
}

export class Owner {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: Log;
  readonly #skipDelay: Micros;
  readonly #waiting: WaitingQueue;
  /** The suggestions that are not chosen yet, by slot. */
  readonly #open = new Map<number, Suggestion>();
  #bytes = 0;
  /**
   * Replies to other owners queue behind this replica's suggestions, so too many on a slow link would get slots
   * revoked.
   */
  readonly #window: SendWindow;
  /** The paper's I, which is this replica's next slot. */
  #index: number;
  /** For each replica, the first of the skipped slots below `#index` that it has not been sent yet. */
  readonly #unsentFrom: number[];
  #isTimed = false;
  /** The skips that are not durable yet, by their first slot. */
  readonly #skipping = new Map<number, RecordOf<"chosen">>();

  constructor(env: Env, effects: Output, log: Log, skipDelay: Micros, timeout: Micros) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#skipDelay = skipDelay;
    this.#waiting = new WaitingQueue(env, effects, timeout);
    this.#window = new SendWindow(firstBytesOpen, timeout / 4);
    this.#index = env.self;
    this.#unsentFrom = env.nearest.map(() => env.self);
  }

  get index(): number {
    return this.#index;
  }

  get open(): number {
    return this.#open.size;
  }

  /**
   * Returns whether this replica's suggestion in the slot is not durable yet. After a restart the slot could get
   * another command.
   */
  isTentative(slot: number): boolean {
    const suggestion = this.#open.get(slot);
    return suggestion !== undefined && !suggestion.isInherited && suggestion.accepts === noReplicas;
  }

  /** Is called after the log is restored. The log has an entry in each slot that this replica has used or skipped. */
  restore(): void {
    this.#index = this.#log.known[this.#env.self]!;
    for (const run of this.#log.runs(this.#index)) {
      if (run.from > this.#index) break;
      if (hasCommand(run) && !run.isChosen) this.#begin(run.from, run.command, true);
      this.#index = run.to;
    }
    this.#unsentFrom.fill(this.#index);
  }

  /** Returns the records that are in the journal but not yet in the log. */
  records(): Iterable<JournalRecord> {
    return this.#skipping.values();
  }

  onRequest(command: Command): void {
    if (!this.#hasRoom) this.#effects.note("limit");
    if (this.#waiting.length === 0 && this.#hasRoom) this.#suggest(command);
    else this.#waiting.add(command);
  }

  suggestWaiting(): void {
    while (this.#waiting.length > 0 && this.#hasRoom) this.#suggest(this.#waiting.take());
  }

  /** No waiting command can be chosen: it was never suggested, or a no-op is chosen in its slot. */
  rejectWaiting(): void {
    if (this.#waiting.length > 0) this.#env.probe?.("waiting command rejected without a majority");
    this.#waiting.rejectOld(Infinity);
  }

  /** Rule 1: suggests a command in the next slot. */
  #suggest(command: Command): void {
    const { self, others, replicas } = this.#env;
    const slot = this.#index;
    invariant(this.#log.at(slot) === undefined, "an owner uses a slot once");
    this.#unsentFrom[self] = slot;
    const from = Math.min(...this.#unsentFrom); // Optimization 2
    this.#unsentFrom.fill((this.#index += replicas));
    this.#begin(slot, command, false);
    this.#log.write({ type: "suggest", slot, command });
    // The suggestion waits for the journal: after a restart this replica must neither skip the slot nor use it again.
    this.#effects.broadcast(others, { type: "suggest", slot, command, from });
    this.#effects.send(self, { type: "accept", slot, from: slot, to: slot });
  }

  onAccept(from: ReplicaId, { slot }: MessageOf<"accept">): void {
    const suggestion = this.#open.get(slot);
    if (suggestion === undefined) return;
    suggestion.accepts = withReplica(suggestion.accepts, from);
    if (sizeOf(suggestion.accepts) < majorityOf(this.#env.replicas)) return;
    if (!suggestion.isInherited)
      this.#window.acknowledged(this.#env.now - suggestion.since, byteSizeOf(suggestion.command));
    // This need not wait for the journal, because the votes are durable.
    this.#effects.ahead.broadcast(this.#env.others, { type: "learn", slot });
    invariant(hasCommand(this.#log.at(slot)), "no revocation proposes a no-op where a majority accepts the suggestion");
    this.#log.write({ type: "learn", slot });
  }

  /** Resends the open suggestions, because they or their replies may be lost. */
  suggestAgain(to: ReplicaSet): void {
    for (const [slot, { command, accepts }] of this.#open)
      this.#effects.broadcast((to & ~accepts) as ReplicaSet, { type: "suggest", slot, command, from: slot });
  }

  /** Rule 4: a command that has lost its slot gets another. */
  onChosen(slot: number, chosen: Command): void {
    const suggestion = this.#open.get(slot);
    if (suggestion === undefined) return;
    this.#end(slot, suggestion);
    if (chosen.id === noop.id) this.#env.probe?.("suggestion lost to a revocation");
    if (chosen.id === noop.id && !suggestion.isInherited) this.#waiting.add(suggestion.command);
  }

  /** The snapshot has answered the clients of commands that it has executed; the other slots were revoked. */
  onSnapshot(): void {
    for (const [slot, suggestion] of this.#open) {
      if (slot >= this.#log.start) break;
      this.#env.probe?.("suggestion covered by a snapshot");
      this.#end(slot, suggestion);
      if (!suggestion.isInherited) this.#effects.reject(suggestion.command);
    }
    const first = this.#log.turnOf(this.#env.self, this.#log.start);
    if (first > this.#index) this.#unsentFrom.fill((this.#index = first));
  }

  /**
   * Rule 2: gives up this replica's unused slots below `slot`. That needs no quorum, because others propose only
   * no-ops.
   */
  skipTo(slot: number): void {
    if (slot <= this.#index) return;
    const { self } = this.#env;
    const [from, to] = [this.#index, this.#log.turnOf(self, slot)];
    const record: RecordOf<"chosen"> = { type: "chosen", from, to, commands: [] };
    this.#index = to;
    this.#skipping.set(from, record);
    this.#effects.persist(record);
    // This replica also learns the skip by message, because a restart would undo it until the record is durable.
    this.#effects.send(self, { type: "skip", from, to });
    if (!this.#isTimed) this.#effects.setTimer("skips", this.#skipDelay);
    this.#isTimed = true;
  }

  onOwnSkip({ from }: Span): void {
    this.#log.apply(this.#skipping.get(from)!);
    this.#skipping.delete(from);
  }

  /** Optimization 1: returns the skips that the next message to `replica` has to carry. */
  takeUnsentSkips(replica: ReplicaId): Span {
    const from = this.#unsentFrom[replica]!;
    this.#unsentFrom[replica] = this.#index;
    return { from, to: this.#index };
  }

  sendSkips(replica: ReplicaId): void {
    const { from, to } = this.takeUnsentSkips(replica);
    if (from < to && replica !== this.#env.self) this.#effects.send(replica, { type: "skip", from, to });
  }

  /**
   * Accelerator 1: sends the skips on their own, because two idle replicas exchange no message that could carry them.
   */
  onTimer(): void {
    this.#isTimed = false;
    for (const replica of membersOf(this.#env.others)) this.sendSkips(replica);
  }

  get #hasRoom(): boolean {
    return this.#open.size < maxOpen && this.#bytes < this.#window.bytes;
  }

  #begin(slot: number, command: Command, isInherited: boolean): void {
    if (isInherited) this.#env.probe?.("suggestion open after a restart");
    this.#open.set(slot, { command, isInherited, since: this.#env.now, accepts: noReplicas });
    this.#bytes += byteSizeOf(command);
  }

  #end(slot: number, { command }: Suggestion): void {
    this.#open.delete(slot);
    this.#bytes -= byteSizeOf(command);
  }
}
