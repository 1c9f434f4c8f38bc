import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import type { SweepFlags } from "../../../src/bench/sweep/overrides.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { simulation } from "../../support/kinds.ts";

const planned = (typed: Partial<RunFlags>, more: Partial<SweepFlags> = {}) =>
  planSweep({ flags: flagsOf(typed), typed: new Set(Object.keys(typed)), vary: [], ...more }, ".");

const topology = "epaxos5-aws-2020";

test.each<[Partial<RunFlags>, string, Partial<RunFlags>?]>([
  [{ conflict: "0,0.3,1" }, "conflict=0,0.3,1"],
  [{ duration: "1s..3s" }, "duration=1s..3s"],
  [{ workload: "conflict,mixed" }, "workload=conflict,mixed"],
  [{ topology: `${topology}@CA+VA,${topology}@JP` }, `topology=${topology}@CA+VA,${topology}@JP`],
  [{ sites: "CA+VA+EU,CA+OR+JP" }, "sites=CA+VA+EU,CA+OR+JP", { topology }],
  [{ set: ["raft.thrifty=true,false"] }, "raft.thrifty=true,false"],
  [{ clients: "1,2" }, "clients=1,2", { topology, sites: "CA,VA,EU" }],
  [{ clients: "1,2" }, "clients=1,2", { topology: `${topology}@CA,VA` }],
  [{ seed: "2,0,1" }, "seed=2,0,1", { protocol: ["craq"], set: ["order=2,0,1"] }],
])("%j is the sweep of --vary %s", simulation, async (list, vary, others = {}) => {
  expect(await planned({ ...others, ...list })).toEqual(await planned(others, { vary: [vary] }));
});

test("a list may be longer than the name of a file", simulation, async () => {
  const names = Array.from({ length: 30 }, (_, index) => `even-${index + 1}ms`);
  expect((await planned({ topology: names.join() })).points).toHaveLength(30);
  await expect(planned({ workload: names.join() })).rejects.toThrow("unknown workload");
});

test.each([
  ["valueBytes=16,4KiB,0.5 MiB", "conflict", [16, 4096, 524_288]],
  ["valueBytes=1KiB..2KiB", "zipf", [1024, 2048]],
  ["fieldlength=16B,1kib", "ycsb", [16, 1024]],
  ["keep=1MiB,2MiB", "conflict", ["1MiB", "2MiB"]],
])("%s with the workload %s is stored as %j", async (setting, workload, values) => {
  const { points } = await planned({ protocol: ["raft"], workload, set: [setting] });
  expect(points.flatMap(({ varied }) => Object.values(varied))).toEqual(values);
});

test.each([
  ["valueBytes=4KB", /did you mean 4KiB/],
  ["valueBytes=2MB", /1048576$/],
  ["valueBytes=0.1KiB", /1048576$/],
  ["valueBytes=4096,4KiB", /given twice/],
  ["reads=20", /did you mean 20%/],
  ["reads=200", /0\.\.1$/],
])("the refusal of %s matches %s", async (vary, message) => {
  await expect(planned({}, { vary: [vary] })).rejects.toThrow(message);
});

test("a list replaces the axis of a plan", async () => {
  const { axes } = await planned({ protocol: ["raft"], conflict: "0,1" }, { plan: "conflict-rate" });
  expect(axes).toEqual([{ key: "conflict", texts: ["0", "1"] }]);
});

test("axes are in the order in which they were typed", async () => {
  const order = ["conflict", "clients", "batch", "replicas"];
  const { axes } = await planned(
    { conflict: "0,1", replicas: "3,5", set: ["batch=1,2"] },
    { vary: ["clients=1,2"], order },
  );
  expect(axes.map(({ key }) => key)).toEqual(order);
});

test.each<[Partial<RunFlags>, string]>([
  [{ rate: "1,000" }, "--rate 1,000"],
  [{ conflict: "0,02" }, "--conflict 0,02"],
  [{ conflict: "0,3" }, "--conflict 0,3"],
  [{ conflict: "0,0.3,7" }, "--conflict 7"],
  [{ conflict: "0..0.5" }, "--conflict 0..0.5"],
  [{ topology, sites: "CA,VA,EU" }, "--vary"],
  [{ topology, sites: "CA,VA,XX" }, "--sites CA,VA,XX"],
  [{ protocol: ["craq"], set: ["order=2,0"] }, "order=2,0"],
  [{ set: ["replicas=3,5"] }, "--set replicas"],
])("%j is refused", simulation, (typed, subject) => expectUsageError(planned(typed), subject));
