import { expect, onTestFinished, test, vi } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { memoryConflict, memoryOf } from "../../../src/bench/plan/check/memory.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { upgraded } from "../../../src/bench/plan/migrations/upgrade.ts";
import { preloadOf } from "../../../src/hosts/plugins/demand.ts";
import { flagsOf } from "../../support/flags.ts";

const refuseTooLarge = (plan, memory, heap) => {
  const conflict = memoryConflict(plan, memory, heap);
  if (conflict !== undefined) throw conflict;
};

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

test.each(["sim", "inproc", "tcp"])("%s refuses a million records only on a small machine", async (transport) => {
  const plan = await withRecords(1e6, { transport });
  expect(() => refuseTooLarge(plan, 3072 * mebibyte, Infinity)).toThrow(
    /^ycsb: 1000000 records on 3 replicas may need \d+ MiB of memory, and 3072 MiB are usable here; use fewer/,
  );
  expect(() => refuseTooLarge(plan, 8192 * mebibyte, 2048 * mebibyte)).not.toThrow();
});

test("100,000 records, with which Raft took 641 MiB, run with 768 MiB", async () => {
  const plan = await withRecords(100_000);
  expect(() => refuseTooLarge(plan, 768 * mebibyte, Infinity)).not.toThrow();
});

test("the refusal names the variable that turns it off", async () => {
  const plan = await withRecords(1e6);
  expect(() => refuseTooLarge(plan, mebibyte, Infinity)).toThrow("PAXBENCH_SKIP_MEMORY_CHECK=1");
  vi.stubEnv("PAXBENCH_SKIP_MEMORY_CHECK", "1");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => refuseTooLarge(plan, mebibyte, mebibyte)).not.toThrow();
});

test("paired runs need two clusters", async () => {
  const plan = await withRecords(1e6, { transport: "tcp", protocol: ["raft", "epaxos"], paired: true, repeat: "3" });
  expect(() => refuseTooLarge(plan, 8192 * mebibyte, Infinity)).toThrow("on 6 replicas");
});

test("only simulated replicas share a heap", async () => {
  const plan = await withRecords(1e6);
  expect(() => refuseTooLarge(plan, Infinity, 512 * mebibyte)).toThrow(/heap memory.*space-size=716$/);
  expect(() => refuseTooLarge(plan, Infinity, 716 * mebibyte)).not.toThrow();
  expect(() => refuseTooLarge({ ...plan, transport: "tcp" }, Infinity, 512 * mebibyte)).not.toThrow();
});

test("few records are never the reason for a refusal", async () => {
  const plan = await planned({ history: true });
  expect(() => refuseTooLarge(plan, 512 * mebibyte, 256 * mebibyte)).not.toThrow();
});

test("planning refuses what no machine holds", async () => {
  const set = ["records=100000000", "fields=1", "fieldBytes=10"];
  await expect(planned({ replicas: "31", set })).rejects.toThrow(/may need \d+ MiB of/);
});
