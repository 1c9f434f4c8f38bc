/**
 * A shard is a state machine together with the sessions of its clients. It applies each request exactly once, and replies.
 * A group without partitions has one shard. With partitions each range is a shard, so its sessions move with its keys.
 */
import { DecodeError, Reader, type Writer } from "../../sdk/core/bytes.ts";
import { readOperation } from "../../sdk/core/operation.ts";
import type { ReadPath } from "../../sdk/core/read-kind.ts";
import { ordinaryRun, RequestTable } from "../../sdk/core/request-table.ts";
import { readRequest, RequestHeader, type Request } from "../../sdk/core/request.ts";
import type { Executed } from "../../sdk/core/sequence-sets.ts";
import type { Contention } from "./contention.ts";
import { generationIn, Generations } from "./generations.ts";
import type { EngineHost, ShardObserver } from "./host.ts";
import type { AccessListener, StateMachine } from "./machine.ts";
import { resultToKeep, Sessions } from "./sessions.ts";

/** Executes the requests of a group's commands. This is its only shard, or the ranges that it holds. */
export interface RequestExecutor {
  /** Executes all requests that are left in `reader`. `replies` is true at the replica that answers their clients. */
  executeAll(reader: Reader, replies: boolean): void;
  /** Answers a read from the current state, without recording it in a session. */
  read(request: Request): void;
  /** Does the same for all requests that are left in `reader`, which ask for this path. */
  readAll(reader: Reader, path: ReadPath): void;
  /** Returns whether a write at this time or before may still be decided in the client's range. */
  isOpen(client: number, time: number): boolean;
  /** Answers a retry from its session. Returns false if the request has not been executed. One that has expired counts as executed. */
  answerRetry(client: number, sequence: number): boolean;
  hasExecuted(client: number, sequence: number): boolean;
  /** Returns the number of rows before the first one that has been executed. */
  unexecuted(table: RequestTable): number;
}

/** The progress of a replica, which goes into the headers of its replies. */
export interface Progress {
  /** Once some client reads, replies carry a `ResponseHeader`. A load that only writes does not pay for it. */
  reportsVersions: boolean;
  readonly executedCommands: number;
  /** See `ResponseHeader.mark`. */
  readonly mark: number;
}

export interface ShardHost {
  readonly replier: Pick<EngineHost, "respond" | "respondAll">;
  readonly observer: ShardObserver;
  /** This is null if the protocol orders all commands. */
  readonly contention: Pick<Contention, "accessed" | "accessedAll"> | null;
  readonly progress: Progress;
  /** If the shard is a range, this is the number of ranges. */
  readonly ranges?: number;
}

/** This is what the service writes before its first call, so such a snapshot fits machines with and without it. */
const emptyExtension = new Uint8Array(4);

const noVersions: readonly number[] = [];

/** All replicas of a thread share one table, because each is done with it before another one takes a step. */
const shared = new RequestTable();

/** Replies to all rows of a table that has been applied. With a `position`, each reply has a header. */
export const respondToAll = (replier: ShardHost["replier"], table: RequestTable, position: number | null): void => {
  if (replier.respondAll?.(table, position) === true) return;
  const { clients, sequences, versions, bypassesLog } = table;
  for (let row = 0; row < table.count; row++) {
    const header = position === null ? undefined : { position, mark: 0, versions: [versions[row]! >>> 0] };
    replier.respond(clients[row]!, bypassesLog ? -sequences[row]! : sequences[row]!, table.resultOf(row), header);
  }
};

export class Shard implements RequestExecutor, AccessListener {
  readonly machine: StateMachine;
  readonly #replier: ShardHost["replier"];
  readonly observer: ShardObserver;
  readonly #contention: ShardHost["contention"];
  readonly #progress: Progress;
  readonly #sessions = new Sessions();
  readonly #generations: Generations;
  /** The request that is being applied. */
  readonly #request = new RequestHeader();

  constructor(machine: StateMachine, { replier, observer, contention, progress, ranges = 1 }: ShardHost) {
    this.machine = machine;
    this.#replier = replier;
    this.observer = observer;
    this.#contention = contention;
    this.#progress = progress;
    this.#generations = new Generations(this.#sessions, ranges);
  }

  // --- RequestExecutor ---

  executeAll(reader: Reader, replies: boolean): void {
    while (!reader.done) {
      if (this.acceptsTables && shared.read(reader) && this.executeTable(shared, reader, replies)) continue;
      for (let left = ordinaryRun; left > 0 && !reader.done; left--) {
        this.#request.read(reader);
        this.#executeNext(reader, replies);
      }
    }
  }

