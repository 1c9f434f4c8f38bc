/** The commands that reach a leader in one turn share a round of messages, whichever replicas their clients asked. */
import { millisecond, type Command } from "paxbench";
import { simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import pbft from "../../protocols/pbft/index.ts";
import raft from "../../protocols/raft/index.ts";
import { Reader } from "../../src/sdk/core/bytes.ts";
import { command as commandCodec, decode, encode } from "../../src/sdk/core/codec.ts";
import { commandIdOf, commandName, everyKey, isMerged, isOfReads } from "../../src/sdk/core/command.ts";
import { requestCountOf } from "../../src/sdk/core/request.ts";
import { sliceOf } from "../../src/sdk/core/slice.ts";
import { readFrame } from "../../src/cluster/engine/frames.ts";
import { EngineTurn } from "../../src/cluster/engine/turn.ts";
import { partsOf } from "../../src/sdk/core/merged.ts";
import { evenTopology } from "../../src/cluster/network/topology.ts";
import { noCosts } from "../../src/hosts/sim/costs.ts";
import { simulation } from "../support/kinds.ts";

interface Sent {
  readonly type: string;
  readonly command?: Command;
  readonly entries?: readonly { readonly command: Command }[];
  readonly batch?: readonly unknown[];
}

/** Pauses keep the clients out of step, so followers forward single requests. `sent` is what the leader sends to one. */
const busy = (protocol: AnyProtocol, more: TestRun) => {
  const sent: Sent[] = [];
  const times: number[] = [];
  const run = {
    replicas: 5,
    topology: evenTopology(5, 0.4),
    costs: { ...noCosts, receive: 250, request: 250 },
    clientsPerSite: 12,
    think: 10 * millisecond,
    warmup: 100 * millisecond,
    duration: 200 * millisecond,
    ...more,
  };
  const { violations, unknown, recorder } = simulateProtocol(protocol, run, {
    sent(now, from, to, frame) {
      if (from !== 0 || to !== 1) return;
      sent.push(readFrame(protocol, new Reader(frame)));
      times.push(now);
    },
  });
  expect([violations, unknown]).toEqual([[], 0]);
  return { sent, times, completed: recorder.counts.completed };
};

const requestsIn = (command: Command): number =>
  (isMerged(command.id) ? partsOf(command) : [command]).reduce((sum, part) => sum + requestCountOf(part), 0);

describe.each([multipaxos, raft, omnipaxos])("$name", (protocol) => {
  test("a busy leader merges forwarded commands", simulation, () => {
    // A round of its own costs the leader five inputs, so 160 requests would fit into the run.
    expect(busy(protocol, { batch: 1024 }).completed).toBeGreaterThan(2 * 160);
  });

  test.each([1, 4])("a round has up to batch=%i requests", simulation, (batch) => {
    const commands = busy(protocol, { batch })
      .sent.flatMap((message) => message.entries ?? [message])
      .flatMap(({ command }) => command ?? []);
    expect(Math.max(...commands.map(requestsIn))).toBe(batch);
  });
});

const completedReads = (batch: number): number =>
  busy(raft, { batch, readBy: "index", mixed: { reads: "1", scans: "0", txns: "0" } }).completed;

test("one round confirms all reads of a turn, unless batch is 1", simulation, () => {
  expect(completedReads(1024)).toBeGreaterThan(2 * completedReads(1));
});

test.each([1, 4])("a pre-prepare of PBFT has up to batch=%i requests", simulation, (batch) => {
  expect(Math.max(...busy(pbft, { batch }).sent.map((message) => message.batch?.length ?? 0))).toBe(batch);
});

test("PBFT's primary orders the requests of a turn together, although votes arrive between them", simulation, () => {
  const { sent, times } = busy(pbft, { batch: 1024 });
  const departures = times.filter((_, index) => sent[index]!.type === "prePrepare");
  expect(departures.length).toBeGreaterThan(5);
  expect(new Set(departures).size).toBe(departures.length);
});

const part = (origin: number, readOnly: boolean, keys: number[]): Command => ({
  id: commandIdOf(1, origin),
  readOnly,
  keys,
  payload: sliceOf(Uint8Array.of(origin)),
});
const merge = (...parts: Command[]): Command => new EngineTurn(0, 1).merge(parts);

describe("a merged command", () => {
  test("has the keys of all its parts, which quorum reads look for", () => {
    expect(merge(part(1, false, [7]), part(2, true, [3, 7]))).toMatchObject({ readOnly: false, keys: [3, 7] });
    expect(merge(part(1, true, [7]), part(2, true, [everyKey]))).toMatchObject({ readOnly: true, keys: [everyKey] });
  });

  test("keeps the encoding that journals hold", () => {
    const stored = encode(commandCodec, merge(part(1, false, [7]), part(2, true, [7])));
    expect(Buffer.from(stored).toString("hex")).toBe("a08080808080800c02070000001021020700000001012203070000000102");
    const merged = decode(commandCodec, stored);
    expect([merged, ...partsOf(merged)].map(({ id }) => commandName(id))).toEqual(["0.m1", "1.1", "2.1"]);
    expect(isOfReads(merged.id)).toBe(false);
  });
});
