/**
 * Leadership goes where the requests are. Each replica counts the requests of its own clients and tells the leader. A
 * leader that hears of a much busier member proposes nothing more, and asks that one to succeed it; how is the protocol's
 * affair (for Raft: D. Ongaro, thesis, 2014, §3.10). Commands wait meanwhile, as they do for any new leader.
 */
import { Reader } from "./bytes.ts";
import { uint } from "./codec.ts";
import { isOfReads, originOf, wantedMembers, type Command } from "./command.ts";
import { hasReplica, type Micros, type ReplicaId } from "./ids.ts";
import { skipOperation } from "./operation.ts";
import { number, oneOf } from "./option.ts";
import type { Env, Outbox } from "./protocol.ts";
import type { ReadLog } from "./read-log.ts";
import type { Reads } from "./reads.ts";

/** The messages of `Handover`, to be spread into a protocol's own. */
export const handoverMessages = {
  /** So many requests have come to the sender lately. */
  handled: { requests: uint },
};
interface Handled {
  readonly type: "handled";
  readonly requests: number;
}

/** The options of `Handover`, to be spread into a protocol's own. */
export const handoverOptions = {
  lead: {
    ...oneOf("elected", ["elected", "busiest"], "busiest: the leader hands over to the replica with most requests"),
    tries: ["busiest"] as const,
  },
  leadRatio: number(2, 1, 1000, "with lead=busiest: a replica takes over with so many times the leader's requests"),
};
export interface HandoverOptions {
  readonly lead: "elected" | "busiest";
  readonly leadRatio: number;
}

/** The rare states that `Handover` reports, to be spread into a protocol's `probes`. */
export const handoverProbes = ["leadership transfer"] as const;

export interface Succession extends Pick<ReadLog, "ballot" | "leader" | "involved" | "configuration"> {
  readonly reads: Pick<Reads, "giveUpLease">;
  /**
   * Asks the replica to succeed this one, which leads. Returns false if the successor was not sent the whole log, or if too
   * few replicas respond to elect it: with flexible quorums a leader can decide with fewer than an election needs.
   */
  ask(successor: ReplicaId): boolean;
}

/** Fewer recent requests say nothing. */
const fewest = 4;
/** How often in a timeout a replica tells its count. */
const tellings = 4;
/** Timeouts for which a new leader stays in any case, and for which one stays whose handover was in vain. */
const [tenure, rest] = [2, 10];

/** Requests, each of which fades with its age. */
interface Count {
  requests: number;
  at: Micros;
}

export class Handover {
  readonly #env: Env;
  readonly #outbox: Outbox<Handled>;
  readonly #succession: Succession;
  readonly #timeout: Micros;
  readonly #ratio: number;
  /** By replica. */
  readonly #counts: readonly Count[];
  /** The latest of this replica's commands that was counted: one may be handed back. */
  #counted = 0;
  #toldAt: Micros = -Infinity;
  /** When this replica first heard a count as the leader of that ballot. */
  #led = { ballot: -1, at: 0 };
  #asked = { ballot: -1, at: 0 };

  /** Null unless the options ask for one. `timeout`: the shortest silence after which a replica campaigns. */
  static of(...given: ConstructorParameters<typeof Handover>): Handover | null {
    return given[2].lead === "busiest" ? new Handover(...given) : null;
  }

  /** `outbox` may be ahead of the journal, because a count promises nothing. */
  constructor(env: Env, outbox: Outbox<Handled>, options: HandoverOptions, timeout: Micros, succession: Succession) {
    this.#env = env;
    this.#outbox = outbox;
    this.#succession = succession;
    this.#timeout = timeout;
    this.#ratio = options.leadRatio;
    this.#counts = env.nearest.map(() => ({ requests: 0, at: env.now }));
  }

  /** The leader proposes nothing: its successor would lack it. That ends after a timeout, of which no timer tells. */
  get isUnderWay(): boolean {
    return this.#hasAskedWithin(this.#timeout);
  }

  /** To be called with each command of `onRequest`, and of `onRead` if it needs the leader. */
  count(command: Command): void {
    const { self, now } = this.#env;
    if (originOf(command.id) !== self || command.id <= this.#counted || wantedMembers(command) !== null) return;
    if (!isOfReads(command.id)) this.#counted = command.id;
    const requests = this.#recent(self) + requestsIn(command);
    Object.assign(this.#counts[self]!, { requests, at: now });
    const leader = this.#succession.leader();
    if (leader === null || leader === self || now - this.#toldAt < this.#timeout / tellings) return;
    this.#toldAt = now;
    this.#outbox.send(leader, { type: "handled", requests: Math.round(requests) });
  }

  /** The message also shows that its sender is alive. */
  onHandled(from: ReplicaId, { requests }: Handled): void {
    const { self, now } = this.#env;
    const succession = this.#succession;
    Object.assign(this.#counts[from]!, { requests, at: now });
    if (succession.leader() !== self || this.#hasAskedWithin(rest * this.#timeout)) return;
    if (this.#led.ballot !== succession.ballot()) this.#led = { ballot: succession.ballot(), at: now };
    if (now - this.#led.at < tenure * this.#timeout) return;
    if (succession.configuration() === null || !hasReplica(succession.involved(), from)) return;
    const isBusiest = this.#env.nearest.every((replica) => this.#recent(replica) <= requests);
    if (!isBusiest || requests < fewest || requests <= this.#ratio * this.#recent(self)) return;
    if (!succession.ask(from)) return;
    this.#env.probe?.("leadership transfer");
    this.#asked = { ballot: succession.ballot(), at: now };
    succession.reads.giveUpLease();
  }

  #hasAskedWithin(time: Micros): boolean {
    return this.#asked.ballot === this.#succession.ballot() && this.#env.now - this.#asked.at < time;
  }

  /** At a steady rate: about the requests of the last timeout. */
  #recent(replica: ReplicaId): number {
    const { requests, at } = this.#counts[replica]!;
    return requests * Math.exp((at - this.#env.now) / this.#timeout);
  }
}

const untouched = { touch(): void {}, touchEveryKey(): void {} };

/** Commands would mislead, because a busy replica puts many requests into one. */
const requestsIn = ({ id, payload }: Command): number => {
  const reader = new Reader(payload.bytes, payload.start, payload.end);
  let requests = 0;
  for (; !reader.done; requests++) {
    reader.uint(); // client
    reader.uint(); // sequence
    if (isOfReads(id)) {
      reader.byte(); // kind
      reader.uint(); // what the client has seen
    }
    skipOperation(reader, untouched);
  }
  return requests;
};
