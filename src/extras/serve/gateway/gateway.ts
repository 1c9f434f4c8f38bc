/**
 * The store of one range: sends calls and reads to the replicas that serve it, and limits how many are in progress. Each
 * range has its own limits, so requests that wait for a failed group do not hold up the others.
 */
import { EventEmitter } from "node:events";
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import { isReadOnly, type Operation } from "../../../sdk/core/operation.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { decode, encode } from "../../../sdk/core/codec.ts";
import { decodeReply, type CallReply } from "../../../sdk/core/transaction-calls.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import {
  call,
  decodeLatest,
  isForeign,
  reply,
  serviceKey,
  serviceLimits,
} from "../../../cluster/machines/service/calls.ts";
import type { Call, Cursor, Latest, Reply } from "../../../cluster/machines/service/calls.ts";
import type { Found, Query } from "../../../cluster/machines/service/state.ts";
import { machineLimits } from "../../../cluster/machines/user/calls.ts";
import type { Question } from "../../../hosts/runtime/node/gateway-handler.ts";
import { Refusal } from "../refusal.ts";
import { Budget } from "./budget.ts";
import { outcomeUnknown, valueIn } from "./coordinator.ts";
import { otherStore, randomIdentity, unknownRevision } from "./cursor.ts";
import type { GatewayEnv } from "./env.ts";
import type { Links } from "./links.ts";
import type { Questions } from "./questions.ts";
import type { Sessions } from "./sessions.ts";

/** The gateway refuses a request while this many are in progress. */
const maxOpen = 2048;
/**
 * Limits the total size that the answers to all open calls may have, because each replica builds them and keeps them
 * for retries.
 */
const maxAnswered = 32 * mebibyte;
/** The result of a user's machine counts as at least this many bytes. */
const minResult = maxAnswered / 128;
/** The gateway waits this many ms before it tries the next replica. */
const pause = 50;
/** A sequential read that can do without a quorum waits at most this many ms for one. */
const quorumWait = 1000;
/** The gateway's own reads are retried for this many ms, and then begin again. */
const recheckTimeout = 60_000;

const neverConfirmed =
  "this gateway has seen no quorum since it started, so it cannot know which revisions it returned before; " +
  "try again later, or add after=REVISION with the oldest revision that you accept, or after=0 for any";

/** The gateways of all ranges share these. */
interface Transport {
  readonly links: Links;
  readonly sessions: Sessions;
  readonly questions: Questions;
}

export interface GatewaySettings {
  /** Witnesses have no store, and get no requests. */
  readonly witnesses: ReplicaSet;
  /**
   * The replicas on these nodes get the requests in turn, unless a request names one. If none of them is a member, all members do.
   */
  readonly homes: readonly NodeId[];
  /** A request is retried for this many ms. */
  readonly timeout: number;
  /** If this is false, a store whose first change comes through this gateway gets no identity. */
  readonly identifiesStore: boolean;
}

export interface ReadOptions {
  readonly consistency: "linearizable" | "sequential";
  /** A cursor that the client has seen. */
  readonly after?: Cursor | undefined;
  readonly replica?: ReplicaId | undefined;
}

/** Adds the replica that has answered to a result. */
export type At<T> = T & { readonly replica: ReplicaId };

/** What a gateway knew when a request began. */
interface Before {
  readonly revision: number;
  /** The number of stores that had vanished. */
  readonly losses: number;
}

/** Emits `replaced` when the replicas turn out to have another store than before, or an earlier state of it. */
export class Gateway extends EventEmitter<{ replaced: [] }> {
  readonly #range: RangeId;
  readonly #links: Links;
  readonly #env: GatewayEnv;
  readonly #settings: GatewaySettings;
  readonly #sessions: Sessions;
  readonly #questions: Questions;
  readonly #answers = new Budget(maxAnswered);
  #seen: Cursor = { revision: 0, store: 0 };
  /** The identities of the stores that have vanished. */
  readonly #lost: number[] = [];
  /**
   * This becomes true with the first linearizable result. Until then, an earlier incarnation of this gateway may have
   * shown a higher revision.
   */
  #isConfirmed = false;
  /** This is true if a replica has connected since `recheck` began its latest read. */
  #mustRecheck = false;
  #isRechecking = false;
  #open = 0;
  #turn = 0;
  #expectedResult = machineLimits.resultBytes;

