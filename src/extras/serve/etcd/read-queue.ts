/** Refuses the reads of a burst that have no chance to be answered in time, so that their clients need not wait for the timeout. */
import type { GatewayEnv } from "../gateway/env.ts";
import { tooManyRequests } from "./errors.ts";

/** A read waits because of overload if others were answered during this many of its attempts. In an outage, none are. */
const minOvertaken = 3;
/** Answers may yet come this many times as fast as they have. */
const margin = 1.5;

export class ReadQueue {
  readonly #env: GatewayEnv;
  readonly #timeout: number;
  #open = 0;
  #answered = 0;

  constructor(env: GatewayEnv, timeout: number) {
    this.#env = env;
    this.#timeout = timeout;
  }

  /** `read` calls `requireChance` after each failed attempt, which may throw an `RpcError`. */
  async run<T>(read: (requireChance: () => void) => Promise<T>): Promise<T> {
    const deadline = this.#env.now() + this.#timeout;
    const place = this.#answered + ++this.#open;
    let [overtaken, answered] = [0, this.#answered];
    let first = { at: 0, answered };
    const requireChance = (): void => {
      const now = this.#env.now();
      if (this.#answered > answered) {
        answered = this.#answered;
        if (overtaken++ === 0) first = { at: now, answered };
      }
      if (overtaken < minOvertaken) return;
      const rate = (answered - first.answered) / (now - first.at);
      if (Math.max(1, place - answered) > margin * rate * (deadline - now)) throw tooManyRequests();
    };
    try {
      const answer = await read(requireChance);
      this.#answered++;
      return answer;
    } finally {
      this.#open--;
    }
  }
}
