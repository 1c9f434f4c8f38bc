/**
 * Draws a short walk as a few reigns. In each, one replica campaigns among a bare quorum until it has won, and then proposes to some
 * of its peers. The next quorum usually consists of the replicas that know least, so that an unsafe decision is contradicted at once.
 */
import { distinct, sum } from "../../../sdk/core/lists.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { type Random, shuffled } from "../../../sdk/core/random.ts";
import { fresh, ShortWalk } from "../short-walk.ts";
import type { Step } from "../step.ts";
import type { Walk } from "../walk.ts";
import { Campaigns } from "./campaigns.ts";
import { Faults } from "./faults.ts";
import type { Habits } from "./habits.ts";
import { Messages } from "./messages.ts";
import { Reign, Succession } from "./succession.ts";

const chance = {
  /** In a walk with restarts, the followers of a reign restart after it, which shows what they have failed to store. */
  restarts: 0.8,
  /** A reign that has decided is followed by one that must decide too. Otherwise the walk prepares a further contest. */
  challenge: 0.55,
  /** Even a reign that need not decide has the quorum that knows least. Random quorums are needed too, because they leave logs that differ. */
  leastKnowing: 0.7,
  /** A deposed leader goes on without an election. That matters most if its followers may have forgotten its successor. */
  goesOn: 0.1,
  goesOnAfterRestart: 0.5,
  /** A deposed leader campaigns again, and may still hold state of its earlier ballot. */
  returns: 0.55,
  /** A leader reaches fewer than a quorum with its proposals, as in Figure 8 of the Raft paper. */
  partial: 0.55,
  /** A candidate does not hear its voters until it goes on. Without elections it proposes as soon as it wins, so only this makes it late. */
  deaf: 0.5,
  /** One replica's disk does not sync during the proposals, which shows replies that do not wait for it. */
  slowDisk: 0.25,
};

/** One request is enough to contradict a decision. Without any, a leader only passes on what it has inherited. Several leave longer logs. */
const requestsOfChallenge = [0, 1, 1, 1, 1, 1, 1, 2];
const requestsOfContest = [0, 1, 1, 1, 1, 2, 2, 3];

/** Figure 8 of the Raft paper needs four leaders, and not every reign gets as far as it was meant to. */
const reigns = 6;
/** A walk of a talkative protocol has fewer reigns. */
const maxEffort = 500;
/** Old messages can cause replies that come back in turn, so their number may grow without bound. */
const maxSteps = 1000;

export class Reigns extends ShortWalk {
  readonly #succession = new Succession(this.walk);
  readonly #habits: Habits;
  readonly #faults: Faults;
  readonly #messages: Messages;
  readonly #campaigns: Campaigns;

  constructor(walk: Walk, random: Random, habits: Habits) {
    super(walk, random);
    habits.walks++;
    this.#habits = habits;
    this.#faults = new Faults(this, this.#succession, habits);
    this.#messages = new Messages(this, this.#succession, this.#faults);
    this.#campaigns = new Campaigns(this, this.#succession, habits, this.#faults, this.#messages);
  }

  *steps(): Generator<Step> {
    yield* this.#reigns().take(maxSteps);
  }

  *#reigns(): Generator<Step> {
    const succession = this.#succession;
    for (const replica of succession.members) yield* this.#faults.sync(replica);
    for (let left = reigns; ; left--) {
      const [{ reign }, progress] = [succession, this.#progress];
      yield* this.#rule();
      if (left === 1 || (succession.effort > maxEffort && reign.mustDecide)) return;
      yield* this.#end(this.#faults.hasRestarts && this.is(chance.restarts));
      const isLast = left === 2 || succession.effort > maxEffort;
      const hasDecided = reign.mustDecide || this.#progress > progress;
      succession.reign = new Reign(isLast || reign.isThin || (hasDecided && this.is(chance.challenge)));
    }
  }

