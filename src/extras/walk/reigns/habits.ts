/** Keeps what the walks of one seed have learned about the protocol: how to provoke an election, and which of its steps are rare. */
import type { Random } from "../../../sdk/core/random.ts";

/** One way to provoke an election. Each begins with a long pause, after which the candidate's due timers fire. */
export interface Manner {
  /** Some protocols count ticks, so further timers may fire until the replica sends something, or even through its heartbeats. */
  readonly ticks: "none" | "silent" | "heartbeats";
  /** Some voters stay loyal to their leader until they time out too. They may do so once and unheard, or in every attempt. */
  readonly votersTimeOut: "never" | "once" | "always";
  /** If this is true, the voters lose their connections to earlier leaders. */
  readonly breaksLinks: boolean;
  wins: number;
  /** This is about the number of steps and messages that its campaigns have taken. */
  effort: number;
}

/** Each campaign costs this much besides its steps, so that a manner is not preferred for failing quickly. */
export const effortOfCampaign = 100;
/** A manner's success counts to this power, so that the best ones soon get most campaigns. */
const greed = 4;
/** Even the rarest step must often pass without a fault, or the walks would never get beyond it. */
const maxRisk = 0.5;

export class Habits {
  walks = 0;
  /** This is true once a replica has reported an election. */
  hasElections = false;
  readonly #counts = new Map<string, number>();
  readonly #manners: readonly Manner[] = (["none", "silent", "heartbeats"] as const).flatMap((ticks) =>
    (["never", "once", "always"] as const).flatMap((votersTimeOut) =>
      [false, true].map((breaksLinks) => ({ ticks, votersTimeOut, breaksLinks, wins: 1, effort: effortOfCampaign })),
    ),
  );

  /** Draws a manner, and prefers those that have won most often for their effort. */
  manner(random: Random): Manner {
    const weights = this.#manners.map(({ wins, effort }) => (wins / effort) ** greed);
    let left = random.unit() * weights.reduce((sum, weight) => sum + weight);
    return this.#manners.find((_, at) => (left -= weights[at]!) < 0) ?? this.#manners[0]!;
  }

  /** Counts a step of that kind, and returns the probability of a fault after it. Each kind gets one in this `share` of the walks. */
  risk(kind: string, share: number): number {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return Math.min(maxRisk, (share * this.walks) / count);
  }
}
