import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../../src/sdk/core/bytes.ts";
import { parseOptions } from "../../../../src/sdk/core/option.ts";
import type { Protocol } from "../../../../src/sdk/core/protocol.ts";
import { validRepliesIn } from "../../../../src/sdk/core/replies.ts";
import { writeRequest } from "../../../../src/sdk/core/request.ts";
import { loadProtocol, resolvePlugin } from "../../../../src/hosts/plugins/modules.ts";
import type { NodeRuntime } from "../../../../src/hosts/runtime/node/runtime.ts";
import { LiveNode } from "../../../../src/hosts/runtime/node/live-node.ts";
import type { Journal } from "../../../../src/hosts/storage/journal.ts";
import { FrameQueue, FrameSplitter } from "../../../../src/hosts/transport/frames.ts";

const nothing = (): void => {};
const runtime: NodeRuntime = {
  now: 0,
  cpu: 0,
  reaches: () => true,
  frames: () => new FrameQueue(),
  report: nothing,
  progressed: nothing,
};
const original = await loadProtocol(resolvePlugin("protocol", "raft", "."));

/** What becomes of a journal that is long from the second turn on: how many records it gets, and when. */
const rewrites = (protocol: Protocol): string[] => {
  const seen: string[] = [];
  let turns = 0;
  const journal = {
    get isLong() {
      return turns > 1;
    },
    append: () => seen.push("append"),
    flush: () => seen.push("flush"),
    isWorthCompacting: () => false,
    rewrite: (records: Iterable<Uint8Array>) => seen.push(`rewrite with ${[...records].length}`),
  } as unknown as Journal;
  const settings = {
    protocolOptions: parseOptions<object>("raft", protocol.options, new Map([["preVote", "false"]])),
    replicas: 3,
    loads: 1,
    initialLeader: 0,
    seed: 1,
    batch: 16,
    topology: null,
  };
  const host = new LiveNode(runtime, 0, settings, [protocol], { journal, records: [], incarnation: 0 });
  host.start();
  for (; turns < 3; turns++) host.endTurn();
  return seen;
};

describe("a long journal is rewritten between two steps", () => {
  test("by a protocol that has snapshots at any time", () => {
    // Its first term, a snapshot, no entries, and how far it is.
    expect(rewrites(original)).toEqual(["append", "flush", "flush", "rewrite with 3", "flush"]);
  });

  test("and not by one that compacts at a start alone", () => {
    const { snapshots: _, ...former } = original;
    expect(rewrites(former)).toEqual(["append", "flush", "flush", "flush"]);
  });
});

/** Returns the clients whose replies are in each frame of the queue. */
const repliesIn = (queue: FrameQueue): number[][] => {
  const frames: number[][] = [];
  new FrameSplitter().push(queue.takeAll(), (bytes, start, end) =>
    frames.push(validRepliesIn(new Reader(bytes, start, end)).map(({ client }) => client)),
  );
  return frames.filter((clients) => clients.length > 0);
};

describe("the replies to a batch of a local run", () => {
  // A local run numbers its clients from 0. Only such short numbers let a replica answer a whole batch at once.
  const numbers = Array.from({ length: 64 }, (_, client) => client);

  /** Gives a single replica one request of each client, and returns what it has sent over the load generator's link. */
  const serve = (connections: readonly FrameQueue[]): number[][] => {
    const link = new FrameQueue();
    const clients = { size: connections.length, frames: (_: number, client: number) => connections[client] };
    const settings = {
      protocolOptions: parseOptions<object>("raft", original.options, new Map()),
      replicas: 1,
      loads: 1,
      initialLeader: 0,
      seed: 1,
      batch: numbers.length,
      topology: null,
    };
    const node = new LiveNode({ ...runtime, frames: () => link, clients }, 0, settings, [original]);
    node.start();
    for (const client of numbers) {
      const writer = new Writer();
      writeRequest(writer, { client, sequence: 0, operation: { type: "put", key: "k", value: new Uint8Array(8) } });
      node.receive(1, writer.bytes, 0, writer.length);
    }
    node.endTurn();
    return repliesIn(link);
  };

  test("are merged on a shared connection", () => {
    expect(serve([])).toEqual([numbers]);
  });

  test("are not merged with connections=per-client", () => {
    const connections = numbers.map(() => new FrameQueue());
    expect(serve(connections)).toEqual([]);
    expect(connections.map(repliesIn)).toEqual(numbers.map((client) => [[client]]));
  });
});
