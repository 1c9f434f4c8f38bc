/** Fields, codes and errors that the reader does not know: what it refuses, how they are mapped, and what it accepts. */
import { checkLinearizability, kv, readHistory, whyVacuous, type FieldMap } from "paxbench/check";
import { expect, test } from "vitest";
import { fieldMapOf, Names } from "../../src/check/foreign/names.ts";
import { HistoryReader } from "../../src/check/history-reader.ts";

type Records = readonly (object | string)[];

const holds = (records: Records, fields: FieldMap = {}) =>
  checkLinearizability(readHistory(records, { fields }), kv).linearizable;

const read = (records: Records, ...fields: string[]): HistoryReader => {
  const reader = new HistoryReader(new Names(fieldMapOf(fields)));
  reader.read(
    "h",
    records.map((record) => (typeof record === "string" ? record : JSON.stringify(record))),
  );
  reader.end();
  return reader;
};

const flat = (...all: object[]): object[] =>
  all.map((fields, i) => ({ key: "k", start: 10 * i + 1, end: 10 * i + 2, ...fields }));
const nested = (...all: [object, unknown][]): object[] =>
  all.map(([Input, Output], i) => ({ Input: { Key: "k", ...Input }, Output, Call: 10 * i + 1, Return: 10 * i + 2 }));
const events = (...all: [f: string, value: unknown, both?: object, atOk?: object][]): object[] =>
  all.flatMap(([f, value, both, atOk]) => [
    { process: 0, type: "invoke", f, value: f === "read" ? null : value, ...both },
    { process: 0, type: "ok", f, value, ...both, ...atOk },
  ]);
const [put, get] = [(value: string) => ({ op: "put", value }), (value: string) => ({ op: "get", value })];

test.each<[string, Records, RegExp, FieldMap]>([
  [
    "a value",
    nested([{ Op: "put", Val: "a" }, {}], [{ Op: "get" }, { Val: "b" }]),
    /^h:1: value is missing, and Val is not used; allowed: --fields value=Val/,
    { value: "Val" },
  ],
  [
    "a return",
    flat(put("a"), get("b")).map((record) => ({ ...record, end: undefined, finish: 50 })),
    /return is missing.*finish is not used; allowed: --fields return=finish/,
    { return: "finish" },
  ],
  [
    "a key",
    events(["write", 1, { reg: "x" }], ["read", 1, { reg: "y" }]),
    /^h:1: key is missing, and reg is not used/,
    { key: "reg" },
  ],
  [
    "a result beside an empty value",
    events(["write", 1, {}, { value: null }], ["read", null, {}, { result: 2 }]),
    /^h:4: value is null, and result is not used/,
    { value: "result" },
  ],
  [
    "a version",
    nested([{ ...put("a"), IfRev: 0 }, { Err: "OK" }], [{ ...put("b"), IfRev: 0 }, { Err: "OK" }]),
    /version is missing, and IfRev/,
    { version: "IfRev" },
  ],
  [
    "the flag of a cas",
    flat(put("a"), { op: "cas", from: "a", to: "b", won: false }, get("b")),
    /^h:2: success is missing, and won/,
    { success: "won" },
  ],
  [
    "a flag that says whether the key exists",
    nested([put("a"), {}], [{ op: "get" }, { Ok: false }]),
    /^h:2: the success flag .* --fields found=ok/,
    { found: "Ok" },
  ],
  ["an operation code", flat(put("a"), { op: 3 }, get("a")), /^h:2: f is 3; .* --fields NAME=3$/, { delete: 3 }],
  [
    "a status of success",
    flat(put("a"), { ...put("b"), status: "stored" }, get("a")),
    /^h:2: status is "stored"; allowed: --fields ok=stored/,
    { ok: "stored" },
  ],
  [
    "a return beside one that was never set",
    flat(put("a"), put("b"), get("a")).map((record, i) => ({ ...record, end: 0, finish: 10 * i + 2 })),
    /return is 0 beside a result, and finish is not used; allowed: --fields return=finish/,
    { return: "finish" },
  ],
  [
    "success in the error of every put",
    flat(...["a", "b", "c"].map((value) => ({ ...put(value), error: "Fine" })), get("a")),
    /^h:1: error is "Fine", and no put succeeds; allowed: --fields ok=Fine /,
    { ok: "Fine" },
  ],
  [
    "success in the error of a get",
    flat(put("a"), { ...get("b"), error: "Fine" }),
    /^h:2: error is "Fine" beside a result; allowed: --fields ok=Fine /,
    { ok: "Fine" },
  ],
  [
    "the fault injector",
    [{ process: 99, type: "info", f: "kill" }, ...events(["read", 1])],
    /^h:1: .*if this process injects faults, --fields nemesis=99$/,
    { nemesis: 99 },
  ],
])("%s under another name is refused, and shows its violation once it is mapped", (_, records, message, fields) => {
  expect(() => read(records)).toThrow(message);
  expect(holds(records, fields)).toBe(false);
});

