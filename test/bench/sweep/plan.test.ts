import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { capacityWarning } from "../../../src/bench/sweep/capacity.ts";
import { loadPlan, planNames } from "../../../src/bench/sweep/plan-file.ts";
import { planSweep, sweepJobs } from "../../../src/bench/sweep/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-sweep-"));
afterAll(() => rmSync(folder, { recursive: true }));

const file = (text: string): string => {
  const path = join(folder, "plan.yaml");
  writeFileSync(path, text);
  return path;
};

/** `typed`: what the command line has, beside --vary and --plan. */
const planned = (vary: readonly string[], typed: Partial<RunFlags> = {}, plan?: string) =>
  planSweep(
    {
      flags: flagsOf({ ...(plan === undefined ? {} : { protocol: [], transport: undefined }), ...typed }),
      typed: new Set(Object.keys(typed)),
      vary,
      plan,
    },
    folder,
  );

it.each([
  ["clients=1,2", {}, "about clients"],
  ["rate=10,20", {}, "about rate"],
  ["clients=1,2", { durability: "fsync" }, "about clients"],
  ["clients=1,2", { costs: "even" }, null],
  ["clients=1,2", { topology: "lan-100mbps" }, null],
  ["clients=1,2", { transport: "inproc" }, null],
  ["conflict=0,1", {}, null],
])("a simulated sweep over %s with %o has the warning %s", simulation, async (vary, flags, expected) => {
  const jobs = sweepJobs(await planned([vary], { protocol: ["raft"], transport: "sim", ...flags }));
  const warning = capacityWarning(jobs);
  expect(warning && `about ${warning.match(/\b(?:clients|rate)\b/)?.[0]}`).toBe(expected);
  expect(warning).toMatchSnapshot();
});

it.each([
  [{}, expect.stringContaining("size of values costs nothing")],
  [{ costs: "even" }, null],
  [{ topology: "lan-100mbps" }, null],
])("a simulated sweep over sizes with %o says before it runs whether they are free", async (flags, warning) => {
  const sweep = await planned(["valueBytes=16,4096"], { protocol: ["raft"], transport: "sim", ...flags });
  expect(capacityWarning(sweepJobs(sweep))).toEqual(warning);
});

it.each([
  [{}, "measured"],
  [{ costs: "none" }, undefined],
])("with %o, an unlimited card has the costs of the other cards: %s", async (flags, costs) => {
  const { points } = await planned(["nicMbps=100,0"], { protocol: ["raft"], transport: "sim", ...flags });
  expect(points[0]!.plan.costs?.name).toBe(costs);
  expect(points[1]!.plan.costs).toEqual(points[0]!.plan.costs);
});

it("a topology without cards has the costs that those of another imply", async () => {
  const { points } = await planned(["topology=lan,lan-100mbps"], { protocol: ["raft"], transport: "sim" });
  expect(points.map(({ plan }) => plan.costs?.name)).toEqual(["measured", "measured"]);
});

it("client-scaling has no warning, but would have one if it asked about throughput", async () => {
  const sweep = await planned([], { protocol: ["raft"] }, "client-scaling");
  expect(capacityWarning(sweepJobs(sweep), sweep.asked!.measure)).toBeNull();
  const warning = capacityWarning(sweepJobs(sweep), "throughput");
  expect(warning).toContain("clients");
  expect(warning).toMatchSnapshot();
});

it("without -p, a sweep runs the set main", async () => {
  const [byDefault, named] = await Promise.all(
    [[], ["main"]].map((protocol) => planned(["conflict=0,1"], { protocol })),
  );
  for (const { points } of [byDefault, named])
    expect(points[0]!.plan.protocols.map(({ name }) => name)).toEqual(["multipaxos", "raft", "omnipaxos", "epaxos"]);
});

const planWith = (pair: string) =>
  file(
    `name: x\nversus: ${pair}\nrun: { protocol: [raft, mine=epaxos], transport: sim }\nvary: { conflict: [0, 1] }\n`,
  );

describe("versus", () => {
  it.each(["[Mine, Raft]", "mine, raft"])("%s names the runs of a pair", async (pair) =>
    expect((await planned([], {}, planWith(pair))).asked).toEqual({ versus: ["mine", "raft"] }),
  );

  it("is ignored if the flags leave one of the two out", async () =>
    expect((await planned([], { protocol: ["raft"] }, planWith("[mine, raft]"))).asked).toEqual({}));

  it.each(["[raft]", "[raft, raft]", "[raft, mine, atlas]", "[raft, epaxos]", "{ a: b }"])("%s is refused", (pair) =>
    expect(planned([], {}, planWith(pair))).rejects.toThrow(/plan\.yaml:2:.*versus.*allowed/),
  );
});

