/**
 * Quorum reads for protocols without a leader (A. Charapko, A. Ailijiang, M. Demirbas, "Linearizable Quorum Reads in
 * Paxos", HotStorage 2019). Every write that is executed anywhere is known to a majority. So a replica asks a majority
 * for its last writes of the keys, waits until it has executed those, and then reads its own state.
 */
import { list, uint, union, type Infer } from "../core/codec.ts";
import { noop, type Command } from "../core/command.ts";
import {
  majorityOf,
  noReplicas,
  sizeOf,
  withReplica,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../core/ids.ts";
import type { Effects, Env } from "../core/protocol.ts";
import { WaitingRoom } from "./waiting.ts";

/** Spread these into a protocol's messages. */
export const quorumReadMessages = {
  askWritten: { read: uint, keys: list(uint) },
  written: { read: uint, positions: list(uint) },
};
type Message = Infer<ReturnType<typeof union<typeof quorumReadMessages>>>;
type Output = Pick<Required<Effects<Message, never, never>>, "ahead" | "read" | "reject">;

/** A protocol implements this to use `QuorumReads`. */
export interface WriteLog {
  /** Returns, for each log, how far it must be executed to include all writes known here that conflict with `read`. */
  written(read: Command): readonly number[];
  hasExecuted(read: Command, positions: readonly number[]): boolean;
}

interface Read {
  readonly command: Command;
  readonly since: Micros;
  replied: ReplicaSet;
  positions: readonly number[];
}

export class QuorumReads {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: WriteLog;
  readonly #room = new WaitingRoom();
  /** The reads that wait for replies, and those that wait for execution, by the id of their command. */
  readonly #asking = new Map<number, Read>();
  readonly #behind = new Map<number, Read>();

  constructor(env: Env, effects: Output, log: WriteLog) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
  }

  onRead(command: Command): void {
    if (this.#room.isFull) return this.#effects.reject(command);
    this.#room.enter(command);
    this.#asking.set(command.id, { command, since: this.#env.now, replied: noReplicas, positions: [] });
    // Neither request nor reply waits for the journal. They promise nothing, and memory has all that the journal has.
    this.#effects.ahead.broadcast(this.#env.everyone, { type: "askWritten", read: command.id, keys: command.keys });
  }

  onMessage(from: ReplicaId, message: Message): void {
    if (message.type === "askWritten") {
      const positions = this.#log.written({ ...noop, keys: message.keys });
      return this.#effects.ahead.send(from, { type: "written", read: message.read, positions });
    }
    const read = this.#asking.get(message.read);
    if (read === undefined) return;
    read.replied = withReplica(read.replied, from);
    read.positions = message.positions.map((position, log) => Math.max(position, read.positions[log] ?? 0));
    if (sizeOf(read.replied) < majorityOf(this.#env.replicas)) return;
    this.#asking.delete(message.read);
    this.#behind.set(message.read, read);
  }

  /** Call it after every message, of any type. */
  afterStep(): void {
    if (this.#behind.size === 0) return;
    for (const { command, positions } of this.#behind.values())
      if (this.#log.hasExecuted(command, positions)) this.#effects.read(this.#close(command));
  }

  /**
   * Removes and returns the reads that arrived before that time. Replies may be lost, or name a write that is never
   * decided.
   */
  takeOld(before: Micros): Command[] {
    const old = [...this.#asking.values(), ...this.#behind.values()].filter(({ since }) => since < before);
    return old.map(({ command }) => this.#close(command));
  }

  #close(command: Command): Command {
    this.#asking.delete(command.id);
    this.#behind.delete(command.id);
    this.#room.leave(command);
    return command;
  }
}