  constructor(range: RangeId, { links, sessions, questions }: Transport, settings: GatewaySettings) {
    super();
    this.#range = range;
    this.#links = links;
    this.#env = links.env;
    this.#settings = settings;
    this.#sessions = sessions;
    this.#questions = questions;
  }

  /** The number of replicas in each partition, spares included. */
  get replicas(): number {
    return this.#nodes.length;
  }

  /** The latest cursor that this gateway may have shown to any client. */
  get seen(): Cursor {
    return this.#seen;
  }

  /** Each call draws again, because this gateway may outlive the store. See `Call.store`. */
  proposeIdentity(): number {
    return this.#settings.identifiesStore ? randomIdentity(this.#env.below) : 0;
  }

  /** Returns null if a transaction has locked one of the call's keys. Throws a `Refusal`. */
  call(asked: Call, replica?: ReplicaId): Promise<At<Reply> | null> {
    return this.admitted(async (deadline) => {
      const home = this.#home(replica);
      const before = this.#before;
      const store = this.proposeIdentity();
      const operation = { type: "swap", key: serviceKey, value: encode(call, { ...asked, store }) } as const;
      const answered = await this.#answers.spend(longestAnswerTo(asked), () =>
        this.#submitInTime(operation, home, deadline),
      );
      if (answered === null) throw outcomeUnknown(this.noQuorum(this.#settings.timeout), asked.idempotency !== null);
      if (!answered.result.ok) return null;
      const outcome = decode(reply, answered.result.value!);
      // A replayed answer has the revision of its first execution, which may be old.
      if ("revision" in outcome && outcome.repeated) this.#observe(outcome);
      else if ("revision" in outcome) this.#confirm(outcome, before);
      return { ...outcome, replica: answered.replica };
    });
  }

  /** Submits a command of a user's machine, and returns its reply. Throws a `Refusal`. */
  callMachine(operation: Operation, replica?: ReplicaId): Promise<Uint8Array> {
    return this.admitted(async (deadline) => {
      const home = this.#home(replica);
      const answered = await this.#answers.spend(
        () => this.#expectedResult,
        async () => {
          const got = await this.#submitInTime(operation, home, deadline);
          if (got !== null) this.#expectResultsLike(got.result.value!);
          return got;
        },
      );
      if (answered !== null) return answered.result.value!;
      const reason = this.noQuorum(this.#settings.timeout);
      throw isReadOnly(operation)
        ? new Refusal("unavailable", `${reason}; try again later`)
        : new Refusal("outcome-unknown", `${reason}; the command may take effect or not`);
    });
  }

  /**
   * A machine's command cannot be undone if its result is too long, and the longest possible one would allow only four at a
   * time. So the estimate begins there, and falls towards the real lengths while it makes commands wait.
   */
  #expectResultsLike({ length }: Uint8Array): void {
    const factor = this.#open * this.#expectedResult > maxAnswered ? 0.8 : 1;
    this.#expectedResult = Math.min(
      maxAnswered,
      Math.max(minResult, length, Math.floor(factor * this.#expectedResult)),
    );
  }

  /** Throws a `Refusal` if the request has waited beyond its deadline. */
  #submitInTime(operation: Operation, home: ReplicaId, deadline: number): ReturnType<Sessions["submit"]> {
    if (this.#env.now() < deadline) return this.#sessions.submit(operation, home, deadline, this.#range);
    throw new Refusal(
      "unavailable",
      "earlier requests used up the timeout, and this one was not accepted; try again later",
    );
  }

  /** Sends a phase of a transaction whose part in this range is `part`. Returns null if there is no reply by `deadline`. */
  async submit(phase: Operation, deadline: number, part?: Call, replica?: ReplicaId): Promise<At<CallReply> | null> {
    const answered = await this.#answers.spend(part === undefined ? 0 : longestAnswerTo(part), async () =>
      this.#env.now() < deadline ? this.#sessions.submit(phase, this.#home(replica), deadline, this.#range) : null,
    );
    if (answered === null) return null;
    const found = decodeReply(answered.result);
    const value = valueIn(found);
    const outcome = value && decode(reply, value);
    if (outcome !== null && "revision" in outcome) this.#observe(outcome);
    return { ...found, replica: answered.replica };
  }

