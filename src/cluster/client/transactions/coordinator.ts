/**
 * Two-phase commit over the logs of several ranges (Corbett et al., Spanner, §4.2.1). A state machine cannot send, so the client
 * drives it: each range logs a prepare with its locks, one of them logs the decision, and then the others log that.
 *
 * The client keeps nothing that the logs do not have. Any client that runs into a lock can get the decision from the coordinating range,
 * where asking for it aborts an attempt that has none yet, and can apply it. So a dead client blocks nobody for long.
 *
 * Deadlocks are prevented by wound-wait (Rosenkrantz, Stearns and Lewis 1978): a transaction aborts the younger ones in its way,
 * and waits for the older ones. It keeps its age when it is retried, so it does not starve.
 */
import { invariant } from "../../../sdk/core/assert.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import type { KeyOperation, Operation, OperationResult } from "../../../sdk/core/operation.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { encodeCall, isOlder, type CallReply, type Ticket } from "../../../sdk/core/transaction-calls.ts";
import type { TransactionEvent } from "../../measure/transactions.ts";
import { backoffAfter, lockTimeout, Wait, type Blocker, type LockRules, type WaitSettings } from "./wait.ts";

export interface Call {
  readonly range: RangeId;
  readonly operation: Operation;
  /** The time of a snapshot read. */
  readonly at?: Micros;
  /** See `Request.exclusive`. */
  readonly exclusive?: boolean;
}

/** A task yields calls, which are sent in parallel, and is resumed with their replies. Or it yields a time to sleep. */
export type Task<T = void> = Generator<readonly Call[] | Micros, T, readonly CallReply[]>;

/** The operations of a transaction in one range. */
export interface Part {
  readonly range: RangeId;
  readonly operations: readonly KeyOperation[];
}

export type Done = CallReply & { readonly type: "done" };

export interface CoordinatorHost {
  /** A monotonic time, for timeouts. */
  readonly now: Micros;
  /** Returns a time that the true time has not passed. */
  latest(): Micros;
  /** Sends a call that the transaction does not wait for, and repeats it until it is answered. */
  later(call: Call, answered: () => void): void;
  counted(event: TransactionEvent): void;
}

export interface CoordinatorSettings extends WaitSettings {
  /** No other coordinator of the cluster may have this number. */
  readonly client: number;
  /** This is true if writes get a time, so that they can be read in the past. */
  readonly hasVersions: boolean;
  readonly lockRules?: LockRules | undefined;
}

/** A client remembers for this many timeouts that an attempt was in its way. */
const rememberedTimeouts = 4;

/** Runs one transaction at a time. */
export class Coordinator {
  readonly #settings: CoordinatorSettings;
  readonly #host: CoordinatorHost;
  #attempts = 0;
  /** For each range, the commits that it has decided and that all participants have applied since. */
  readonly #forgettable = new Map<RangeId, number[]>();
  /**
   * When each ticket was first found in the way, the earliest first. This outlasts a `send`, because a snapshot read may
   * expire and begin again before the timeout.
   */
  readonly #met = new Map<string, Micros>();

  constructor(settings: CoordinatorSettings, host: CoordinatorHost) {
    this.#settings = settings;
    this.#host = host;
  }