it("live runs go round all points, protocols alternating, before any is repeated", async () => {
  const jobs = sweepJobs(await planned(["conflict=0,1"], { protocol: ["raft,epaxos"], repeat: "2" }));
  expect(
    jobs.map(({ index, run, varied }) => [index, run.repeat, varied["conflict"], run.protocol.name, run.seed]),
  ).toEqual([
    [0, 0, 0, "raft", 1],
    [1, 0, 0, "epaxos", 1],
    [2, 0, 1, "raft", 1],
    [3, 0, 1, "epaxos", 1],
    [4, 1, 0, "raft", 2],
    [5, 1, 0, "epaxos", 2],
    [6, 1, 1, "raft", 2],
    [7, 1, 1, "epaxos", 2],
  ]);
});

it("any flag and any option varies; protocols that vary are run at every point", async () => {
  const { axes, points } = await planned(["protocol=raft,epaxos", "replicas=1,3", "topology=lan", "heartbeat=20,50"]);
  expect(axes.map(({ key }) => key)).toEqual(["replicas", "topology", "heartbeat"]);
  expect(
    points.map(({ plan }) => [
      plan.replicas,
      plan.topology!.name,
      plan.protocols.map(({ name }) => name),
      plan.protocols[0]!.options["heartbeat"],
    ]),
  ).toEqual([
    [1, "lan", ["raft", "epaxos"], 20],
    [1, "lan", ["raft", "epaxos"], 50],
    [3, "lan", ["raft", "epaxos"], 20],
    [3, "lan", ["raft", "epaxos"], 50],
  ]);
});

describe("a plan that is written down", () => {
  const text =
    "name: mine\nrun:\n  protocol: [raft, epaxos]\n  transport: sim\n  set: { batch: 8, jitter: 5 }\nvary:\n  conflict: [0, 0.5]\n  clients: 1..3\n";

  it("has flags, settings, lists and ranges", async () => {
    const { name, points } = await planned([], {}, file(text));
    expect([name, points.length]).toEqual(["mine", 6]);
    expect(points[5]!.varied).toEqual({ conflict: 0.5, clients: 3 });
    expect(points[5]!.plan).toMatchObject({ transport: "sim", clientsPerSite: 3, harness: { batch: 8, jitter: 5 } });
  });

  it.each<[string, readonly string[], Partial<RunFlags>, readonly object[]]>([
    ["a flag that the plan sets", [], { protocol: ["raft"], clients: "7" }, [{ conflict: 0 }, { conflict: 0.5 }]],
    ["a flag that it varies", [], { conflict: "1", clients: "2" }, [{}]],
    ["an option that it sets", ["batch=1,2"], { conflict: "1", clients: "2" }, [{ batch: 1 }, { batch: 2 }]],
    [
      "other values of what varies",
      ["clients=9"],
      {},
      [
        { conflict: 0, clients: 9 },
        { conflict: 0.5, clients: 9 },
      ],
    ],
  ])("what is typed stands above it: %s", async (_, vary, typed, varied) => {
    expect((await planned(vary, typed, file(text))).points.map((point) => point.varied)).toEqual(varied);
  });
});

