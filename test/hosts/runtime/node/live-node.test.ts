import { describe, expect, test } from "vitest";
import { parseOptions } from "../../../../src/sdk/core/option.ts";
import type { Protocol } from "../../../../src/sdk/core/protocol.ts";
import { loadProtocol, resolvePlugin } from "../../../../src/hosts/plugins/modules.ts";
import type { NodeRuntime } from "../../../../src/hosts/runtime/node/runtime.ts";
import { LiveNode } from "../../../../src/hosts/runtime/node/live-node.ts";
import type { Journal } from "../../../../src/hosts/storage/journal.ts";
import { FrameQueue } from "../../../../src/hosts/transport/frames.ts";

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
    compact: nothing,
    rewrite: (records: Iterable<Uint8Array>) => seen.push(`rewrite with ${[...records].length}`),
  } as unknown as Journal;
  const settings = {
    protocolOptions: parseOptions<object>("raft", protocol.options, new Map()),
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
