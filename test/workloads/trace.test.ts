import * as fc from "fast-check";
import { streamEvents } from "paxbench";
import { describe, expect, it, test } from "vitest";
import { notices, savings } from "../support/saved.ts";
import { drawnFrom, jsonLines, opened, read, replayed } from "../support/traces.ts";
import { simulation } from "../support/kinds.ts";

const drawn = (lines: readonly object[], clients: number, count: number): string[][] =>
  drawnFrom(read(jsonLines(lines)), clients, count);

test("a history's calls are replayed, each process by one client in its order; at the end it begins again", () => {
  const history = [
    { process: 0, type: "invoke", f: "write", key: "a", value: "1" },
    { process: 7, type: "invoke", f: "cas", key: "a", value: [1, "2"] },
    { process: 0, type: "ok", f: "write", key: "a", value: "1" },
    { process: "nemesis", type: "info", f: "kill" },
    { process: 0, type: "invoke", f: "scan", key: "a", value: 3 },
    { process: 7, type: "fail", f: "cas", key: "a", value: [1, "2"] },
    {
      process: 7,
      type: "invoke",
      f: "txn",
      key: null,
      value: [
        ["r", "b", null],
        ["append", "b", "x"],
      ],
    },
    { process: 0, type: "invoke", f: "write", key: "c", value: null },
  ];
  expect(drawn(history, 2, 4)).toEqual([
    ["put a 1", "scan a 3", "delete c", "put a 1"],
    ["cas a 2", "get b, append b", "cas a 2", "get b, append b"],
  ]);
});

test("operations without a process are assigned round-robin, and missing values are generated", () => {
  const plain = [
    { f: "get", key: "a" },
    { f: "put", key: "b" },
    { f: "r", key: "a" },
  ];
  expect(drawn(plain, 2, 2)).toEqual([
    ["get a", "get a"],
    ["put b 1.0.", "put b 1.1."],
  ]);
  expect(drawn(plain, 4, 1).flat(), "fewer operations than clients").toEqual(["get a", "put b 1.0.", "get a", "get a"]);
});

describe("a refusal names the line", () => {
  it.each<[string, RegExp]>([
    ["", /^has no operation; allowed/],
    ['{"f": "read", "key": "k"}\n\n{"f": "red", "key": "k"}', /^line 3: f is "red"; allowed: read, .*txn$/],
    ["nonsense", /^line 1: nonsense is not an operation; allowed/],
    ["[1]", /^line 1: 1\] is not an operation/],
    ['{"type": "invok", "f": "read", "key": "k"}', /^line 1: type is "invok"; allowed: invoke/],
    ['{"f": "cas", "key": "k", "value": 1}', /^line 1: cas has value 1; allowed/],
    ['{"f": "scan", "key": "k"}', /^line 1: scan has value missing; allowed/],
    [
      '{"f": "set", "id": "k", "value": "1"}',
      /^line 1: key is missing, and id is not used; allowed: --set fields=key=id, or a field named key$/,
    ],
    ['{"f": "read", "key": "", "id": "k"}', /^line 1: key is missing, and id is not used/],
    ['{"f": "read", "key": null, "id": "k"}', /^line 1: key is missing, and id is not used/],
    ['{"f": "write", "key": "k", "value": null, "val": 1}', /^line 1: value is missing, and val is not used/],
    [
      '{"f": "read", "key": "k", "x": null}\n{"f": "write", "key": "k", "x": 1}\n',
      /^line 2: value is missing, and x is/,
    ],
    ['{"f": "read"}', /^line 1: key is missing; allowed: /],
    ['{"type": "get", "key": "k"}', /^line 1: f is missing, and type is not used; allowed: --set fields=f=type,/],
    [
      '{"f": "write", "key": "k", "val": 1}',
      /^line 1: value is missing, and val is not used; allowed: --set fields=value=val, or --set fields=unused=val /,
    ],
    ['{"f": "read", "key": "k", "client": "a"}', /^line 1: process is missing, and client is not used/],
    ['{"f": "read", "key": "k", "event": "invoke"}', /^line 1: type is missing, and event is not used/],
    ['{"type": "invoke", "f": "read", "key": "k"}\n{"type": "invoke", "f": "read"}', /^line 2: key is missing here/],
    ['{"f": "write", "key": "k", "size": -1}', /^line 1: size is -1; allowed: a whole number/],
    ['{"f": "txn", "value": []}', /^line 1: txn has value \[\]; allowed/],
    ['{"f": "append", "key": "k", "value": null}', /^line 1: append has value null; allowed/],
  ])("%s", (text, complaint) => {
    expect(() => read(text)).toThrow(complaint);
  });
});

