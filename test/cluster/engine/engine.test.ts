import { commandIdOf, noop, type Command } from "paxbench";
import { describe, expect, test } from "vitest";
import { DecodeError } from "../../../src/sdk/core/bytes.ts";
import { forwardTag, rejectTag } from "../../../src/cluster/engine/frames.ts";
import {
  commandFrame,
  commandOf,
  frameOf,
  inStep,
  mark,
  Puppet,
  put,
  started,
  word,
  type PuppetSettings,
} from "./puppet.ts";
import { simulation } from "../../support/kinds.ts";

describe("durability", () => {
  const slow = { instant: false };

  test.each<[string, PuppetSettings, string[]]>([
    [
      "on a disk that is durable at once, everything leaves as it is sent",
      {},
      ["to 1: 1", "append 9", "to 1: 2", "to 2: 3", "to 1: 4"],
    ],
    ["what is sent after a record waits for it; `ahead` does not", slow, ["to 1: 1", "append 9", "to 1: 4"]],
  ])("%s", (_, settings, expected) => {
    const puppet = started(settings);
    const { effects } = puppet;
    expect(
      inStep(puppet, () => {
        effects.send(1, word(1));
        effects.persist(mark(9));
        effects.send(1, word(2));
        effects.send(2, word(3));
        effects.ahead.send(1, word(4));
      }),
    ).toEqual(expected);
  });

  test("each message leaves when the records before it are durable, in the order of sending", () => {
    const puppet = started(slow);
    const { effects, engine } = puppet;
    inStep(puppet, () => {
      effects.persist(mark(1));
      effects.send(1, word(10));
      effects.persist(mark(2));
      effects.send(2, word(20));
      effects.broadcast(puppet.env.others, word(21));
    });
    engine.durable(1, 5);
    expect(puppet.take()).toEqual(["to 1: 10"]);
    inStep(puppet, () => effects.send(1, word(22)));
    engine.durable(1, 6);
    expect(puppet.take()).toEqual([]);
    engine.durable(2, 7);
    expect(puppet.take()).toEqual(["to 2: 20", "to 1: 21", "to 2: 21", "to 1: 22"]);
    expect(inStep(puppet, () => effects.send(1, word(30)))).toEqual(["to 1: 30"]);
  });

  test("a held message is what it was when it was sent: frames are made at once, and share no buffer", () => {
    const puppet = started(slow);
    const { effects } = puppet;
    inStep(puppet, () => {
      effects.persist(mark(1));
      for (const number of [1, 2, 300]) effects.send(1, word(number));
      effects.ahead.send(2, word(77));
    });
    puppet.engine.durable(1, 0);
    expect(puppet.take()).toEqual(["to 1: 1", "to 1: 2", "to 1: 300"]);
  });

  test("an own message waits like any other, and then is a step of its own", () => {
    const puppet = started(slow);
    const { effects } = puppet;
    inStep(puppet, () => {
      effects.persist(mark(1));
      effects.broadcast(puppet.env.everyone, word(5));
    });
    expect(puppet.take()).toEqual([]);
    puppet.engine.durable(1, 0);
    expect(puppet.take()).toEqual(["to 1: 5", "to 2: 5", "message 0: 5"]);
  });

  test("what a released message causes may wait for a record of its own", () => {
    const puppet = started(slow);
    const { effects, engine } = puppet;
    puppet.onMessage = () => {
      effects.persist(mark(2));
      effects.send(1, word(6));
    };
    inStep(puppet, () => {
      effects.persist(mark(1));
      effects.send(0, word(5));
    });
    engine.durable(1, 0);
    expect(puppet.take()).toEqual(["message 0: 5", "append 2"]);
    engine.durable(2, 0);
    expect(puppet.take()).toEqual(["to 1: 6"]);
  });
});

