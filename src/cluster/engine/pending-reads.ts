/** Tracks the reads that bypass the log, from their arrival until they are answered or rejected. */
import type { Reader } from "../../sdk/core/bytes.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { commandIdOf, readCounters, touchesEveryKey, type Command, type CommandId } from "../../sdk/core/command.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { isReadOnly, keysOf } from "../../sdk/core/operation.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { ReadKind, ReadPath } from "../../sdk/core/read-kind.ts";
import { Batch, type Arrival } from "./batch.ts";
import { firstCounterOf, type EngineSettings } from "./env.ts";
import type { EngineHost, Observer } from "./host.ts";
import { readerOf, requestsOf, type ReadOptions, type Request } from "../../sdk/core/request.ts";
import type { Executor } from "./executor.ts";

/** A protocol may lose reads, so the oldest command is rejected when this many are pending. */
const maxOpen = 2 ** 17;

/** Passes a command of reads to the protocol. */
type Submit = (command: Command, path: ReadPath, independent: boolean) => void;

interface ReadBatch {
  readonly path: ReadPath;
  readonly batch: Batch;
}

export class PendingReads {
  readonly #kinds: readonly ReadKind[];
  readonly #settings: EngineSettings;
  readonly #executor: Executor;
  readonly #host: EngineHost;
  readonly #observer: Observer;
  readonly #submit: Submit;
  #counter: number;
  /**
   * Reads of one kind that arrive together share a command. Quorum reads of one key each are kept apart from those of
   * several keys, because a protocol may have to order the latter.
   */
  readonly #batches = new Map<ReadPath | "independent", ReadBatch>();
  readonly #open = new Map<
    CommandId,
    { readonly path: ReadPath; readonly command: Command; readonly arrivals: readonly Arrival[] }
  >();
  /** Holds each client's local read whose `minPosition` this replica has not reached. */
  readonly #early = new Map<number, { readonly request: Request; readonly at: Micros }>();
  /** The lowest `minPosition` in `#early`. */
  #awaited = Infinity;
  /** Holds each client's snapshot read whose time is not closed at this replica. */
  readonly #unclosed = new Map<number, { readonly request: Request; readonly at: Micros }>();

  constructor(
    protocol: Protocol,
    settings: EngineSettings,
    executor: Executor,
    host: EngineHost,
    observer: Observer,
    submit: Submit,
  ) {
    this.#kinds = capabilitiesOf(protocol).readKinds;
    this.#settings = settings;
    this.#executor = executor;
    this.#host = host;
    this.#observer = observer;
    this.#submit = submit;
    this.#counter = readCounters + firstCounterOf(settings);
  }

  add(request: Request, { by }: ReadOptions, now: Micros): void {
    this.#observer.asked?.(true);
    if ((by !== "snapshot" && !this.serves(by)) || !isReadOnly(request.operation))
      return this.#host.respond(request.client, request.sequence, null);
    if (by === "snapshot") return this.#answerIfClosed(request, now, now);
    if (by === "local") return this.#answerLocally(request, now, now);
    const batch = this.#batchFor(by, readsOneKey(request));
    batch.add(request, now);
    if (batch.full) this.propose();
  }

  serves(kind: ReadKind): boolean {
    return this.#kinds.includes(kind);
  }

  /** Is like `add`, for an encoded `get` whose path the protocol serves. See `Batch.addEncoded`. */
  addEncodedGet(path: ReadPath, reader: Reader, start: number, now: Micros): void {
    const batch = this.#batchFor(path, true);
    batch.addEncoded(reader, start, now);
    if (batch.full) this.propose();
  }

  propose(): void {
    if (this.#batches.size === 0) return;
    for (const [group, { path, batch }] of this.#batches) {
      if (batch.size === 0) continue;
      if (this.#open.size >= maxOpen) this.reject(this.#open.keys().next().value!);
      const { command, arrivals } = batch.take(commandIdOf(this.#counter++, this.#settings.self));
      this.#open.set(command.id, { path, command, arrivals });
      this.#submit(command, path, group === "independent");
    }
  }

  /**
   * Answers the command's reads, if it is pending here. `taken` is its path, if that differs from the requested one.
   */
  answer(id: CommandId, now: Micros, taken?: ReadKind): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    this.#open.delete(id);
    this.#executor.requests.readAll(readerOf(open.command), open.path);
    for (const { at, requests } of open.arrivals) this.#observer.read(now - at, requests, taken ?? open.path);
  }

  /** Rejects the command's reads, if it is pending here. */
  reject(id: CommandId): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    for (const { client, sequence } of requestsOf(open.command)) this.#host.respond(client, sequence, null);
    this.#open.delete(id);
  }

  /** A snapshot may cover reads that the protocol has ordered, and those are never executed here. Their clients retry. */
  installed(now: Micros): void {
    for (const id of this.#open.keys()) this.reject(id);
    this.executed(null, now);
  }

  /** Replies to the pending reads that are now ready. `command` is null after a snapshot was installed. */
  executed(command: Command | null, now: Micros): void {
    if (this.#executor.executedCommands >= this.#awaited) this.#answerEarly(now);
    // Only a command on every key closes a time or moves a range.
    if (this.#unclosed.size > 0 && (command === null || touchesEveryKey(command)))
      for (const { request, at } of this.#unclosed.values()) this.#answerIfClosed(request, at, now);
  }

  #batchFor(path: ReadPath, hasOneKey: boolean): Batch {
    const group = path === "quorum" && hasOneKey ? "independent" : path;
    let next = this.#batches.get(group);
    if (next === undefined) this.#batches.set(group, (next = { path, batch: new Batch(this.#settings.batch) }));
    return next.batch;
  }

  #answerIfClosed(request: Request, at: Micros, now: Micros): void {
    const { client, read } = request;
    if (this.#executor.requests.isOpen(client, read!.minPosition))
      return void this.#unclosed.set(client, { request, at });
    this.#unclosed.delete(client);
    this.#executor.requests.read(request);
    this.#observer.read(now - at, 1, "snapshot");
  }

  #answerEarly(now: Micros): void {
    const early = [...this.#early.values()];
    this.#early.clear();
    this.#awaited = Infinity;
    for (const { request, at } of early) this.#answerLocally(request, at, now);
  }

  #answerLocally(request: Request, at: Micros, now: Micros): void {
    const { minPosition } = request.read!;
    if (minPosition > this.#executor.executedCommands) {
      this.#early.set(request.client, { request, at });
      this.#awaited = Math.min(this.#awaited, minPosition);
    } else {
      this.#executor.requests.read(request);
      this.#observer.read(now - at, 1, "local");
    }
  }
}

const readsOneKey = ({ operation }: Request): boolean => operation.type === "get" || keysOf(operation)?.length === 1;