  get #replies(): number {
    return sum(this.walk.clients.map(({ replies }) => replies));
  }

  /** A protocol with registers decides nothing, so replies count too. */
  get #progress(): number {
    return this.walk.decisions + this.#replies;
  }

  /** A deposed leader may go on as if nothing had happened, or return with a new campaign. Otherwise a new one campaigns. */
  *#rule(): Generator<Step> {
    const succession = this.#succession;
    const { reign, leaders, members, quorum } = succession;
    const last = leaders.at(-1);
    const anyOrder = shuffled(members, this.random);
    const isSorted = reign.mustDecide || this.is(chance.leastKnowing);
    const order = isSorted ? succession.knowledge.leastFirst(anyOrder) : anyOrder;
    const former = leaders.filter((replica) => replica !== last);
    const restarted = succession.takeRestarted().filter((replica) => replica !== last);
    const latest = former.at(-1);
    if (latest !== undefined) {
      const deposed = this.of([latest, this.of(former)]);
      if (this.is(restarted.length > 0 ? chance.goesOnAfterRestart : chance.goesOn))
        return yield* this.#goOn(deposed, restarted, order);
      if (!reign.mustDecide && this.is(chance.returns))
        return yield* this.#elect(deposed, order, this.of([deposed, undefined]));
    }
    const others = last === undefined ? [] : order.slice(0, quorum).filter((replica) => replica !== last);
    yield* this.#elect(this.of(others) ?? members[0]!, order);
  }

  *#goOn(leader: ReplicaId, restarted: readonly ReplicaId[], order: readonly ReplicaId[]): Generator<Step> {
    const { reign, leaders, quorum } = this.#succession;
    reign.proposing = leaders.lastIndexOf(leader) + 1;
    this.#succession.begin(leader);
    for (const flight of this.walk.flights) if (flight.heldIn === reign.proposing) flight.heldIn = fresh;
    // A restart has lost the messages to a replica, so the leader must send new ones to show what it has forgotten.
    // Without elections, its timer would start a new ballot instead.
    if (restarted.length > 0 && this.#habits.hasElections) yield* this.#campaigns.tick(leader);
    const voters = distinct([leader, ...order]).slice(0, quorum);
    const others = restarted.length > 0 ? this.of([[], voters]) : voters;
    yield* this.#propose(distinct([leader, ...restarted, ...others]));
  }

  *#elect(candidate: ReplicaId, order: readonly ReplicaId[], wanted?: ReplicaId): Generator<Step> {
    const { reign, leaders, quorum } = this.#succession;
    const [last, voters] = [leaders.at(-1), distinct([candidate, ...order]).slice(0, quorum)];
    this.#succession.begin(candidate);
    reign.isDeaf = !reign.mustDecide && !this.#habits.hasElections && this.is(chance.deaf);
    const leader = yield* this.#campaigns.run(voters, wanted);
    if (reign.isCutOff) return;
    reign.proposing = this.#succession.number;
    // The proposals often go first to a replica that has missed the election, or to the deposed leader.
    const absent = order.filter((replica) => !voters.includes(replica));
    const [one, deposed] = [absent.slice(0, 1), [last ?? leader]];
    // Here and below, a choice that is listed twice is twice as likely.
    const first = this.of([[], [], one, one, absent, deposed, deposed, shuffled(order, this.random)]);
    const isPartial = !reign.mustDecide && this.is(chance.partial);
    const size = isPartial ? this.of([quorum - 1, 1 + this.random.below(quorum)]) : quorum;
    yield* this.#propose(distinct([leader, ...first, ...voters]).slice(0, Math.max(1, size)));
  }

  /** The first replica of the group is the leader. The exchange ends with its first decision, or when clients have their replies. */
  *#propose(group: readonly ReplicaId[]): Generator<Step> {
    const { reign, knowledge, quorum } = this.#succession;
    const [leader, progress, replies] = [group[0]!, this.#progress, this.#replies];
    const requests = this.of(reign.mustDecide ? requestsOfChallenge : requestsOfContest);
    // Usually the leader alone learns of its decision. Some walks go on, so that the checks of replies have something to examine.
    const awaited = this.of([0, 0, 0, 0, requests, requests, Infinity]);
    const isOver = (): boolean => {
      if (this.#progress === progress) return false;
      reign.isThin ||= knowledge.holders(reign.proposing, leader) < quorum;
      return reign.isThin || this.#replies >= replies + awaited;
    };
    if (this.#faults.hasDisks && this.is(chance.slowDisk)) reign.slow = this.of([leader, this.of(group)]);
    for (let left = requests; left > 0 && !reign.isCutOff; left--)
      yield* this.#faults.input(this.request(leader), leader);
    yield* this.#messages.oldReplies(leader);
    yield* this.#messages.exchange(group, isOver);
    // Some leaders send their entries only with a heartbeat.
    for (let left = group.length < quorum ? this.of([0, 1]) : 2; left > 0; left--) {
      if (this.#progress > progress || reign.isCutOff) break;
      yield* this.#campaigns.tick(leader);
      yield* this.#messages.exchange(group, isOver);
    }
    knowledge.proposed(leader, reign.proposing);
    yield* this.serveAgents(group);
  }

  *#end(restarts: boolean): Generator<Step> {
    const { reign, leaders } = this.#succession;
    const { slow } = reign;
    this.#messages.hold();
    reign.proposing = 0;
    yield* this.#messages.oldRequests();
    if (slow !== undefined) yield* this.#faults.restart(slow);
    // Leaders stay up, so that they can go on later as if nothing had happened.
    for (const replica of restarts ? [...reign.writers] : [])
      if (!leaders.includes(replica)) yield* this.#faults.restart(replica);
  }
}
