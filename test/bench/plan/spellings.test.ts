/** A value means the same wherever it is typed, and however. */
import { describe, expect, test } from "vitest";
import { planSweep, sweepOf } from "../../../src/bench/sweep/plan.ts";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { notices, saved, savings } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const flags = { ...runDefaults, protocol: ["raft"], transport: "sim", set: [] };
const plan = (given: Partial<RunFlags>) => planOf({ ...flags, ...given }, ".");
const ycsb = (...set: string[]) => plan({ workload: "YCSB", set });
const sweep = (vary: string[], file?: string) => planSweep({ flags, typed: new Set(), vary, plan: file }, ".");

test("names, numbers and times", async () => {
  const set = ["requestTimeout = 1.5 s", "think=500 µs"];
  expect(
    await plan({
      protocol: ["EPaxos, Omni-Paxos"],
      transport: "Sim",
      clients: "1 000",
      duration: "1 min 30 s",
      conflict: "7 %",
      set,
    }),
  ).toMatchObject({
    protocols: [{ name: "epaxos" }, { name: "omnipaxos" }],
    transport: "sim",
    clientsPerSite: 1000,
    duration: 90e6,
    workload: { options: { conflict: 0.07 } },
    harness: { requestTimeout: 1500, think: 0.5 },
  });
});

test.each([{ conflict: "0,1" }, { clients: "1,000" }, { clients: "1.000" }])("%o may mean two things", (given) =>
  expect(plan(given)).rejects.toThrow(/a point before decimals and none between thousands/),
);

test("a site that is named by a number is the same for --leader and in a scenario", async () => {
  const told = notices();
  const topology = saved('{"sites": [1, 2, 3], "rttMs": [[50, 60], [50], []]}');
  const scenario = saved(
    "name: f\nsteps:\n  - { at: 1 s, crash: 1 }\n  - { at: 2s, crash: { replica: Leader, unsynced: Torn } }",
  );
  expect(await plan({ topology, scenario, leader: "1" })).toMatchObject({
    initialLeader: 0,
    scenario: { steps: [{ fault: { replica: 0 } }, { fault: { replica: "leader", unsynced: "torn" } }] },
  });
  expect(told).toEqual(["1 is taken for the site of that name, whose replica has the number 0"]);
});

test.each(["0, 0.1, 1", "0,.1,1", "0,1e-1,1.0", "0%,10%,100%"])("conflict=%s are numbers", simulation, async (list) => {
  for (const planned of [
    await sweep([`conflict=${list}`]),
    await sweep([], saved(`name: x\nvary:\n  conflict: ${list}`)),
  ])
    expect(sweepOf(planned).vary).toEqual([{ key: "conflict", values: [0, 0.1, 1] }]);
});

test("100,000 values in a plan are refused", simulation, async () => {
  const file = saved(JSON.stringify({ name: "x", vary: { seed: Array.from({ length: 100_000 }, (_, i) => i) } }));
  await expect(sweep([], file)).rejects.toThrow(/vary\.seed: too many values; allowed: 10000$/);
});

