import { commandIdOf, touchesEveryKey } from "paxbench";
import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { writeRequest, type Request } from "../../../src/sdk/core/request.ts";
import { commandOf, get, Puppet, put } from "./puppet.ts";
import { simulation } from "../../support/kinds.ts";

/** Clients' requests, each the next of a client of its own. */
const sequences = new Map<number, number>();
const numbered = (requests: readonly ((client: number, sequence: number) => Request)[]): Request[] =>
  requests.map((request, client) => {
    const sequence = (sequences.get(client) ?? 0) + 1;
    sequences.set(client, sequence);
    return request(client, sequence);
  });
const write =
  (key: string) =>
  (client: number, sequence: number): Request =>
    put(client, sequence, key, 1);
const read =
  (key: string) =>
  (client: number, sequence: number): Request =>
    get(client, sequence, key);
const both =
  (...keys: string[]) =>
  (client: number, sequence: number): Request => ({
    client,
    sequence,
    operation: { type: "txn", operations: keys.map((key) => ({ type: "put" as const, key, value: Uint8Array.of(1) })) },
  });
const scan = (client: number, sequence: number): Request => ({
  client,
  sequence,
  operation: { type: "scan", key: "", limit: 1 },
});

const keysIn = (puppet: Puppet): string[][] =>
  puppet.commands.map(({ payload }) => {
    const text = new TextDecoder("latin1").decode(payload.bytes.subarray(payload.start, payload.end));
    return [...text.matchAll(/(?:hot|cold|other)\d?/g)].map(([key]) => key);
  });

/** While each command of this replica is on its way, another replica's with these requests is executed. */
const competed = (
  rounds: number,
  own: Parameters<typeof numbered>[0],
  others: readonly Request[],
  commutative = true,
  settings = {},
): Puppet => {
  const puppet = new Puppet({ commutative, ...settings });
  puppet.engine.restore([], 0);
  puppet.engine.start(0);
  let counter = 0;
  puppet.onRequest = (command) => {
    if (others.length > 0)
      puppet.effects.execute(
        commandOf(
          commandIdOf(++counter, 1),
          others.map((each) => ({ ...each, client: each.client + 100, sequence: counter })),
        ),
      );
    puppet.effects.execute(command);
  };
  for (let round = 0; round < rounds; round++) puppet.requests(round, ...numbered(own));
  puppet.commands.length = 0;
  return puppet;
};

/** As a replica gets them in the simulator, and from a load. */
const ways = {
  decoded: (puppet: Puppet, requests: readonly Request[]) => puppet.requests(1000, ...requests),
  encoded: (puppet: Puppet, requests: readonly Request[]) => {
    const writer = new Writer();
    for (const request of requests) writeRequest(writer, request);
    puppet.engine.requestEncoded(new Reader(writer.copy()), 1000);
    puppet.engine.propose();
  },
};

