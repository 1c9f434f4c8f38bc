import { createRandom, firstReplicas, second, SnapshotTransfer } from "paxbench";
import { expect, test } from "vitest";
import { checksumOf } from "../../../src/sdk/core/checksum.ts";

const ascending = Uint8Array.from({ length: 64 }, (_, index) => index);
const descending = ascending.toReversed();

/** One end of a transfer in parts of 16 bytes. Every snapshot that it takes has the same metadata. */
const endOf = (state = ascending) => {
  const [sent, installed, probes] = [[], [], []];
  const everyone = firstReplicas(2);
  const random = createRandom(1, "transfer");
  const probe = (name) => probes.push(name);
  const env = {
    self: 0,
    replicas: 2,
    everyone,
    others: everyone,
    nearest: [],
    initialLeader: 0,
    now: 0,
    random,
    probe,
  };
  const end = { env, sent, installed, probes, taken: 0 };
  const outbox = { send: (_, message) => sent.push(message), broadcast() {} };
  const take = () => (end.taken++, { metadata: [7], state });
  const install = (snapshot) => installed.push(snapshot.state);
  return Object.assign(end, { transfer: new SnapshotTransfer(env, outbox, take, install, { snapshotPart: 16 }) });
};

const deliver = (from, to) => from.sent.splice(0).forEach((message) => to.transfer.onMessage(0, message));

const exchange = (sender, receiver, rounds = 20) => {
  for (let round = 0; round < rounds; round++) {
    deliver(sender, receiver);
    deliver(receiver, sender);
  }
};

/** Returns a sender and a receiver that has got the first part. */
const begun = () => {
  const [sender, receiver] = [endOf(), endOf()];
  sender.transfer.offer(0);
  exchange(sender, receiver, 1);
  return { sender, receiver };
};

test("parts of two snapshots of the same metadata and length are never joined", () => {
  const { sender, receiver } = begun();
  const restarted = endOf(descending);
  restarted.transfer.offer(0);
  exchange(restarted, receiver, 1);
  deliver(sender, receiver);
  exchange(restarted, receiver);
  expect(receiver.installed).toEqual([descending]);
});

test("a restarted sender with the same bytes continues where the receiver is", () => {
  const { receiver } = begun();
  const restarted = endOf();
  restarted.transfer.offer(0);
  exchange(restarted, receiver);
  expect(receiver.installed).toEqual([ascending]);
  expect(receiver.probes).not.toContain("partial snapshot discarded");
});

test("a snapshot with a damaged part is not installed, and is sent again", () => {
  const { sender, receiver } = begun();
  sender.sent[0] = { ...sender.sent[0], part: new Uint8Array(16) };
  exchange(sender, receiver);
  expect(receiver.installed).toEqual([ascending]);
  expect(sender.taken).toBe(2);
});

test("a restarted receiver costs one new snapshot, however many parts were on their way", () => {
  const { sender } = begun();
  expect(sender.sent.length).toBeGreaterThan(1);
  const restarted = endOf();
  exchange(sender, restarted);
  expect([restarted.installed, sender.taken]).toEqual([[ascending], 2]);
});

test.each([
  ["the link breaks", ({ transfer }) => transfer.onLink(0, false)],
  ["the sender stays silent", ({ transfer, env }) => ((env.now += 11 * second), transfer.tick())],
])("a partial snapshot is discarded when %s", (_, interrupt) => {
  const { sender, receiver } = begun();
  interrupt(receiver);
  deliver(sender, receiver);
  expect(receiver.sent.map(({ length }) => length)).toEqual([0, 0]);
});

test("the checksum changes with every bit, with the order of words, and with trailing zeros", () => {
  const bytes = ascending.slice(0, 39);
  const flipped = Array.from({ length: 8 * bytes.length }, (_, bit) =>
    bytes.with(bit >> 3, bytes[bit >> 3] ^ (1 << (bit % 8))),
  );
  const swapped = Uint8Array.of(...bytes.subarray(4, 8), ...bytes.subarray(0, 4), ...bytes.subarray(8));
  const all = [bytes, ...flipped, swapped, Uint8Array.of(...bytes, 0), Uint8Array.of(...bytes, 0, 0)];
  expect(new Set(all.map(checksumOf)).size).toBe(all.length);
  expect(checksumOf(ascending.subarray(1, 40))).toBe(checksumOf(ascending.slice(1, 40)));
});