  /** The result may lack the writes of its `attempts`. Throws a `Refusal`. */
  read(query: Query, { consistency, after, replica }: ReadOptions): Promise<At<Found>> {
    return this.admitted(async (deadline) => {
      const home = this.#home(replica);
      const latest = await (consistency === "linearizable"
        ? this.#requireLatest(home, this.#settings.timeout, "try again later, or read with consistency=sequential")
        : this.#latestIfNeeded(home, after));
      if (after !== undefined && latest !== null) requireOwn(after, latest);
      // Without a quorum, the gateway goes by the store that it has seen.
      if (after !== undefined && this.#seen.revision > 0 && isForeign(after, this.#seen.store)) throw otherStore(after);
      const atLeast = Math.max(after?.revision ?? 0, this.#seen.revision);
      const question = { query, atLeast, phases: latest?.phases ?? 0, counts: latest === null };
      const found = await this.ask(question, latest?.replica ?? home, deadline);
      if (found === null) {
        const shown = atLeast === after?.revision ? "the request names in after" : "this gateway has already seen";
        const reason =
          atLeast === 0 ? "no replica responds" : `no reachable replica has revision ${atLeast}, which ${shown}`;
        throw new Refusal("unavailable", `${this.#where}${reason}; try again later`);
      }
      if (after !== undefined) requireOwn(after, found);
      return found;
    });
  }

  /** Reads the latest cursor linearizably. Throws a `Refusal`. */
  latest(): Promise<Latest> {
    return this.admitted(() => this.#requireLatest(this.#home(), this.#settings.timeout, "try again later"));
  }

  /** Takes both steps of a linearizable read. Throws a `Refusal` unless they succeed within `timeout` ms. */
  probe(timeout: number): Promise<void> {
    const advice = "/v1/cluster shows the replicas";
    const deadline = this.#env.now() + timeout;
    return this.admitted(async () => {
      const { revision, phases = 0, replica } = await this.#requireLatest(this.#home(), timeout, advice);
      const question = { query: { type: "get", keys: [] }, atLeast: revision, phases, counts: false } as const;
      const late = this.#env.sleep(Math.max(0, deadline - this.#env.now()));
      if ((await Promise.race([this.ask(question, replica, deadline), late])) !== null) return;
      const reason = `no replica has answered a read within ${timeout / 1000} s`;
      throw new Refusal("unavailable", `${this.#where}${reason}; ${advice}`);
    });
  }

  /**
   * Queries the members in turn, beginning with `first`, and tries at least once. Returns null if none has answered by
   * `deadline`, in ms.
   */
  async ask(question: Question, first: ReplicaId, deadline: number): Promise<At<Found> | null> {
    let next = first;
    do {
      const nodes = this.#nodes;
      const answering = this.#dataMembers.filter((member) => this.#links.isResponsive(nodes[member]!));
      const replica = answering.find((member) => member >= next) ?? answering[0];
      const found =
        replica === undefined ? null : await this.#questions.ask(nodes[replica]!, { ...question, range: this.#range });
      if (found !== null && this.#observe(found)) return { ...found, replica: replica! };
      next = (replica ?? next) + 1;
      await this.#env.sleep(pause);
    } while (this.#env.now() < deadline);
    return null;
  }

  /**
   * Notes that a client may see this cursor, so that no later read at this gateway returns an older one. Returns false,
   * and notes nothing, if it belongs to another store than the gateway has seen.
   */
  #observe({ revision, store }: Cursor): boolean {
    // While the new store is empty, a replica that still has the old one must not bring it back.
    const isExcluded = this.#seen.revision > 0 || this.#lost.includes(store);
    if (revision > 0 && store !== this.#seen.store && isExcluded) return false;
    if (revision > this.#seen.revision) this.#seen = { revision, store };
    return true;
  }

  get #before(): Before {
    return { revision: this.#seen.revision, losses: this.#lost.length };
  }

  /**
   * Takes the cursor of a linearizable result. Only such a result can show that the store was replaced, because a single
   * replica may be out of date. A store without an identity shows it only by a revision that has fallen.
   */
  #confirm({ revision, store }: Cursor, before: Before): void {
    this.#isConfirmed = true;
    const seen = this.#seen;
    const hasFallen = revision < before.revision && before.losses === this.#lost.length;
    const isReplaced = hasFallen || (revision > 0 && seen.revision > 0 && store !== seen.store);
    if (isReplaced || revision > seen.revision) this.#seen = { revision, store };
    if (!isReplaced) return;
    this.#lost.push(seen.store);
    this.emit("replaced");
  }

  /**
   * Reads linearizably until that succeeds. This follows each new connection, so that sequential reads are possible
   * before the quorum is lost, and because replicas that have restarted may have another store.
   */
  async recheck(): Promise<void> {
    this.#mustRecheck = true;
    if (this.#isRechecking) return;
    this.#isRechecking = true;
    while (this.#mustRecheck) {
      await this.#env.sleep(pause);
      this.#mustRecheck = false;
      if ((await this.#readLatest(this.#homes[0]!, recheckTimeout)) === null) this.#mustRecheck = true;
    }
    this.#isRechecking = false;
  }

  /** Returns null if a sequential read goes on without a quorum. Throws a `Refusal`. */
  async #latestIfNeeded(home: ReplicaId, after: Cursor | undefined): Promise<At<Latest> | null> {
    const { timeout } = this.#settings;
    if (after === undefined) return this.#isConfirmed ? null : this.#requireLatest(home, timeout, neverConfirmed);
    const isKnown = this.#isConfirmed && after.revision <= this.#seen.revision && !isForeign(after, this.#seen.store);
    return isKnown ? null : this.#readLatest(home, Math.min(timeout, quorumWait));
  }

  async #requireLatest(home: ReplicaId, timeout: number, advice: string): Promise<At<Latest>> {
    const latest = await this.#readLatest(home, timeout);
    if (latest === null) throw new Refusal("unavailable", `${this.noQuorum(timeout)}; ${advice}`);
    return latest;
  }

  /** Returns null if no quorum has replied within `timeout` ms. */
  async #readLatest(home: ReplicaId, timeout: number): Promise<At<Latest> | null> {
    const before = this.#before;
    const deadline = this.#env.now() + timeout;
    const answered = await this.#sessions.submit({ type: "get", key: serviceKey }, home, deadline, this.#range);
    if (answered === null) return null;
    const latest = decodeLatest(answered.result.value);
    this.#confirm(latest, before);
    return { ...latest, replica: answered.replica };
  }

  /** With partitions, this begins a message with the range and its group. */
  get #where(): string {
    const { layout } = this.#links;
    return layout.manager === null ? "" : `range ${this.#range}, in partition ${this.#sessions.ownerOf(this.#range)}: `;
  }

  noQuorum(timeout: number): string {
    const lacksMap = this.#links.layout.manager !== null && this.#sessions.map === null;
    const who = lacksMap ? "no replica of the manager" : `${this.#where}no quorum of replicas`;
    return `${who} has answered within ${timeout / 1000} s`;
  }

  /** The nodes of the group that serves the range. */
  get #nodes(): readonly NodeId[] {
    return this.#links.layout.groups[this.#sessions.ownerOf(this.#range)]!.nodes;
  }

  /** The members of that group that have a store. */
  get #dataMembers(): ReplicaId[] {
    const members = this.#sessions.membersOf(this.#sessions.ownerOf(this.#range));
    return membersOf(members).filter((member) => !hasReplica(this.#settings.witnesses, member));
  }

  /** Counts the work as a request in progress. Throws a `Refusal`. */
  async admitted<T>(work: (deadline: number) => Promise<T>): Promise<T> {
    if (this.#open >= maxOpen)
      throw new Refusal(
        "unavailable",
        `${maxOpen} requests are in progress, and this one was not accepted; try again later`,
      );
    this.#open++;
    try {
      return await work(this.#env.now() + this.#settings.timeout);
    } finally {
      this.#open--;
    }
  }

  /** Throws a `Refusal`. */
  requireReplica(named?: ReplicaId): void {
    if (named !== undefined && named >= this.replicas)
      throw new Refusal("bad-request", `replica: there is no ${named}; allowed: ${this.#dataMembers.join(", ")}`);
  }

  #home(named?: ReplicaId): ReplicaId {
    this.requireReplica(named);
    if (named !== undefined) return named;
    const homes = this.#homes;
    return homes[this.#turn++ % homes.length]!;
  }

  get #homes(): ReplicaId[] {
    const dataMembers = this.#dataMembers;
    const own = dataMembers.filter((member) => this.#settings.homes.includes(this.#nodes[member]!));
    return own.length > 0 ? own : dataMembers;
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

const requireOwn = (after: Cursor, latest: Cursor): void => {
  if (isForeign(after, latest.store)) throw otherStore(after);
  if (after.revision > latest.revision) throw unknownRevision(after.revision, latest.revision);
};
