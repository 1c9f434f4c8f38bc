/** Sends the clients' requests to the members of an external system. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import {
  keysSeen,
  type KeyOperation,
  type KeyResult,
  type Operation,
  type OperationResult,
} from "../../sdk/core/operation.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Reply } from "../../sdk/core/replies.ts";
import { reasonOf } from "./calls.ts";
import type { Quota } from "./quota.ts";
import { Failures, mayRepeat } from "./retries.ts";
import { NotTaken, type Answer, type Connection } from "./system.ts";

export interface ExternalClientListener {
  readonly now: Micros;
  /** Takes a reply like a replica's. A null `result` makes the client try another member. */
  answered(reply: Reply, member: ReplicaId): void;
  /** The outcome of the client's open request will never be known. */
  abandoned(client: number): void;
  /** The member will never accept such a request, so the run cannot go on. */
  refused(member: ReplicaId, reason: string): void;
  /** The quota has no room for a write. */
  full(): void;
}

/**
 * The client yields to the event loop after this many attempts. An adapter that returns without I/O would otherwise
 * starve all timers.
 */
const yieldInterval = 64;

export class ExternalClient {
  readonly failures = new Failures();
  /** This is true while every answer has had a revision. */
  hasRevisions = true;
  readonly #members: readonly Connection[];
  readonly #quota: Quota | null;
  readonly #listener: ExternalClientListener;
  /** The controller that aborts each client's attempt. */
  readonly #attempts = new Map<number, AbortController>();
  #isStopped = false;
  #ended = 0;

  constructor(members: readonly Connection[], quota: Quota | null, listener: ExternalClientListener) {
    this.#members = members;
    this.#quota = quota;
    this.#listener = listener;
  }

  get inFlight(): number {
    return this.#attempts.size;
  }

  reaches(member: ReplicaId): boolean {
    return !this.failures.isAvoided(member, this.#listener.now);
  }

  /** If the client has an attempt in flight, that attempt has timed out. */
  send(to: ReplicaId, request: Request): void {
    if (this.#isStopped) return;
    const earlier = this.#attempts.get(request.client);
    this.#attempts.delete(request.client);
    earlier?.abort();
    if (earlier !== undefined && !mayRepeat(request.operation)) return this.#listener.abandoned(request.client);
    const reserved = this.#quota === null ? 0 : this.#quota.reserve(request.operation);
    if (reserved !== null) return void this.#attempt(to, request, reserved);
    this.#isStopped = true;
    this.#listener.full();
  }

  abortAll(): void {
    for (const attempt of this.#attempts.values()) attempt.abort();
  }

  async #attempt(to: ReplicaId, request: Request, reserved: number): Promise<void> {
    const { client, sequence, operation } = request;
    const attempt = new AbortController();
    this.#attempts.set(client, attempt);
    const outcome = await this.#answerOf(to, request, attempt.signal).catch((error: unknown) => errorOf(error));
    if (++this.#ended % yieldInterval === 0) await nextTurn();
    const isUnknown = outcome instanceof Error && !mayRepeat(operation, isNotTaken(outcome));
    // A write without a reply may still be queued in the member.
    if (!isUnknown) this.#quota?.release(reserved, this.#listener.now / 1000);
    if (attempt.signal.aborted) return;
    this.#attempts.delete(client);
    if (outcome instanceof UsageError) return this.#listener.refused(to, reasonOf(outcome));
    if (outcome instanceof Error) {
      this.failures.add(to, this.#listener.now, reasonOf(outcome));
      return isUnknown
        ? this.#listener.abandoned(client)
        : this.#listener.answered({ client, sequence, result: null }, to);
    }
    const position = outcome.revision;
    this.hasRevisions &&= position !== undefined;
    // The store's revision rises with each write, so it can serve as the version of any key.
    const header =
      position === undefined
        ? undefined
        : { position, mark: 0, versions: keysSeen(operation, outcome).map(() => position) };
    this.#listener.answered({ client, sequence, result: resultOf(operation, outcome), header }, to);
  }

  async #answerOf(to: ReplicaId, { operation, read }: Request, signal: AbortSignal): Promise<Answer> {
    for (const local = read?.by === "local"; ; signal.throwIfAborted()) {
      const answer = await this.#members[to]!.execute(withOwnBuffers(operation), { local, signal });
      validateAnswer(operation, answer);
      // A member cannot be told to wait for the client's revision, so a stale read is repeated.
      if (!local || (answer.revision ?? Infinity) >= read.minPosition) return answer;
    }
  }
}

/** Values of workloads may be views of a shared buffer, which an adapter that uses `value.buffer` would not expect. */
const withOwnBuffers = (operation: Operation): Operation => {
  if (operation.type === "txn")
    return { ...operation, operations: operation.operations.map(withOwnBuffers) as KeyOperation[] };
  if (!("value" in operation)) return operation;
  const own = { ...operation, value: new Uint8Array(operation.value) };
  return own.type === "cas" && own.expected !== null ? { ...own, expected: new Uint8Array(own.expected) } : own;
};

const keyResultOf = ({ ok, value }: KeyResult): KeyResult => ({ ok, value });

/** Drops all fields that do not belong to this kind of operation, because the history and the checkers tell results by their fields. */
const resultOf = ({ type }: Operation, answer: Answer): OperationResult => {
  if (type === "scan" && "entries" in answer) return { ok: answer.ok, entries: answer.entries };
  if (type === "txn" && "results" in answer) return { ok: answer.ok, results: answer.results.map(keyResultOf) };
  return keyResultOf(answer as KeyResult);
};

const errorOf = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)));

const isNotTaken = (error: unknown): boolean =>
  error instanceof NotTaken ||
  (error instanceof Error && ((error as NodeJS.ErrnoException).code === "ECONNREFUSED" || isNotTaken(error.cause)));

const hasValue = (part: unknown): boolean => {
  const value = (part as { readonly value?: unknown } | null | undefined)?.value;
  return value === null || value instanceof Uint8Array;
};

const validateAnswer = ({ type }: Operation, answer: Answer | undefined): void => {
  const list = type === "scan" ? "entries" : type === "txn" ? "results" : null;
  const parts: unknown = list === null ? [answer] : (answer as Partial<Record<string, unknown>> | undefined)?.[list];
  if (typeof answer?.ok === "boolean" && Array.isArray(parts) && parts.every(hasValue)) return;
  throw new UsageError(
    `its adapter's answer to a ${type} is none; allowed: { ok, ${list ?? "value"} }, each value bytes or null`,
  );
};
