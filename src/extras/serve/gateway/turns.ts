/**
 * Lets the conflicting transactions of one gateway take turns, in the order of their arrival. Waiting here costs no commands,
 * unlike waiting for a lock in a range. It only saves work: the locks alone keep transactions apart.
 */
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { Accesses } from "../../../cluster/machines/kv/locks.ts";
import type { GatewayEnv } from "./env.ts";

export interface Turn {
  readonly accesses: Accesses;
  /** The ranges without which the transaction cannot end. */
  readonly needs: Set<RangeId>;
  /** These wake the transactions that wait for this one. */
  readonly followers: (() => void)[];
}

export class Turns {
  readonly #env: GatewayEnv;
  readonly #timeout: number;
  /** The running and the waiting transactions of each lock. */
  readonly #queues = new Map<string, Turn[]>();
  readonly #silent = new Set<RangeId>();

  /** A range is silent once a call to it has taken `timeout` ms, and until it answers one. */
  constructor(env: GatewayEnv, timeout: number) {
    this.#env = env;
    this.#timeout = timeout;
  }

  /** Runs `work` after the earlier transactions that conflict with it. Resolves to null if they have not ended by `deadline`. */
  async take<T>(
    accesses: Accesses,
    ranges: readonly RangeId[],
    deadline: number,
    work: (turn: Turn) => Promise<T>,
  ): Promise<T | null> {
    const turn: Turn = { accesses, needs: new Set(ranges), followers: [] };
    for (const name of accesses.keys()) {
      if (!this.#queues.has(name)) this.#queues.set(name, []);
      this.#queues.get(name)!.push(turn);
    }
    try {
      for (let earlier = this.#before(turn); earlier !== undefined; earlier = this.#before(turn)) {
        const { promise, resolve } = Promise.withResolvers<void>();
        earlier.followers.push(resolve);
        await promise.finally(this.#env.after(Math.ceil(deadline - this.#env.now()), resolve));
        if (this.#env.now() >= deadline) return null;
      }
      return await work(turn);
    } finally {
      for (const name of accesses.keys()) {
        const queue = this.#queues.get(name)!;
        queue.splice(queue.indexOf(turn), 1);
        if (queue.length === 0) this.#queues.delete(name);
      }
      wakeFollowers(turn);
    }
  }

  /** Watches a call of a running transaction, which resolves to null if it is not answered. */
  async watch<T>(turn: Turn, range: RangeId, call: Promise<T | null>): Promise<T | null> {
    const cancel = this.#env.after(this.#timeout, () => {
      const affected = this.#silent.has(range) ? [turn] : [...this.#queues.values()].flat();
      // To remove another's lock, a transaction may need a range in which it has no part.
      turn.needs.add(range);
      this.#silent.add(range);
      for (const each of affected) wakeFollowers(each);
    });
    const answer = await call.finally(cancel);
    if (answer !== null) this.#silent.delete(range);
    return answer;
  }

  /** Returns a transaction that must end first. One that needs a silent range does not hold up those that can do without it. */
  #before(turn: Turn): Turn | undefined {
    const avoided = [...this.#silent].filter((range) => !turn.needs.has(range));
    for (const [name, writes] of turn.accesses) {
      const queue = this.#queues.get(name)!;
      for (let at = queue.lastIndexOf(turn) - 1; at >= 0; at--) {
        const other = queue[at]!;
        if ((writes || other.accesses.get(name)!) && !avoided.some((range) => other.needs.has(range))) return other;
      }
    }
    return undefined;
  }
}

const wakeFollowers = ({ followers }: Turn): void => {
  for (const wake of followers.splice(0)) wake();
};
