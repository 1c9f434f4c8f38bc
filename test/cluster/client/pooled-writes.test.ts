/** Tests the final sample after a load of several generators. */
import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import check from "../../../src/bench/run/check-task.ts";
import { RecordedHistory, sampleLine } from "../../../src/check/recorded-history.ts";
import { LastWrites } from "../../../src/cluster/client/last-writes.ts";

const done = { ok: true, value: null };

/** The machine has been up for a year, and each generator's own clock has another origin. */
const generatorsOf = (count, clock) =>
  Array.from({ length: count }, (_, generator) => {
    const own = {
      get now() {
        return clock.now + 1000 * generator;
      },
    };
    return new LastWrites(12, own, { time: () => 3e13 + clock.now, numberOf: (index) => index * count + generator });
  });

const pooled = ([first, ...others]) => {
  for (const other of others) first.add(structuredClone(other.summary()));
  return first;
};

/** The values are written one after the other, and those from "x" on by the second generator. */
const lastOf = (type, values) => {
  const clock = { now: 0 };
  const generators = generatorsOf(2, clock);
  for (const value of values) {
    const writes = generators[Number(value >= "x")];
    clock.now++;
    // A workload's operation may have fields that cannot be cloned.
    writes.called(0, { type, key: "key", value: Buffer.from(value), describe: () => value });
    writes.returned(0, done);
  }
  return pooled(generators).of("key");
};

test.each([
  ["put", "xy", "y"],
  ["put", "ab", "b"],
  ["put", "axby", "y"],
  ["put", "xayb", "b"],
  ["append", "xy", "xy"],
  ["append", "xa", "xa"],
])("after each %s of %j, a read must find %j", async (type, values, expected) => {
  const allowed = [];
  for (const value of [null, "a", "b", "x", "y", "xy", "yx", "xa", "ax"]) {
    const history = new RecordedHistory();
    for (const write of lastOf(type, values)) history.precede(write);
    history.called(0, { type: "get", key: "key" }, 10);
    history.returned(0, { ok: true, value: value && Buffer.from(value) }, 11);
    if ((await check({ jsonLines: history.toJsonLines() + sampleLine(9) })).violations.length === 0)
      allowed.push(value);
  }
  expect(allowed).toEqual([expected]);
});

test.each([
  ["the other has skipped some", `a${"x".repeat(20_000)}`],
  ["those of the other are too long to send", ["a", "x".repeat(2 ** 22)]],
])("the last writes are unknown if %s", (_, values) => {
  expect(lastOf("put", values)).toBeNull();
});

test.each([2, 4])("%i generators know the last writes that a single one would", (count) => {
  const [random, clock, open] = [createRandom(count, "writes"), { now: 0 }, Array.from({ length: 12 })];
  const [single, generators] = [new LastWrites(12, clock), generatorsOf(count, clock)];
  for (; clock.now < 10_000; clock.now++) {
    if (clock.now === 9700) {
      single.beginTail(open);
      generators.forEach((each, own) => each.beginTail(open.filter((_, client) => client % count === own)));
      continue;
    }
    const client = random.below(12);
    // All keys are in one bucket, so each generator skips writes.
    const [type, key] = [["put", "put", "append"][random.below(3)], `${random.below(100)}-key`];
    open[client] = open[client] ? undefined : { type, key, value: Uint8Array.of(clock.now) };
    for (const [writes, index] of [
      [single, client],
      [generators[client % count], Math.floor(client / count)],
    ])
      if (open[client]) writes.called(index, open[client]);
      else writes.returned(index, done);
  }
  const knownTo = (writes) =>
    single.keys
      .flatMap((key) => writes.of(key) ?? [])
      .toSorted((a, b) => a.returned - b.returned)
      .map(({ client, operation, returnedAt }) => ({ client, operation, returnedAt }));
  expect(knownTo(pooled(generators))).toEqual(knownTo(single));
  expect(knownTo(single).length).toBeGreaterThan(50);
});
