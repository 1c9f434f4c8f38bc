/**
 * The replicated store as the HTTP routes see it: sends calls and reads to the replicas, and limits how many are in
 * progress.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { uint } from "../../core/codec.ts";
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import { mebibyte } from "../../core/option.ts";
import type { ReadKind } from "../../core/read-kind.ts";
import { answer, call, decode, encode, serviceKey, serviceLimits } from "../../machines/service/calls.ts";
import type { Answer, Call } from "../../machines/service/calls.ts";
import type { Found, Query } from "../../machines/service/state.ts";
import type { Question } from "../../runtime/node/gateway-handler.ts";
import type { Members } from "../../transport/replies.ts";
import { Refusal } from "../refusal.ts";
import { Budget } from "./budget.ts";
import type { Links } from "./links.ts";
import { Questions } from "./questions.ts";
import { Sessions } from "./sessions.ts";

/** The gateway refuses a request while this many are in progress. */
const maxOpen = 2048;
/**
 * Limits the total size that the answers to all open calls may have, because each replica builds them and keeps them
 * for retries.
 */
const maxAnswered = 32 * mebibyte;
/** The gateway waits this many ms before it tries the next replica. */
const pause = 50;

export interface GatewaySettings {
  /** The initial members. */
  readonly members: Members;
  /** Witnesses have no store, and get no requests. */
  readonly witnesses: ReplicaSet;
  /**
   * These replicas get the requests in turn, unless a request names one. If none of them is a member, all members do.
   */
  readonly homes: readonly ReplicaId[];
  readonly readBy: ReadKind;
  /** A request is retried for this many ms. */
  readonly timeout: number;
}

export interface ReadOptions {
  readonly consistency: "linearizable" | "sequential";
  /** A revision that the client has seen. */
  readonly after: number;
  readonly replica?: ReplicaId | undefined;
}

/** Adds the replica that has answered to a result. */
export type At<T> = T & { readonly replica: ReplicaId };

export class Gateway {
  members: Members;
  readonly #links: Links;
  readonly #settings: GatewaySettings;
  readonly #sessions: Sessions;
  readonly #questions: Questions;
  readonly #answers = new Budget(maxAnswered);
  /** The highest revision that this gateway may have shown to any client. */
  #highestRevision = 0;
  /**
   * This becomes true with the first linearizable read. Until then, an earlier incarnation of this gateway may have
   * shown a higher revision.
   */
  #isConfirmed = false;
  #open = 0;
  #turn = 0;

  constructor(links: Links, settings: GatewaySettings) {
    this.#links = links;
    this.#settings = settings;
    this.members = settings.members;
    this.#sessions = new Sessions(links, settings.members, settings.witnesses, settings.readBy);
    this.#questions = new Questions(links);
    links.on("received", (_, message) => {
      if (message.type !== "state" || message.state.changes <= this.members.changes) return;
      this.members = message.state;
      this.#sessions.membersChanged(message.state);
    });
  }

