import { describe, expect, it } from "vitest";
import type { Operation, OperationResult } from "../../../../src/sdk/core/operation.ts";
import { createRandom } from "../../../../src/sdk/core/random.ts";
import { Store } from "../../../../src/cluster/machines/kv/store.ts";
import { requestFrame, responseOf } from "../../../../src/hosts/transport/etcd/api.ts";
import { callOf, isCall, removalOf, type Response, type Call } from "../../../../protocols/external/etcd/operations.ts";
import mixed from "../../../../workloads/mixed/index.ts";
import { FakeEtcd, requestOf, responseFrame } from "./fake-etcd.ts";
import { simulation } from "../../../support/kinds.ts";

/** As it comes out of the frames that go to and fro. */
const throughWire = (etcd: FakeEtcd, { method, message }: Call): Response => {
  const answer = etcd.answer(method, requestOf(method, requestFrame(method, message)));
  return responseOf(method, responseFrame(method, answer));
};

/** Carries an operation out. `between`: happens before the call of that number. */
const execute = (
  etcd: FakeEtcd,
  operation: Operation,
  between: (call: number) => void = () => {},
): { result: OperationResult; calls: Call[] } => {
  const calls: Call[] = [];
  let next: OperationResult | Call = callOf(operation, "run/");
  while (isCall(next)) {
    between(calls.push(next));
    next = next.read(throughWire(etcd, next));
  }
  return { result: next, calls };
};

const plain = (result: OperationResult): unknown =>
  JSON.parse(
    JSON.stringify(result, (_, value: unknown) =>
      value instanceof Uint8Array
        ? Buffer.from(value).toString("latin1")
        : isBuffer(value)
          ? Buffer.from(value.data).toString("latin1")
          : value,
    ),
  );

const isBuffer = (value: unknown): value is { data: number[] } =>
  typeof value === "object" && value !== null && "data" in value;

const bytes = (text: string): Uint8Array => Buffer.from(text);

describe("operations in etcd's terms", () => {
  it("do what the store does, whatever it is asked", simulation, () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = createRandom(seed, "etcd");
      const source = mixed.create(
        { client: 0, clients: 1, site: 0, sites: 1, random },
        { keys: 3, reads: 0.3, scans: 0.1, txns: 0.3 },
      );
      const etcd = new FakeEtcd();
      const store = new Store();
      for (let sequence = 0; sequence < 60; sequence++) {
        const { operation } = source.next(sequence);
        expect([seed, sequence, plain(execute(etcd, operation).result)]).toEqual([
          seed,
          sequence,
          plain(store.apply(operation)),
        ]);
      }
    }
  });

  const single: readonly (readonly [string, Operation, readonly string[], boolean])[] = [
    ["a read", { type: "get", key: "k" }, ["Range"], false],
    ["a scan", { type: "scan", key: "k", limit: 2 }, ["Range"], false],
    ["a write", { type: "put", key: "k", value: bytes("1") }, ["Put"], true],
    ["a swap", { type: "swap", key: "k", value: bytes("1") }, ["Put"], true],
    ["a delete", { type: "delete", key: "k" }, ["DeleteRange"], true],
    ["a compare-and-swap", { type: "cas", key: "k", expected: null, value: bytes("1") }, ["Txn"], true],
    ["an append", { type: "append", key: "k", value: bytes("1") }, ["Txn", "Txn"], true],
    [
      "a read-modify-write",
      {
        type: "txn",
        operations: [
          { type: "get", key: "k" },
          { type: "put", key: "k", value: bytes("1") },
        ],
      },
      ["Txn"],
      true,
    ],
    ["a transaction that reads", { type: "txn", operations: [{ type: "get", key: "k" }] }, ["Txn"], false],
  ];
  it.each(single)("%s takes these requests, the last of which writes or not", (_, operation, names, writes) => {
    const { calls } = execute(new FakeEtcd(), operation);
    expect(calls.map(({ method }) => method)).toEqual(names.map((name) => `KV/${name}`));
    expect(calls.map((call) => call.writes)).toEqual(names.map((_name, i) => writes && i === names.length - 1));
  });

  it("an append begins again when its key has changed meanwhile", () => {
    const etcd = new FakeEtcd();
    const meddle = (call: number): void => {
      if (call === 2 || call === 3) execute(etcd, { type: "put", key: "k", value: bytes(`put ${call},`) });
    };
    const { calls } = execute(etcd, { type: "append", key: "k", value: bytes("end") }, meddle);
    expect(calls.length).toBe(4);
    expect(plain(execute(etcd, { type: "get", key: "k" }).result)).toEqual({ ok: true, value: "put 3,end" });
  });

  it("an append to a key that was deleted and made again since is not fooled", () => {
    const etcd = new FakeEtcd();
    execute(etcd, { type: "put", key: "k", value: bytes("1") });
    const meddle = (call: number): void => {
      if (call !== 2) return;
      execute(etcd, { type: "delete", key: "k" });
      execute(etcd, { type: "put", key: "k", value: bytes("1") });
    };
    expect(execute(etcd, { type: "append", key: "k", value: bytes("2") }, meddle).calls.length).toBe(3);
  });

  it("keep to their run's keys, and all of these can be removed", () => {
    const etcd = new FakeEtcd();
    for (const key of ["run", "run0"]) etcd.answer("KV/Put", { key: Buffer.from(key) });
    for (const key of ["", "a", "é", "\u{10FFFF}"]) execute(etcd, { type: "put", key, value: bytes("1") });
    expect(plain(execute(etcd, { type: "scan", key: "", limit: 9 }).result)).toMatchObject({
      entries: ["", "a", "é", "\u{10FFFF}"].map((key) => ({ key })),
    });
    throughWire(etcd, removalOf("run/"));
    expect(etcd.keys).toEqual(["run", "run0"]);
  });
});
