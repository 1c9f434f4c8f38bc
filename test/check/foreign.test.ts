/** Histories in the formats of other tools. In each, one client writes 1, and later another reads SEEN. */
import { describe, expect, test } from "vitest";
import { nanosOfDate } from "../../src/check/foreign/dates.ts";
import { initialSeen, withInitial } from "../../src/check/foreign/initial.ts";
import { nilHint, withoutNilReads } from "../../src/check/foreign/nil.ts";
import { HistoryReader } from "../../src/check/history-reader.ts";
import { checkLinearizability, kv, type HistoryOperation } from "../../src/check/index.ts";
import { witnessText } from "../../src/check/linearizability/witness-text.ts";
import { linesOf } from "../../src/sdk/text/file.ts";
import { saved, savings } from "../support/saved.ts";

const read = (texts: string | string[], order?: "lines" | "time") => {
  const reader = new HistoryReader();
  for (const text of [texts].flat()) reader.read("h", text.split("\n"));
  reader.end(order);
  return reader;
};
const verdictOn = (operations: HistoryOperation[]) => checkLinearizability(operations, kv).linearizable;
const holds = (...given: Parameters<typeof read>) => verdictOn(read(...given).operations);

const events = (
  line: (client: number, type: string, f: string, value: string, time: number) => string,
  none = "nil",
) => [
  line(0, "invoke", "write", "1", 1000),
  line(0, "ok", "write", "1", 2000),
  line(1, "invoke", "read", none, 5000),
  line(1, "ok", "read", "SEEN", 6000),
];
const edn = (client: number, type: string, f: string, value: string) =>
  `{:type :${type}, :f :${f}, :value ${value}, :process ${client}}`;
const json = events(
  (client, type, f, value, time) =>
    `{"process": ${client}, "type": "${type}", "f": "${f}", "key": "é", "value": ${value}, "time": ${time}}`,
  "null",
);
const joined = [...json.slice(2), ...json.slice(0, 2)].join("\n");
const nemesis =
  '{:type :info, :process :nemesis, :value [:cut {"n1" #{"n2"} "n2" :all}] :at #object[x.Y 0x1f "a ] b"] :like #"\\d+"}';
const operation = (ClientId: number, Call: number, Input: object, Output: unknown, Return = Call + 10) =>
  JSON.stringify({ ClientId, Input, Call, Output, Return }, null, 2);
const etcdPut = (LeaseID = 0) => ({
  Type: "txn",
  Txn: {
    Conditions: null,
    OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "k", Value: { Value: "1", Hash: 0 }, LeaseID } }],
  },
});
const etcdGet = (values: string[], more = {}) =>
  operation(
    1,
    50,
    { Type: "range", Range: { Start: "k", End: "", ...more } },
    { Range: { KVs: values.map((Value) => ({ Key: "k", Value: { Value } })) } },
  );
const done = { Txn: { Failure: false, Results: [{}] }, Error: "" };

