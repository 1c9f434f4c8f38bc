import { operationsOf, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import epaxos from "../../../protocols/epaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { initialProcess, RecordedHistory, sampleLine } from "../../../src/check/recorded-history.ts";
import { maxObservers, maxSampleClients } from "../../../src/cluster/client/final-sample.ts";
import { LastWrites, maxKeys } from "../../../src/cluster/client/last-writes.ts";
import { defaultTransactions } from "../../../src/cluster/client/transactions/settings.ts";
import { done } from "../../../src/sdk/core/operation.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import checkTask from "../../../src/bench/run/check-task.ts";
import ycsb from "../../../workloads/ycsb/index.ts";
import zipf from "../../../workloads/zipf/index.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const short = { warmup: 0, duration: second / 2 };
const loadOf = (workload, given) => {
  const options = parseOptions(workload.name, workload.options, new Map(Object.entries(given)));
  return {
    workload: {
      create: (env) => workload.create(env, options),
      prepare: workload.prepare && (() => workload.prepare(options)),
    },
  };
};

const sampleOf = async (protocol, run) => {
  const lastLook = new RecordedHistory();
  expect(simulateProtocol(protocol, { ...short, ...run }, { lastLook }).violations).toEqual([]);
  return { ...(await checkTask({ jsonLines: lastLook.toJsonLines() + sampleLine(0) })), all: lastLook.operations };
};

/** Returns a protocol that changes the last byte of some values, at all replicas alike. */
const damaging = (isDamaged) => ({
  ...epaxos,
  create(env, effects, options) {
    const replica = epaxos.create(env, effects, options);
    const onRequest = replica.onRequest.bind(replica);
    replica.onRequest = (command) => {
      const { bytes, start, end } = command.payload;
      const copy = Buffer.from(bytes.subarray(start, end));
      // The values lie in the order of their operations, so each search begins where the last one ended.
      let after = 0;
      for (const operation of operationsOf(command))
        for (const { type, value } of operation.operations ?? [operation]) {
          if (value === undefined || !isDamaged(type, env.now)) continue;
          after = copy.indexOf(value, after) + value.length;
          copy[after - 1] = 35;
        }
      onRequest({ ...command, payload: { bytes: new Uint8Array(copy), start: 0, end: copy.length } });
    };
    return replica;
  },
});

test.each([
  ["the last writes of the load, without conflicts", { conflict: 0 }, (_, now) => now < short.duration],
  ["the same on one key", { conflict: 1 }, (_, now) => now < short.duration],
  ["the same on a busy key", { conflict: 1, clientsPerSite: 30 }, (_, now) => now < short.duration],
  ["early writes of rare keys", { ...loadOf(zipf, { reads: "0" }), clientsPerSite: 10 }, (_, now) => now < second / 10],
  ["records that the load only reads", loadOf(ycsb, { mix: "c" }), () => true],
  ["appends alone", { mixed: { keys: "20", reads: "0", txns: "0" } }, (type) => type === "append"],
])("the sample finds damage to %s", simulation, async (_, run, isDamaged) => {
  expect((await sampleOf(damaging(isDamaged), run)).violations).toMatchObject([{ check: "linearizable" }]);
  expect(
    (
      await sampleOf(
        damaging(() => false),
        run,
      )
    ).examined.linearizable,
  ).toBeGreaterThan(0);
});

sampled(test, seeds(48), (_, index) => index < 6)(
  "the sample of a correct protocol passes, seed %i",
  simulation,
  async (seed) => {
    const mixed = { keys: ["2", "30", "700"][seed % 3], txns: "0.3", reads: "0.1" };
    const openLoop = seed % 4 === 0 ? { rate: 1000, arrivals: "poisson", outstanding: 4 } : null;
    const sample = await sampleOf(seed % 2 === 0 ? raft : epaxos, {
      seed,
      mixed,
      openLoop,
      clientsPerSite: 10,
      jitter: 9000,
    });
    expect(sample).toMatchObject({ violations: [], undecided: null });
  },
);

test.each([
  { readBy: "local" },
  { readBy: "snapshot", transactions: { ...defaultTransactions, staleness: 3 * second } },
])("the sample sees the latest writes although $readBy reads of the load need not", simulation, async (reads) => {
  for (const seed of seeds(10))
    expect(await sampleOf(raft, { ...reads, seed, mixed: {}, jitter: 9000 })).toMatchObject({
      violations: [],
      undecided: null,
    });
});

test("a load that only reads gets a verdict", async () => {
  expect((await sampleOf(raft, loadOf(zipf, { reads: "1" }))).examined.linearizable).toBeGreaterThan(0);
});

test("a load that only deletes gets a verdict", async () => {
  const workload = { create: () => ({ next: () => ({ shared: true, operation: { type: "delete", key: "k" } }) }) };
  expect((await sampleOf(raft, { workload })).examined.linearizable).toBeGreaterThan(0);
});

test("an invalid operation in the sample is blamed on the workload", async () => {
  const draw = { shared: true, operation: { type: "get", key: "k" } };
  const workload = { create: () => ({ next: (sequence) => (sequence === 0 ? draw : undefined) }) };
  await expect(sampleOf(raft, { workload, commands: 1 })).rejects.toThrow(/the workload's next/);
});

test("a hundred clients take part, and read each key before they overwrite it", simulation, async () => {
  const { all, examined } = await sampleOf(raft, { clientsPerSite: 100, duration: second / 5 });
  const own = all.slice(all.findIndex(({ f }) => f === "read"));
  const writes = own.filter(({ f }) => f === "write");
  expect(new Set(writes.map(({ client }) => client)).size).toBe(maxSampleClients - maxObservers);
  expect(new Set(own.map(({ client }) => client)).size).toBe(maxSampleClients);
  const wasRead = (write) =>
    own.some(({ f, key, returned }) => f === "read" && key === write.key && returned < write.called);
  expect(writes.filter((write) => !wasRead(write))).toEqual([]);
  const assumed = all.filter(({ client }) => client === initialProcess).length;
  expect(assumed).toBeGreaterThan(0);
  expect(examined.linearizable).toBe(all.length - assumed);
});

test("a busy key is known again once it is overwritten in the tail, together with the writes that were open then", () => {
  const writes = new LastWrites(2, { now: 0 });
  const [slow, old, late] = [1, 2, 3].map((byte) => ({ type: "put", key: "busy", value: Uint8Array.of(byte) }));
  for (let count = 0; count < 20_000; count++) {
    writes.called(0, old);
    writes.returned(0, done);
  }
  writes.called(1, slow);
  writes.beginTail([undefined, slow]);
  writes.called(0, late);
  writes.returned(1, done);
  expect(writes.of("busy")).toBeNull();
  writes.returned(0, done);
  expect(writes.of("busy").map(({ operation }) => operation)).toEqual([slow, late]);
});

test("the last writes stay few, and a key with too many appends is unknown until it is overwritten", () => {
  const writes = new LastWrites(1, { now: 0 });
  const write = (type, key) => {
    writes.called(0, { type, key, value: Uint8Array.of(1) });
    writes.returned(0, done);
  };
  writes.beginTail([]);
  for (let count = 0; count < 1000; count++) write("append", "list");
  expect(writes.of("list")).toBeNull();
  for (const type of ["put", "swap", "append"]) write(type, "list");
  expect(writes.of("list").map(({ operation }) => operation.type)).toEqual(["put", "append"]);
  for (let key = 0; key < 20_000; key++) write("put", `k${key}`);
  expect(writes.keys.length).toBeGreaterThan(maxKeys / 4);
  expect(writes.keys.length).toBeLessThanOrEqual(maxKeys);
});
