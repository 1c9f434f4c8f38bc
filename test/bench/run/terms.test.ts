import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { capabilitiesOf } from "../../../src/sdk/core/capabilities.ts";
import { jobsOf, runExperiment } from "../../../src/bench/run/experiment.ts";
import { nonDefaultOf } from "../../../src/bench/run/terms.ts";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import type { Plan } from "../../../src/bench/plan/planned.ts";
import { upgraded } from "../../../src/bench/plan/migrations/upgrade.ts";
import { simulation } from "../../support/kinds.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-terms-"));
afterAll(() => rmSync(folder, { recursive: true }));

const planWith = (protocol: string, set: readonly string[], flags: Partial<RunFlags> = {}): Promise<Plan> =>
  planOf({ ...runDefaults, protocol: [protocol], transport: "sim", set, ...flags }, folder);

const nonDefault = (plan: Plan) => plan.protocols.map((protocol) => nonDefaultOf(plan, protocol));

describe("tolerated failures", () => {
  test.each([
    ["raft", 5, [], 2],
    ["raft", 4, [], 1],
    ["raft", 5, ["phase2Quorum=2"], 1],
    ["multipaxos", 5, ["phase2Quorum=5"], 0],
    ["omnipaxos", 7, ["phase2Quorum=3"], 2],
    ["omnipaxos", 5, ["donors=0"], 0],
    ["epaxos", 5, [], 2],
    ["epaxos", 5, ["fastCommit=told"], 0],
    ["atlas", 2, [], 0],
    ["atlas", 5, [], 1],
    ["atlas", 7, ["f=2"], 2],
    ["mencius", 5, [], 2],
    ["chain", 5, [], 2],
    ["chain", 3, ["witnesses=1"], 0],
    ["craq", 5, ["witnesses=1"], 1],
    ["abd", 5, [], 2],
    ["floor", 3, [], 1],
  ])("%s with %i replicas and %j tolerates %i", async (protocol, replicas, set, expected) => {
    const plan = await planWith(protocol, set, { replicas: String(replicas) });
    expect(plan.protocols[0]!.toleratedFailures).toBe(expected);
  });

  test("spares do not count", async () => {
    expect((await planWith("raft", [], { replicas: "3", spares: "2" })).protocols[0]!.toleratedFailures).toBe(1);
  });

  test("are unknown for a protocol that declares no quorum", () => {
    expect(capabilitiesOf({ ...raft, quorumSize: undefined }).toleratedFailures(5, {})).toBeNull();
  });
});

describe("non-default options", () => {
  test("a default is left out even if it was typed", async () => {
    expect(nonDefault(await planWith("atlas", ["f=1", "batch=1024"], { conflict: "2%" }))).toEqual([{}]);
  });

  test("cover protocol, workload and harness, and each alias has its own", async () => {
    const flags = { replicas: "5", conflict: "0.3" };
    expect(nonDefault(await planWith("atlas,two=atlas", ["two.f=2", "think=0.2s"], flags))).toEqual([
      { conflict: 0.3, think: 200 },
      { f: 2, conflict: 0.3, think: 200 },
    ]);
  });

  test("include timers that were scaled", async () => {
    expect(nonDefault(await planWith("chain", ["suspect=100"]))).toEqual([{ heartbeat: 10, suspect: 100 }]);
  });

  test("include what a file of properties sets, in a form that --set accepts", async () => {
    writeFileSync(join(folder, "mix"), "recordcount=50\ninsertorder=ordered\nreadproportion=1\nupdateproportion=0\n");
    const [options] = nonDefault(await planWith("raft", [], { workload: "mix" }));
    expect(options).toEqual({ mix: "c", records: 50, request: "uniform", insertorder: "ordered" });
    const set = Object.entries(options!).map(([name, value]) => `${name}=${value}`);
    expect(nonDefault(await planWith("raft", set, { workload: "ycsb" }))).toEqual([options]);
  });

  test("name their owner where two owners disagree", async () => {
    const plan = await planWith("atlas", ["think=5"]);
    const protocol = { ...plan.protocols[0]!, options: { think: 7 }, defaults: { think: 1 } };
    expect(nonDefaultOf(plan, protocol)).toEqual({ "atlas.think": 7, "run.think": 5 });
  });
});

test("a plan that an earlier version stored gets its terms when it is renewed", async () => {
  const plan = await planWith("atlas", ["retry=50"], { replicas: "5" });
  const stored = JSON.stringify(plan, (key, value) => (/^(defaults|toleratedFailures)$/.test(key) ? undefined : value));
  const resumed = await upgraded(JSON.parse(stored));
  expect(nonDefault(resumed)).toEqual([{ retry: 50 }]);
  expect(resumed.protocols[0]!.toleratedFailures).toBe(1);
});

test(
  "a simulated run counts batched quorum reads as quorum reads, and reads of two keys as ordered ones",
  simulation,
  async () => {
    const flags = { "read-by": "quorum", costs: "even", warmup: "0s", duration: "20ms" };
    const plans = await Promise.all(
      [1, 2].map((keys) => planWith("atlas", ["reads=1", `keysPerCommand=${keys}`], flags)),
    );
    const jobs = plans.map((plan, index) => ({ ...jobsOf(plan)[0]!, index }));
    const paths: string[][] = [];
    await runExperiment(
      jobs,
      folder,
      { finished: ({ index }, { readPaths }) => void (paths[index] = Object.keys(readPaths!)) },
      new AbortController().signal,
    );
    expect(paths).toEqual([["quorum"], ["log"]]);
  },
);
