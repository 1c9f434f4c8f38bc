/** The three ways in which etcd's watches have been broken, put into ours: the stream checker has to notice each. */
import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { checkStreams } from "../../src/check/streams.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { encode } from "../../src/sdk/core/codec.ts";
import { call, serviceLimits } from "../../src/cluster/machines/service/calls.ts";
import { ServiceState } from "../../src/cluster/machines/service/state.ts";
import { Changes } from "../../src/extras/serve/gateway/changes.ts";
import { withCopy } from "./mutant.ts";
import { everyNth, seeds } from "../support/tiers.ts";

const file = "src/extras/serve/gateway/changes.ts";

const mutants = [
  {
    id: "ST-1",
    what: "a subscriber that asks for forgotten changes goes on with the oldest that is kept (etcd #18089)",
    find: "this.requireKept(range, cursor.revision);",
    replace: "cursor.revision = Math.max(cursor.revision, feeds[range]!.forgotten);",
    rule: "complete",
  },
  {
    id: "ST-2",
    what: "a subscriber that is behind counts as up to date after one batch (etcd #17529)",
    find: "revision: next.at(-1)?.revision ?? cursor.revision,",
    replace: "revision: Math.max(cursor.revision, feeds[range]!.revision),",
    rule: "complete",
  },
  {
    id: "ST-3",
    what: "a subscriber that comes again gets its last event again (etcd #17247)",
    find: "const position = new Map(after);",
    replace: "const position = new Map([[0, { ...after.get(0), revision: Math.max(0, after.get(0).revision - 1) }]]);",
    rule: "once",
  },
];

const large = new Uint8Array(serviceLimits.value);
const eventOf = ({ type, key, revision }) => ({ revision, key, what: type });

/** Writes, some so large that changes are forgotten; subscribers that dawdle, leave and come again. */
const violationsOf = async (Kind, seed) => {
  const random = createRandom(seed, "streams");
  const state = new ServiceState();
  const ask = async ({ query, atLeast }) => {
    await turn();
    return state.revision < atLeast ? null : { ...state.find(query), replica: 0 };
  };
  const changes = new Kind({ ranges: [{ ask, seen: state, replicas: 1, on: () => {} }] });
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

test.each(seeds(1, 3))("without a mistake the checker finds nothing, seed %i", async (seed) => {
  expect(await violationsOf(Changes, seed)).toEqual([]);
});

test.each(everyNth(3, mutants))("$id: $what", ({ id, find, replace, rule }) =>
  withCopy({ id, protocol: "raft", edits: [{ file, find, replace }] }, async ({ source }) => {
    const mutated = await import(`${source}extras/serve/gateway/changes.ts`);
    expect((await violationsOf(mutated.Changes, 1)).map((violation) => violation.rule)).toContain(rule);
  }),
);
