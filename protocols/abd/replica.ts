/**
 * ABD: H. Attiya, A. Bar-Noy, D. Dolev, "Sharing Memory Robustly in Message-Passing Systems" (JACM 1995), with the many
 * writers of N. Lynch and A. Shvartsman (FTCS 1997). A replica asks a majority for the keys of a command, carries the
 * command out on the newest values, and stores them at a majority: those that it has only read, too.
 */
import {
  keysOf,
  majorityOf,
  millisecond,
  noReplicas,
  operationsOf,
  sizeOf,
  WaitingRoom,
  withReplica,
  type Command,
  type Effects,
  type Env,
  type KeyOperation,
  type KeyResult,
  type Micros,
  type Operation,
  type OperationResult,
  type Replica,
  type ReplicaId,
  type ReplicaSet,
  type Status,
} from "paxbench";
import type { JournalRecord, Message, Register } from "./messages.ts";

export interface Options {
  readonly retry: number;
}

export type Output = Required<Effects<Message, JournalRecord, "retry">>;

/** A command of this replica's clients. */
interface Open {
  readonly command: Command;
  readonly operations: readonly Operation[];
  /** By key: the newest that any answer has had. */
  readonly newest: Map<string, Register>;
  /** Null in the first phase. */
  results: OperationResult[] | null;
  question: Message;
  askedAt: Micros;
  answers: ReplicaSet;
}

const isNewer = (a: Register, b: Register | undefined): boolean =>
  a.counter > (b?.counter ?? 0) || (a.counter === b?.counter && a.writer > b.writer);

/** Returns whether an answer has a newer value than all earlier answers to the same query. */
const disagrees = (held: readonly Register[], { answers, newest }: Open): boolean =>
  answers !== noReplicas && held.some((register) => isNewer(register, newest.get(register.key)));

export class AbdReplica implements Replica<Message, JournalRecord, "retry"> {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #retry: Micros;
  readonly #registers = new Map<string, Register>();
  readonly #open = new Map<number, Open>();
  readonly #room = new WaitingRoom();

  constructor(env: Env, effects: Output, { retry }: Options) {
    this.#env = env;
    this.#effects = effects;
    this.#retry = retry * millisecond;
  }

  restore(journal: Iterable<JournalRecord>): void {
    for (const { registers } of journal) this.#keep(registers);
  }

  *compacted(): Generator<JournalRecord> {
    yield { type: "stored", registers: [...this.#registers.values()] };
  }

  start(): void {
    this.#effects.setTimer("retry", this.#retry);
  }

  onRequest(command: Command): void {
    if (this.#room.isFull) return this.#effects.reject(command);
    const operations = operationsOf(command);
    const keys = [...new Set(operations.flatMap((operation) => keysOf(operation) ?? []))];
    const question = { type: "query", id: command.id, keys } as const;
    const open = { command, operations, newest: new Map(), results: null, question, askedAt: 0, answers: noReplicas };
    this.#room.enter(command);
    this.#open.set(command.id, open);
    this.#ask(open);
  }

  /** Answers leave behind the journal: what a replica has shown or confirmed, it still has after a restart. */
  onMessage(from: ReplicaId, message: Message): void {
    const { id } = message;
    if (message.type === "query") {
      const registers = message.keys.flatMap((key) => this.#registers.get(key) ?? []);
      return this.#effects.send(from, { type: "held", id, registers });
    }
    if (message.type === "store") {
      const registers = this.#keep(message.registers);
      if (registers.length > 0) this.#effects.persist({ type: "stored", registers });
      return this.#effects.send(from, { type: "stored", id });
    }
    const open = this.#open.get(id);
    if (open === undefined || (message.type === "held") !== (open.results === null)) return;
    if (message.type === "held" && this.#env.probe !== undefined && disagrees(message.registers, open))
      this.#env.probe("replicas disagree about a register");
    if (message.type === "held")
      for (const held of message.registers)
        if (isNewer(held, open.newest.get(held.key))) open.newest.set(held.key, held);
    open.answers = withReplica(open.answers, from);
    if (sizeOf(open.answers) < majorityOf(this.#env.replicas)) return;
    if (open.results === null) return this.#store(open);
    this.#open.delete(id);
    this.#room.leave(open.command);
    this.#effects.answer(open.command, open.results);
  }

  onTimer(): void {
    for (const open of this.#open.values()) if (this.#env.now - open.askedAt >= this.#retry) this.#ask(open);
    this.#effects.setTimer("retry", this.#retry);
  }

  /** The second phase. A read stores what it has found, or a later one might find less. */
  #store(open: Open): void {
    const { command, newest } = open;
    const apply = (operation: KeyOperation): KeyResult => {
      const { key, type } = operation;
      const before = newest.get(key);
      if (type === "get") return { ok: true, value: before?.value ?? null };
      if (type !== "put" && type !== "delete") throw new TypeError(`a register has no ${type}`);
      const value = type === "put" ? operation.value : null;
      newest.set(key, { key, counter: (before?.counter ?? 0) + 1, writer: command.id, value });
      return { ok: true, value: null };
    };
    // Workloads prepare their keys by transactions, while no other client looks.
    open.results = open.operations.map((operation) =>
      operation.type === "txn"
        ? { ok: true, results: operation.operations.map(apply) }
        : apply(operation as KeyOperation),
    );
    open.question = { type: "store", id: command.id, registers: [...newest.values()] };
    open.answers = noReplicas;
    this.#ask(open);
  }

  /** Ahead of the journal: a question promises nothing, and no later life has a command of this id. */
  #ask(open: Open): void {
    if (open.answers !== noReplicas) this.#env.probe?.("phase repeated for silent replicas");
    open.askedAt = this.#env.now;
    this.#effects.ahead.broadcast((this.#env.everyone & ~open.answers) as ReplicaSet, open.question);
  }

  /** Those that are newer than its own, which it answers. Values are copied, because they share a buffer with others. */
  #keep(registers: readonly Register[]): Register[] {
    const newer = registers.filter((register) => isNewer(register, this.#registers.get(register.key)));
    for (const each of newer)
      this.#registers.set(each.key, { ...each, value: each.value && new Uint8Array(each.value) });
    return newer;
  }

  status(): Status {
    return { keys: this.#registers.size, open: this.#open.size };
  }
}
