import { hasReplica, membersOf, type Micros, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";

/** Times that differ by less than this factor count as equal. */
export const tolerance = 1.03;

/** A comparison uses the latest rounds. It needs several, so that one pause of a peer changes nothing. */
const minRounds = 4;
export const maxRounds = 20;

/** Represents the probes that were sent at one instant. A delay in this replica affects them all alike. */
interface Round {
  readonly sentAt: Micros;
  readonly asked: ReplicaSet;
  /** This holds each peer's reply time, or Infinity until it has replied. */
  readonly times: Micros[];
}

export const meanOf = (times: readonly Micros[]): Micros => times.reduce((sum, time) => sum + time, 0) / times.length;

export const deviationOf = (times: readonly Micros[]): Micros => {
  const mean = meanOf(times);
  return Math.sqrt(meanOf(times.map((time) => (time - mean) ** 2)));
};

/** Returns the time at this index in ascending order. For so few, counting is faster than sorting. */
const rankedAt = (times: readonly Micros[], index: number): Micros => {
  let least = Infinity;
  for (let i = 0; i < times.length; i++) {
    if (times[i]! >= least) continue;
    let atMost = 0;
    for (let j = 0; j < times.length; j++) if (times[j]! <= times[i]!) atMost++;
    if (atMost > index) least = times[i]!;
  }
  return index < 0 ? Infinity : least;
};

const upperQuartileOf = (times: readonly Micros[]): Micros => rankedAt(times, Math.floor(0.75 * (times.length - 1)));
const worstCaseOf = (times: readonly Micros[]): Micros => meanOf(times) + 3 * deviationOf(times);

/** Records the reply times of probes, and compares each peer with the quorum that could do without it. */
export class ReplyTimes {
  readonly #env: Env;
  #rounds: Round[] = [];

  constructor(env: Env) {
    this.#env = env;
  }

  get rounds(): number {
    return this.#rounds.length;
  }

  clear(): void {
    this.#rounds = [];
  }

  sent(asked: ReplicaSet): void {
    const { now, nearest } = this.#env;
    if (this.#rounds.length === maxRounds) this.#rounds.shift();
    this.#rounds.push({ sentAt: Math.floor(now), asked, times: nearest.map(() => Infinity) });
  }

  replied(peer: ReplicaId, sentAt: Micros): void {
    const round = this.#rounds.find((each) => each.sentAt === sentAt);
    if (round !== undefined) round.times[peer] = this.#timeOf(peer, round);
  }

  /** Returns the shortest reply time among `peers`. There must be a round. */
  shortest(peers: ReplicaSet): Micros {
    let shortest = this.#env.now - this.#rounds[0]!.sentAt;
    for (const peer of membersOf(peers))
      for (const { times } of this.#rounds) shortest = Math.min(shortest, times[peer]!);
    return shortest;
  }

  /**
   * Returns whether `needed` of the `others` clearly reply sooner than the peer. Only their times say how much jitter
   * is normal, because those of an overloaded peer vary widely. The fewer rounds there are, the larger the gap must be.
   */
  isSlow(peer: ReplicaId, others: ReplicaSet, needed: number): boolean {
    const { own, without } = this.#compare(peer, others, needed);
    if (own.length < minRounds) return false;
    const noise = 2 * deviationOf(without) * (maxRounds / own.length) ** 2;
    return upperQuartileOf(own) > tolerance * upperQuartileOf(without) + noise;
  }

  /**
   * Returns whether the peer is as fast as `needed` of the `others`, even at its worst. A peer that is only faster on
   * average would fall behind again under the load of a quorum member.
   */
  hasRecovered(peer: ReplicaId, others: ReplicaSet, needed: number): boolean {
    if (this.#rounds.length < maxRounds || !hasReplica(this.#rounds[0]!.asked, peer)) return false;
    const { own, without } = this.#compare(peer, others, needed);
    return own.length === 0 || worstCaseOf(own) <= Math.sqrt(tolerance) * worstCaseOf(without);
  }

  /** Returns the peer's times and those of a quorum without it, for the rounds in which that quorum has replied. */
  #compare(peer: ReplicaId, others: ReplicaSet, needed: number): { own: Micros[]; without: Micros[] } {
    const [own, without]: [Micros[], Micros[]] = [[], []];
    const members = membersOf(others);
    const times: Micros[] = [];
    for (const round of this.#rounds) {
      if (!hasReplica(round.asked, peer)) continue;
      for (let i = 0; i < members.length; i++) times[i] = round.times[members[i]!]!;
      const time = rankedAt(times, needed - 1);
      if (time === Infinity) continue;
      own.push(this.#timeOf(peer, round));
      without.push(time);
    }
    return { own, without };
  }

  /** A reply that is outstanding takes at least as long as it has taken so far. */
  #timeOf(peer: ReplicaId, { times, sentAt }: Round): Micros {
    return Math.min(times[peer]!, this.#env.now - sentAt);
  }
}
