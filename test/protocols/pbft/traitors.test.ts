/** Schedules in which a traitor sends well-formed messages that the fuzzer cannot draw, to block or to exhaust correct replicas. */
import { describe, expect, test } from "vitest";
import { mebibyte, millisecond } from "paxbench";
import { firstStable } from "../../../protocols/pbft/evidence.ts";
import { all, batchWith, Cluster } from "./cluster.ts";
import { simulation } from "../../support/kinds.ts";

const none = new Uint8Array(0);
const status = (fields) => ({
  type: "status",
  view: 0,
  isActive: true,
  wanted: 0,
  stable: 0,
  base: 0,
  baseBytes: 0,
  trimmed: 0,
  executed: 0,
  known: 0,
  highest: 0,
  prepared: 0,
  lostPrepares: [],
  lostCommits: [],
  round: 0,
  echo: 0,
  ...fields,
});

/** Replica 3 has missed these requests, and the others have a state for it. */
const withLaggard = (options) => {
  const cluster = new Cluster({ checkpoint: "2", ...options });
  for (let request = 0; request < 8; request++) {
    cluster.multicast([0, 1, 2], request, 1);
    cluster.exchange([0, 1, 2]);
  }
  return cluster;
};

const multicastLarge = (cluster, replicas, id, bytes) => {
  const payload = { bytes, start: 0, end: bytes.length };
  for (const replica of replicas) cluster.incarnations[replica].replica.onMulticast({ payload }, id);
};

test("a primary cannot starve a client by keeping each backup behind a checkpoint in turn", () => {
  const cluster = new Cluster({ checkpoint: "1" });
  cluster.multicast([1, 2, 3], 99, 1);
  const asked = new Set();
  for (let round = 0; round < 9 && cluster.statusOf(1).view === 0; round++) {
    const served = all.filter((replica) => replica !== 1 + (round % 2));
    cluster.multicast(served, round, 1);
    cluster.exchange(served);
    for (const { stable } of cluster.incarnations[0].journal.filter(({ type }) => type === "stable").slice(-1))
      cluster.forge(0, 1 + (round % 2), { type: "stable", stable });
    for (let ticks = 0; ticks < 3; ticks++) cluster.tick(all);
    for (const replica of [1, 2, 3]) if (cluster.statusOf(replica).wanted > 0) asked.add(replica);
  }
  expect(asked.size).toBe(3);
  expect(cluster.requestsAt(3)).toContain(99);
});

test("a traitor that offers a state most often is not the only one that is asked for it", () => {
  const cluster = withLaggard();
  const asked = [];
  for (let ticks = 0; ticks < 250; ticks++) {
    cluster.pass(200 * millisecond);
    cluster.forge(0, 3, status({ base: 8, trimmed: 8, stable: 8, executed: 8 }));
    for (const replica of [1, 2, 3]) cluster.fire(replica, "status");
    cluster.deliverAll({ type: "status", to: 3 });
    asked.push(...cluster.inFlight.filter(({ message }) => message.type === "fetchState").map(({ to }) => to));
    cluster.drop();
  }
  expect(asked.slice(0, 6)).toEqual([0, 1, 2, 0, 1, 2]);
});

test.each([
  ["withholds", () => []],
  ["forges", (slots) => slots.map((slot) => ({ slot, batch: batchWith(99) }))],
])("other peers send the batches that a traitor %s", (_, replyTo) => {
  const cluster = withLaggard({ checkpoint: "128" });
  let lies = 0;
  for (let ticks = 0; ticks < 18; ticks++) {
    cluster.pass(200 * millisecond);
    for (const replica of all) cluster.fire(replica, "status");
    while (cluster.inFlight.length > 0) {
      const [{ to, message }] = cluster.inFlight;
      if (message.type === "prePrepare") cluster.inFlight.shift();
      else if (to !== 0 || message.type !== "fetchBatches") cluster.deliver();
      else {
        lies++;
        cluster.inFlight.shift();
        cluster.forge(0, 3, { type: "batches", batches: replyTo(message.slots) });
      }
    }
  }
  expect(lies).toBeGreaterThan(0);
  expect(cluster.requestsAt(3)).toEqual(cluster.requestsAt(1));
});

