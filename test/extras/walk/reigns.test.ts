/** Tests the four rules of the reigns. A walk that breaks one is still a valid walk, and only finds fewer mistakes. */
import { expect, test, vi } from "vitest";
import { runWalk } from "../../../src/extras/fuzz/run-walk.ts";
import { Faults } from "../../../src/extras/walk/reigns/faults.ts";
import { Habits } from "../../../src/extras/walk/reigns/habits.ts";
import { Knowledge } from "../../../src/extras/walk/reigns/knowledge.ts";
import { Messages } from "../../../src/extras/walk/reigns/messages.ts";
import { Reigns } from "../../../src/extras/walk/reigns/reigns.ts";
import { Succession } from "../../../src/extras/walk/reigns/succession.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { loadSubject } from "../../mutants/hunter.ts";
import { seeds } from "../../support/seeds.ts";

const synod = await loadSubject({ protocol: "./docs/examples/synod.ts" });

/** `change` returns the handlers that replace those of a replica. */
const synodWith = (change) => ({
  ...synod,
  protocol: {
    ...synod.protocol,
    create(env, effects, options) {
      const replica = synod.protocol.create(env, effects, options);
      return { ...replica, ...change(replica, effects) };
    },
  },
});

const stepsOf = (subject, draw, { seed = 1, syncsAtOnce = true, habits = new Habits() } = {}) => {
  const given = { seed, nth: 0, replicas: 3, clients: 3, short: true, syncsAtOnce, options: {}, steps: [] };
  return runWalk(subject, given, (walk) => draw(new Reigns(walk, createRandom(seed, "reigns"), habits))).walk.steps;
};

/** Begins a reign of replica 0, in which each step that stores something has that risk of a fault. */
const partsOf = (short, risk: number) => {
  const succession = new Succession(short.walk);
  succession.begin(0);
  const faults = new Faults(short, succession, { risk: () => risk });
  return { faults, messages: new Messages(short, succession, faults) };
};

test("only the old replies that a leader waits for come back", () => {
  const received = [];
  const subject = synodWith((replica) => ({
    onMessage(from, message) {
      if (from !== 0) received.push(message.type);
      replica.onMessage(from, message);
    },
  }));
  stepsOf(subject, function* (short) {
    const { messages } = partsOf(short, 0);
    yield short.request(0);
    yield* messages.exchange([0, 1], () => false);
    messages.hold();
    expect(new Set(received.splice(0))).toEqual(new Set(["promise", "accepted"]));
    yield short.request(0);
    yield* messages.oldReplies(0);
  });
  expect(received).toEqual(["promise"]);
});

test("the replicas that know least come first, and one that may have forgotten a proposal does not count as having it", () => {
  const knowledge = new Knowledge(7);
  for (const replica of [0, 1, 2, 3, 6]) knowledge.storedProposal(replica, 2);
  knowledge.storedProposal(4, 1);
  knowledge.proposed(0, 2);
  knowledge.restarted(2);
  knowledge.storedOldMessage(3, 1);
  knowledge.lostRecords(6);
  expect(knowledge.leastFirst([0, 1, 2, 3, 4, 5, 6])).toEqual([6, 5, 3, 4, 2, 1, 0]);
  expect(knowledge.holders(2, 0)).toBe(2);
});

test("a crash within a step keeps some of its records, but never all", () => {
  const subject = synodWith((_, effects) => ({
    onRequest() {
      for (const slot of [0, 1, 2]) effects.persist({ type: "promised", slot, ballot: 1 });
    },
  }));
  const steps = seeds(10).flatMap((seed) =>
    stepsOf(subject, (short) => partsOf(short, 1).faults.input(short.request(0), 0), { seed, syncsAtOnce: false }),
  );
  expect(new Set(steps.filter(({ type }) => type === "crash").map(({ records }) => records))).toEqual(new Set([1, 2]));
});

test.each([
  ["wins is a", true, synod],
  ["loses is no", false, synodWith(() => ({ onMessage() {} }))],
])("a campaign that %s success of its manner", (_, isSuccess, subject) => {
  const habits = new Habits();
  const manner = { ticks: "none", votersTimeOut: "never", breaksLinks: false, wins: 0, effort: 0 } as const;
  vi.spyOn(habits, "manner").mockReturnValue(manner);
  for (const seed of seeds(5)) stepsOf(subject, (short) => short.steps(), { seed, habits });
  expect(manner.effort).toBeGreaterThan(0);
  expect(manner.wins > 0).toBe(isSuccess);
});