test("a key or a value above its limit is refused with the limit", () => {
  const [key, value] = ["k".repeat(65_537), "x".repeat(1_048_577)];
  expect(() => read(jsonLines([{ f: "read", key }]))).toThrow("line 1: a key of 65537 characters; allowed: 65536");
  expect(() => read(`op,key\nget,${key}`)).toThrow("line 2: a key of 65537 characters; allowed: 65536");
  expect(() => read(jsonLines([{ f: "write", key: "k", value }]))).toThrow(
    "line 1: a value of 1048577 characters; allowed: 1048576",
  );
});

test.each(savings)("the keys of a trace with %s stay apart", (_, save) => {
  const keys = ['"Müller"', '"Möller"', "9007199254740992", "9007199254740993"];
  const text = keys.map((key) => `{"f": "read", "key": ${key}}`).join("\n");
  expect(replayed(opened(save(text)), 4)).toEqual(keys.map((key) => `get ${key.replaceAll('"', "")}`));
});

test("a history of Jepsen is a trace, with independent keys, on one register, or as a log", () => {
  const invoke = "{:type :invoke :f :write :value [3 7] :process 0}";
  expect(replayed(read(`; a, b\n${invoke}\n${invoke.replace("invoke", "ok")}`), 2)).toEqual(["put 3 7", "put 3 7"]);
  expect(replayed(read(invoke.replace("[3 7]", "7 :time 1")), 1)).toEqual(["put  7"]);
  expect(replayed(read("key, op: set up\nINFO jepsen.util - 0\t:invoke\t:write\t7"), 1)).toEqual(["put  7"]);
});

test("other fields of a plain list are named in a notice, if they cannot stand for a missing one", () => {
  const told = notices();
  const records = ["a", "b", "c"].map((key, id) => ({ f: "read", key, id, version: 2, note: "x", time: 5 }));
  expect(replayed(opened(jsonLines(records)), 3)).toEqual(["get a", "get b", "get c"]);
  expect(told).toEqual([
    "file: read as JSON: 3 operations (3 reads) without processes; not used: id, version, note, time",
  ]);
});

test("a write without a value may have a constant, a serial number, and fields that are known to be harmless", () => {
  const records = ["write", "read", "write", "read"].map((f, id) => ({ f, key: "k", id, table: "t" }));
  const expected = ["put k 0.0.", "get k", "put k 0.2."];
  expect(replayed(read(jsonLines(records)), 3)).toEqual(expected);
  const writes = [0, 0, 1, 1].map((t) => ({ f: "write", key: "k", t, status: 200 + t, latency_ms: t, note: "x" }));
  expect(replayed(read(jsonLines(writes)), 1)).toEqual(["put k 0.0."]);
});

test("the list inside an object is streamed, however long it is", () => {
  const history = Array.from({ length: 4000 }, (_, index) => ({ f: "read", key: `${index}`.padStart(100, "k") }));
  const lines = JSON.stringify({ name: "x", history, end: 1 }, null, 1).split("\n");
  const keys: unknown[] = [];
  streamEvents(
    { lines, maxRecord: 300_000 },
    (record) => record,
    ({ key }) => keys.push(key) > 0,
  );
  expect(keys).toEqual(history.map(({ key }) => key));
});

test("--set fields maps names, and must name fields that exist", () => {
  const text = '{"cmd": "set", "id": "k", "key": "other", "bytes": 6, "note": 1}';
  expect(replayed(opened(text, { fields: "f=cmd,key=id,size=bytes,unused=note" }), 1)).toEqual(["put k 0.0..."]);
  expect(() => opened('{"f": "read", "key": "k"}', { fields: "process=who" })).toThrow(
    /has no field who for --set fields=process=…; allowed: f, key$/,
  );
  expect(() => opened(text, { fields: "kee=id" })).toThrow("fields=kee=id: allowed: pairs such as key=id");
});

test("clients get the shares that the rule of release 0.3.0 gives them", simulation, async () => {
  const record = fc.record({ process: fc.option(fc.nat(9), { nil: undefined }), key: fc.nat(20) });
  const property = fc.property(
    fc.array(record, { minLength: 1, maxLength: 60, size: "max" }),
    fc.integer({ min: 1, max: 12 }),
    (records, clients) => {
      const processes = [...new Set(records.map((each) => each.process).filter((name) => name !== undefined))];
      const all = records.map(({ process: name, key }, index) => {
        const owner = name === undefined || processes.length < clients ? index : processes.indexOf(name);
        return { client: owner % clients, text: `put ${key} ${index}` };
      });
      const expected = Array.from({ length: clients }, (_, client) => {
        const own = all.filter((each) => each.client === client);
        return Array.from({ length: 70 }, (__, turn) => (own[turn % own.length] ?? all[client % all.length]!).text);
      });
      const lines = records.map((each, value) => ({ f: "write", ...each, value }));
      expect(drawn(lines, clients, 70)).toEqual(expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 60 });
});