describe("a mistake is told in one line, before anything runs", () => {
  it.each<[string, readonly string[], Partial<RunFlags>, string]>([
    ["nothing varies", [], {}, "--vary"],
    ["a key twice", ["clients=1", "clients=2"], {}, "--vary clients=2"],
    ["a key that is a flag too", ["clients=1,2"], { clients: "3" }, "--vary clients=1,2"],
    ["a key that is a setting too", ["batch=1,2"], { set: ["batch=3"] }, "--vary batch=1,2"],
    ["a value of a later point", ["clients=1,2", "conflict=0,2"], {}, "clients=1 conflict=2: --conflict 2"],
    ["an option's value", ["heartbeat=20,soon"], {}, "heartbeat=soon"],
    ["a key that nobody knows", ["clint=1,2"], {}, "clint"],
    ["points that don't go together", ["replicas=3,7"], { topology: "epaxos5-aws-2020" }, "--replicas 7"],
    ["too many", ["seed=1..1000", "clients=1..30"], {}, "30000"],
  ])("%s", (_, vary, typed, subject) => expectUsageError(planned(vary, typed), subject));

  const head = "name: x\nrun:\n  protocol: raft\n  transport: sim\n";
  it.each<[string, string, string]>([
    ["nothing", "", ":1:1:"],
    ["no name", "vary: {}\n", ":1:1: name:"],
    ["nothing that varies", "name: x\n", ":1:1: vary:"],
    ["a field too many", `${head}very: {}\nvary: {}\n`, ":5:7:"],
    ["a flag that is none", "name: x\nrun:\n  protcol: raft\nvary: {}\n", ":3:12: run:"],
    ["a list that is none", `${head}vary:\n  conflict: []\n`, ":6:13: vary.conflict:"],
    ["a value that is none", `${head}vary:\n  conflict: [0, {}]\n`, ":6:17: vary.conflict.1:"],
    ["a value twice", `${head}vary:\n  conflict: [0, 0]\n`, ":6:13: vary.conflict:"],
    ["a range that falls", `${head}vary:\n  clients: 8..1\n`, ":6:12: vary.clients:"],
    ["what cannot vary", `${head}vary:\n  repeat: [1, 2]\n`, ":6:11: vary.repeat:"],
    ["a value that is not allowed", `${head}vary:\n  clients: [1]\n  conflict: [0, 2]\n`, ":7:13:"],
    ["an option that nobody has", `${head}vary:\n  clint: [0, 2]\n`, ":6:10:"],
    [
      "a protocol that is not there",
      "name: x\nrun:\n  protocol: rafft\n  transport: sim\nvary:\n  clients: [1]\n",
      ":3:13:",
    ],
    ["a setting's value", `${head}  set:\n    batch: many\nvary:\n  clients: [1]\n`, ":6:12:"],
    ["YAML that is none", `${head}vary:\n\tclients: 1\n`, ":6:1:"],
  ])("in a file: %s", (_, text, place) => expectUsageError(planned([], {}, file(text)), `plan.yaml${place}`));

  it.each([
    [["conflict=10"], {}, "--conflict 10"],
    [[], { sites: "a,b,c" }, "--sites a,b,c"],
    [[], { set: ["batch=many"] }, "batch=many"],
  ])("on the command line, without blaming the plan: %j %j", simulation, async (vary, typed, subject) => {
    const refused = planned(vary, typed, "conflict-rate");
    await expect(refused).rejects.not.toThrow(/:\d+:\d+:/);
    await expectUsageError(refused, subject);
  });

  it("seeds that vary and are repeated, too", () =>
    expectUsageError(planned(["seed=1..3"], { repeat: "2" }), "--repeat 2"));

  it("a plan that is not there", () => expectUsageError(() => loadPlan("nope"), "--plan nope"));
});

// The YCSB plans take seconds to load.
sampled(it, planNames(), (name) => !name.startsWith("ycsb") || name === "ycsb-reads")(
  "the plan %s can be run",
  simulation,
  async (name) => {
    const { points } = await planned([], {}, name);
    const fewest = { failover: 2, "slow-replica": 2, "client-scaling-live": 4 }[name] ?? 5;
    expect(points.length).toBeGreaterThanOrEqual(fewest);
    // Each has all protocols, unless it varies the kind of read, which not all have, or is about transactions and not protocols.
    const isExempt = points.every(({ plan }) => plan.typed["read-by"] !== undefined || plan.transactions !== undefined);
    expect(isExempt || points.every(({ plan }) => plan.protocols.length >= 4)).toBe(true);
  },
);

it.each(planNames())("the plan %s has a summary, a question that fits a line, and a measure", (name) => {
  expect(loadPlan(name)).toMatchObject({
    name,
    summary: expect.stringMatching(/^.{20,130}$/),
    asked: { question: expect.stringMatching(/^[A-Z].{20,73}\?$/), measure: expect.any(String) },
  });
});

it("the plan read-share keeps the leader busy, which clients in lockstep do not", simulation, async () => {
  const { points } = await planned([], {}, "read-share");
  const { work } = await simulatedResult(points[0]!.plan);
  expect(work!.replicas[0]!.cpu).toBeGreaterThan(0.99);
});