describe("own messages", () => {
  test("come back after the step that sent them, first in first out, each a step", () => {
    const puppet = started();
    const { effects } = puppet;
    puppet.onMessage = (_, message) => {
      if (message.type === "word" && message.number < 10) effects.send(0, word(message.number * 10));
    };
    const lines = inStep(puppet, () => {
      effects.send(0, word(1));
      effects.ahead.send(0, word(2));
      effects.broadcast(puppet.env.everyone, word(3));
      effects.send(1, word(4));
    });
    expect(lines).toEqual([
      "to 1: 3",
      "to 2: 3",
      "to 1: 4",
      "message 0: 1",
      "message 0: 2",
      "message 0: 3",
      "message 0: 10",
      "message 0: 20",
      "message 0: 30",
    ]);
  });

  test("that need not wait for the journal arrive before the next timer, and the others do not", () => {
    const puppet = started({ instant: false });
    const { effects, engine } = puppet;
    const lines = inStep(puppet, () => {
      effects.persist(mark(1));
      effects.send(0, word(1));
      effects.ahead.send(0, word(2));
    });
    expect(lines).toEqual(["append 1", "message 0: 2"]);
    expect(inStep(puppet, () => {})).toEqual([]);
    engine.durable(1, 0);
    expect(puppet.take()).toEqual(["message 0: 1"]);
  });

  test("may be any number, caused by one step, and cause as many again", simulation, () => {
    const puppet = started();
    const { effects } = puppet;
    let answers = 0;
    puppet.onMessage = (_, message) => {
      if (message.type === "word" && message.number === 1) effects.send(0, word(2));
      else answers++;
    };
    inStep(puppet, () => {
      for (let i = 0; i < 300_000; i++) effects.send(0, word(1));
    });
    expect(answers).toBe(300_000);
  });

  test("may come one after the other for as long as commands are executed", simulation, () => {
    const puppet = started();
    const { effects } = puppet;
    const last = 150_000;
    puppet.onMessage = (_, message) => {
      if (message.type !== "word" || message.number > 2 * last) return;
      if (message.number % 2 === 0) effects.execute(commandOf(commandIdOf(message.number, 1), []));
      effects.send(0, word(message.number + 1));
    };
    inStep(puppet, () => effects.send(0, word(1)));
    expect(puppet.engine.executedCommands).toBe(last);
  });

  test.each([1, 2, 1000])("that cause %i own messages each, without end, are found, and named", (count) => {
    const puppet = started();
    const { effects } = puppet;
    puppet.onMessage = () => {
      for (let i = 0; i < count; i++) effects.send(0, word(7));
    };
    expect(() => inStep(puppet, () => effects.send(0, word(7)))).toThrow(/^puppet: own messages.* \d+ .*"word"$/);
  });

  test("are the object that was sent: no codec, no copy", () => {
    const puppet = started();
    const sent = word(1);
    let received: unknown;
    puppet.onMessage = (_, message) => (received = message);
    inStep(puppet, () => puppet.effects.send(0, sent));
    expect(received).toBe(sent);
  });
});

describe("a journal", () => {
  test("is restored before the start, oldest first", () => {
    const puppet = new Puppet();
    puppet.onStart = () => puppet.effects.send(1, word(1));
    puppet.engine.restore([Uint8Array.of(0, 4), Uint8Array.of(0, 5)], 0);
    puppet.engine.start(0);
    expect(puppet.take()).toEqual(["restore 4", "restore 5", "to 1: 1"]);
  });

  test("is compacted by a protocol that says how", () => {
    const puppet = new Puppet();
    expect(puppet.engine.compacted()).toBeNull();
    puppet.replica.compacted = () => [mark(6), mark(7)];
    expect([...puppet.engine.compacted()!]).toEqual([Uint8Array.of(0, 6), Uint8Array.of(0, 7)]);
  });

  test("is compacted to what stood in it then, however late that is read", () => {
    const puppet = new Puppet();
    let number = 6;
    puppet.replica.compacted = function* () {
      yield mark(number);
    };
    const compacted = puppet.engine.compacted()!;
    number = 7;
    expect([...compacted]).toEqual([Uint8Array.of(0, 6)]);
  });

  test.each([
    ["cut off", [0]],
    ["of an unknown row", [7, 1]],
    ["with bytes too many", [0, 1, 1]],
  ])("with a record %s is refused, and that record not handed on", (_, bytes) => {
    const puppet = new Puppet();
    expect(() => puppet.engine.restore([Uint8Array.of(0, 4), Uint8Array.from(bytes)], 0)).toThrow(DecodeError);
    expect(puppet.take()).toEqual(["restore 4"]);
  });
});

