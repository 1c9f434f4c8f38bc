/**
 * Two-phase commit of the service's calls, as tasks without I/O. It waits for locks and removes them as the clients of runs do
 * (cluster/client/transactions/coordinator.ts). Unlike those it commits a verdict, and needs the replies to its resolves.
 */
import {
  Coordinator,
  type Call,
  type CoordinatorHost,
  type Task,
} from "../../../cluster/client/transactions/coordinator.ts";
import { invariant } from "../../../sdk/core/assert.ts";
import { decode, encode } from "../../../sdk/core/codec.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import type { KeyResult, Operation } from "../../../sdk/core/operation.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { decodeCall, type CallReply, type Ticket } from "../../../sdk/core/transaction-calls.ts";
import { call, reply, serviceKey } from "../../../cluster/machines/service/calls.ts";
import { encodePhase, verdicts, type Phase } from "../../../cluster/machines/service/phases.ts";
import { Refusal } from "../refusal.ts";
import { outcomeOf, type Outcome, type Part, type Replies, type SplitCall } from "./parts.ts";

/** Runs one transaction at a time. If a call is not answered in time, the caller throws a `Refusal` into the task. */
export class ServiceCoordinator {
  readonly #client: number;
  readonly #host: CoordinatorHost;
  readonly #waiter: Coordinator;
  #attempts = 0;
  /** For each range, the latest commit that it has decided, if all parts have applied it. */
  readonly #forgettable = new Map<RangeId, number>();

  /** See `CoordinatorSettings`. */
  constructor(client: number, timeout: Micros, host: CoordinatorHost) {
    this.#client = client;
    this.#host = host;
    this.#waiter = new Coordinator({ client, timeout, renewal: Math.floor(timeout / 3), hasVersions: false }, host);
  }

  /** Throws a `Refusal`. */
  *commit(split: SplitCall, began: Micros): Task<Outcome> {
    const { parts } = split;
    for (;;) {
      const { ticket, votes } = yield* this.lock(parts, began);
      const verdict = split.verdictOn(votes);
      let replies: Replies | null;
      try {
        replies = yield* this.#finish(ticket, verdict, parts);
      } catch (error) {
        throw error instanceof Refusal ? outcomeUnknown(error.message, split.whole.idempotency !== null) : error;
      }
      if (replies === null) continue;
      if (verdict === verdicts.skip) return split.join(votes);
      if (replies.size >= (verdict === verdicts.apply ? parts.length : 1)) return split.join(replies);
      throw outcomeUnknown("a range has discarded its reply", split.whole.idempotency !== null);
    }
  }

  /** Prepares the parts in a new attempt. Throws a `Refusal`. */
  *lock(parts: readonly Part[], began: Micros): Task<{ readonly ticket: Ticket; readonly votes: Replies }> {
    const ticket = { client: this.#client, attempt: ++this.#attempts, coordinator: parts[0]!.range, began };
    try {
      return {
        ticket,
        votes: repliesIn(parts, (yield* this.#waiter.prepare(ticket, parts, prepareOf)) as CallReply[]),
      };
    } catch (error) {
      this.unlock(ticket, parts);
      if (!(error instanceof Refusal)) throw error;
      throw notAccepted(error.message);
    }
  }

  /** Aborts an attempt that has proposed nothing. That needs no decision, so it works without the coordinating range. */
  unlock(ticket: Ticket, parts: readonly Part[]): void {
    for (const each of resolves(ticket, null, parts)) this.#host.later(each, () => {});
  }

  /** Returns null if another gateway has aborted the attempt. */
  *#finish(ticket: Ticket, verdict: number, parts: readonly Part[]): Task<Replies | null> {
    const { coordinator, attempt } = ticket;
    const forget = [this.#forgettable.get(coordinator) ?? []].flat();
    const [decision] = yield [callOf(coordinator, { type: "decide", ...ticket, commit: verdict, forget })];
    invariant(decision?.type === "decided", "a range answers a proposal with its decision");
    const replies = yield resolves(ticket, decision.commit, parts);
    this.#forgettable.set(coordinator, attempt);
    return decision.commit === null ? null : repliesIn(parts, replies);
  }
}

/** Sends a call within one range as a single command. Returns null if it meets a lock. Throws a `Refusal`. */
export function* withoutLocks({ range, call: asked }: Part): Task<Outcome | null> {
  try {
    const [found] = yield [{ range, operation: { type: "swap", key: serviceKey, value: encode(call, asked) } }];
    const value = valueIn(found!);
    return value && outcomeOf(range, decode(reply, value));
  } catch (error) {
    throw error instanceof Refusal ? outcomeUnknown(error.message, asked.idempotency !== null) : error;
  }
}

export const notAccepted = (reason: string): Refusal =>
  new Refusal("unavailable", `${reason}, and the request was not accepted; try again later`);

export const outcomeUnknown = (reason: string, isIdempotent: boolean): Refusal => {
  const advice = isIdempotent ? "repeat it as it is" : "with an Idempotency-Key it is safe to repeat";
  return new Refusal("outcome-unknown", `${reason}; the request may take effect or not: ${advice}`);
};

/** Returns the operation to send for a task's call. Those that remove the locks of others come in the form of a run. */
export const operationOf = ({ range, operation }: Call): Operation => {
  const removal = decodeCall(operation)?.call;
  if (removal === undefined) return operation;
  invariant(removal.type === "decide" || removal.type === "resolve", "a lock is removed by these two calls");
  return callOf(range, removal.type === "decide" ? removal : { ...removal, isOwn: false }).operation;
};

const callOf = (range: RangeId, phase: Phase): Call => ({
  range,
  operation: { type: "swap", key: serviceKey, value: encodePhase(phase) },
});

const prepareOf = ({ range, call: part, span }: Part, ticket: Ticket): Operation =>
  callOf(range, { type: "prepare", ticket, part: encode(call, part), span: span ?? null }).operation;

const resolves = (ticket: Ticket, commit: number | null, parts: readonly Part[]): Call[] =>
  parts.map(({ range }) => callOf(range, { type: "resolve", ...ticket, commit, isOwn: true }));

const repliesIn = (parts: readonly Part[], found: readonly CallReply[]): Replies =>
  new Map(
    parts.flatMap(({ range }, index) => {
      const value = valueIn(found[index]!);
      return value === null ? [] : [[range, decode(reply, value)] as const];
    }),
  );

/** Returns the encoded reply of a part, or null if there is none. */
export const valueIn = (found: CallReply): Uint8Array | null =>
  found.type === "done" ? (found.result as KeyResult).value : null;
