/** Streaks are a faster way to the same requests: clients with them are held against clients without. */
import { createRandom, uniqueValue, type Workload } from "paxbench";
import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/core/bytes.ts";
import { readRequest, type Request } from "../../../src/engine/requests.ts";
import { done } from "../../../src/engine/store.ts";
import { WorkCounter } from "../../../src/measure/work.ts";
import { inFrames } from "../../../src/runtime/node/carry.ts";
import { ClientsHost } from "../../../src/runtime/node/clients-host.ts";
import { phase } from "../../../src/runtime/node/phase.ts";
import type { Report } from "../../../src/runtime/node/reports.ts";
import { roomAfter, Streaks } from "../../../src/runtime/node/streaks.ts";
import { FrameQueue, FrameSplitter } from "../../../src/transport/frames.ts";
import { writeDirection, writeReply } from "../../../src/transport/replies.ts";
import conflict from "../../../workloads/conflict/index.ts";
import { settingsWith } from "../fixtures/settings.ts";

const replicas = [0, 1, 2];

const requestsIn = (frames: Uint8Array): Request[] => {
  const requests: Request[] = [];
  new FrameSplitter().push(frames, (bytes, start, end) => {
    for (const reader = new Reader(bytes, start, end); !reader.done;) requests.push(readRequest(reader));
  });
  return requests;
};

/** Replicas that answer each round, but for a request in `troubles` that they drop, reject or answer twice. */
const served = (seed: number, streaks: boolean, share: number, valueBytes: number, troubles: number) => {
  let draws = 0;
  const workload: Workload = {
    ...(conflict as Workload),
    create: (env, options) => {
      const source = (conflict as Workload).create(env, options);
      return {
        next: (sequence) => (draws++, source.next(sequence)),
        ...(streaks && { repeatedWrites: source.repeatedWrites!.bind(source) }),
      };
    },
  };
  const queues = replicas.map(() => new FrameQueue());
  const reports: Report[] = [];
  const cut = new Set<number>();
  const place = {
    now: 0,
    cpu: 0,
    reaches: (node: number) => !cut.has(node),
    frames: (to: number) => queues[to]!,
    report: (report: Report) => void reports.push(report),
    progressed: () => {},
  };
  const workloadOptions = { conflict: share, valueBytes, reads: 0, keysPerCommand: 1 };
  const ask = seed % 2 === 0 ? "nearest" : "leader";
  const settings = settingsWith({
    seed,
    ask,
    clientsPerSite: 8,
    requestTimeout: 5000,
    workloadOptions,
    history: false,
    readBy: "log",
  });
  const host = new ClientsHost(place, 0, settings, workload, inFrames(place));
  const random = createRandom(seed, "replicas");
  const asked: string[] = [];
  const round = (isTroubled: boolean): void => {
    place.now += 1000;
    const arrived = queues.map((queue) => queue.takeAll());
    for (const replica of replicas) {
      const requests = requestsIn(arrived[replica]!);
      requests.sort((a, b) => a.client - b.client || a.sequence - b.sequence); // streaks send in an order of their own
      const writer = new Writer();
      for (const { client, sequence, operation } of requests) {
        const { key, value } = operation as { key: string; value: Uint8Array };
        asked.push(`${place.now} ${client}.${sequence} to ${replica}: ${key} = ${Buffer.from(value).toString()}`);
        const fate = isTroubled ? random.below(troubles) : -1;
        if (fate !== 0) writeReply(writer, { client, sequence, result: fate === 1 ? null : done });
        if (fate === 2) writeReply(writer, { client, sequence, result: done });
        if (fate === 3 && random.below(10) === 0)
          writeDirection(writer, { epoch: place.now, writes: replica, reads: null });
      }
      host.receive(replica, writer.bytes, 0, writer.length);
    }
    if (isTroubled && random.below(troubles / 4) === 0) {
      const isUp = cut.delete(1) || !cut.add(1);
      host.linked(1, isUp);
    }
    // Twice, because a timer that a streak has moved may be due at once.
    for (let i = 0; i < 2; i++) host.timers.fire(place.now, (timer) => host.timer(timer));
    host.endTurn();
  };
  host.enter(phase.warmUp);
  for (let i = 0; i < 1250; i++) {
    if (i === 150) host.enter(phase.measure);
    round(troubles > 0);
  }
  host.enter(phase.drain);
  for (let i = 0; i < 20; i++) round(false);
  host.enter(phase.stop);
  return { asked, reports, draws };
};

test.each([
  [0, 0.02, 16, 0],
  [1, 0, 16, 0],
  [2, 1, 1, 0],
  [3, 0.3, 100, 0],
  [4, 0.02, 16, 1000],
  [5, 0, 7, 400],
  [6, 0.05, 16, 2000],
  [7, 1, 16, 400],
])(
  "seed %i, conflict %f, %i bytes, troubles %i: the same requests at the same times, the same result",
  (seed, ...load) => {
    const [{ draws, ...fast }, { draws: allDraws, ...plain }] = [
      served(seed, true, ...load),
      served(seed, false, ...load),
    ];
    expect(plain.reports.map(({ type }) => type)).toEqual(["drained", "clients"]);
    expect(
      fast.asked.join("\n") === plain.asked.join("\n")
        ? []
        : fast.asked.filter((line, i) => line !== plain.asked[i]).slice(0, 3),
    ).toEqual([]);
    expect(fast.asked).toHaveLength(plain.asked.length);
    expect(fast.reports).toEqual(plain.reports);
    expect(draws).toBeLessThan(0.9 * allDraws);
  },
);

const requestOf = (client: number, sequence: number): Request => ({
  client,
  sequence,
  operation: { type: "put", key: "key", value: uniqueValue(client, sequence, 16) },
});

test("the requests of a turn leave in the order of their clients, whatever the order of the answers", () => {
  const clients = Array.from({ length: 1500 }, (_, client) => client);
  const queues = [new FrameQueue(), new FrameQueue()];
  const place = { now: 0, frames: (to: number) => queues[to]! };
  const streaks = new Streaks(clients.length, place, new WorkCounter(2), { completedAlike() {} });
  const writer = new Writer();
  for (const client of clients.toReversed()) {
    streaks.begin({ request: requestOf(client, 0), to: client % 2, shared: false, repeats: 1 }, 0);
    writeReply(writer, { client, sequence: 0, result: done });
  }
  writer.raw(new Uint8Array(12)); // a streak leaves the last bytes of a frame to the ordinary way
  for (const reader = new Reader(writer.copy()); streaks.take(0, reader););
  streaks.send();
  streaks.send();
  for (const [to, queue] of queues.entries())
    expect(requestsIn(queue.takeAll())).toEqual(
      clients.filter((client) => client % 2 === to).map((client) => requestOf(client, 1)),
    );
});

test("a request too long for a row goes the ordinary way", () => {
  const [fast, plain] = [served(0, true, 0, 300, 0), served(0, false, 0, 300, 0)];
  expect([fast.draws, fast.asked.at(-1), fast.reports]).toEqual([plain.draws, plain.asked.at(-1), plain.reports]);
});

test.each([
  [0, 9],
  [9, 0],
  [10, 89],
  [100, 27],
  [127, 0],
  [128, 127],
  [990, 9],
])("after sequence number %i a streak has room for %i", (sequence, room) => expect(roomAfter(sequence)).toBe(room));
