/**
 * A range's part in the service's transactions across ranges. A prepared part keeps its call, and runs it at the commit. It then
 * gets the answer that it has voted with, because its keys and its idempotency key were locked and its space was reserved.
 */
import { invariant } from "../../../sdk/core/assert.ts";
import { bool, bytes, decode, list, nullable, struct, uint, type Infer } from "../../../sdk/core/codec.ts";
import { isOlder, ticket, type AttemptId, type CallReply, type Ticket } from "../../../sdk/core/transaction-calls.ts";
import { Decisions, storedDecisions } from "../kv/decisions.ts";
import { Locks, type Accesses } from "../kv/locks.ts";
import { call, type Answer, type Call } from "./calls.ts";
import { isInSpan, span, verdicts, type Phase } from "./phases.ts";

const storedAttempt = struct({
  ticket,
  part: bytes,
  span: nullable(span),
  /** This is false while the attempt waits for locks. See `Lock.prepared`. */
  prepared: bool,
  /** The number of bytes that are reserved for it in the store. */
  reserved: uint,
});

export const storedParticipant = struct({ attempts: list(storedAttempt), decisions: storedDecisions });
type Stored = Infer<typeof storedParticipant>;

type Attempt = Infer<typeof storedAttempt> & { readonly accesses: Accesses; readonly written: readonly string[] };

/** The store of the range. */
export interface ParticipantHost {
  /** Returns the answer that the call would get, and by how many bytes the store would grow. */
  preview(asked: Call): { readonly answer: Answer; readonly growth: number };
  run(asked: Call): Answer;
  /** These two use the idempotency cache. */
  remember(name: string, answer: Answer): void;
  recall(name: string): Answer | undefined;
  encodeReply(answer: Answer): Uint8Array;
}

export class ServiceParticipant {
  /** The number of bytes by which the prepared parts may make the store grow. */
  reserved = 0;
  readonly #host: ParticipantHost;
  readonly #attempts = new Map<string, Attempt>();
  readonly #locks = new Locks();
  readonly #decisions: Decisions;

  constructor(host: ParticipantHost, stored?: Stored) {
    this.#host = host;
    this.#decisions = new Decisions(stored?.decisions);
    for (const each of stored?.attempts ?? []) this.#add(attemptOf(each));
  }

  get stored(): Stored {
    return { attempts: [...this.#attempts.values()], decisions: this.#decisions.stored };
  }

  /** The attempts that hold locks here, or wait for them. */
  get open(): Ticket[] {
    return Array.from(this.#attempts.values(), (each) => each.ticket);
  }

  run(phase: Phase): CallReply {
    switch (phase.type) {
      case "prepare":
        return this.#prepare(attemptOf({ ...phase, prepared: false, reserved: 0 }));
      case "decide":
        return { type: "decided", commit: this.#decisions.decide(phase) };
      case "resolve":
        return this.#replyWith(this.#resolve(phase));
    }
  }

  /** Returns whether a prepared part is in the way of an encoded call. */
  blocks(encoded: Uint8Array): boolean {
    return !this.#locks.isEmpty && this.#locks.blocking(accessesOf(decode(call, encoded))).length > 0;
  }

  /** Returns the prepared attempts that write one of these keys. Other ranges may already show their writes. */
  writing(isRead: (key: string) => boolean): Ticket[] {
    return [...this.#attempts.values()].flatMap((each) =>
      each.prepared && each.written.some(isRead) ? each.ticket : [],
    );
  }

  #prepare(own: Attempt): CallReply {
    this.#remove(own.ticket);
    const inWay = new Set(this.#locks.blockingPrepare(own.accesses, own.ticket).map((holder) => holder.ticket));
    for (const other of this.#attempts.values())
      if (
        (writesInSpan(own, other) || writesInSpan(other, own)) &&
        (other.prepared || isOlder(other.ticket, own.ticket))
      )
        inWay.add(other.ticket);
    if (inWay.size > 0) {
      this.#add(own);
      // A part is resolved as a whole, so the holders need not name keys.
      return { type: "locked", holders: Array.from(inWay, (other) => ({ ticket: other, keys: [] })) };
    }
    const { answer, growth } = this.#host.preview(decode(call, own.part));
    this.#add({ ...own, prepared: true, reserved: Math.max(0, growth) });
    return this.#replyWith(answer);
  }

  /** Revisions exist only once a part has run. So if another gateway runs it, its answer is kept for its own gateway. */
  #resolve({ commit, isOwn, ...id }: Phase & { readonly type: "resolve" }): Answer | undefined {
    const attempt = this.#remove(id);
    if (commit === null || commit === verdicts.skip) return undefined;
    if (attempt === undefined) return isOwn ? this.#host.recall(nameOf(id)) : undefined;
    const part = decode(call, attempt.part);
    if (commit === verdicts.unmet && this.#host.preview(part).answer.type !== "unmet") return undefined;
    const answer = this.#host.run(part);
    invariant(commit !== verdicts.apply || answer.type === "done", "a part that has voted to commit can be applied");
    if (isOwn) return answer;
    this.#host.remember(nameOf(id), answer);
    return undefined;
  }

  #replyWith(answer: Answer | undefined): CallReply {
    return { type: "done", time: 0, result: { ok: true, value: answer ? this.#host.encodeReply(answer) : null } };
  }

  #add(attempt: Attempt): void {
    this.#attempts.set(nameOf(attempt.ticket), attempt);
    this.reserved += attempt.reserved;
    for (const [name, writes] of attempt.accesses)
      this.#locks.add(name, { ticket: attempt.ticket, writes, prepared: attempt.prepared, time: 0, value: null });
  }

  #remove(id: AttemptId): Attempt | undefined {
    const attempt = this.#attempts.get(nameOf(id));
    if (attempt === undefined) return undefined;
    this.#attempts.delete(nameOf(id));
    this.reserved -= attempt.reserved;
    for (const name of attempt.accesses.keys()) this.#locks.remove(name, id);
    return attempt;
  }
}

/** No idempotency key looks like this, because a header cannot contain a zero byte. */
const nameOf = ({ client, attempt }: AttemptId): string => `\0${client}.${attempt}`;

/** The part is copied, so that its command or snapshot can be freed. */
const attemptOf = (stored: Infer<typeof storedAttempt>): Attempt => {
  const part = decode(call, stored.part);
  const written = part.steps.flatMap(({ type, key }) => (type === "get" || type === "publish" ? [] : key));
  return { ...stored, part: new Uint8Array(stored.part), accesses: accessesOf(part), written };
};

const writesInSpan = ({ written }: Attempt, reader: Attempt): boolean =>
  reader.span !== null && written.some((key) => isInSpan(reader.span!, key));

/** Keys, topics and idempotency keys may have the same names, so their locks have different prefixes. */
export const accessesOf = ({ idempotency, conditions, steps }: Call): Accesses => {
  const accesses = new Map<string, boolean>(conditions.map(({ key }) => [`k${key}`, false]));
  for (const { type, key } of steps) {
    const name = (type === "publish" ? "t" : "k") + key;
    accesses.set(name, type !== "get" || accesses.get(name) === true);
  }
  if (idempotency !== null) accesses.set(`i${idempotency.key}`, true);
  return accesses;
};