test("the library's refusal shows the library's option", () => {
  expect(() => readHistory(flat({ op: "put", v: 1 }))).toThrow('allowed: fields: { value: "v" }');
});

test.each<[Records, RegExp]>([
  [flat({ op: "put" }, get("a")), /^h:1: value is missing in every put/],
  [events(["cas", [null, 1], {}, { success: false }]), /^h:2: type is ok, but success is false/],
  [events(["write", 1, {}, { error: "timeout" }]), /^h:2: type is ok, but error is "timeout"/],
  [flat({ ...put("a"), ok: "perhaps" }), /^h:1: success is "perhaps"; allowed: true or false/],
  [flat(put("a"), { ...get("b"), end: null }), /^h:2: return is null beside a result/],
  [events(["read", 1, {}, { Value: 2 }]), /^h:2: Value repeats value with another value/],
  [["0 :invoke :read nil", "c0 :ok :read 1"], /^h:2: c0 :ok :read 1 is not an operation/],
  [["0 :invoke :read nil", "INFO mine.core - 0 :ok :read 1"], /^h:2: INFO mine.core .* is not an operation/],
  [JSON.stringify({ history: [{ process: 0 }] }, null, 1).split("\n"), /^h:3: type is missing/],
  [["0 :invoke :write x 1"], /^h:1: 1 follows the value/],
  [["0 :invoke :read nil", "0 :okay :read 1"], /^h:2: 0 :okay :read 1 is not an operation/],
  [[{ Kind: true, Id: 4, Value: {} }], /^h:1: id 4 returns without a call/],
  [nested([{ ...put("a"), Version: 0 }, { Err: "OK" }], [{ op: "delete" }, {}]), /^h:2: delete among versioned puts/],
])("a record that cannot be understood is refused: %#", (records, message) =>
  expect(() => read(records)).toThrow(message),
);

test.each([
  ["value", /^--fields value: allowed: OURS=THEIRS/],
  ["Val=value", /^--fields val=value: allowed as our name: a field/],
  ["key=a,value=a", /give each field one meaning$/],
])("--fields %s is refused", (fields, message) => expect(() => read([], fields)).toThrow(message));

