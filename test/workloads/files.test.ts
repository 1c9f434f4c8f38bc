/** What workloads make of files and properties. */
import { expect, test } from "vitest";
import { parseOptions } from "../../src/core/option.ts";
import { createRandom } from "../../src/core/random.ts";
import { readText } from "../../src/text/file.ts";
import { readRecording } from "../../workloads/trace/recording.ts";
import ycsb from "../../workloads/ycsb/index.ts";
import { saved, savings } from "../support/saved.ts";

test.each(savings)("keys of a trace with %s stay apart", (_, save) => {
  const keys = ['"Müller"', '"Möller"', "9007199254740992", "9007199254740993"];
  const { operations } = readRecording(
    readText(saved(save(keys.map((key) => `{"f": "read", "key": ${key}}`).join("\n")))),
  );
  expect(operations).toMatchObject(keys.map((key) => ({ operation: { key: key.replaceAll('"', "") } })));
});

test("a history of Jepsen is a trace", () => {
  const { operations } = readRecording(
    "{:type :invoke :f :write :value [3 7] :process 0}\n{:type :ok :f :write :value [3 7] :process 0}",
  );
  expect(operations).toMatchObject([{ operation: { type: "put", key: "3", value: Uint8Array.of(55) } }]);
});

test("a value of 15 MB in a trace is refused", () => {
  const line = JSON.stringify({ f: "write", key: "k", value: "x".repeat(15e6) });
  expect(() => readRecording(line)).toThrow("line 1: a value of 15000000 characters; allowed: 1048576");
});

const drawn = (given: Record<string, string | number>) => {
  const settings = { ...parseOptions("ycsb", ycsb.options, new Map()), ...ycsb.properties!.resolve(given, true) };
  const source = ycsb.create({ client: 0, clients: 1, site: 0, sites: 1, random: createRandom(1, "ycsb") }, settings);
  return Array.from({ length: 10_000 }, (_, sequence) => source.next(sequence));
};
const recordsBy = (requestdistribution: string) =>
  drawn({ requestdistribution, "exponential.frac": 0.1 }).map(({ operation }) =>
    Number((operation as { key: string }).key.split(".")[1]),
  );
const shareOf = <T>(all: T[], holds: (one: T) => boolean) => all.filter(holds).length / all.length;

test("YCSB's further distributions of requests", () => {
  expect(shareOf(recordsBy("hotspot"), (record) => record < 200)).toBeCloseTo(0.8, 1.5);
  expect(shareOf(recordsBy("exponential"), (record) => record >= 900)).toBeCloseTo(0.95, 1.5);
  expect(recordsBy("sequential").slice(998, 1002)).toEqual([998, 999, 0, 1]);
});

test("proportions are weights, each operation says its kind, and lengths keep their bounds", () => {
  const weights = { readproportion: 2, updateproportion: 1, scanproportion: 1 };
  const draws = drawn({
    ...weights,
    minscanlength: 5,
    maxscanlength: 6,
    fieldcount: 1,
    fieldlengthdistribution: "uniform",
    minfieldlength: 99,
  });
  expect(shareOf(draws, ({ kind }) => kind === "get")).toBeCloseTo(0.5, 1.5);
  const sizes = draws.map(
    ({ kind, operation: one }) =>
      `${kind} ${one.type === "scan" ? one.limit : one.type === "put" ? one.value.length : ""}`,
  );
  expect(new Set(sizes)).toEqual(new Set(["get ", "scan 5", "scan 6", "update 99", "update 100"]));
});
