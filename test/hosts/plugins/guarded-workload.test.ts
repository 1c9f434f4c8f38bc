import { pooledValue, readOf, UsageError, writeOf } from "paxbench";
import { expect, test } from "vitest";
import { guarded } from "../../../src/hosts/plugins/guarded-workload.ts";
import { keepingRefusals, refusalIn } from "../../../src/hosts/plugins/refusals.ts";

const value = new Uint8Array(1);
const workloadWith = (own) => guarded({ name: "w", summary: "", source: "", options: {}, ...own }, "mine.ts");
const drawing = (next) => workloadWith({ create: () => ({ next }) }).create({}, {});
const of = (operation) => () => ({ operation, shared: true });

const refusalOf = (work): string => {
  try {
    work();
  } catch (error) {
    expect(error).toBeInstanceOf(UsageError);
    return error.message;
  }
  throw new Error("it was not refused");
};

test.each([
  [of(writeOf(["k"], "hello")), /operation.value must be a Uint8Array, .* but is "hello"$/],
  [of(writeOf(["k", "l"], { a: 1 })), /operation.operations\[0\].value must be a Uint8Array, .* but is { a }$/],
  [of(readOf([5])), /operation.key must be a string, but is 5$/],
  [of({ type: "write", key: "k", value }), /operation.type must be one of get, put, .* but is "write"$/],
  [of({ type: "cas", key: "k", value }), /operation.expected must be a Uint8Array, or null .* but is missing$/],
  [of({ type: "scan", key: "k" }), /operation.limit must be a whole number, but is missing$/],
  [of({ type: "txn", ops: [] }), /operation.operations must be a list, but is missing$/],
  [of({ type: "txn", operations: [] }), /must have at least one operation$/],
  [of({ type: "txn", operations: [{ type: "scan", key: "k", limit: 1 }] }), /\[0\].type must be one of .*cas, but/],
  [() => readOf(["k"]), /its result must be { operation, shared }, but is of type "get"$/],
  [async () => of(readOf(["k"]))(), /but is a Promise$/],
  [() => of(writeOf("key", value))(), /writeOf: keys must be a list, .* \(guarded-workload.test.ts:\d+\)$/],
  [() => of(writeOf(["k"], pooledValue(1, 2)))(), /the length of a value must be a number, but is missing/],
  [() => of(writeOf(["k"], pooledValue({ client: 1 }, 2, 8)))(), /the client of a value must be a number/],
])("a mistake in next names the file, the field and what it must be: %#", (next, message) => {
  const refusal = refusalOf(() => drawing(next).next(3));
  expect(refusal).toMatch(/^workload mine.ts: next\(3\): /);
  expect(refusal).toMatch(message);
});

test.each([
  [() => workloadWith({ create: () => () => {} }).create({}, {}), /create: its result must be an object with a method/],
  [() => workloadWith({ splits: () => "m" }).splits(2, {}), /splits: its result must be a list of keys, but is "m"$/],
  [
    () =>
      drawing(() => ({ operation: readOf(["k"]), audit: (result) => result.a.b }))
        .next(3)
        .audit({}),
    /audit of next\(3\): TypeError/,
  ],
  [() => workloadWith({ prepare() {} }).prepare({}), /prepare: its result must be { count, .* missing$/],
  [() => workloadWith({ prepare: () => [] }).prepare({}), /prepare: its result must be { count, .* an array$/],
  [
    () =>
      workloadWith({ prepare: () => ({ count: 1, operation: () => writeOf(["k"], 7) }) })
        .prepare({})
        .operation(0),
    /operation\(0\) of prepare: operation.value must be/,
  ],
])("so does a mistake in create or prepare: %#", (work, message) => expect(refusalOf(work)).toMatch(message));

test("a workload may have nothing to load, and may load as a client with a negative number", () => {
  expect(workloadWith({ prepare: () => ({ count: 0, operation() {} }) }).prepare({}).count).toBe(0);
  expect(pooledValue(-1, 2, 8)).not.toEqual(pooledValue(1, 2, 8));
});

test.each([
  readOf(["k", "l"]),
  writeOf(["k"], Buffer.from("v")),
  { type: "delete", key: "" },
  { type: "cas", key: "k", expected: null, value },
  { type: "scan", key: "k", limit: 0 },
])("a valid operation passes as it is, also without shared: %j", (operation) => {
  const draw = { operation };
  expect(drawing(() => draw).next(0)).toBe(draw);
});

test("a workload keeps the fields that it inherits", () => {
  const inherited = { name: "w", model: "list-append", competes: true };
  expect({ ...guarded(Object.create(inherited), "mine.ts") }).toMatchObject(inherited);
});

const sent = (error) => keepingRefusals(() => Promise.reject(error))().catch(structuredClone);

test("a refusal stays one on its way from a pool's thread, and other errors do not become one", async () => {
  const refusal = refusalIn(new Error("a node failed", { cause: await sent(new UsageError("no").about("workload")) }));
  expect(refusal).toEqual(new UsageError("no").about("workload"));
  expect(refusalIn(await sent(new TypeError("no")))).toBeNull();
});
