import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { readByOfRun, runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { scenarioNames } from "../../../src/bench/plan/draft/scenario.ts";
import { askedFor } from "../../../src/bench/plan/migrations/upgrade.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError, withoutFolders } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-needed-"));
afterAll(() => rmSync(folder, { recursive: true }));

const fileWith = (name: string, content: object): string => {
  writeFileSync(join(folder, name), JSON.stringify({ name, ...content }));
  return join(folder, name);
};

type Given = Partial<RunFlags>;
const flagsOf = (given: Given): RunFlags => ({ ...runDefaults, protocol: ["raft"], set: [], ...given });
const planned = (given: Given) => planOf(flagsOf(given), folder, { given: new Set(Object.keys(given)) });
const swept = async (given: Given, vary: string[], plan?: string) => {
  const typed = new Set(["protocol", ...Object.keys(given)]);
  return (await planSweep({ flags: flagsOf(given), typed, vary, plan }, folder)).points.map((point) => point.plan);
};
const node = `exec:${process.execPath}`;
const ycsb = (mix: string) => planned({ protocol: [node], workload: "ycsb", set: [`mix=${mix}`] });
const planWith = (set: object) => fileWith("plan", { run: { protocol: ["a=raft"], set }, vary: { clients: [1] } });

describe("flags that were not given", () => {
  const late = fileWith("late", {
    steps: [
      { at: "12s", isolate: 0 },
      { at: "20s", heal: "all" },
    ],
  });

  test.each<[Given, string | undefined]>([
    [{ scenario: "leader-crash" }, "--transport tcp --durability wal"],
    [{ scenario: "leader-crash", transport: "tcp" }, "--durability wal"],
    [{ scenario: "leader-crash", durability: "fsync" }, "--transport tcp"],
    [{ scenario: "leader-crash", costs: "even" }, "--transport sim"],
    [{ scenario: "leader-slow-clock", durability: "wal" }, "--transport sim"],
    [{ scenario: "replace-one", topology: "even-20ms" }, "--replicas 5 --spares 1"],
    [{ scenario: "manager-crash" }, "--partitions 2 --transport tcp --durability wal"],
    [{ scenario: late }, "--duration 25s"],
    [{ topology: "even-20ms@E", replicas: "3" }, "--transport sim"],
    [{ scenario: "leader-isolated" }, undefined],
    [{ scenario: "leader-crash", protocol: [node] }, undefined],
    [{ scenario: "ring", topology: "atlas-gcp-13", transport: "sim" }, "--replicas 5"],
    [{ scenario: "ring", topology: "atlas-gcp-13", replicas: "7" }, "--transport sim"],
    [{ scenario: "replace-majority", topology: "lan-100mbps" }, "--replicas 5 --spares 3 --transport sim"],
  ])("follow %j", simulation, async (given, chosen) => {
    expect((await planned(given)).typed.chosen).toBe(chosen);
  });

  test.each(scenarioNames())("are enough for the scenario %s", simulation, async (scenario) => {
    expect((await planned({ scenario })).scenario?.name).toBe(scenario);
  });

  const conflicting: [Given, string][] = [
    [{ scenario: "leader-crash", transport: "inproc" }, "inproc"],
    [{ scenario: "leader-crash", durability: "none" }, "--durability"],
    [{ scenario: "ring", replicas: "3" }, "follower3"],
    [{ scenario: "ring", topology: "epaxos-sosp13-3" }, "--replicas 5"],
    [
      {
        scenario: fileWith("five", { needs: { replicas: 5 }, steps: [{ at: "1s", isolate: 0 }] }),
        topology: "epaxos-sosp13-3",
      },
      "--replicas 3",
    ],
    [{ costs: "even", protocol: [node] }, "--transport sim"],
    [{ workload: "zipf", conflict: "0.3" }, "--conflict 0.3"],
  ];

  // A title is the key of a snapshot, so it must have no path of this machine.
  const shown = (given: Given) => withoutFolders(JSON.stringify(given).replace(node, "exec:node"));

  test.each(conflicting.map(([given, subject]) => [shown(given), given, subject] as const))(
    "do not overrule %s",
    simulation,
    (_, given, subject) => expectUsageError(planned(given), subject),
  );

  test.each<[Given, string, string]>([
    [{}, "durability=none,fsync", "--transport tcp --paired --repeat 3 --duration 1s"],
    [{}, "scenario=leader-crash,leader-busy", "--transport sim"],
    [{}, "scenario=leader-busy,leader-crash", "--transport sim"],
    [{}, "scenario=replace-one,replace-majority", "--replicas 5 --spares 3"],
    [{ scenario: "leader-crash" }, "transport=sim,tcp", "--durability wal"],
  ])("are the same at all points of %j with %s", simulation, async (given, vary, chosen) => {
    expect((await swept(given, [vary])).map(({ typed }) => typed.chosen)).toEqual([chosen, chosen]);
  });

  test("give the same sweep as if they had been typed", async () => {
    const [short] = await swept({ costs: "even" }, ["clients=1"]);
    const [long] = await swept({ costs: "even", transport: "sim" }, ["clients=1"]);
    expect({ ...short, typed: askedFor(short!) }).toEqual({ ...long, typed: askedFor(long!) });
  });
});

describe("a plan with other protocols", () => {
  test.each([
    ["epaxos", ["batch=2"]],
    ["raft", ["checkQuorum=true", "batch=2"]],
    ["a=raft", ["a.preVote=true", "checkQuorum=true", "batch=2"]],
  ])("keeps the settings that %s takes", async (protocol, set) => {
    const [plan] = await swept(
      { protocol: [protocol] },
      [],
      planWith({ "a.preVote": true, checkQuorum: true, batch: 2 }),
    );
    expect(plan!.typed.set).toEqual(set);
  });

  test("still refuses a misspelt setting, and one that was typed", async () => {
    await expectUsageError(swept({}, [], planWith({ preVot: true })), "--set preVot:");
    await expectUsageError(swept({ set: ["a.preVote=true"] }, [], planWith({})), "--set a.preVote:");
  });
});

describe("a kind of read that only some protocols have", () => {
  const protocol = ["raft,epaxos,craq"];

  test("leaves the others their default, also in a replay", async () => {
    const plan = await planned({ protocol, "read-by": "quorum", set: ["reads=0.5"] });
    expect(runsOf(plan).map((run) => readByOfRun(plan, run))).toEqual(["quorum", "log", "lease"]);
    expect(runsOf(plan).map((run) => replayOf(plan, run).includes("--read-by"))).toEqual([true, false, false]);
  });

  test("is refused if it promises less, or labels a point", async () => {
    await expectUsageError(planned({ protocol, "read-by": "local" }), "--read-by");
    await expectUsageError(swept({ protocol }, ["read-by=log,lease"]), "--read-by");
  });
});

test("the nodes of exec: take YCSB's load phase, but not its transactions", simulation, async () => {
  expect((await ycsb("a")).workload.name).toBe("ycsb");
  await expectUsageError(ycsb("f"), "txn");
});
