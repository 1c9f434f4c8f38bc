/** The engine's side of requests that clients send to all replicas. */
import { commandIdOf, invariant } from "paxbench";
import { expect, test } from "vitest";
import { createKvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { commandOf, get, inStep, mark, put, started, word } from "./puppet.ts";

const responses = (lines) => lines.filter((line) => line.startsWith("respond"));

const asked = (settings, ...requests) => {
  const puppet = started({ ...settings, learns: true });
  puppet.requests(0, ...requests.map((request) => ({ ...request, multicast: true })));
  return { puppet, effects: puppet.effects, commands: puppet.commands.map((each) => puppet.effects.adopt(each)) };
};

test("votes and speculative results wait for earlier records", () => {
  const { puppet, effects, commands } = asked({ instant: false }, put(4, 0, "k", 1));
  const lines = inStep(puppet, () => {
    effects.vote(commands[0], word(1));
    effects.persist(mark(1));
    effects.vote(commands[0], word(2));
    effects.persist(mark(2));
    effects.speculate(commands[0], word(3));
  });
  expect(responses(lines)).toEqual(["respond 4.0 vote 1"]);
  puppet.engine.durable(1, 0);
  expect(puppet.take()).toEqual(["respond 4.0 vote 2"]);
  puppet.engine.durable(2, 0);
  expect(puppet.take()).toEqual(["respond 4.0 ok vote 3"]);
});

test("speculation begins with the executed state, leaves that as it is, and ends with rollBack", () => {
  const { puppet, effects, commands } = asked({}, put(4, 0, "k", 2), get(5, 0, "k"));
  inStep(puppet, () => effects.execute(commandOf(commandIdOf(1, 2), [put(3, 0, "k", 1)])));
  const digest = puppet.engine.digest();
  const lines = inStep(puppet, () => {
    effects.speculate(commands[0]);
    effects.speculate(commands[1], word(1));
    effects.rollBack();
    effects.speculate(commands[1], word(2));
  });
  expect(lines).toEqual(["respond 5.0 ok [2] vote 1", "respond 5.0 ok [1] vote 2"]);
  expect(puppet.engine.digest()).toBe(digest);
});

test("a copy that breaks an invariant gives no results until rollBack, and the replica goes on", () => {
  let failures = 1;
  const machine = () => {
    const store = createKvMachine();
    const apply = store.apply.bind(store);
    store.apply = (...given) => (invariant(failures-- <= 0, "the range is here"), apply(...given));
    return store;
  };
  const { puppet, effects, commands } = asked({ machine }, put(4, 0, "k", 2), get(5, 0, "k"));
  const lines = inStep(puppet, () => {
    for (const command of commands) effects.speculate(command, word(1));
    effects.rollBack();
    effects.speculate(commands[1], word(2));
  });
  expect(lines).toEqual(["respond 5.0 ok vote 2"]);
});

test("an adopted command is executed without a reply, and a retry is answered from the session", () => {
  const { puppet, effects, commands } = asked({}, put(4, 0, "k", 1));
  expect(responses(inStep(puppet, () => effects.execute(commands[0])))).toEqual([]);
  puppet.requests(0, { ...put(4, 0, "k", 1), multicast: true });
  expect(puppet.take()).toEqual(["respond 4.0 ok"]);
});

test.each(["adopt", "vote", "speculate", "rollBack"])("%s is an error in a protocol without learn", (effect) => {
  expect(() => started().effects[effect](commandOf(commandIdOf(1, 2), [get(4, 0, "k")]), word(1))).toThrow(
    `puppet: ${effect}: allowed in a protocol that defines learn`,
  );
});
