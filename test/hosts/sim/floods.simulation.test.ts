/** A protocol that multiplies events without end is told from one that has much to send at once. */
// @module-tag simulation
import {
  bytes,
  defineProtocol,
  uint,
  union,
  type Effects,
  type Env,
  type Infer,
  type Replica,
  type ReplicaId,
} from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const messages = union({ question: { number: uint }, answer: { number: uint } });
type Message = Infer<typeof messages>;
type Outgoing = Pick<Effects<Message, Message, "tick">, "send" | "broadcast" | "setTimer">;

/** Replica 0 asks the others `questions` questions as it starts. */
const asker = (questions: number, answer: (effects: Outgoing, from: ReplicaId, message: Message) => void) =>
  defineProtocol({
    name: "asker",
    title: "Asker",
    summary: "",
    papers: [],
    options: {},
    messages,
    records: messages,
    timers: ["tick"] as const,
    create: (env: Env, effects: Effects<Message, Message, "tick">): Replica<Message, Message, "tick"> => ({
      restore() {},
      start() {
        if (env.self !== 0) return;
        for (let number = 0; number < questions; number++) effects.broadcast(env.others, { type: "question", number });
      },
      onRequest: (command) => effects.reject(command),
      onMessage: (from, message) => answer(effects, from, message),
      onTimer: () => effects.setTimer("tick", 0),
      status: () => ({}),
    }),
  });

const run = { replicas: 3, clientsPerSite: 1 };

test("any number of messages may leave in one step, arrive in one instant and be answered", () => {
  let answers = 0;
  const protocol = asker(150_000, (effects, from, { type, number }) => {
    if (type === "question") effects.send(from, { type: "answer", number });
    else answers++;
  });
  simulateProtocol(protocol, run);
  expect(answers).toBe(300_000);
});

test.each([1, 2, 100])("a message that %i answer, each of them again, is found", (count) => {
  const protocol = asker(1, (effects, from, message) => {
    for (let i = 0; i <= count; i++) effects.send(from, message);
  });
  expect(() => simulateProtocol(protocol, run)).toThrow(/ µs \d+ events.*multiply/);
});

test("a timer of no delay that is set again and again is found, whatever is to come", () => {
  const protocol = asker(20_000, (effects) => effects.setTimer("tick", 0));
  expect(() => simulateProtocol(protocol, run)).toThrow(/time stands still.* \d+ events/);
});

test("the timeouts that pausing clients leave in the queue are no flood", async () => {
  const flags = flagsOf({ replicas: "1", clients: "30", warmup: "0s", duration: "1500ms", set: ["think=0.05"] });
  expect((await simulatedResult(await planOf(flags, "."))).completed).toBeGreaterThan(250_000);
});

test("large messages that pile up are found long before their number is a flood", () => {
  const large = union({ block: { data: bytes } });
  const data = new Uint8Array(2 ** 20);
  const protocol = defineProtocol({
    ...asker(0, () => {}),
    messages: large,
    create: (env, effects) => ({
      restore() {},
      start: () => effects.setTimer("tick", 1000),
      onRequest: (command) => effects.reject(command),
      onMessage() {},
      onTimer() {
        effects.broadcast(env.others, { type: "block", data });
        effects.setTimer("tick", 1000);
      },
      status: () => ({}),
    }),
  });
  expect(() => simulateProtocol(protocol, { ...run, nicMbps: 100 })).toThrow(/1 GiB of messages/);
});

test("an overloaded run ends although retries go on filling the cards after its load", async () => {
  const set = ["nicMbps=100", "valueBytes=65536"];
  const flags = flagsOf({ clients: "400", scenario: "follower-crash", set });
  const { unknown, warnings } = await simulatedResult(await planOf(flags, "."));
  expect(unknown).toBeGreaterThan(1000);
  expect(warnings.map(({ rule }) => rule)).toContain("lagging");
});
