/** Makes a replica campaign among its voters until it has won, in a manner that has worked for this protocol. */
import { distinct } from "../../../sdk/core/lists.ts";
import { second, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { ShortWalk } from "../short-walk.ts";
import type { Step } from "../step.ts";
import { keepLatestOfEachType, maxHeartbeats, maxTicks } from "../timeouts.ts";
import type { Faults } from "./faults.ts";
import { effortOfCampaign, type Habits, type Manner } from "./habits.ts";
import type { Succession } from "./succession.ts";
import type { Messages } from "./messages.ts";

/** After this pause, most timeouts have run out. Time passes for all replicas, so no clock is wrong. */
const pause = 4 * second;
/** A deposed leader may need one attempt to find that out, and another to hear of the highest ballot. */
const attemptsPerCandidate = 3;
/** A step with many ticks costs about as much as this many others. */
const effortOfTicks = 20;

export class Campaigns {
  readonly #short: ShortWalk;
  readonly #succession: Succession;
  readonly #habits: Habits;
  readonly #faults: Faults;
  readonly #messages: Messages;

  constructor(short: ShortWalk, succession: Succession, habits: Habits, faults: Faults, messages: Messages) {
    this.#short = short;
    this.#succession = succession;
    this.#habits = habits;
    this.#faults = faults;
    this.#messages = messages;
  }

  /**
   * The first of the voters is the candidate. Returns the winner, or else the last candidate. Where leaders take turns,
   * several may win before the `wanted` one does.
   */
  *run(given: readonly ReplicaId[], wanted?: ReplicaId): Generator<Step, ReplicaId> {
    const short = this.#short;
    const succession = this.#succession;
    const habits = this.#habits;
    const { walk } = short;
    const { reign } = succession;
    const elections = walk.elected.length;
    const effort = succession.effort + walk.sent;
    let voters = given;
    let hasAdvanced = false;
    const hasWon = (): boolean => {
      habits.hasElections ||= walk.elected.length > 0;
      // If the protocol reports no elections, a second round of messages stands for one.
      if (!habits.hasElections) return hasAdvanced;
      return walk.elected.length > elections && (wanted === undefined || wanted === walk.elected.at(-1));
    };
    const exchange = () => this.#messages.exchange(voters, hasWon, () => (hasAdvanced = true));
    const manner = habits.manner(short.random);
    if (manner.breaksLinks) yield* this.#breakLinks(voters);
    // Without elections, it is often a request that starts a ballot.
    if (!habits.hasElections) yield* this.#faults.input(short.request(voters[0]!), voters[0]!);
    yield* exchange();
    reign.isCutOff ||= reign.isDeaf;
    let attempts = 0;
    for (; attempts < 2 * attemptsPerCandidate && !hasWon() && !reign.isCutOff; attempts++) {
      // The voters may refuse a candidate that knows too little.
      if (attempts === attemptsPerCandidate) voters = succession.knowledge.leastFirst(voters).toReversed();
      succession.passTo(voters[0]!);
      yield* this.#provoke(voters, manner, attempts === 0);
      yield* exchange();
    }
    const leader = walk.elected.length > elections ? walk.elected.at(-1)! : voters[0]!;
    if (attempts > 0 && !reign.isCutOff && wanted === undefined) {
      if (hasWon() && leader === given[0]) manner.wins++;
      manner.effort += effortOfCampaign + succession.effort + walk.sent - effort;
    }
    succession.passTo(leader);
    return leader;
  }

  /** Lets time pass until the replica's next timer is due, and fires it. */
  *tick(replica: ReplicaId): Generator<Step> {
    const { wait } = this.#short.walk.nodes[replica]!;
    if (wait > 0 && wait < Infinity) yield { type: "wait", time: wait };
    yield* this.#faults.input({ type: "timer", replica }, replica);
  }

  *#breakLinks(voters: readonly ReplicaId[]): Generator<Step> {
    for (const leader of distinct(this.#succession.leaders.slice(0, -1)))
      for (const voter of voters.filter((each) => each !== leader))
        for (const up of [false, true])
          yield* this.#faults.input({ type: "link", between: [leader, voter], up }, voter);
  }

  *#provoke([candidate, ...others]: readonly ReplicaId[], manner: Manner, isFirst: boolean): Generator<Step> {
    yield { type: "wait", time: pause };
    if (manner.votersTimeOut === "always" || (manner.votersTimeOut === "once" && isFirst))
      for (const voter of others) yield* this.#timeOut(voter, manner);
    if (manner.votersTimeOut !== "always") this.#messages.hold();
    yield* this.#timeOut(candidate!, manner);
    yield* this.#messages.oldReplies(candidate!);
  }

  /** Fires the timers that are due, until one stores something, which is the sign of a new ballot. */
  *#timeOut(replica: ReplicaId, { ticks }: Manner): Generator<Step> {
    const { walk } = this.#short;
    const { sent, written } = walk;
    let left = walk.settings.protocol.timers.length;
    do yield* this.tick(replica);
    while (--left > 0 && walk.nodes[replica]!.wait === 0 && walk.written === written);
    if (ticks === "none" || walk.written > written || (ticks === "silent" && walk.sent > sent)) return;
    const heartbeats = ticks === "silent" ? 0 : 2 * this.#succession.members.length;
    this.#succession.effort += effortOfTicks;
    const messages = maxHeartbeats * heartbeats;
    yield* this.#faults.input({ type: "ticks", replica, count: maxTicks, heartbeats, messages }, replica);
    keepLatestOfEachType(this.#short.sentSince(sent));
  }
}
