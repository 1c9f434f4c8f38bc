/** When a gateway says that its store has vanished. The replicas' answers are given. */
import { EventEmitter } from "node:events";
import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { encodeLatest } from "../../../src/cluster/machines/service/calls.ts";
import { Gateway } from "../../../src/extras/serve/gateway/gateway.ts";
import { reportLosses } from "../../../src/extras/serve/lost-store.ts";

const empty = { revision: 0, store: 0 };

/** A quorum answers with `latest[range]`, or never if that is null. A single replica answers with `found`. */
const gatewayOf = (latest, etcd = null) => {
  const [lines, timeout] = [[], Promise.withResolvers()];
  const env = { now: () => 0, sleep: (delay) => (delay > 1000 ? timeout.promise : turn()) };
  const layout = { manager: null, groups: [{ nodes: [0] }] };
  const submit = async (_operation, _home, _deadline, range) =>
    latest[range] === null ? new Promise(() => {}) : { result: { value: encodeLatest(latest[range]) }, replica: 0 };
  let found;
  const transport = {
    links: { env, layout, isResponsive: () => true },
    sessions: { submit, ownerOf: () => 0, membersOf: () => 1 },
    questions: { ask: async () => found },
  };
  const ranges = latest.map((_, range) => new Gateway(range, transport, { witnesses: 0, homes: [], timeout: 1000 }));
  reportLosses(ranges, etcd, env, (line) => lines.push(line));
  return {
    lines,
    ranges,
    timeOut: timeout.resolve,
    /** Reads range 0 three times at once, as concurrent clients do. */
    read: async (...cursors) => {
      latest.splice(0, cursors.length, ...cursors);
      await Promise.all([1, 2, 3].map(() => ranges[0].latest()));
      await turn();
    },
    readAll: () => Promise.all(ranges.map((gateway) => gateway.latest())),
    hear: (cursor) => {
      found = cursor;
      return ranges[0].ask({}, 0, 0);
    },
  };
};

test.each([
  ["0.0 5.7 5.7 6.7", 0],
  ["5.0 5.0 6.0", 0],
  ["5.7 0.0 0.0 1.8", 1],
  ["5.7 9.8 9.8", 1],
  ["5.7 3.7 4.7", 1],
  ["5.0 0.0 0.0 1.0", 1],
  ["5.0 2.0 3.0", 1],
  ["5.0 0.0 5.0 0.0", 2],
  ["5.7 0.0 5.7 6.7", 1],
])("a quorum that answers with the cursors %s has lost %i stores", async (cursors, losses) => {
  const { lines, ranges, read } = gatewayOf([empty]);
  let events = 0;
  ranges[0].on("replaced", () => events++);
  for (const [revision, store] of cursors.split(" ").map((word) => word.split(".").map(Number)))
    await read({ revision, store });
  // Each event ends all subscriptions, so the reads that were under way must not repeat it.
  expect([lines.length, events]).toEqual([losses, losses]);
});

test("a single replica neither shows a loss nor undoes one", async () => {
  const { lines, read, hear } = gatewayOf([empty]);
  const old = { revision: 5, store: 7 };
  await read(old);
  for (const cursor of [empty, { revision: 2, store: 7 }, { revision: 9, store: 8 }]) await hear(cursor);
  await read(old);
  expect(lines).toEqual([]);
  await read(empty);
  expect(await hear(old)).toBeNull();
  await read(empty);
  expect(lines).toHaveLength(1);
});

test("ranges that vanish together share a line, which a silent range does not hold back", async () => {
  const full = { revision: 5, store: 7 };
  const { lines, read, readAll, timeOut } = gatewayOf([full, full, full, full]);
  await readAll();
  await read(empty, full, empty, null);
  timeOut();
  await turn();
  expect(lines).toEqual([expect.stringContaining("has vanished in ranges 0, 2: ")]);
});

test.each([0, 5])("the loss of etcd's keys is one line, with %i revisions of other keys", async (revision) => {
  const etcd = Object.assign(new EventEmitter(), { status: async () => ({}) });
  const latest = [{ revision, store: 0 }];
  const { lines, read } = gatewayOf(latest, etcd);
  await read();
  latest[0] = empty;
  etcd.emit("replaced");
  await turn();
  await read();
  expect(lines).toHaveLength(1);
});