describe("a rejected command", () => {
  test("is a definite no to each of its clients, once", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.reject(command);
    puppet.requests(0, put(1, 0, "a"), put(2, 5, "b"));
    expect(puppet.take()).toEqual(["request 0.1", "respond 1.0 rejected", "respond 2.5 rejected"]);
    expect(inStep(puppet, () => puppet.effects.reject(puppet.commands[0]!))).toEqual([]);
  });

  test("that was forwarded is rejected where its clients are", () => {
    const origin = started({ self: 0 });
    const leader = started({ self: 1 });
    origin.onRequest = (command) => origin.effects.forward(1, command);
    leader.onRequest = (command) => leader.effects.reject(command);
    origin.requests(0, put(1, 0, "a"));
    expect(origin.take()).toEqual(["request 0.1", "to 1: forward 0.1"]);
    const [command] = origin.commands as [Command];
    leader.receive(0, commandFrame(forwardTag, command));
    expect(leader.take()).toEqual(["request 0.1", "to 0: reject 0.1"]);
    expect(leader.commands).toEqual([command]);
    origin.receive(1, commandFrame(rejectTag, command));
    expect(origin.take()).toEqual(["respond 1.0 rejected"]);
  });

  test("of an earlier incarnation is ignored", () => {
    const puppet = started({ incarnation: 1 });
    puppet.receive(1, commandFrame(rejectTag, commandOf(commandIdOf(1, 0), [put(1, 0, "a")])));
    expect(puppet.take()).toEqual([]);
  });

  test("that executed is not rejected any more", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.execute(command);
    puppet.requests(0, put(1, 0, "a"));
    puppet.take();
    expect(inStep(puppet, () => puppet.effects.reject(puppet.commands[0]!))).toEqual([]);
  });
});

describe("frames", () => {
  test.each<[string, number[]]>([
    ["nothing", []],
    ["an unknown tag", [9]],
    ["a message that is cut off", [0]],
    ["a message with bytes too many", [0, 1, 1]],
    ["a forwarded command that is cut off", [forwardTag, 1]],
    ["a rejected command with bytes too many", [rejectTag, 32, 0, 0, 0]],
  ])("of %s raise a DecodeError and cause nothing", (_, bytes) => {
    const puppet = started();
    expect(() => puppet.receive(1, Uint8Array.from(bytes))).toThrow(DecodeError);
    expect(puppet.take()).toEqual([]);
    puppet.receive(1, frameOf(word(3)));
    expect(puppet.take()).toEqual(["message 1: 3"]);
  });

  test("are read between their bounds: the buffer around them may hold others", () => {
    const puppet = started();
    puppet.engine.receive(2, Uint8Array.of(0, 1, 0, 42, 0, 2), 2, 4, 0);
    expect(puppet.take()).toEqual(["message 2: 42"]);
    expect(() => puppet.engine.receive(2, Uint8Array.of(0, 1, 0, 200, 1, 2), 2, 4, 0)).toThrow(DecodeError);
  });
});

