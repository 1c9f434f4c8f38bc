/** Checks the streams of the gateway that this thread has loaded. */
import { setImmediate as turn } from "node:timers/promises";
import { expect } from "vitest";
import { checkStreams } from "../../src/check/streams.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { encode } from "../../src/sdk/core/codec.ts";
import { call, serviceLimits } from "../../src/cluster/machines/service/calls.ts";
import { ServiceState } from "../../src/cluster/machines/service/state.ts";
import { Changes } from "../../src/extras/serve/gateway/changes.ts";

const large = new Uint8Array(serviceLimits.value);
const eventOf = ({ type, key, revision }) => ({ revision, key, what: type });

/** Writes, some so large that changes are forgotten; subscribers that dawdle, leave and come again. */
export const violationsOf = async (seed) => {
  const random = createRandom(seed, "streams");
  const state = new ServiceState();
  const ask = async ({ query, atLeast }) => {
    await turn();
    return state.revision < atLeast ? null : { ...state.find(query), replica: 0 };
  };
  const changes = new Changes({ ranges: [{ ask, seen: state, replicas: 1, on: () => {} }] });
  changes.follow();
  const acknowledged = [];
  let isOver = false;
  const subscribe = async (name, prefix, dawdles) => {
    const wants = ({ key }) => key.startsWith(prefix);
    const subscription = { name, after: 0, upTo: 0, wants, received: [] };
    const comeAgain = async () => {
      const after = new Map([[0, { revision: subscription.upTo, store: state.store }]]);
      for await (const batch of changes.subscribe(after, wants, 60_000, new AbortController().signal)) {
        subscription.received.push(...batch.changes.map(eventOf));
        subscription.upTo = Math.max(subscription.upTo, batch.position.get(0).revision);
        for (let turns = random.below(dawdles); turns > 0; turns--) await turn();
        if (random.below(10) === 0) break;
      }
      await turn();
      return !isOver;
    };
    while (await comeAgain().catch(({ reason }) => expect(reason).toBe("gone")));
    return subscription;
  };
  const subscriptions = [subscribe("quick", "", 1), subscribe("picky", "a", 3), subscribe("slow", "", 60)];
  for (let revision = 1; revision <= 300; revision++) {
    const step = { type: "put", key: "ab"[random.below(2)], value: random.below(2) === 0 ? large : new Uint8Array(1) };
    state.execute(encode(call, { idempotency: null, conditions: [], steps: [step] }));
    acknowledged.push(eventOf({ ...step, revision }));
    if (random.below(2) === 0) await turn();
  }
  while (changes.revision < state.revision) await turn();
  isOver = true;
  changes.close();
  const ended = await Promise.all(subscriptions);
  expect(ended[0].received.length).toBeGreaterThan(0);
  return checkStreams(acknowledged, ended);
};
