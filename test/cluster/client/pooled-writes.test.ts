/** Tests the final sample after a load of two generators. */
import { expect, test } from "vitest";
import check from "../../../src/bench/run/check-task.ts";
import { RecordedHistory, sampleLine } from "../../../src/check/recorded-history.ts";
import { LastWrites } from "../../../src/cluster/client/last-writes.ts";

const written = (type, values) => {
  const writes = new LastWrites(1, { now: 0 });
  for (const value of values) {
    writes.called(0, { type, key: "key", value: Buffer.from(value) });
    writes.returned(0, { ok: true, value: null });
  }
  return writes;
};

const pooled = (type, own, others) => {
  const writes = written(type, own);
  writes.add(structuredClone(written(type, others).summary()));
  expect(writes.keys).toEqual(["key"]);
  return writes.of("key");
};

test.each([
  ["put", "", "xy", ["y"]],
  ["put", "ab", "", ["b"]],
  ["put", "b", "axy", ["b", "y"]],
  ["append", "", "xy", ["xy"]],
])("after each %s of %j and of %j, a read may find %j", async (type, own, others, expected) => {
  const allowed = [];
  for (const value of [null, "a", "b", "x", "y", "xy", "yx"]) {
    const history = new RecordedHistory();
    for (const write of pooled(type, own, others)) history.precede(write);
    history.called(0, { type: "get", key: "key" }, 1);
    history.returned(0, { ok: true, value: value && Buffer.from(value) }, 2);
    if ((await check({ jsonLines: history.toJsonLines() + sampleLine(9) })).violations.length === 0)
      allowed.push(value);
  }
  expect(allowed).toEqual(expected);
});

test.each([
  ["both have appended", "append", "x"],
  ["the other has skipped some", "put", "x".repeat(20_000)],
  ["those of the other are too long to send", "put", ["x".repeat(2 ** 22)]],
])("the last writes are unknown if %s", (_, type, others) => {
  expect(pooled(type, "a", others)).toBeNull();
});
