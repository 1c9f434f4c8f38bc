import { commandIdOf, everyKey, noop, replicaSetOf, type Command, type KeyOperation } from "paxbench";
import { describe, expect, test } from "vitest";
import { DecodeError, Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { keyOf } from "../../../src/sdk/core/command.ts";
import { writeRequest } from "../../../src/sdk/core/request.ts";
import { commandOf, get, inStep, put, started } from "./puppet.ts";

describe("requests", () => {
  test("that arrive together share commands of at most `batch`, in order; keys are their union", () => {
    const puppet = started({ batch: 2 });
    puppet.requests(0, put(1, 0, "b"), put(2, 0, "a"), get(3, 0, "a"), get(4, 0, "a"), put(5, 0, "c"));
    expect(puppet.take()).toEqual(["request 0.1", "request 0.2", "request 0.3"]);
    expect(puppet.commands.map(({ keys, readOnly }) => ({ keys, readOnly }))).toEqual([
      { keys: [keyOf("a"), keyOf("b")].sort((x, y) => x - y), readOnly: false },
      { keys: [keyOf("a")], readOnly: true },
      { keys: [keyOf("c")], readOnly: false },
    ]);
    puppet.engine.propose();
    expect(puppet.take()).toEqual([]);
  });

  test("fill a command with bytes, too: a large one is its last", () => {
    const puppet = started();
    const large = {
      client: 2,
      sequence: 0,
      operation: { type: "put", key: "b", value: new Uint8Array(2 ** 16) },
    } as const;
    puppet.requests(0, put(1, 0, "a"), large, put(3, 0, "c"));
    expect(puppet.commands.map(({ keys }) => keys.length)).toEqual([2, 1]);
  });

  test("make the same command as they travel, byte for byte; one that is damaged throws and is no part of it", () => {
    const requests = [put(1, 0, "a", 7), get(3, 200, "\u00e9"), put(2, 70_000, "b", 1, 2)];
    const [made, forwarded] = [started(), started()];
    made.requests(0, ...requests);
    for (const request of requests) {
      const writer = new Writer();
      writeRequest(writer, request);
      expect(() => forwarded.engine.requestEncoded(new Reader(writer.bytes, 0, writer.length - 1), 0)).toThrow(
        DecodeError,
      );
      forwarded.engine.requestEncoded(new Reader(writer.bytes, 0, writer.length), 0);
    }
    forwarded.engine.propose();
    expect(forwarded.commands).toEqual(made.commands);
  });

  test("each end with their latencies and their reply, once, at the replica that took them in", () => {
    const puppet = started();
    puppet.engine.request(put(1, 0, "a", 7), 100);
    puppet.engine.request(put(3, 0, "b"), 100);
    puppet.requests(110, get(2, 0, "a"));
    puppet.take();
    puppet.onTimer = () => puppet.effects.commit(7, puppet.commands[0]!);
    puppet.engine.timer(0, 150);
    puppet.engine.timer(0, 160); // decided is decided
    expect(puppet.take()).toEqual([
      "timer tick at 150",
      "decided 7 0.1",
      "committed 50 ×2",
      "committed 40",
      "timer tick at 160",
      "decided 7 0.1",
    ]);
    puppet.onTimer = () => puppet.effects.execute(puppet.commands[0]!);
    puppet.engine.timer(0, 200);
    expect(puppet.take().slice(1)).toEqual([
      "applied write a 1.0",
      "respond 1.0 ok",
      "applied write b 3.0",
      "respond 3.0 ok",
      "applied read a 2.0",
      "respond 2.0 ok [7]",
      "executed 100 ×2",
      "executed 90",
    ]);
  });

  test("on several keys and on all are reported to the checkers, and answer in one reply", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.execute(command);
    const operations = [put(1, 0, "b", 7), get(1, 0, "a"), put(1, 0, "a", 8)].map(
      ({ operation }) => operation as KeyOperation,
    );
    puppet.requests(0, { client: 1, sequence: 0, operation: { type: "txn", operations } });
    puppet.requests(0, { client: 1, sequence: 1, operation: { type: "txn", operations: operations.slice(1, 2) } });
    puppet.requests(0, { client: 1, sequence: 2, operation: { type: "scan", key: "", limit: 5 } });
    expect(puppet.take().filter((line) => !/^(request|committed|executed)/.test(line))).toEqual([
      "applied write b 1.0",
      "applied write a 1.0 too",
      "respond 1.0 ok (ok; ok; ok)",
      "applied read a 1.1",
      "respond 1.1 ok (ok [8])",
      "scanned 1.2",
      "respond 1.2 ok a: 8; b: 7",
    ]);
    const [both, read, scan] = puppet.commands;
    expect(both).toMatchObject({ readOnly: false, keys: [keyOf("a"), keyOf("b")].toSorted((a, b) => a - b) });
    expect(read).toMatchObject({ readOnly: true, keys: [keyOf("a")] });
    expect(scan).toMatchObject({ readOnly: true, keys: [everyKey] });
  });

  test("that share a command with a scan touch every key", () => {
    const puppet = started();
    puppet.requests(0, put(1, 0, "a", 7), { client: 2, sequence: 0, operation: { type: "scan", key: "", limit: 5 } });
    expect(puppet.commands).toMatchObject([{ readOnly: false, keys: [everyKey] }]);
  });

  test("execution implies the decision", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.execute(command);
    puppet.requests(100, put(1, 0, "a"));
    expect(puppet.take()).toEqual([
      "request 0.1",
      "committed 0",
      "applied write a 1.0",
      "respond 1.0 ok",
      "executed 0",
    ]);
  });

  test("of another replica take effect without latency or reply", () => {
    const puppet = started();
    const foreign = commandOf(commandIdOf(1, 2), [put(1, 0, "a")]);
    expect(inStep(puppet, () => puppet.effects.execute(foreign))).toEqual(["applied write a 1.0"]);
  });

  test("a no-op has no effect at all: its decision is reported to the checkers", () => {
    const puppet = started();
    expect(inStep(puppet, () => puppet.effects.execute(noop))).toEqual([]);
    expect(inStep(puppet, () => puppet.effects.commit(3, noop, { seq: 4, deps: [1, 2] }))).toEqual([
      "decided 3 no-op seq 4 deps 1 2",
    ]);
    expect(puppet.engine.executedCommands).toBe(0);
  });
});

