/** The calls of transactions, on one key-value machine. */
import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { decodeReply, encodeCall } from "../../../src/sdk/core/transaction-calls.ts";
import { KvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import { simulation } from "../../support/kinds.ts";

const get = (key) => ({ type: "get", key });
const put = (key, value) => ({ type: "put", key, value: Uint8Array.of(value) });
const ticketOf = (client, began = client) => ({ client, attempt: 1, coordinator: 0, began });

class Range {
  machine = new KvMachine();

  apply(operation) {
    return decodeReply(this.machine.applyDecoded(operation, { accessed() {}, scanned() {} }));
  }

  call(call, ...operations) {
    return this.apply(encodeCall(call, operations));
  }

  write = (time, ...operations) => this.call({ type: "write", time }, ...operations);
  prepare = (ticket, time, ...operations) => this.call({ type: "prepare", ticket, time }, ...operations);
  decide = (ticket, commit, ...keys) =>
    this.call({ type: "decide", ...ticket, commit, forget: [] }, ...keys.map(get)).commit;
  close = (time, horizon = 0) => this.call({ type: "close", time, horizon });
  readAt = (time, operation) => decodeReply(this.machine.readAt(operation, time));

  get bytes() {
    const writer = new Writer();
    this.machine.snapshot(writer, true);
    return writer.bytes.slice(0, writer.length);
  }

  restored() {
    const copy = new Range();
    copy.machine.install(new Reader(this.bytes), this.machine.snapshotFormat);
    return copy;
  }
}

const valueIn = (reply) => reply.result.value?.[0] ?? null;
const holdersIn = (reply) => reply.holders?.map(({ ticket }) => ticket.client);

const prepared = () => {
  const range = new Range();
  range.write(10, put("a", 1));
  range.prepare(ticketOf(1), 20, put("a", 2), get("b"));
  return range.restored();
};

describe("a prepared write", () => {
  test("blocks reads and scans of its key, and writes of the keys that it has read", () => {
    const range = prepared();
    const blocked = [get("a"), put("b", 0), { type: "scan", key: "", limit: 1 }];
    const free = [get("b"), put("c", 0), { type: "scan", key: "b", limit: 9 }];
    expect(blocked.map((operation) => holdersIn(range.apply(operation)))).toEqual([[1], [1], [1]]);
    expect(free.map((operation) => range.apply(operation).type)).toEqual(["done", "done", "done"]);
    expect(decodeReply(range.machine.read(get("a"))).type).toBe("locked");
  });

  test("blocks only the snapshots from its time on", () => {
    const range = prepared();
    range.close(30);
    expect([valueIn(range.readAt(19, get("a"))), holdersIn(range.readAt(20, get("a")))]).toEqual([1, [1]]);
  });

  test.each([
    [25, null, 2],
    [null, 25, 1],
  ])("follows the first decision, %s, and not the second, %s", (first, second, value) => {
    let range = prepared();
    expect(range.decide(ticketOf(1), first)).toBe(first);
    range = range.restored();
    expect(range.decide(ticketOf(1), second, "a", "b")).toBe(first);
    expect(valueIn(range.apply(get("a")))).toBe(value);
  });

  test("orders later writes after itself, also on the keys that it has only read", () => {
    const range = prepared();
    range.decide(ticketOf(1), 25, "a", "b");
    expect([range.write(1, put("b", 0)).time, range.write(1, put("c", 0)).time]).toEqual([26, 1]);
  });
});

test("a waiting transaction keeps its other keys from younger ones only", () => {
  const range = new Range();
  range.prepare(ticketOf(9), 0, put("a", 1));
  expect(holdersIn(range.prepare(ticketOf(5), 0, put("a", 2), put("b", 2)))).toEqual([9]);
  expect(holdersIn(range.prepare(ticketOf(6), 0, put("b", 3)))).toEqual([5]);
  expect(range.prepare(ticketOf(4), 0, put("b", 4)).type).toBe("done");
});

test("a write comes after the closed time", () => {
  const range = new Range();
  range.close(100);
  expect(range.write(50, put("a", 1)).time).toBe(101);
});

test("a scan in the past finds the keys that were deleted since, and not those that were added", () => {
  const range = new Range();
  range.write(10, put("b", 1), put("e", 1), put("f", 1));
  range.write(20, { type: "delete", key: "b" }, put("a", 2), put("c", 2), put("d", 2), put("e", 2));
  const scan = (time) => range.restored().readAt(time, { type: "scan", key: "", limit: 2 }).result.entries;
  expect([15, 20].map((time) => scan(time).map(({ key, value }) => key + value[0]))).toEqual([
    ["b1", "e1"],
    ["a2", "c2"],
  ]);
});

test("versions before the horizon take no room, and reads of them are refused", simulation, () => {
  const range = new Range();
  const sizes = [];
  for (let time = 20_000; time < 26_000; time++) {
    range.write(time, put(`k${time % 7}`, time % 256));
    range.close(time, time - 100);
    if (time % 2000 === 1999) sizes.push(range.bytes.length);
  }
  expect(new Set(sizes).size).toBe(1);
  expect(valueIn(range.readAt(25_899, get(`k${25_899 % 7}`)))).toBe(25_899 % 256);
  expect(range.readAt(25_898, get("k0"))).toEqual({ type: "expired", horizon: 25_899 });
});

test("a machine without transactions keeps the snapshot format of earlier versions", () => {
  const range = new Range();
  range.apply({ type: "txn", operations: [put("a", 1), put("b", 1)] });
  expect(range.machine.snapshotFormat).toBe(3);
});

test("a snapshot of format 4 opens in the service's machine, with its lock and its old version", () => {
  const range = new Range();
  range.machine = new ServiceMachine();
  range.machine.install(
    new Reader(Buffer.from("0101610202010101610101010001010114010102001e000101610a010a00", "hex")),
    4,
  );
  expect(holdersIn(decodeReply(range.machine.read(get("a"))))).toEqual([1]);
  expect(valueIn(range.readAt(15, get("a")))).toBe(1);
});

test("a delayed write is ordered after a condition that failed without it", () => {
  const range = new Range();
  const [a, b] = ["a", "b"].map((key) => ({ ...put(key, 2), type: "cas", expected: Uint8Array.of(1) }));
  range.write(30, a);
  range.prepare(ticketOf(1), 40, b);
  expect([range.write(10, put("a", 1)).time, range.write(10, put("b", 1)).time]).toEqual([31, 41]);
});

test("a failed condition in a journal of 0.4.0 leaves later writes the times that they had", () => {
  const range = new Range();
  const call = { type: "swap", key: "\0txn//a", value: Uint8Array.of(0, 30) };
  const cas = { ...put("a", 2), type: "cas", expected: Uint8Array.of(1) };
  expect(range.apply({ type: "txn", operations: [call, cas] })).toMatchObject({ time: 30, result: { ok: false } });
  expect(range.write(10, put("a", 1)).time).toBe(10);
});