describe("the contract", () => {
  test("a command executed twice is a violation, and has no second effect", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.execute(command);
    puppet.requests(0, put(1, 0, "a"));
    puppet.take();
    expect(inStep(puppet, () => puppet.effects.execute(puppet.commands[0]!))).toEqual([
      'violated: command 0.1 (key "a") executed twice',
    ]);
    expect(puppet.engine.executedCommands).toBe(1);
  });

  test("a decision whose attributes are none is refused where it is told", () => {
    const puppet = started();
    expect(() => puppet.effects.commit(1, noop, [4, 1, 2] as never)).toThrow(
      new TypeError("commit: attributes are a seq and deps, or none"),
    );
  });

  test("a command is not forwarded to oneself, and a message goes to a set of replicas", () => {
    const { effects } = started();
    expect(() => effects.forward(0, noop)).toThrow(
      new RangeError("forward to 0, which is this replica; forward only to other replicas"),
    );
    expect(() => effects.broadcast([1, 2] as never, word(1))).toThrow(
      /to must be a set of replicas, .* but is an array$/,
    );
  });

  test.each([
    [(effects) => effects.commit(noop, 3), /^commit\(position, command\): position must be a number/],
    [(effects) => effects.commit("3", noop), /^commit\(position, command\): position must be a number/],
    [(effects) => effects.commit(3), /^commit\(position, command\): command must be .* but is missing$/],
    [(effects) => effects.execute(noop.id), /^execute\(command\): command must be a whole command/],
    [(effects) => effects.reject(7), /^reject\(command\): command must be a whole command/],
    [(effects) => effects.send(word(1), 1), /^the receiver must be a replica's number in 0\.\.2/],
    [(effects) => effects.broadcast(word(1)), /^broadcast\(to, message\): to must be a set of replicas/],
  ])("an effect names the argument that is wrong: %#", (call, message) => {
    expect(() => call(started().effects)).toThrow(message);
  });

  test("a timer that the protocol did not declare is refused", () => {
    const puppet = started();
    expect(() => puppet.effects.setTimer("tack" as "tick", 1)).toThrow(/^puppet .*"tack".*"timers"/);
  });

  test("timers go by number, in whole µs; notes, links and time reach their readers", () => {
    const puppet = started();
    const { effects, engine } = puppet;
    inStep(puppet, () => {});
    effects.setTimer("tock", 10.6);
    effects.clearTimer("tick");
    effects.note("fast");
    effects.note("leader", 33);
    engine.link(2, false, 8);
    engine.link(2, true, 9);
    engine.timer(1, 10);
    expect(puppet.take()).toEqual([
      "set 1 11",
      "clear 0",
      "noted fast",
      "noted leader 33",
      "link 2 down",
      "link 2 up",
      "timer tock at 10",
    ]);
  });
});

test("a command's path is told with the number of its requests, as far as they are known", () => {
  const puppet = started();
  puppet.requests(0, put(1, 0, "a", 1), put(2, 0, "b", 2));
  const [{ id }] = puppet.commands as [Command];
  puppet.take();
  expect(
    inStep(puppet, () => {
      puppet.effects.note("slow", id);
      puppet.effects.note("fast", commandIdOf(9, 1));
    }),
  ).toEqual(["noted slow 2", "noted fast"]);
});

test("a command that was lost is waited for until its requests are executed in another one, not for ever", () => {
  const puppet = started();
  const [lost, late] = [put(1, 0, "a", 1), put(2, 0, "b", 2)];
  puppet.requests(0, lost);
  puppet.requests(0, late);
  const [lostCommand, lateCommand] = puppet.commands as [Command, Command];
  const retried = commandOf(commandIdOf(1, 1), [lost]);
  inStep(puppet, () => puppet.effects.execute(retried));
  for (let i = 0; i < 4096; i++) puppet.requests(0, put(3, i, "c", 3));
  puppet.take();
  expect(inStep(puppet, () => puppet.effects.execute(lostCommand))).toEqual([]);
  expect(inStep(puppet, () => puppet.effects.execute(lateCommand))).toContain("respond 2.0 ok");
});