  readAll(reader: Reader, path: ReadPath): void {
    while (this.acceptsTables && shared.read(reader, path)) {
      reader.position = shared.end;
      this.machine.applyTable!(shared);
      this.observer.reached?.("table of reads answered");
      respondToAll(this.#replier, shared, this.#progress.executedCommands);
    }
    while (!reader.done) this.read(readRequest(reader));
  }

  read({ client, sequence, operation, read }: Request): void {
    if (read?.by === "snapshot")
      return this.#replier.respond(client, sequence, this.machine.readAt?.(operation, read.minPosition) ?? null);
    const result = this.machine.read(operation);
    const versions = this.machine.lastVersions();
    const mark = read?.by === "local" ? this.#progress.mark : 0;
    this.#replier.respond(client, sequence, result, { position: this.#progress.executedCommands, mark, versions });
  }

  isOpen(_client: number, time: number): boolean {
    return (this.machine.closedTime ?? Infinity) < time;
  }

  answerRetry(client: number, sequence: number): boolean {
    if (this.#generations.hasExpired(client, sequence)) {
      this.#replier.respond(client, sequence, this.#generations.expiry);
      return true;
    }
    const session = this.#sessions.find(client);
    if (session === undefined || !this.#sessions.executed(session, sequence)) return false;
    this.#reply(client, sequence, session);
    this.observer.reached?.("retry answered from its session");
    return true;
  }

  hasExecuted(client: number, sequence: number): boolean {
    if (this.#generations.hasExpired(client, sequence)) return true;
    const session = this.#sessions.find(client);
    return session !== undefined && this.#sessions.executed(session, sequence);
  }

  unexecuted(table: RequestTable): number {
    return this.#sessions.unexecuted(table);
  }

  // --- The steps of `executeAll`, for a caller that has several shards. ---

  /** Executes the request whose operation is at the reader's position, unless it has been executed before. */
  execute(client: number, sequence: number, reader: Reader, replies: boolean): void {
    this.#request.client = client;
    this.#request.sequence = sequence;
    this.#executeNext(reader, replies);
  }

  get acceptsTables(): boolean {
    return this.machine.acceptsTables === true;
  }

  /** Executes a table up to the first retry in it, and moves the reader there. Returns false if it executed nothing. */
  executeTable(table: RequestTable, reader: Reader, replies: boolean): boolean {
    const count = (table.count = this.#sessions.recordAll(table));
    const { observer } = this;
    const progress = this.#progress;
    reader.position = table.end;
    this.machine.applyTable!(table);
    if (table.hasGets) {
      this.#sessions.recordValues(table);
      progress.reportsVersions = true;
    }
    this.#contention?.accessedAll(table);
    observer.reached?.("table of requests executed");
    if (observer.appliedAll !== undefined) observer.appliedAll(table);
    else
      for (let row = 0; row < count; row++)
        observer.applied(table.cells[row]!, table.gets[row] === 1, table.clients[row]!, table.sequences[row]!, false);
    if (replies) respondToAll(this.#replier, table, progress.reportsVersions ? progress.executedCommands : null);
    return count > 0;
  }

  // --- Snapshots. The machine's own section precedes these. ---

  /** Writes the machine's extension, the sessions and their generation. */
  writeRest(writer: Writer): void {
    if (this.machine.extension === undefined) writer.raw(emptyExtension);
    else this.machine.extension.snapshot(writer);
    this.#sessions.write(writer);
    this.#generations.write(writer);
  }

  /** Reads what `writeRest` wrote, and returns which requests have been executed. Throws a `DecodeError`. */
  installRest(reader: Reader, hasExtension = true): Executed {
    if (hasExtension) this.#installExtension(reader);
    // The sessions keep views of their results. They get a copy of their section, so that the snapshot can be freed.
    const section = new Reader(reader.bytes.slice(reader.position, reader.end));
    const executed = this.#sessions.replace(section);
    this.#generations.install(section);
    return executed;
  }

  // --- AccessListener ---

  accessed(key: number, readOnly: boolean, further: boolean): void {
    if (readOnly) this.#progress.reportsVersions = true;
    this.#contention?.accessed(key, readOnly, further);
    this.observer.applied(key, readOnly, this.#request.client, this.#request.sequence, further);
  }

  scanned(): void {
    this.#progress.reportsVersions = true;
    this.observer.scanned(this.#request.client, this.#request.sequence);
  }

  // --- Internals. ---

  #executeNext(reader: Reader, replies: boolean): void {
    const { client, sequence } = this.#request;
    if (this.#generations.isGateway(client)) return this.#executeForGateway(reader, replies);
    const session = this.#sessions.of(client);
    const isNew = !this.#sessions.executed(session, sequence);
    if (isNew) this.#sessions.record(session, sequence, resultToKeep(client, this.machine.apply(reader, this)));
    else readOperation(reader);
    if (!replies) return;
    const versions = isNew && this.#progress.reportsVersions ? this.machine.lastVersions() : noVersions;
    this.#reply(client, sequence, session, versions);
  }

  #executeForGateway(reader: Reader, replies: boolean): void {
    const { client, sequence } = this.#request;
    if (this.hasExecuted(client, sequence)) readOperation(reader);
    else {
      const own = this.#generations.apply(reader);
      if (own?.value) this.observer.renewed?.(client, sequence, generationIn(own), this.#generations.latest());
      const result = own ?? this.machine.apply(reader, this);
      // A renewal may have ended its own generation.
      if (!this.#generations.hasExpired(client, sequence))
        this.#sessions.record(this.#sessions.of(client), sequence, resultToKeep(client, result));
    }
    if (!replies) return;
    if (this.#generations.hasExpired(client, sequence))
      this.#replier.respond(client, sequence, this.#generations.expiry);
    else this.#reply(client, sequence, this.#sessions.of(client));
  }

  #reply(client: number, sequence: number, session: number, versions = noVersions): void {
    const result = this.#sessions.result(session, sequence);
    if (result === undefined) return;
    if (!this.#progress.reportsVersions) return this.#replier.respond(client, sequence, result);
    this.#replier.respond(client, sequence, result, { position: this.#progress.executedCommands, mark: 0, versions });
  }

  #installExtension(reader: Reader): void {
    if (this.machine.extension !== undefined) this.machine.extension.install(reader);
    else if (reader.raw(emptyExtension.length).some((byte) => byte !== 0))
      throw new DecodeError("the snapshot contains data of the service, which this state machine would lose");
  }
}
