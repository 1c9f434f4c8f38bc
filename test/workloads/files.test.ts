/** Tests how YCSB's properties shape its operations. */
import { expect, test } from "vitest";
import { parseOptions } from "../../src/sdk/core/option.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import ycsb from "../../workloads/ycsb/index.ts";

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
