/** Every model gets the same refusals and remarks. renamed-fields.simulation.test.ts adds random edits. */
import { describe, expect, test } from "vitest";
import { asLines } from "../../src/check/event-reader.ts";
import { Names, type FieldMap } from "../../src/check/foreign/names.ts";
import { HistoryReader } from "../../src/check/history-reader.ts";
import { checkLinearizability, checkTransactions, kv, readTransactions } from "../../src/check/index.ts";
import { TransactionReader } from "../../src/check/serializability/reader.ts";

/** Returns the events of a transaction that takes one second. */
const pair = (process: number, value: unknown, second: number) =>
  [
    { process, type: "invoke", f: "txn", value, time: second * 1e9 },
    { process, type: "ok", f: "txn", value, time: (second + 1) * 1e9 },
  ] as const;

describe.each(["kv", "rw-register", "list-append"] as const)("%s", (model) => {
  const check = (events: readonly object[], fields?: FieldMap, order?: "time") => {
    const names = new Names(fields);
    const reader = model === "kv" ? new HistoryReader(names) : new TransactionReader(model, null, names);
    reader.read("h", asLines(events));
    reader.end(order);
    const holds =
      reader instanceof HistoryReader
        ? checkLinearizability(reader.operations, kv).linearizable
        : checkTransactions(reader.history).valid;
    return { holds, readAs: reader.form };
  };
  const write = [[model === "list-append" ? "append" : "w", "x", "a "]];
  const [miss, hit] = [null, "a "].map((value) => [["r", "x", value]]);
  const [call, ok] = pair(0, write, 1);
  /** The read is stale by its times, but not by its lines. */
  const joined = [...pair(1, miss, 3), call, ok];
  const renamed = joined.map(({ time, ...rest }) => ({ ...rest, timestamp: time }));

  test.each([
    ["h: empty", []],
    ['h:2: type is ok, but error is "aborted"', [call, { ...ok, error: "aborted" }]],
    [
      "h:2: type is ok, but success is false",
      [
        { ...call, success: true },
        { ...ok, success: false },
      ],
    ],
    ["h:2: type is ok, but mismatch is true", [call, { ...ok, mismatch: true }]],
    ["h:1: time is missing, and timestamp is not used", renamed],
    ['h:2: type is "done"', [call, { ...ok, type: "done" }]],
    ["h:2: process 0 invokes txn while its txn of line 1 is open", [call, call]],
    ["h:3: ok of process 0, which has nothing open", [call, ok, ok]],
    ['h:1: key of txn is "x"', [{ ...call, key: "x" }]],
  ])("refuses with %s", (message, events) => {
    expect(() => check(events)).toThrow(`${message}; `);
  });

  test("recommends no other model for a doubtful outcome", () => {
    expect(() => check([call, { ...ok, success: false }])).toThrow(/ignore=success$/);
  });

  test("orders concatenated logs by their times, under any name", () => {
    expect(check(joined)).toEqual({ holds: false, readAs: expect.stringContaining("logs put together") });
    expect(check(renamed, { time: "timestamp" })).toEqual(check(joined));
  });

  test("says that time goes back", () => {
    const events = [...joined, ...pair(1, hit, 5)];
    expect(check(events)).toEqual({ holds: true, readAs: expect.stringContaining("on line 3 (or --order time)") });
    expect(check(events, {}, "time").holds).toBe(false);
  });

  test("lists unused fields", () => {
    expect(check([call, { ...ok, shard: 3 }]).readAs).toContain("shard is not used");
    expect(check([call, { ...ok, shard: 3 }], { ignore: "shard" })).toEqual(check([call, ok]));
  });

  test("maps outcomes and the nemesis", () => {
    const events = [call, { process: 9, type: "info", f: "kill" }, { ...ok, type: "over" }, ...pair(1, hit, 3)];
    expect(["ok", "fail"].map((type) => check(events, { nemesis: 9, [type]: "over" }).holds)).toEqual([true, false]);
  });

  test("reads records with call and return", () => {
    const verdicts = [2, 4].map(
      (at) =>
        check([
          { client: 0, op: write[0]![0], key: "x", value: "a ", call: 1, return: 3 },
          { client: 1, op: "get", key: "x", result: null, call: at, return: 5 },
          { client: 1, op: "get", key: "x", result: "a ", call: 6, return: 7 },
        ]).holds,
    );
    expect(verdicts).toEqual([true, false]);
  });
});

test("transactions may have any f, a reason in place of their value, and no process", () => {
  const history = readTransactions(
    [
      { type: "invoke", f: "transfer", value: [["w", 1, 1]], node: "n1" },
      { type: "fail", f: "transfer", value: ["conflict", 7], error: "aborted" },
      { type: "invoke", f: "read", key: 1 },
      { type: "ok", f: "read", key: 1, val: 1 },
    ],
    "rw-register",
    { fields: { value: "val" } },
  );
  expect(checkTransactions(history).anomalies).toMatchObject([{ type: "G1a" }]);
});

test.each([
  [{ ok: false }, "the success flag of a write is false"],
  [{}, "success is given only at times"],
  [{ error: "ErrVersion" }, "the put is versioned"],
])("a put with %o is not taken for a committed transaction", (outcome, message) => {
  const put = { op: "put", key: "x", call: 1, return: 2 };
  expect(() =>
    readTransactions(
      [
        { ...put, value: 1, ok: true },
        { ...put, value: 2, ...outcome },
      ],
      "rw-register",
    ),
  ).toThrow(message);
});