test.each<[string, Records, string]>([
  [
    "Jepsen's extra fields",
    events(["write", 1, { node: "n1", index: 1 }], ["read", 2, { node: "n2", index: 2 }]),
    "JSON; in the order of lines",
  ],
  ["a constant beside no key", events(["write", 1, { run: "a" }], ["read", 2, { run: "a" }]), "run is not used"],
  [
    "circumstances beside no key",
    events(
      ["write", 1, { server_id: 0, region: "eu", latency_ms: 1 }],
      ["read", 2, { server_id: 1, region: "us", latency_ms: 2 }],
    ),
    "server_id, region, latency_ms are not used",
  ],
  [
    "circumstances beside no outcome",
    nested([put("a"), { Retried: false, Endpoint: "n1", Level: "info" }], [{ op: "get" }, { Value: "b" }]),
    "Retried, Endpoint, Level are not used",
  ],
  [
    "errors that mean none",
    flat(...["-", "N/A", "ErrNone", "E_OK", []].map((error, i) => ({ ...put(`${i}`), error })), get("3")),
    "process 0; in the order",
  ],
  [
    "the result of an append",
    nested([{ op: "append", value: "a" }, { Value: "old" }], [{ op: "get" }, { Value: "b" }]),
    "the value that append returns is not checked",
  ],
  ["a second list", [{ History: events(["read", 1]), more: [{}] }], "JSON, without the list more"],
  [
    "a counter beside no key",
    events(["write", 1, { n: 1 }], ["write", 1, { n: 2 }], ["write", 1, { n: 3 }], ["read", 2, { n: 4 }]),
    "n is not used",
  ],
  [
    "a field that also stands beside the value",
    flat(put("a"), { ...get("a"), dc: "eu" }, { op: "get", dc: "eu" }),
    "a get without a result found nothing",
  ],
  [
    "a flag that omitempty omits",
    flat(put("a"), { op: "cas", from: "a", to: "b", ok: true }, { op: "cas", from: "b", to: "c" }, get("c")),
    "a cas without a flag failed",
  ],
  [
    "a cas whose result is false",
    flat(put("a"), { op: "cas", from: "a", to: "b", result: false }, get("b")),
    "call and return",
  ],
  [
    "a flag that only a cas sets",
    nested([put("a"), { Ok: false }], [put("b"), { Ok: false }], [{ op: "get" }, { Ok: false, Value: "a" }]),
    "applies only to a cas",
  ],
  [
    "an error that is named",
    flat({ ...put("a"), error: "EPIPE" }, get("b")),
    'an error is an unknown outcome ("EPIPE")',
  ],
  [
    "versions that are results",
    flat({ ...put("a"), version: 1 }, { ...put("b"), version: 2 }, get("a")),
    "versions are not checked",
  ],
  [
    "the fault injector as process -1",
    [{ process: -1, type: "info", f: "start" }, ...events(["read", 1])],
    "process -1 injects faults",
  ],
  ["a client -1", events(["read", 1, { process: -1 }]), "numbered anew"],
  [
    "Porcupine's events with omitempty",
    [
      { Value: { Op: "put", Key: "k", Value: "a" } },
      { Kind: true, Value: {} },
      { Id: 1, Value: { Op: "get", Key: "k" } },
      { Id: 1, Kind: true, Value: {} },
    ],
    "call and return events",
  ],
  [
    "Elle without f, and a failure without the list",
    [
      "{:process 0 :type :invoke :value [[:append 1 1]]}",
      "{:process 0 :type :fail :value nil}",
      "{:process 0 :type :invoke :value [[:r 1 nil]]}",
      "{:process 0 :type :ok :value [[:r 1 [1]]]}",
    ],
    "is a txn",
  ],
])("%s: the violation is found", (_, records, remark) => {
  const { form, operations } = read(records);
  expect([form, checkLinearizability(operations, kv).linearizable]).toEqual([expect.stringContaining(remark), false]);
});

test("an error can be declared to have had no effect, and a field to mean nothing", () => {
  const rejected = flat({ ...put("a"), error: "ErrFull" }, get("a"));
  expect([holds(rejected), holds(rejected, { fail: "ErrFull" })]).toEqual([true, false]);
  expect(holds(events(["write", 1, { dc: "x" }], ["read", 1, { dc: "y" }]), { ignore: "dc" })).toBe(true);
});

test("only sequential consistency needs the clients", () => {
  const reader = read(flat({ ...put("a"), worker: 1 }, { ...get("a"), worker: 2 }));
  expect(() => reader.requireProcesses()).toThrow(/^h:1: process is missing, and worker is not used/);
});