  /** Returns the result of each part and the time of the commit. If a condition fails, `results` is null. */
  *commit(parts: readonly Part[]): Task<{ readonly time: Micros; readonly results: OperationResult[] | null }> {
    const { client, hasVersions } = this.#settings;
    const [first, ...others] = parts as readonly [Part, ...Part[]];
    const began = this.#host.latest();
    for (;;) {
      const ticket = { client, attempt: ++this.#attempts, coordinator: first.range, began };
      const proposed = hasVersions ? this.#host.latest() : 0;
      const votes = (yield* this.prepare(ticket, parts, ({ operations }, renewed) =>
        encodeCall({ type: "prepare", ticket: renewed, time: proposed }, operations),
      )) as (Done | undefined)[];
      const time = Math.max(...votes.map((vote) => vote?.time ?? 0));
      if (votes.some((vote) => vote?.result.ok === false)) {
        // Nobody else proposes to commit, so this abort needs no decision in the log.
        const locked = parts.filter((_, index) => votes[index]?.result.ok !== false);
        this.#resolveLater(ticket, null, locked);
        return { time, results: null };
      }
      const forget = this.#forgettable.get(first.range)?.splice(0) ?? [];
      const decide = encodeCall({ type: "decide", ...ticket, commit: time, forget }, keysIn(first));
      const commit = decisionIn((yield [{ range: first.range, operation: decide }])[0]!);
      this.#resolveLater(ticket, commit, others);
      if (commit !== null) return { time, results: votes.map((vote) => vote!.result) };
      this.#host.counted("aborts");
      this.#host.counted("retries");
    }
  }

  /**
   * Prepares the parts until all have their locks, and returns their votes. It stops early if a condition fails, and leaves the
   * missing votes undefined.
   */
  *prepare<P extends { readonly range: RangeId }>(
    ticket: Ticket,
    parts: readonly P[],
    prepareOf: (part: P, renewed: Ticket) => Operation,
  ): Task<(CallReply | undefined)[]> {
    const host = this.#host;
    let calls = parts.map((part) => ({ range: part.range, operation: prepareOf(part, ticket) }));
    if (this.#settings.lockRules?.waitsInLine === false) return yield* this.send(calls, ticket);
    const ranges = parts.map(({ range }) => range);
    const wait = new Wait(ticket, ranges, this.#settings, host.now);
    const votes: (CallReply | undefined)[] = parts.map(() => undefined);
    for (let renewals = 1; ; renewals++) {
      const replies = yield calls;
      for (const [at, reply] of replies.entries()) {
        const { range } = calls[at]!;
        // A part that is prepared again gives way to older waiters, so only its latest vote counts.
        votes[ranges.indexOf(range)] = reply.type === "locked" ? undefined : reply;
        wait.record(range, reply.type === "locked" ? reply.holders : [], host.now);
      }
      if (!votes.includes(undefined) || replies.some(hasFailed)) return votes;
      if (renewals === 1) host.counted("lockWaits");
      const victims = wait.victims();
      if (victims.length > 0) yield* removeLocks(victims);
      else yield wait.sleep(host.now);
      calls = wait
        .poll(host.now)
        .map((range) => ({ range, operation: prepareOf(parts[ranges.indexOf(range)]!, { ...ticket, renewals }) }));
    }
  }

  /**
   * Sends calls that take no place in line, and repeats each until no lock is in its way. They abort others only after the
   * timeout. Without `waitsInLine`, prepares are sent in this way too, with their `ticket`.
   */
  *send(calls: readonly Call[], ticket?: Ticket): Task<(CallReply | undefined)[]> {
    const replies: (CallReply | undefined)[] = calls.map(() => undefined);
    const began = this.#host.now;
    let fastest = this.#settings.lockRules?.allowsForRounds === false ? 0 : Infinity;
    for (let open = [...calls.keys()], hasWaited = false; ; hasWaited = true) {
      const sent = this.#host.now;
      const found = yield open.map((index) => calls[index]!);
      const blocked = found.flatMap((reply, at) => {
        if (reply.type === "locked")
          return reply.holders.map((holder) => ({ ...holder, range: calls[open[at]!]!.range }));
        replies[open[at]!] = reply;
        return [];
      });
      if (blocked.length === 0 || found.some(hasFailed)) return replies;
      if (!hasWaited) this.#host.counted("lockWaits");
      open = open.filter((index) => replies[index] === undefined);
      const { now } = this.#host;
      fastest = Math.min(fastest, now - sent);
      const timeout = lockTimeout(this.#settings.timeout, fastest);
      const victims = blocked.filter(
        ({ ticket: other }) => (ticket !== undefined && isOlder(ticket, other)) || this.#isOverdue(other, now, timeout),
      );
      if (victims.length > 0) yield* removeLocks(victims);
      else yield backoffAfter(now - began);
    }
  }

  /** Returns whether this ticket, which is in the way, has been so for the timeout. */
  #isOverdue({ client, attempt, renewals = 0 }: Ticket, now: Micros, timeout: Micros): boolean {
    const name = `${client}.${attempt}.${renewals}`;
    if (this.#met.has(name)) return now - this.#met.get(name)! >= timeout;
    for (const [other, since] of this.#met) {
      if (now - since < rememberedTimeouts * timeout) break;
      this.#met.delete(other);
    }
    this.#met.set(name, now);
    return false;
  }

  /** The client gets its reply meanwhile, because the decision is final. */
  #resolveLater(ticket: Ticket, commit: Micros | null, parts: readonly Part[]): void {
    let open = parts.length;
    for (const part of parts)
      this.#host.later(resolveCall(ticket, commit, part.range, keysIn(part)), () => {
        if (--open > 0 || commit === null) return;
        const { coordinator, attempt } = ticket;
        this.#forgettable.set(coordinator, [...(this.#forgettable.get(coordinator) ?? []), attempt]);
      });
  }
}

/** Aborts the attempts unless they have committed, and applies their decisions to the keys that they hold. */
export function* removeLocks(holders: readonly Blocker[]): Task {
  const decisions = yield holders.map(({ ticket }) => ({
    range: ticket.coordinator,
    operation: encodeCall({ type: "decide", ...ticket, commit: null, forget: [] }, []),
  }));
  yield holders.map(({ ticket, range, keys }, at) =>
    resolveCall(ticket, decisionIn(decisions[at]!), range, gets(keys)),
  );
}

const resolveCall = (ticket: Ticket, commit: Micros | null, range: RangeId, keys: readonly KeyOperation[]): Call => ({
  range,
  operation: encodeCall({ type: "resolve", ...ticket, commit }, keys),
});

const hasFailed = (reply: CallReply): boolean => reply.type === "done" && !reply.result.ok;

const decisionIn = (reply: CallReply): Micros | null => {
  invariant(reply.type === "decided", "a range answers a proposal with its decision");
  return reply.commit;
};

/** A call names its keys by gets, which carry no values. */
const gets = (keys: readonly string[]): KeyOperation[] => keys.map((key) => ({ type: "get", key }));

const keysIn = ({ operations }: Part): KeyOperation[] => gets([...new Set(operations.map(({ key }) => key))]);
