import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { ClientsHost } from "../../../src/hosts/runtime/node/clients-host.ts";
import { phase } from "../../../src/hosts/runtime/node/phase.ts";
import { inFrames } from "../../../src/hosts/runtime/node/request-sender.ts";
import { FrameQueue, FrameSplitter } from "../../../src/hosts/transport/frames.ts";
import { DecodeError, Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { readReply, writeReply, writeRoutingHint } from "../../../src/sdk/core/replies.ts";
import { ReplyTable } from "../../../src/sdk/core/reply-table.ts";
import { readRequest, writeRequest, writeRequests } from "../../../src/sdk/core/request.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const seeds = Array.from({ length: 100 }, (_, seed) => seed);
const oneOf = (random, ...choices) => choices[random.below(choices.length)];
const numberOf = (random) => 2 ** oneOf(random, 1, 1, 7, 7, 14, 14, 21, 28, 30, 31, 40) - random.below(2);
const valueOf = (random) => new Uint8Array(oneOf(random, 0, 1, 16, 127, 128)).fill(random.below(256));
const ascending = (a, b) => (a < b ? -1 : 1);
const textOf = (each) => JSON.stringify(each, (_, part) => (part instanceof Uint8Array ? part.join() : part));

const operationOf = (random) => {
  const key = oneOf(random, "a", "b", "client-7", "", "ключ", "Ā", "k".repeat(127 + random.below(2)));
  const type = oneOf(random, "get", "get", "put", "put", "swap");
  return type === "get" ? { type, key } : { type, key, value: valueOf(random) };
};

sampled(
  test,
  seeds,
  (_, index) => index < 50,
)("requests are encoded together as they are one by one: seed %i", (seed) => {
  const random = createRandom(seed, "requests");
  const flags = ["wantsVersions", "exclusive", "multicast", "failedOver"];
  const requests = Array.from({ length: 1000 }, () => ({
    client: numberOf(random),
    sequence: numberOf(random) * oneOf(random, 1, -1),
    operation: operationOf(random),
    ...(random.below(4) === 0 && { read: { by: oneOf(random, "lease", "local"), minPosition: numberOf(random) } }),
    ...Object.fromEntries(flags.filter(() => random.below(8) === 0).map((flag) => [flag, true])),
  }));
  const [together, single] = [new Writer(), new Writer()];
  for (let next = 0; next < requests.length;) next = writeRequests(together, requests, next);
  for (const request of requests) writeRequest(single, request);
  expect(Buffer.compare(together.copy(), single.copy())).toBe(0);
});

sampled(test, seeds, (_, index) => index < 50)(
  "a table has the replies that are read one by one, and refuses one that is cut off: seed %i",
  simulation,
  (seed) => {
    const random = createRandom(seed, "replies");
    const writer = new Writer();
    for (let i = 0; i < 300; i++) {
      const ofKey = { ok: random.below(4) > 0, value: oneOf(random, null, valueOf(random)) };
      const header = { position: numberOf(random), mark: 0, versions: [numberOf(random)] };
      const unusual = oneOf(random, { mark: 1 }, { versions: [] }, { versions: [1, 2] }, { vote: valueOf(random) });
      writeReply(writer, {
        client: numberOf(random),
        sequence: numberOf(random) * oneOf(random, 1, -1),
        result: oneOf(random, ofKey, ofKey, ofKey, null, { ok: true, results: [ofKey] }),
        header: oneOf(random, undefined, header, { ...header, ...unusual }),
      });
    }
    const [table, rows, others, single] = [new ReplyTable(), [], [], []];
    for (const reader = new Reader(writer.copy()); table.read(reader) > 0; others.push(...table.others.map(textOf)))
      for (let row = 0; row < table.count; row++) {
        const [client, sequence] = [table.clients[row], table.sequences[row]];
        rows.push(textOf({ client, sequence, result: table.resultOf(row, true), header: table.headerOf(row) }));
      }
    for (const reader = new Reader(writer.copy()); !reader.done;) {
      const start = reader.position;
      single.push(textOf(readReply(reader)));
      const cut = new Reader(reader.bytes, start, reader.position - 1 - random.below(2));
      if (single.length >= 40) continue;
      expect(() => table.read(cut)).toThrow(DecodeError);
    }
    expect([...rows, ...others].toSorted(ascending)).toEqual(single.toSorted(ascending));
    expect(rows.length).toBeGreaterThan(20);
  },
);

const encode = (operation) => {
  const writer = new Writer();
  writeRequests(writer, [{ client: 0, sequence: 0, operation }], 0);
  return writer.copy();
};

test("an operation with wrong types is not encoded as another one", () => {
  expect(() => encode({ type: "put", key: "a", value: null })).toThrow(TypeError);
  expect(() => encode({ type: "put", key: "a", value: 7 })).toThrow(RangeError);
  expect(encode({ type: "get", key: 7 })).toEqual(encode({ type: "get", key: "7" }));
});

const workload = {
  options: {},
  create: ({ random }) => ({
    next: () => ({
      operation: operationOf(random),
      shared: random.below(2) === 0,
      kind: oneOf(random, undefined, "get", "update"),
    }),
  }),
};

const requestsIn = (queue) => {
  const requests = [];
  new FrameSplitter().push(queue.takeAll(), (bytes, start, end) => {
    for (const reader = new Reader(bytes, start, end); !reader.done;) requests.push(readRequest(reader));
  });
  return requests.toSorted((a, b) => a.client - b.client || a.sequence - b.sequence);
};

/** Runs a load against replicas that lose, repeat and reject requests, send hints, disconnect, and at last serve stale reads. */
const outcomeOf = (seed, inBatches) => {
  const random = createRandom(seed, "load");
  const settings = {
    replicas: 3,
    loads: 1,
    initialLeader: 0,
    clientsPerSite: 4,
    seed,
    workloadOptions: {},
    ask: oneOf(random, "nearest", "leader"),
    readBy: oneOf(random, "log", "lease"),
    openLoop: seed % 3 === 0 ? { rate: 1500, arrivals: "poisson", outstanding: 2 } : null,
    think: seed % 6 === 1 ? 5000 : 0,
    commutative: seed % 2 === 0,
    history: oneOf(random, true, "sample"),
    requestTimeout: 30_000,
    topology: null,
    faults: null,
  };
  const [queues, up, sent, reports] = [[0, 1, 2].map(() => new FrameQueue()), [true, true, true], [], []];
  const report = (each) => reports.push(each);
  const runtime = {
    now: 0,
    cpu: 0,
    reaches: (node) => up[node],
    frames: (node) => queues[node],
    progressed() {},
    report,
  };
  const send = inFrames(runtime);
  let batched = 0;
  const all = (to, requests, site) => ((batched += requests.length), send.all(to, requests, site));
  const sender = Object.assign((...given) => send(...given), inBatches && { all });
  const host = new ClientsHost(runtime, 0, settings, workload, sender, [null]);
  host.enter(phase.warmUp);
  host.enter(phase.measure);
  for (let turn = 0; turn < 150; turn++, runtime.now += 3000) {
    const [node, writer] = [turn % 3, new Writer()];
    const byFate = Map.groupBy(
      requestsIn(queues[node]),
      () => ["lost", "rejected", "repeated"][random.below(60)] ?? "served",
    );
    sent.push(textOf([...byFate]));
    for (const fate of ["repeated", "served", "repeated", "rejected"])
      for (const { client, sequence } of byFate.get(fate) ?? []) {
        const result = fate === "rejected" ? null : { ok: true, value: valueOf(random) };
        writeReply(writer, { client, sequence, result, header: { position: turn, mark: 0, versions: [turn % 120] } });
      }
    if (random.below(100) === 0) writeRoutingHint(writer, { epoch: turn, writes: node, reads: random.below(3) });
    host.receive(node, writer.copy(), 0, writer.length);
    if (random.below(up[node] ? 60 : 4) === 0) host.linked(node, (up[node] = !up[node]));
    host.timers.fire(runtime.now, (timer) => host.timer(timer));
    host.endTurn();
  }
  host.enter(phase.drain);
  host.enter(phase.stop);
  const { examinedReads, violations, ...figures } = reports.at(-1);
  // In a batch all replies precede the next calls, so only the order of each client's own events is the same.
  const lines = reports[0].jsonLines.trim().split("\n");
  const history = lines.map((line) => ({ ...JSON.parse(line), index: 0 })).toSorted((a, b) => a.process - b.process);
  return { batched, examined: examinedReads[0], stale: violations[0].length, same: { sent, figures, history } };
};

sampled(test, seeds, (_, index) => index < 25)(
  "clients in batches send, measure and find what they do one by one: seed %i",
  simulation,
  (seed) => {
    const [batches, single] = [outcomeOf(seed, true), outcomeOf(seed, false)];
    expect(batches.same).toEqual(single.same);
    expect([batches.batched > 0, single.batched]).toEqual([seed % 6 !== 1, 0]);
    expect(batches.examined).toBeGreaterThanOrEqual(single.examined);
    expect(batches.stale).toBeGreaterThanOrEqual(Math.max(1, single.stale));
  },
);