test.each<[Records, string | null]>([
  [flat({ ...put("a"), end: undefined }), "no operation returned a result"],
  [flat({ ...put("a"), error: "timeout" }, { ...get(""), error: "timeout" }), "no operation returned a result"],
  [events(["read", null], ["write", 1]), "no read saw a value"],
  [flat(put(""), get("")), "no read saw a value"],
  [
    flat(put("a"), put("b"), get("a"), get("b"), get("a")).map((record) => ({ ...record, end: 1e6 })),
    "all operations overlap in time, even those of one process",
  ],
  [
    flat(put("a"), put("b"), get("a"), get("b"), get("a")).map((record, client) => ({ ...record, client, end: 1e6 })),
    null,
  ],
  [events(["write", 0], ["read", 0]), null],
  [events(["cas", [null, 1]]), null],
  [events(["txn", [["r", "x", 1]]]), null],
])("whether a history can prove anything: %#", (records, reason) =>
  expect(whyVacuous(readHistory(records))).toBe(reason),
);

test("a flag that marks timeouts is refused with the mapping that gives the right verdict", () => {
  const write = {
    ClientId: 0,
    Input: { Op: "put", Key: "x", Value: "a" },
    Call: 1,
    Output: { TimedOut: false },
    Return: 2,
  };
  const late = {
    ClientId: 1,
    Input: { Op: "get", Key: "x" },
    Call: 3,
    Output: { Value: "", TimedOut: true },
    Return: 1e6,
  };
  expect(() => read([write, late]).history).toThrow(/success=TimedOut .*unknown=TimedOut/);
  expect(holds([write, late], { unknown: "TimedOut" })).toBe(true);
});

test("a flag that says whether a get found its key is refused with the mapping that shows a lost write", () => {
  const records = flat(put("a"), { ...get("a"), present: true }, { op: "get", present: false });
  expect(() => read(records)).toThrow(/found=present .*success=present /);
  expect(holds(records, { found: "present" })).toBe(false);
});

/** Two writes and a read, with the given names for the operation and its times. */
const whole = (seen: string, [op, call, back]: string[], [write, look] = ["put", "get"]): object[] =>
  ["a", "b", seen].map((value, i) => ({
    client: i,
    [op!]: i < 2 ? write : look,
    key: "k",
    value,
    [call!]: 10 * i + 1,
    [back!]: 10 * i + 2,
  }));

test.each([
  ["kind", "call_ns", "return_ns"],
  ["op", "call_us", "return_us"],
  ["type", "start_ms", "end_ms"],
])("operations with %s, %s and %s need no mapping", (...names) =>
  expect(["a", "b"].map((seen) => holds(whole(seen, names)))).toEqual([false, true]),
);

test.each<[string[], [string, string]]>([
  [
    ["kind", "t0", "t1"],
    ["put", "get"],
  ],
  [
    ["kind", "invoked_at", "completed_at"],
    ["store", "fetch"],
  ],
])("operations with %j and %j are refused with the mapping of their times", (names, words) => {
  const [call, back] = [names[1]!, names[2]!];
  const records = whole("a", names, words);
  expect(() => read(records)).toThrow(`allowed: --fields call=${call},`);
  expect(holds(records, { call, return: back, put: words[0], get: words[1] })).toBe(false);
});

test("times in different units are not compared", () =>
  expect(() => read(whole("a", ["kind", "call_ms", "return_ns"]))).toThrow(/^h:1: call is missing/));

test("events with a kind stay events, although they have an op and two times", () => {
  const records = whole("a", ["op", "start_ms", "end_ms"]).flatMap((record) => [
    { ...record, kind: "begin", end_ms: 0 },
    { ...record, kind: "finish" },
  ]);
  expect(() => read(records, "process=client")).toThrow("allowed: --fields type=kind,");
  expect(holds(records, { process: "client", type: "kind", f: "op", invoke: "begin", ok: "finish" })).toBe(false);
});

test("a list named ops has the operations only if its object is the whole file", () => {
  const records = flat(put("a"), get("b"));
  expect(holds([{ seed: 7, ops: records }])).toBe(false);
  expect(read(records.map((record) => ({ ...record, ops: [] }))).operations).toHaveLength(2);
  expect(read([{ ops: 2, History: records }]).operations).toHaveLength(2);
});