describe.each(["decoded", "encoded"] as const)("requests that arrive together, %s", (way) => {
  const next = (puppet: Puppet, requests: Parameters<typeof numbered>[0]): string[][] => {
    ways[way](puppet, numbered(requests));
    return keysIn(puppet);
  };
  const own = [write("hot"), write("cold1"), write("cold2")];
  const others = [put(1, 1, "hot", 1), put(2, 1, "other", 1)];

  test("share a command while nothing interferes", () => {
    expect(next(competed(50, own, []), own)).toEqual([["hot", "cold1", "cold2"]]);
    expect(next(competed(50, own, [put(1, 1, "other", 1)]), own)).toEqual([["hot", "cold1", "cold2"]]);
  });

  test("those on a key that replicas compete for go apart", () => {
    expect(next(competed(50, own, others), [...own, write("hot")])).toEqual([
      ["cold1", "cold2"],
      ["hot", "hot"],
    ]);
  });

  test.each([
    [{ split: "always", wholeBatches: true }, 16, 4, [1, 1]],
    [{ split: "always", wholeBatches: true }, 16, 4, [1, 1]],
    [{ split: "never", wholeBatches: true }, 3, 1, [2]],
    [{ split: "never", wholeBatches: true }, 3, 2, ["every key"]],
    [{ split: "never" }, 3, 2, [2]],
  ])(
    "with %j, %d requests of which %d conflict make commands with these keys: %j",
    simulation,
    (settings, all, hot, keys) => {
      const requests = Array.from({ length: all }, (_, index) => write(index < hot ? "hot" : "cold"));
      const puppet = competed(0, requests, others, true, settings);
      const execute = puppet.onRequest;
      puppet.onRequest = () => {};
      for (let round = 0; round < 100; round++) {
        for (const command of puppet.commands.splice(0)) execute(command);
        next(puppet, requests);
      }
      expect(puppet.commands.map((each) => (touchesEveryKey(each) ? "every key" : each.keys.length))).toEqual(keys);
    },
  );

  test("so do they of many, in commands of at most `batch`", () => {
    const commands = next(competed(50, own, others), Array.from({ length: 20 }, () => own).flat());
    expect(commands.map((keys) => `${keys.length} ${[...new Set(keys)].join()}`)).toEqual([
      "16 cold1,cold2",
      "16 hot",
      "16 cold1,cold2",
      "8 cold1,cold2",
      "4 hot",
    ]);
  });

  test("all share one where the protocol commits them on the fast path all the same", () => {
    const puppet = competed(0, own, []);
    let counter = 0;
    puppet.onRequest = (command) => {
      puppet.effects.execute(commandOf(commandIdOf(++counter, 1), [put(100, counter, "hot", 1)]));
      puppet.effects.note("fast", command.id);
      puppet.effects.execute(command);
    };
    for (let round = 0; round < 50; round++) puppet.requests(round, ...numbered(own));
    puppet.commands.length = 0;
    expect(next(puppet, own)).toEqual([["hot", "cold1", "cold2"]]);
  });

  test("all share one where the protocol orders all commands", () => {
    expect(next(competed(50, own, others, false), own)).toEqual([["hot", "cold1", "cold2"]]);
  });

  test("a transaction goes with the contended one of its keys", () => {
    expect(next(competed(50, own, others), [write("cold1"), both("cold2", "hot")])).toEqual([
      ["cold1"],
      ["cold2", "hot"],
    ]);
  });

  test("reads of contended keys, and scans, are not made to write", () => {
    const puppet = competed(50, own, others);
    expect(next(puppet, [write("hot"), read("hot"), scan, write("cold1")])).toEqual([["cold1"], ["hot"], ["hot"]]);
    expect(puppet.commands.map(({ readOnly }) => readOnly)).toEqual([false, false, true]);
  });

  test("reads go apart when writes beside them make them interfere", () => {
    const mixed = [read("hot"), write("cold1"), read("cold2")];
    const readers = [get(1, 1, "hot")];
    expect(next(competed(50, mixed, readers), mixed)).toEqual([["cold1"], ["hot", "cold2"]]);
    expect(next(competed(50, [read("hot"), read("cold2")], readers), [read("hot"), read("cold2")])).toEqual([
      ["hot", "cold2"],
    ]);
  });

  test("a key that is contended no more goes with the others again", () => {
    const puppet = competed(50, own, others);
    puppet.onRequest = (command) => puppet.effects.execute(command);
    for (let round = 0; round < 50; round++) puppet.requests(round, ...numbered(own));
    puppet.commands.length = 0;
    expect(next(puppet, own)).toEqual([["hot", "cold1", "cold2"]]);
  });

  test("a key that interferes less often than once in as many requests as go together stays", () => {
    const puppet = competed(0, own, []);
    let counter = 0;
    puppet.onRequest = (command) => {
      if (++counter % 10 === 0)
        puppet.effects.execute(commandOf(commandIdOf(counter, 1), [put(100, counter, "hot", 1)]));
      puppet.effects.execute(command);
    };
    for (let round = 0; round < 500; round++) puppet.requests(round, ...numbered(own));
    puppet.commands.length = 0;
    expect(next(puppet, own)).toEqual([["hot", "cold1", "cold2"]]);
  });

  test("it is told how many requests interfered, and how many shared a command with them", () => {
    const puppet = competed(0, own, []);
    puppet.onRequest = (command) => {
      puppet.effects.execute(
        commandOf(
          commandIdOf(1, 1),
          others.map((each) => ({ ...each, client: each.client + 100 })),
        ),
      );
      puppet.effects.execute(command);
    };
    puppet.requests(0, ...numbered(own));
    expect(puppet.take()).toContain("interfered 1 of 3");
  });
});
