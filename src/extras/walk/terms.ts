/**
 * Draws a short walk in which leaders follow each other, and each reaches too few followers with its entries, as in Figure 8 of the Raft
 * paper. The next leader either knows none of those entries, or has led before and may still hold state from that term.
 *
 * Such a walk needs five replicas, so that a leader can have a follower without having a quorum.
 */
import { membersOf, type ReplicaId } from "../../sdk/core/ids.ts";
import { type Random, shuffled } from "../../sdk/core/random.ts";
import { fresh, late, ShortWalk } from "./short-walk.ts";
import type { Step } from "./step.ts";
import { quorumOf } from "./tolerance.ts";
import type { Walk } from "./walk.ts";

const terms = 6;

const beginningWith = (first: ReplicaId | undefined, replicas: readonly ReplicaId[]): ReplicaId[] =>
  replicas.toSorted((a, b) => +(b === first) - +(a === first));

export class Terms extends ShortWalk {
  readonly #members = membersOf(this.walk.operator.members);
  readonly #quorum = quorumOf(this.walk.settings.protocol, this.walk.settings.options, this.#members.length);
  /** The probability that replies of earlier terms arrive in a term. Its own are cut off half as often. */
  readonly #lateReplies = this.of([0, 0.6]);
  readonly #leaders: ReplicaId[] = [];
  /** The latest leader, and the followers that it has reached. */
  #informed: ReplicaId[] = [];
  readonly #restarts: boolean;

  /** With `restarts`, followers restart between two leaders, which shows what they have failed to store. */
  constructor(walk: Walk, random: Random, restarts = false) {
    super(walk, random);
    this.#restarts = restarts;
  }

  *steps(): Generator<Step> {
    const duplicate = this.#lateReplies > 0 && !this.walk.excludes.includes("duplicate") ? this.of([0, 0.5]) : 0;
    this.rates = { ...this.rates, duplicate, unannounced: 1 };
    for (let term = 1; term <= terms; term++) {
      for (const flight of this.walk.flights) if (flight.waitsUntil === fresh) flight.waitsUntil = late;
      const leader = yield* this.#elect(this.#voters());
      yield* this.#replicate(leader, term === terms);
      if (this.#restarts && term < terms) yield* this.#restartFollowers();
      this.#leaders.push(leader);
    }
  }

  /** The previous leader may not know that it is deposed, and is then the first to reach the restarted followers. */
  *#restartFollowers(): Generator<Step> {
    const restarted = this.#informed.slice(1).filter(() => this.is(0.7));
    for (const replica of restarted) {
      yield { type: "crash", replica, records: 0 };
      yield { type: "restart", replica, compacts: this.is(0.5) };
    }
    const deposed = this.#leaders.at(-1);
    if (deposed === undefined || this.#informed.includes(deposed) || restarted.length === 0) return;
    for (const flight of this.walk.flights) if (flight.waitsUntil === fresh) flight.waitsUntil = late;
    yield this.request(deposed);
    const follower = this.of(restarted);
    yield* this.exchange({ reach: [deposed, follower], writes: Infinity, timeouts: 1, endsEarly: false });
    this.#informed = this.#informed.filter((replica) => replica !== follower);
  }

  /** A deposed leader usually stands again once it has its successor's entries. Otherwise the voters are those that lack them. */
  #voters(): ReplicaId[] {
    const order = shuffled(this.#members, this.random);
    const deposed = this.#leaders.at(-2);
    const standsAgain = deposed !== undefined && this.#informed.includes(deposed) && this.is(0.8);
    const preferred = standsAgain
      ? beginningWith(deposed, order)
      : order.toSorted((a, b) => +this.#informed.includes(a) - +this.#informed.includes(b));
    return preferred.slice(0, this.#quorum);
  }

  /** The voters time out one after another until one wins. If the protocol reports no election, the first one acts as the leader. */
  *#elect(voters: readonly ReplicaId[]): Generator<Step, ReplicaId> {
    const { elected } = this.walk;
    const before = elected.length;
    for (const candidate of voters) {
      yield* this.exchange({ reach: beginningWith(candidate, voters), writes: Infinity, timeouts: 2, endsEarly: true });
      if (elected.length > before) return elected.at(-1)!;
      if (before === 0) break;
    }
    return voters[0]!;
  }

  /** The last leader gets a whole quorum, so that its decisions can contradict an earlier one. */
  *#replicate(leader: ReplicaId, isLast: boolean): Generator<Step> {
    const { flights } = this.walk;
    const order = beginningWith(
      this.is(this.#restarts ? 0 : 0.5) ? this.#leaders.at(-1) : undefined,
      shuffled(this.#members, this.random),
    );
    const size = isLast || this.is(this.#restarts ? 0.7 : 0.2) ? this.#quorum : Math.max(1, this.#quorum - 1);
    const reach = (this.#informed = beginningWith(leader, order).slice(0, size));
    for (let left = this.of([0, 1, 1, 1, 3, 3]); left > 0; left--) yield this.request(leader);
    if (this.is(this.#lateReplies))
      for (const flight of flights.filter(({ to, waitsUntil }) => to === leader && waitsUntil === late))
        if (flights.includes(flight)) yield this.delivery(flight);
    const writes = !isLast && this.is(this.#lateReplies / 2) ? this.of([1, 2]) : Infinity;
    yield* this.exchange({ reach, writes, timeouts: 0, endsEarly: false });
    yield* this.serveAgents(reach);
  }
}