test.each([
  ["EDN", [nemesis, ...events(edn)].join("\n")],
  [
    "EDN",
    `; tagged, in a list\n(${events(edn)
      .map((event) => `#jepsen.history.Op${event}`)
      .join("\n")
      .replaceAll(", ", ",\n")})`,
  ],
  ["EDN", `[${events(edn, "SEEN").join(" ")}]`],
  [
    "values are [key value]",
    events((client, type, f, value) => edn(client, type, f, `[[:a 9007199254740993] ${value}]`)).join("\n"),
  ],
  ["EDN", events((client, type, f, value) => edn(client, type, "txn", `[[:${f[0]} 17 ${value}]]`)).join("\n")],
  [
    "a list [1 2]",
    events((client, type, f) => edn(client, type, "txn", f === "write" ? "[[:append 1 1]]" : "[[:r 1 [SEEN]]]")).join(
      "\n",
    ),
  ],
  [
    "Jepsen's log, of which 1 other",
    [
      "INFO  jepsen.core - Worker 0 starting",
      ...events((client, type, f, value) => `INFO  jepsen.util - ${client}\t:${type}\t:${f}\t${value}`),
    ].join("\n"),
  ],
  ["a JSON array", `[\n${json.join(",\n")}\n]`],
  ["JSON", `{"history": [${json.join(",")}]}`],
  [
    "JSON",
    events(
      (client, type, f, value) =>
        `{"Process": "c${client}", "Type": ":${type}", "F": "${f.toUpperCase()}", "Value": ${value}}`,
      "null",
    ).join("\n"),
  ],
  ["logs put together, the second from line 3 on", joined],
  [
    "operations with call and return",
    operation(1, 50, { Op: 0, Key: "k" }, { Value: "SEEN" }) +
      operation(0, 10, { Op: "Put", Key: "k", Value: "1" }, { Error: "" }),
  ],
  [
    "operations with call and return",
    `{"client": 1, "op": "get", "key": "k", "output": "SEEN", "start": "2024-01-31T11:00:00.000030+01:00", "end": "2024-01-31T10:00:00.00004Z"}
     {"client": 0, "op": "put", "key": "k", "input": "1", "start": "2024-01-31 10:00:00.000010", "end": "2024-01-31T10:00:00.00002Z"}`,
  ],
  ["etcd's operations", etcdGet(["SEEN"]) + operation(0, 10, etcdPut(), done)],
  ["etcd's operations", etcdGet(["SEEN"], { End: "l" }) + operation(0, 10, etcdPut(), done)],
])("%#: %s", (form, text) => {
  expect(read(text.replaceAll("SEEN", "1")).form).toContain(form);
  expect(["1", "2"].map((seen) => holds(text.replaceAll("SEEN", seen)))).toEqual([true, false]);
});

test("a read of nil may fit any state, as to Knossos; any other read still counts", () => {
  const [ofNil, ofTwo] = ["nil", "2"].map((seen) => read(events(edn).join("\n").replace("SEEN", seen)).operations);
  expect([ofNil!, withoutNilReads(ofNil!), withoutNilReads(ofTwo!)].map(verdictOn)).toEqual([false, true, false]);
  expect([nilHint(ofNil!), nilHint(ofTwo!)]).toEqual([expect.stringContaining("--nil any"), null]);
});

test.each(savings)("JSON Lines with %s", (_, save) => {
  const reader = new HistoryReader();
  reader.read("h", linesOf(saved(save(json.join("\n").replace("SEEN", "1")))));
  expect(reader.operations).toMatchObject([
    { key: "é", value: 1 },
    { key: "é", result: 1 },
  ]);
});

const putUntil = (back: number) =>
  operation(0, 10, { Op: 1, Value: "1" }, null, back) + operation(1, 20, { Op: 0 }, null);

describe("order", () => {
  const stale = joined.replace("SEEN", "null");

  test("a stale read in logs that were put together is found, and named by its lines in the file", () => {
    const verdict = checkLinearizability(read(stale).operations, kv);
    expect(verdict.linearizable === false && witnessText(verdict.witness, kv)).toMatch(/line 1–2 +process 1/);
    expect(holds(stale, "lines")).toBe(true);
  });

  test("each of several files has processes of its own", () => {
    const logs = [json.slice(2), json.slice(0, 2)].map((lines) =>
      lines.join("\n").replaceAll('"process": 1', '"process": 0').replace("SEEN", "null"),
    );
    expect(read(logs).operations.map(({ client }) => client)).toEqual([0, 1]);
    expect(holds(logs)).toBe(false);
    expect(() => read([events(edn).join("\n"), ""])).toThrow(/^h:1: has no time/);
  });

  test("a small step back leaves the order of lines", () => {
    const text = json.join("\n").replace("SEEN", "null").replace("5000", "1990");
    expect([holds(text), holds(text, "time")]).toEqual([false, true]);
  });

  test("operations that touch are concurrent, and one without a return may come at any time", () => {
    expect([19, 20, -1].map((back) => holds(putUntil(back)))).toEqual([false, true, true]);
  });
});

test.each([
  [{ ok: false }, true],
  [{ status: "timeout" }, true],
  [{ status: 503 }, true],
  [{ ok: true }, false],
  [{ status: "OK" }, false],
  [{ status: 204 }, false],
])("a write that ended with %j may be missing: %s", (outcome, mayBeMissing) => {
  const put = {
    client: 0,
    op: "put",
    key: "k",
    value: "1",
    start: "2024-01-31T10:00:00Z",
    end: "2024-01-31T10:00:00.00001Z",
  };
  const get = {
    client: 1,
    op: "get",
    key: "k",
    status: "not found",
    start: "2024-01-31T10:00:00.00002Z",
    end: "2024-01-31T10:00:01Z",
  };
  expect(holds(JSON.stringify([{ ...put, ...outcome }, get]))).toBe(mayBeMissing);
});

test.each([
  "0001-01-01T00:00:00Z",
  "1970-01-01T00:00:00Z",
  "2000-02-29T23:59:59.5-03:30",
  "2024-12-31T10:00:00+01:00",
  "2100-03-01T00:00:00Z",
])("%s is the time that JavaScript says", (text) =>
  expect(Math.round(nanosOfDate(text)! / 1e6)).toBe(Date.parse(text)),
);

const after = (put: object, output: object, range = {}) => holds(operation(0, 10, put, output) + etcdGet([], range));

test("etcd: a key may be absent after an error, with a lease and at an old revision, and not otherwise", () => {
  expect([
    after(etcdPut(), { Error: "timeout" }),
    after(etcdPut(7), done),
    after(etcdPut(), done, { Revision: 1 }),
  ]).toEqual([true, true, true]);
  expect(after(etcdPut(), done)).toBe(false);
});

const inTurn = (...steps: [f: string, value?: string][]) =>
  steps.flatMap(([f, value = "nil"]) => [edn(0, "invoke", f, value), edn(0, "ok", f, value)]).join("\n");

test("a lock is held by one at a time", () => {
  expect(holds(inTurn(["acquire"], ["release"], ["acquire"]))).toBe(true);
  expect(holds(inTurn(["acquire"], ["acquire"]))).toBe(false);
});

test("a reason may stand where a tuple stood, and numbers of 64 bits keep their digits", () => {
  const timedOut = edn(1, "invoke", "cas", "[1 [nil 9007199254740993]]") + edn(1, "info", "cas", ":timed-out");
  expect(["3", "2"].map((digit) => holds(timedOut + inTurn(["read", `[1 900719925474099${digit}]`])))).toEqual([
    true,
    false,
  ]);
});

test.each([
  ["", inTurn(["get", '""'], ["append", '""'], ["get", '""'], ["append", '"a"'], ["get", '"a"'])],
  [0, inTurn(["cas", "[0 1]"], ["write", "0"], ["read", "0"], ["write", "2"])],
])("an absent key that reads as %j: a hint, and an option that hides no stale read", (initial, text) => {
  const { operations } = read(text);
  expect(verdictOn(operations)).toBe(false);
  expect(initialSeen(operations)).toBe(initial);
  expect(verdictOn(withInitial(operations, initial))).toBe(true);
  expect(verdictOn(withInitial(read(text + inTurn(["read", JSON.stringify(initial)])).operations, initial))).toBe(
    false,
  );
});

test.each([
  [`[${json[0]!},\n${json[1]!}`, /^h:1: the list that begins on this line is cut off/],
  [`${json[0]!.slice(0, -1)}\n${json[1]!}`, /^h:1: what begins on this line is cut off/],
  [inTurn(["read", "[1 nil]"], ["read", '["1" nil]']), /^h:3: key "1" was without quotes before/],
  ["{:type :invoke :f}", /^h:1: } where a value must stand/],
  ["{“type”: “invoke”}", /curly quotes/],
  ["process,type,f\n0,invoke,read", /^h:1: process,type,f is not an operation; allowed:/],
  [operation(0, 1, {}, {}), /Input has no Op/],
  [inTurn(["write", '["a" 1]'], ["cas", '["a" 1 2]']), /^h:3: cas has value .* \[key \[expected new\]\]$/],
  ['{"meta": {}, "log": [{"op": "get"}]}', /^h:1: has a list named log; allowed: .* history, events or operations/],
])("a mistake is named: %#", (text, message) => expect(() => read(text)).toThrow(message));