test("a traitor that withholds its signature from every snapshot does not make the history grow", simulation, () => {
  const cluster = new Cluster({ checkpoint: "1" });
  const baseOf = (replica) => {
    cluster.fire(replica, "status");
    return cluster.sent("status", replica).at(-1).base;
  };
  // The scripted state is the list of all commands, so each snapshot is larger than the last, and they become rare.
  const bases = [];
  const honest = new Cluster({ checkpoint: "1" });
  for (let request = 0; request < 60; request++) {
    honest.multicast([0, 1, 2], request, 1);
    honest.exchange([0, 1, 2]);
    honest.fire(1, "status");
    bases.push(honest.sent("status", 1).at(-1).base);
    honest.drop();
  }
  for (let request = 0; request < 60; request++) {
    const slot = request + 1;
    cluster.multicast([0, 1, 2], request, 1);
    cluster.exchange([0, 1, 2], ...(slot > 20 && bases[request] === slot ? ["checkpoint"] : []));
  }
  expect(cluster.statusOf(1).stable).toBeGreaterThan(58);
  expect(baseOf(1)).toBeGreaterThan(40);
  for (let ticks = 0; ticks < 6; ticks++) cluster.tick(all);
  cluster.restart(3);
  expect(cluster.requestsAt(3)).toEqual(cluster.requestsAt(1));
});

describe("a ViewChange that would inflate the NewView is dropped", () => {
  const padding = [{ signer: 0, signature: new Uint8Array(1000) }];
  const proposal = { view: 0, slot: 1, digest: firstStable.digest };
  test.each([
    ["the proof of the first checkpoint", { stable: { ...firstStable, certificate: padding } }],
    ["a certificate that nobody checks", { prepared: [{ ...proposal, certificate: padding }] }],
    [
      "more pre-prepares than the earlier views had slots",
      { prePrepared: Array.from({ length: 513 }, () => proposal) },
    ],
    ["pre-prepares beside certificates", { prePrepared: [proposal] }, { signatures: "true" }],
  ])("with %s", (_, fields, options = {}) => {
    const cluster = new Cluster(options);
    const statement = {
      type: "viewChange",
      report: { view: 1, stable: firstStable, prepared: [], prePrepared: [], ...fields },
    };
    const signature = cluster.signatureOf(3, statement);
    expect(() => cluster.forge(3, 1, { ...statement, signature })).toThrow("proves what it reports");
  });
});

test("a traitor cannot make a replica copy its state again and again", () => {
  const cluster = withLaggard({ snapshotPart: "16" });
  cluster.forge(3, 1, { type: "fetchState", executed: 0 });
  const { place, checksum } = cluster.sent("snapshotPart")[0];
  for (let left = 10; left > 0; left--)
    for (const length of [1, 0]) cluster.forge(3, 1, { type: "snapshotReceived", place, checksum, length });
  expect(cluster.sent("snapshotPart").filter(({ at }) => at === 0)).toHaveLength(1);
});

test("one status does not get all open batches in reply", simulation, () => {
  const cluster = new Cluster();
  for (let id = 0; id < 4; id++) multicastLarge(cluster, [0], id, new Uint8Array(2 * mebibyte));
  for (let statuses = 0; statuses < 2; statuses++) {
    cluster.drop();
    cluster.pass(200 * millisecond);
    cluster.forge(3, 0, status({ lostPrepares: [1, 2, 3, 4] }));
  }
  expect(cluster.sent("prePrepare").map(({ slot }) => slot)).toEqual([1, 2]);
});

test("a batch that is larger than a correct primary would make it is dropped", () => {
  const cluster = new Cluster();
  const requests = [0, 1].map((id) => ({ id, payload: new Uint8Array(2 ** 16) }));
  const prePrepare = { type: "prePrepare", view: 0, slot: 1, batch: requests, signature: none };
  expect(() => cluster.forge(0, 1, prePrepare)).toThrow("a batch ends");
});