describe("YCSB's properties", () => {
  const text =
    "recordcount = 5000\noperationcount=10\nworkload=site.ycsb.workloads.CoreWorkload\nreadproportion=0.9\nupdateproportion: 0.1\nfieldlength=8";
  const options = {
    mix: "read:0.9+update:0.1",
    request: "uniform",
    records: 5000,
    fields: 10,
    fieldBytes: 8,
    maxScan: 100,
  };

  test.each(savings)("a file with %s", simulation, async (_, save) => {
    const file = saved(save(text));
    expect((await ycsb(`file=${file}`)).workload.options).toEqual(options);
    expect((await plan({ workload: file })).workload.options).toEqual(options);
  });

  test("what is typed stands above the file, under either name, and is in the replay", async () => {
    const planned = await ycsb(`file=${saved(text)}`, "records=7", "ReadProportion=0.1", "insertorder=ordered");
    expect(planned.workload.options).toEqual({ ...options, mix: "a", records: 7, insertorder: "ordered" });
    expect(replayOf(planned, runsOf(planned)[0]!)).toMatch(
      /--set file=\S+ --set records=7 --set ReadProportion=0.1 --set insertorder=ordered$/,
    );
  });

  test("what has no effect is said", async () => {
    const told = notices();
    await ycsb(`file=${saved(`${text}\nscanproportoin=1`)}`);
    expect(told).toEqual([
      "file: passed over: scanproportoin (did you mean scanproportion?)",
      "file:2: operationcount is not used, because a run lasts for --duration",
    ]);
  });

  test.each([
    ["zipfianconstant=0.6", [], 0.6],
    ["zipfian_const=0.6", [], 0.6],
    ["zipfianconstant=0.5\nzipfian_const=0.6", [], 0.6],
    ["zipfian_const=0.5\nzipfianconstant=0.6", [], 0.6],
    ["zipfianconstant=bad", ["zipfian_const=0.6"], 0.6],
    ["zipfian_const=0.5", ["zipfianconstant=0.6"], 0.6],
    ["zipfian_const=0.5", ["zipfianconstant=0.99"], undefined],
  ])("the Zipf exponent of %j with --set %j", async (content, set, exponent) => {
    const { workload } = await ycsb(`file=${saved(`requestdistribution=zipfian\n${content}`)}`, ...set);
    expect([workload.options["zipfianconstant"], workload.passedOver]).toEqual([exponent, undefined]);
  });

  test("the sizes of the ports in C++ apply, unless their distribution is unknown", async () => {
    const { workload } = await ycsb(`file=${saved("field_len_dist=zipfian")}`);
    expect([workload.options["fieldlengthdistribution"], workload.passedOver]).toEqual(["zipfian", undefined]);
    await expect(ycsb(`file=${saved("field_len_dist=pareto")}`)).rejects.toThrow(/field_len_dist=pareto: allowed/);
  });

  test.each(["The load of our shop", "[load]"])("--workload takes a file that begins with %s", async (title) => {
    const { workload } = await plan({ workload: saved(`${title}\nrecordcount=500`) });
    expect(workload.options["records"]).toBe(500);
  });

  test.each([
    ["an empty file", ""],
    ["a trace", "op,key\nget,cart:1\n"],
    ["a trace of 11 MB", "get,cart:1\n".repeat(1e6)],
  ])("--workload with %s names the flags for a trace", (_, content) =>
    expect(plan({ workload: saved(content) })).rejects.toThrow("--workload trace --set file=FILE"),
  );

  test.each(["zipfianconstant", "zipfian_const"])("%s can be varied, and is in the replay", async (name) => {
    const given = { flags: { ...flags, workload: "ycsb" }, typed: new Set(["workload"]), vary: [`${name}=0.5,1.2`] };
    const plans = (await planSweep(given, ".")).points.map(({ plan }) => plan);
    expect(plans.map(({ workload }) => workload.options["zipfianconstant"])).toEqual([0.5, 1.2]);
    expect(replayOf(plans[0]!, runsOf(plans[0]!)[0]!)).toContain(`--set ${name}=0.5`);
  });

  test("an exponent without Zipf's law is passed over in a file, and refused unless some point has that law", async () => {
    const { workload } = await ycsb(`file=${saved("zipfian_const=0.6")}`);
    expect([workload.options["zipfianconstant"], workload.passedOver]).toEqual([undefined, ["zipfian_const"]]);
    await expect(ycsb("request=uniform", "zipfian_const=0.6")).rejects.toThrow(/^--set zipfian_const=0.6: it needs/);
    const given = { flags: { ...flags, workload: "ycsb", set: ["zipfian_const=0.6"] }, typed: new Set(["workload"]) };
    const { points } = await planSweep({ ...given, vary: ["request=uniform,latest"] }, ".");
    expect(points.map(({ plan }) => plan.workload.options["zipfianconstant"])).toEqual([undefined, 0.6]);
  });

  test("the Zipf exponent cannot be typed under both names", () =>
    expect(ycsb("zipfianconstant=0.5", "zipfian_const=0.6")).rejects.toThrow(/zipfian_const: is given twice/));

  test.each([
    ["zipfian_const=-1", /file:1: zipfian_const=-1: allowed: a number/],
    ["\nreadproportion=0,9", /file:2: readproportion=0,9: allowed: a number.*point before decimals/],
    ["workload=site.ycsb.workloads.TimeSeriesWorkload", /allowed: CoreWorkload/],
    ["readproportion=0\nupdateproportion=0", /all proportions are 0/],
    ["recordcount=100000000", /allowed: 4096 MiB in all/],
    ["minscanlength=200", /at most 100, the longest scan/],
    ['{"f": "read"}', /has no property of ycsb/],
  ])("%s is refused", (content, message) => expect(ycsb(`file=${saved(content)}`)).rejects.toThrow(message));

  test.each([
    ["recordcount=200000000", "recordcount=1000", { records: 1000 }],
    ["recordcount=0", "records=1000", { records: 1000 }],
    ["requestdistribution=other", "request=uniform", { request: "uniform" }],
  ])("%s is not validated if --set has %s, and is otherwise", async (content, setting, expected) => {
    const file = `file=${saved(content)}`;
    expect((await ycsb(file, setting)).workload.options).toMatchObject(expected);
    await expect(ycsb(file, "fieldcount=2")).rejects.toThrow(content);
  });
});