it.each([
  [{ rate: "100" }, "think=1"],
  [{ "read-by": "log" }, "staleness=1"],
  [{ workload: "conflict" }, "records=9"],
])("%j drops a plan's %s, but not a typed one", simulation, async (typed, setting) => {
  const run = "protocol: raft, workload: ycsb, read-by: snapshot, set: { think: 1, staleness: 1, records: 9 }";
  const plan = file(`name: p\nrun: { ${run} }\nvary: { clients: [1] }`);
  const { set } = (await planned([], typed, plan)).points[0]!.plan.typed;
  expect(set).toEqual(["think=1", "staleness=1", "records=9"].filter((each) => each !== setting));
  await expectUsageError(planned([], { ...typed, set: [setting] }, plan), setting.split("=")[0]!);
});

it("jitter and diskSync label their points in µs, whatever unit was typed", async () => {
  const { points } = await planned(["jitter=500,2ms", "run.diskSync=1s"]);
  expect(points.map(({ varied }) => varied)).toEqual([
    { jitter: 500, "run.diskSync": 1_000_000 },
    { jitter: 2000, "run.diskSync": 1_000_000 },
  ]);
  await expectUsageError(planned(["jitter=1000,1ms"]), "jitter");
});

describe("a plan with longer points and titles", () => {
  const text = `name: x
titles: { quick: Raft with PreVote }
run: { protocol: [raft, quick=raft], transport: sim, topology: even-20ms, duration: 2s, set: { quick.preVote: true } }
vary: { clients: [1, 2] }
longer: [{ at: { clients: 1 }, duration: 9s }]
`;

  it.each([
    [{}, [9, 2]],
    [{ duration: "3s" }, [3, 3]],
    [{ transport: "inproc" }, [2, 2]],
    [{ transport: "inproc", scenario: "leader-isolated" }, [9, 2]],
  ])("with %j runs for %j s", async (typed, seconds) => {
    const { points } = await planned([], typed, file(text));
    expect(points.map(({ plan }) => plan.duration / 1e6)).toEqual(seconds);
  });

  it.each(["sim", "inproc"])(
    "gives a scenario that starts after the longer time its own, with %s",
    async (transport) => {
      const scenario = join(folder, "late.yaml");
      writeFileSync(scenario, "name: late\nsummary: x\nsteps: [{ at: 15s, isolate: leader }]\n");
      const { points } = await planned([], { transport, scenario }, file(text));
      expect(points.map(({ plan }) => plan.duration / 1e6)).toEqual([20, 20]);
    },
  );

  it("does not lengthen a live scenario beyond the default duration", async () => {
    const typed = { transport: "inproc", scenario: "leader-isolated" };
    const { points } = await planned([], typed, file(text.replace("9s", "11s")));
    expect(points.map(({ plan }) => plan.duration / 1e6)).toEqual([2, 2]);
  });

  it.each([
    [{}, { quick: "Raft with PreVote" }],
    [{ protocol: ["quick=raft"] }, { quick: "Raft with PreVote" }],
    [{ protocol: ["quick=multipaxos"] }, undefined],
    [{ set: ["quick.preVote=false"] }, undefined],
  ])("with %j has the titles %j", async (typed, titles) => {
    expect((await planned([], typed, file(text))).asked.titles).toEqual(titles);
  });

  it("finds a value that is spelled in another way", async () => {
    const plan = text.replace("clients: [1, 2]", "conflict: [0, 0.5]").replace("clients: 1", "conflict: 50%");
    expect((await planned([], {}, file(plan))).points.map((point) => point.plan.duration / 1e6)).toEqual([2, 9]);
  });

  it("lengthens a simulation whose transport is spelled in another way", async () => {
    const { points } = await planned([], {}, file(text.replace("transport: sim", "transport: Sim")));
    expect(points.map(({ plan }) => plan.duration / 1e6)).toEqual([9, 2]);
  });

  it("refuses a title that is longer than a name may be", () =>
    expectUsageError(planned([], {}, file(text.replace("PreVote }", `${"x".repeat(400)} }`))), "titles"));

  it("drops a title that is false at one point", async () => {
    expect((await planned(["quick.preVote=true,false"], {}, file(text))).asked.titles).toBeUndefined();
  });

  it.each([
    ["at: { clients", "at: { conflict", "longer"],
    ["{ quick: Raft", "{ quack: Raft", "titles"],
    ["9s", "soon", "duration"],
    ["clients: 1 }", "clients: 3 }", "longer"],
  ])("refuses %s as %s", (right, wrong, subject) =>
    expectUsageError(planned([], {}, file(text.replace(right, wrong))), subject),
  );
});