const copied = () => {
  const puppet = started();
  puppet.requests(0, put(1, 0, "a"));
  puppet.take();
  const copies = [1, 2].flatMap(() => puppet.env.copyPending!(0, []));
  return { puppet, all: [...puppet.commands, ...copies] };
};

describe("copies of pending commands", () => {
  test.each([0, 1, 2])("take effect, and are answered and measured, once if number %i is executed first", (first) => {
    const { puppet, all } = copied();
    const lines = [0, 1, 2].map((i) => inStep(puppet, () => puppet.effects.execute(all[(first + i) % 3]!), 60));
    expect(lines).toEqual([["committed 60", "applied write a 1.0", "respond 1.0 ok", "executed 60"], [], []]);
  });

  test.each([0, 1, 2])("hide the rejection of number %i until all are rejected", (first) => {
    const { puppet, all } = copied();
    const lines = [0, 0, 1, 2].map((i) => inStep(puppet, () => puppet.effects.reject(all[(first + i) % 3]!)));
    expect(lines).toEqual([[], [], [], ["respond 1.0 rejected"]]);
  });

  test("omit old, held, decided and executed commands, and membership changes", () => {
    const puppet = started();
    for (const client of [0, 1, 2, 3, 4]) puppet.requests(client, put(client, 0, "a"));
    puppet.engine.change(9, 0, replicaSetOf([0, 1]), 5);
    const [, held, decided, retried, lost] = puppet.commands;
    puppet.effects.commit(0, decided!);
    puppet.effects.execute({ ...retried!, id: commandIdOf(1, 1) });
    expect(puppet.env.copyPending!(1, [held!])).toEqual([{ ...lost, id: commandIdOf(7, 0) }]);
  });
});

describe("retries", () => {
  test("of an executed request are answered from the session, and not proposed", () => {
    const puppet = started();
    puppet.onRequest = (command) => puppet.effects.execute(command);
    puppet.requests(0, put(1, 0, "a", 7));
    puppet.requests(0, get(1, 1, "a"));
    puppet.requests(0, put(2, 0, "a", 8));
    puppet.take();
    puppet.requests(0, get(1, 1, "a"), put(2, 0, "a", 8));
    expect(puppet.take()).toEqual(["respond 1.1 ok [7]", "respond 2.0 ok"]); // as it was then
    puppet.requests(0, put(1, 0, "a", 7));
    expect(puppet.take()).toEqual([]); // the client has its answer: it asked for more since
  });

  test("of a request under way become a command of their own; the request takes effect once, both are answered alike", () => {
    const puppet = started();
    const append = {
      client: 1,
      sequence: 0,
      operation: { type: "append", key: "a", value: Uint8Array.of(7) },
    } as const;
    puppet.requests(0, append);
    puppet.requests(50, append);
    expect(puppet.take()).toEqual(["request 0.1", "request 0.2"]);
    const [first, second] = puppet.commands as [Command, Command];
    expect(inStep(puppet, () => puppet.effects.execute(second), 60)).toEqual([
      "committed 10",
      "applied write a 1.0",
      "respond 1.0 ok",
      "executed 10",
    ]);
    expect(inStep(puppet, () => puppet.effects.execute(first), 70)).toEqual([
      "committed 70",
      "respond 1.0 ok",
      "executed 70",
    ]);
    puppet.onRequest = (command) => puppet.effects.execute(command);
    puppet.requests(0, get(2, 0, "a"));
    expect(puppet.take()).toContain("respond 2.0 ok [7]");
  });

  test("names of commands are not used again in a later incarnation", () => {
    const incarnations = [0, 1, 2].map((incarnation) => {
      const puppet = started({ incarnation, self: 1 });
      puppet.requests(0, put(1, 0, "a"));
      puppet.requests(0, put(1, 1, "a"));
      return puppet.commands.map(({ id }) => id);
    });
    expect(new Set(incarnations.flat()).size).toBe(6);
    expect(incarnations.flat().every((id) => id % 32 === 1 && Number.isSafeInteger(id))).toBe(true);
  });
});

test("installing a snapshot answers the waiting requests that it covers, and no others", () => {
  const [origin, donor] = [started({ batch: 1 }), started({ self: 1 })];
  origin.requests(0, put(1, 0, "a", 7), get(2, 0, "a"), get(3, 0, "a"));
  origin.take();
  for (const command of origin.commands.slice(0, 2)) inStep(donor, () => donor.effects.execute(command));
  const lines = inStep(origin, () => origin.effects.install(donor.effects.snapshot()));
  expect(lines.filter((line) => line.startsWith("respond"))).toEqual(["respond 1.0 ok", "respond 2.0 ok [7]"]);
});