  /** Throws a `Refusal`. */
  call(asked: Call, replica?: ReplicaId): Promise<At<Answer>> {
    return this.#admitted(async (deadline) => {
      const home = this.#home(replica);
      const operation = { type: "swap", key: serviceKey, value: encode(call, asked) } as const;
      const answered = await this.#answers.spend(longestAnswerTo(asked), () => {
        if (performance.now() >= deadline)
          throw new Refusal(
            "unavailable",
            "earlier requests took all the time, and this was not taken; try again later",
          );
        return this.#sessions.submit(operation, home, deadline);
      });
      if (answered === null) {
        const advice =
          asked.idempotency === null ? "with an Idempotency-Key it is safe to repeat" : "repeat it as it is";
        throw new Refusal("outcome-unknown", `${this.#noAnswer}; the request may take effect or not: ${advice}`);
      }
      const outcome = decode(answer, answered.result.value!);
      if ("revision" in outcome) this.observe(outcome.revision);
      return { ...outcome, replica: answered.replica };
    });
  }

  /** Throws a `Refusal`. */
  read(query: Query, { consistency, after, replica }: ReadOptions): Promise<At<Found>> {
    return this.#admitted(async (deadline) => {
      const counts = consistency === "sequential" && this.#isConfirmed;
      let first = this.#home(replica);
      if (!counts) {
        const latest = await this.#latest(first, deadline);
        if (after > latest.revision) throw unknownRevision(after, latest.revision);
        first = latest.replica;
      }
      const atLeast = Math.max(after, this.#highestRevision);
      const found = await this.ask({ query, atLeast, counts }, first, deadline);
      if (found === null)
        throw new Refusal("unavailable", `no replica that answers has come to revision ${atLeast}; try again later`);
      this.observe(found.revision);
      return found;
    });
  }

  /** Reads the latest revision linearizably. Throws a `Refusal`. */
  revision(timeout = this.#settings.timeout): Promise<number> {
    return this.#admitted(async () => (await this.#latest(this.#home(), performance.now() + timeout)).revision);
  }

  /**
   * Queries the members in turn, beginning with `first`, and tries at least once. Returns null if none has answered by
   * `deadline`, in ms.
   */
  async ask(question: Question, first: ReplicaId, deadline: number): Promise<At<Found> | null> {
    let next = first;
    do {
      const answering = this.#dataMembers.filter((member) => this.#links.isResponsive(member));
      const replica = answering.find((member) => member >= next) ?? answering[0];
      const found = replica === undefined ? null : await this.#questions.ask(replica, question);
      if (found !== null) return { ...found, replica: replica! };
      next = (replica ?? next) + 1;
      await sleep(pause, null, { ref: false });
    } while (performance.now() < deadline);
    return null;
  }

  /** Notes that a client may see this revision, so that no later read at this gateway returns an older one. */
  observe(revision: number): void {
    this.#highestRevision = Math.max(this.#highestRevision, revision);
  }

  async #latest(home: ReplicaId, deadline: number): Promise<At<{ readonly revision: number }>> {
    const answered = await this.#sessions.submit({ type: "get", key: serviceKey }, home, deadline);
    if (answered === null)
      throw new Refusal("unavailable", `${this.#noAnswer}; try again later, or read with consistency=sequential`);
    const { value } = answered.result;
    const revision = value === null ? 0 : decode(uint, value);
    this.observe(revision);
    this.#isConfirmed = true;
    return { revision, replica: answered.replica };
  }

  /** The members that have a store. */
  get #dataMembers(): ReplicaId[] {
    return membersOf(this.members.members).filter((member) => !hasReplica(this.#settings.witnesses, member));
  }

  get #noAnswer(): string {
    return `no quorum of replicas has answered within ${this.#settings.timeout / 1000} s`;
  }

  async #admitted<T>(work: (deadline: number) => Promise<T>): Promise<T> {
    if (this.#open >= maxOpen)
      throw new Refusal(
        "unavailable",
        `${maxOpen} requests are under way, and this one was not taken; try again later`,
      );
    this.#open++;
    try {
      return await work(performance.now() + this.#settings.timeout);
    } finally {
      this.#open--;
    }
  }

  #home(named?: ReplicaId): ReplicaId {
    const dataMembers = this.#dataMembers;
    if (named !== undefined && named >= this.#links.replicas.length)
      throw new Refusal("bad-request", `replica: there is no ${named}; allowed: ${dataMembers.join(", ")}`);
    if (named !== undefined) return named;
    const own = this.#settings.homes.filter((home) => dataMembers.includes(home));
    const homes = own.length > 0 ? own : dataMembers;
    return homes[this.#turn++ % homes.length]!;
  }
}

/**
 * Returns an upper bound for the bytes of values in the answer. A failed condition is answered with the entry that was
 * found.
 */
const longestAnswerTo = ({ conditions, steps }: Call): number => {
  const reads = steps.filter(({ type }) => type === "get" || type === "swap").length;
  return Math.min(Math.max(reads, Math.sign(conditions.length)) * serviceLimits.value, serviceLimits.values);
};

export const unknownRevision = (after: number, latest: number): Refusal =>
  new Refusal("bad-request", `after: revision ${after} is not this store's; allowed: at most ${latest}`);
