/** Tracks which replica leads during the measured window. */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";

/** A replica became the leader. `at` counts from the start of the measured window. */
export interface Elected {
  readonly at: Micros;
  readonly replica: ReplicaId;
}

/** Records which replica led each group when the measured window opened, and every election in the window. */
export class LeaderHistory {
  /** The leader from before the window, if there was one, is a group's first entry and has the time 0. */
  readonly byGroup: Elected[][];
  readonly #highestBallots: number[];
  #opened: Micros | null = null;
  #isClosed = false;

  constructor(groups: number) {
    this.byGroup = Array.from({ length: groups }, () => []);
    this.#highestBallots = this.byGroup.map(() => -Infinity);
  }

  /** The leaders of the first group. */
  get all(): readonly Elected[] {
    return this.byGroup[0]!;
  }

  open(now: Micros): void {
    this.#opened = now;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Returns false for an outdated report. The replicas of a running cluster report their past ballots in any order. */
  led(group: number, replica: ReplicaId, now: Micros, ballot = this.#highestBallots[group]!): boolean {
    if (this.#opened === null) {
      if (ballot < this.#highestBallots[group]!) return false;
      this.#highestBallots[group] = ballot;
      this.byGroup[group] = [{ at: 0, replica }];
    } else if (!this.#isClosed) this.byGroup[group]!.push({ at: Math.round(now - this.#opened), replica });
    return true;
  }
}
