import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/flags.ts";
import { memoryOf, refuseTooLarge } from "../../../src/bench/plan/memory.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import type { Plan } from "../../../src/bench/plan/planned.ts";
import { upgraded } from "../../../src/bench/plan/upgrade.ts";
import { preloadOf } from "../../../src/hosts/plugins/demand.ts";
import { flagsOf } from "../../support/flags.ts";
import { notices } from "../../support/saved.ts";

const mebibyte = 2 ** 20;
const planned = (flags: Partial<RunFlags>) => planOf(flagsOf({ workload: "ycsb", ...flags }), process.cwd());
/** The records are added after planning, so that this machine's memory does not matter. */
const withRecords = async (keys: number, flags: Partial<RunFlags> = {}) => ({
  ...(await planned(flags)),
  preload: { keys, bytes: 1020 * keys },
});

test.each([1, 33, 1000, 10_001])("a plan knows its %i records, also if it was stored without them", async (records) => {
  const { preload, ...stored } = await planned({ set: [`records=${records}`] });
  expect(preload!.keys).toBe(records);
  expect(preload!.bytes / records / 1020).toBeCloseTo(1, 2);
  expect((await upgraded(stored)).preload).toEqual(preload);
});

test("a preparation's errors are left to the run, which names the plug-in's line", () => {
  for (const operation of [() => null as never, () => expect.unreachable()])
    expect(preloadOf({ count: 5, operation })).toEqual({ keys: 0, bytes: 0 });
});

// The last column is the measured peak in MiB, less the 200 of a command without records.
test.each<[number, Partial<RunFlags>, number]>([
  [100_000, { protocol: ["epaxos"], replicas: "5" }, 850],
  [70_000, { durability: "fsync" }, 630],
  [70_000, { history: true }, 940],
  [70_000, { protocol: ["pbft"], replicas: "4" }, 1010],
  [1_000_000, { transport: "tcp" }, 4520],
])("the estimate for %i records with %j is at most twice what was measured", async (records, flags, measured) => {
  const ratio = memoryOf(await withRecords(records, flags)) / mebibyte / measured;
  expect(ratio).toBeGreaterThan(1);
  expect(ratio).toBeLessThan(2);
});

/** Returns the notices on a machine with this many MiB. */
const fitted = async (plan: Plan, memory: number): Promise<string[]> => {
  const told = notices();
  await refuseTooLarge(plan, memory * mebibyte);
  return told;
};

test.each(["sim", "inproc", "tcp"])("%s refuses a million records only on a small machine", async (transport) => {
  const plan = await withRecords(1e6, { transport });
  await expect(fitted(plan, 3072)).rejects.toThrow(
    /^ycsb: 1000000 records need \d+ to \d+ MiB of memory, and 3072 MiB are usable here; allowed/,
  );
  expect(await fitted(plan, 8192)).toEqual([]);
});

test.each([
  [100_000, 641],
  [1_000_000, 3653],
])("%i records, with which Raft took %i MiB, get only a notice on such a machine", async (records, measured) => {
  expect(await fitted(await withRecords(records), measured)).toEqual([expect.stringContaining("may end this command")]);
});

test("paired runs need two clusters", async () => {
  const flags = { transport: "tcp", protocol: ["raft", "epaxos"], repeat: "3" };
  expect(await fitted(await withRecords(1e6, flags), 6000)).toHaveLength(1);
  await expect(fitted(await withRecords(1e6, { ...flags, paired: true }), 6000)).rejects.toThrow("of memory");
});

test("witnesses keep no records", async () => {
  expect(await fitted(await withRecords(1e6, { protocol: ["chain"], set: ["witnesses=1"] }), 3072)).toHaveLength(1);
});

test("few records are never blamed", async () => {
  expect(await fitted(await planned({ history: true }), 512)).toEqual([]);
});

test("planning refuses what no machine holds", async () => {
  const set = ["records=100000000", "fields=1", "fieldBytes=10"];
  await expect(planned({ replicas: "31", set })).rejects.toThrow("MiB of memory");
});
