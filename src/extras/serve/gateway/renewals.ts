/** Keeps a gateway informed of one shard's generation of sessions, and ends generations. See engine/generations.ts. */
import { generationIn, renewalOf } from "../../../cluster/engine/generations.ts";
import type { KeyResult, Operation } from "../../../sdk/core/operation.ts";
import type { GatewayEnv } from "./env.ts";

/** A generation lasts this many ms. */
export const generationLength = 15_000;

export class Renewals {
  /** The latest generation that the shard has named. It falls if the replicas lose their state. */
  generation = 0;
  readonly #env: GatewayEnv;
  readonly #length: number;
  #renewedAt = -Infinity;
  readonly #waiting = new Set<() => void>();

  constructor(env: GatewayEnv, length: number) {
    this.#env = env;
    this.#length = length;
  }

  /** A write must wait while this is true. If it were refused as expired, nobody could tell whether it has taken effect. */
  get isOverdue(): boolean {
    return this.#env.now() - this.#renewedAt > 2 * this.#length;
  }

  /** Takes the generation from a refusal, which may come from a replica that lags. */
  reached(generation: number): void {
    this.generation = Math.max(this.generation, generation);
  }

  /** Resolves to true after the next renewal, or to false at `deadline`. */
  untilRenewed(deadline: number): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (isRenewed = true): void => {
        cancel();
        this.#waiting.delete(settle);
        resolve(isRenewed);
      };
      const cancel = this.#env.after(deadline - this.#env.now(), () => settle(false));
      this.#waiting.add(settle);
    });
  }

  /** Renews for as long as the gateway runs. `submit` resolves to null if there is no reply. */
  async run(submit: (renewal: Operation) => Promise<{ readonly result: KeyResult } | null>): Promise<never> {
    for (let seen: number | null = null; ; await this.#env.sleep(this.#length)) {
      // All attempts are the same call, so those that queue up during an outage end only one generation.
      const renewal = renewalOf({ time: Math.max(0, Math.floor(this.#env.timeOfDay() / this.#length)), seen });
      let answered = await submit(renewal);
      while (answered === null) answered = await submit(renewal);
      seen = this.generation = generationIn(answered.result);
      this.#renewedAt = this.#env.now();
      for (const settle of this.#waiting) settle();
    }
  }
}
