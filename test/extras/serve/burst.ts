/** Runs the transactions of several gateways on the states of three ranges, in virtual time, and counts their commands. */
import { setImmediate as settled } from "node:timers/promises";
import { decodePhase } from "../../../src/cluster/machines/service/phases.ts";
import { ServiceState } from "../../../src/cluster/machines/service/state.ts";
import { SplitCall } from "../../../src/extras/serve/gateway/parts.ts";
import { Transactions } from "../../../src/extras/serve/gateway/transactions.ts";
import { Refusal } from "../../../src/extras/serve/refusal.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { decodeReply } from "../../../src/sdk/core/transaction-calls.ts";

const rangeOf = (key) => "abc".indexOf(key[0]);

/** All times are in ms. A command takes 5 on average, and commands overtake each other. */
export class Burst {
  now = 0;
  commands = 0;
  /** The number of calls that abort the attempt of another. */
  aborts = 0;
  /** Each request has its `outcome` and the time `at` which it ended. */
  requests = [];
  isLost = (_gateway, _range) => false;
  #states = [0, 1, 2].map(() => new ServiceState());
  #gateways = [];
  #events = [];
  #timeout;
  #random;
  #env = {
    now: () => this.now,
    timeOfDay: () => Math.floor(this.now),
    after: (delay, action) => {
      const event = { at: this.now + Math.max(delay, 0), action };
      this.#events.splice(this.#events.findLastIndex(({ at }) => at <= event.at) + 1, 0, event);
      return () => (event.action = null);
    },
    sleep: (delay) => new Promise((resolve) => this.#env.after(delay, resolve)),
    below: (limit) => Math.floor(this.#random.unit() * limit),
  };

  constructor(timeout = 10_000, seed = 1) {
    this.#timeout = timeout;
    this.#random = createRandom(seed, "burst");
  }

  /** A request arrives at this time. It increments the keys, or reads them. */
  request(at, gateway, keys, type = "increment") {
    const steps = keys.map((key) => ({ type, key, by: "1" }));
    const split = new SplitCall({ idempotency: null, conditions: [], steps }, rangeOf, () => 1);
    const request = { written: type === "get" ? [] : keys, outcome: "open", at: Infinity };
    this.requests.push(request);
    this.#env.after(at, async () => {
      try {
        request.outcome = (await this.#gateway(gateway).commit(split, this.now + this.#timeout)).type;
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        request.outcome = error.message;
      }
      request.at = this.now;
    });
    return request;
  }

  async run() {
    for (let event; (event = this.#events.shift());) {
      if (event.action === null) continue;
      this.now = event.at;
      event.action();
      await settled();
    }
  }

  get done() {
    return this.requests.filter(({ outcome }) => outcome === "done");
  }

  /** The keys whose values differ from the number of their acknowledged increments. */
  get wrongKeys() {
    return [...new Set(this.requests.flatMap(({ written }) => written))].filter((key) => {
      const [{ value }] = this.#states[rangeOf(key)].find({ type: "get", keys: [key] }).entries;
      return Number(Buffer.from(value ?? "0")) !== this.done.filter(({ written }) => written.includes(key)).length;
    });
  }

  #gateway(gateway) {
    const { sleep } = this.#env;
    const rangeWith = (state, range) => ({
      requireReplica() {},
      admitted: (work) => work(),
      noQuorum: () => "no quorum",
      submit: async ({ value }, deadline) => {
        if (this.now >= deadline || this.isLost(gateway, range)) return sleep(deadline - this.now).then(() => null);
        await sleep(4 + 2 * this.#random.unit());
        const phase = decodePhase(value);
        this.commands++;
        if (phase?.type === "decide" && phase.commit === null) this.aborts++;
        return { ...decodeReply(state.apply(value)), replica: 0 };
      },
    });
    return (this.#gateways[gateway] ??= new Transactions(this.#states.map(rangeWith), this.#timeout, this.#env));
  }
}
