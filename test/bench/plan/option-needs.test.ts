/** What options imply, and where they are refused or left out. test/laws/effect.simulation.test.ts shows their effects. */
import { expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf, type Plan } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planPoints } from "../../../src/bench/sweep/refine.ts";
import { campaignsOf } from "../../../src/cli/fuzz/campaign.ts";
import { planRun } from "../../../src/cli/run/plan.ts";
import { planCalibration } from "../../../src/extras/studies/calibrate/calibration.ts";
import { rank } from "../../../src/extras/studies/rank/rank.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { saved } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

type Given = Partial<RunFlags>;
const flagsOf = (given: Given): RunFlags => ({ ...runDefaults, protocol: ["raft"], set: [], repeat: "1", ...given });
const typedIn = (given: Given) => new Set(["repeat", ...Object.keys(given)]);
const planned = (given: Given) => planRun(flagsOf(given), typedIn(given));
const swept = (vary: string[], given: Given, plan?: string) =>
  planSweep({ flags: flagsOf(given), typed: typedIn(given), vary, plan }, ".");
const replayed = (plan: Plan) =>
  runsOf(plan).map((run) => (replayOf(plan, run).match(/(?<=--set )\S+/g) ?? []).join(" "));

const node = `exec:${process.execPath}`;

test.each<[Given, string | undefined]>([
  [{ set: ["diskSync=5ms"] }, "--transport sim --durability fsync"],
  [{ set: ["diskSync=200us"], transport: "sim" }, "--durability fsync"],
  [{ set: ["run.diskSync=5ms"], durability: "fsync" }, "--transport sim"],
  [{ set: ["diskSync=5ms"], scenario: "leader-crash" }, "--transport sim --durability fsync"],
  [{ set: ["syncBlocks=true"] }, "--transport sim --durability fsync"],
  [{ set: ["jitter=1ms"] }, "--transport sim"],
  [{ set: ["nicMbps=100"] }, "--transport sim"],
  [{ set: ["cores=2"] }, "--transport sim"],
  [{ set: ["staleness=1s", "reads=0.5"] }, "--read-by snapshot"],
  [{ set: ["jitter=0", "syncBlocks=false", "cores=0"] }, undefined],
  [{ protocol: [node], set: ["ask=nearest", "timeoutScale=1", "think=1ms"] }, undefined],
  [{ protocol: ["swiftpaxos"], set: ["batch=1"] }, undefined],
  [{ protocol: ["pbft"], set: ["batch=2"] }, undefined],
  [{ protocol: ["swiftpaxos"], set: ["batch=2", "ask=leader"], partitions: "2" }, undefined],
])("%j implies %s", simulation, async (given, chosen) => expect((await planned(given)).typed.chosen).toBe(chosen));

test.each<[string, Given]>([
  ["diskSync=5ms", { durability: "none" }],
  ["diskSync=1ms", { transport: "tcp", durability: "fsync" }],
  ["tuning=false", { costs: "even" }],
  ["jitter=1ms", { set: ["connections=per-client"] }],
  ["staleness=1s", {}],
  ["shift=1s", { replicas: "1" }],
  ["packetLoss=0.1", { transport: "sim", replicas: "1" }],
  ["split=never", {}],
  ["raft.split=never", { protocol: ["raft,epaxos"] }],
  ["epaxos.split=never", { set: ["batch=1"], protocol: ["epaxos"] }],
  ["pbft.ask=leader", { protocol: ["raft,pbft"], replicas: "4" }],
  ["batch=1", { protocol: [node] }],
  ["jitter=2ms", { protocol: [node, "raft"] }],
])("%s is refused where it has no effect", simulation, (setting, given) =>
  expectUsageError(planned({ ...given, set: [setting, ...(given.set ?? [])] }), `--set ${setting}`),
);

test.each(["jitter=1ms", "generators=1"])("%s is refused on a running cluster", (setting) => {
  const cluster = saved("name: c\nprotocol: raft\nreplicas: [127.0.0.1:7000]\nloads: [127.0.0.1:7100]\n", "c.yaml");
  return expectUsageError(planned({ protocol: [], cluster, set: [setting] }), "--cluster");
});

const ownJitter = `
  import { wholeNumber } from "paxbench";
  import raft from ${JSON.stringify(import.meta.resolve("../../../protocols/raft/index.ts"))};
  export default { ...raft, name: "own", options: { ...raft.options, jitter: wholeNumber(0, 0, 9, "its own") } };`;

test.each([
  ["jitter=5", "inproc"],
  ["own.jitter=5", "inproc"],
  ["run.jitter=5", "sim"],
])("beside a plug-in with an option jitter, %s gives the transport %s", async (setting, transport) => {
  const protocol = ["raft", saved(ownJitter, "own.mjs")];
  expect((await planned({ protocol, set: [setting] })).transport).toBe(transport);
});

test.each<[string[], string, string[]]>([
  [["raft,epaxos"], "split=never", ["", "split=never"]],
  [["raft,swiftpaxos"], "ask=leader", ["ask=leader", ""]],
  [["raft", node], "batch=8", ["batch=8", ""]],
])("with %j, the replay commands have %s only where it is used", async (protocol, setting, expected) =>
  expect(replayed(await planned({ protocol, set: [setting] }))).toEqual(expected),
);

test.each<[string[], string[], string | undefined, string[]]>([
  [["durability=none,fsync"], ["diskSync=5ms"], "--transport sim", ["", "diskSync=5ms"]],
  [["diskSync=1ms,5ms"], [], "--transport sim --durability fsync", ["diskSync=1ms", "diskSync=5ms"]],
  [["jitter=0,1ms"], [], "--transport sim", ["jitter=0", "jitter=1ms"]],
  [["transport=tcp,sim"], ["syncBlocks=true"], "--durability fsync", ["", "syncBlocks=true"]],
  [["transport=sim,inproc"], ["jitter=1ms", "tuning=false"], undefined, ["jitter=1ms", "tuning=false"]],
  [["transport=sim,inproc", "jitter=0,1ms"], [], undefined, ["jitter=0", "jitter=1ms", "", ""]],
  [["costs=none,even"], ["cores=2"], "--transport sim", ["", "cores=2"]],
])("a sweep over %j with %j implies %s, and replays %j", simulation, async (vary, set, chosen, expected) => {
  const { points } = await swept(vary, { set });
  expect(points.map(({ plan }) => plan.typed.chosen)).toEqual(expected.map(() => chosen));
  expect(points.flatMap(({ plan }) => replayed(plan))).toEqual(expected);
});

test.each<[string[], Given, string]>([
  [["durability=none,wal"], { set: ["diskSync=5ms"] }, "--set diskSync=5ms"],
  [["jitter=0,1ms"], { transport: "tcp" }, "--set jitter=1ms"],
  [["split=always,never"], {}, "--set split=always"],
])("a sweep over %j with %j is refused", (vary, given, subject) => expectUsageError(swept(vary, given), subject));

test("a point that cannot use a varied option keeps its label", async () => {
  const { points } = await swept(["durability=none,fsync", "diskSync=1ms,5ms"], {});
  expect(points.map(({ varied }) => varied["diskSync"])).toEqual([1000, 5000, 1000, 5000]);
});

test("an option implies flags for a plan too", simulation, async () => {
  const { points } = await swept([], { set: ["diskSync=5ms"] }, "conflict-rate");
  expect(points.every(({ plan }) => plan.durability === "fsync" && plan.harness.diskSync === 5000)).toBe(true);
});

test("a refined point gets an option that the first point could not use", async () => {
  const sweep = await swept(["batch=1,64"], { protocol: ["epaxos"], transport: "sim", set: ["split=never"] });
  const [added] = await planPoints(sweep, "batch", [{ batch: 8 }], ".");
  expect([...sweep.points, added!].map(({ plan }) => plan.harness.split)).toEqual(["always", "never", "never"]);
});

const estimated = async (given: Given) => {
  const plan = await planOf(flagsOf({ transport: "sim", topology: "even-20ms", ...given }), ".");
  return rank([plan], ["log"], "none", () => Promise.resolve(true));
};

test.each<Given>([{ durability: "fsync" }, { set: ["nicMbps=100"] }, { set: ["jitter=1ms"] }, { set: ["batch=1"] }])(
  "rank refuses to estimate with %j",
  (given) => expect(estimated(given)).rejects.toThrow("--simulate best or all"),
);

test("rank estimates with ask, and with options that are off", () =>
  expect(estimated({ set: ["ask=leader", "packetLoss=0"] })).resolves.toBeDefined());

const calibration = (setting: string) =>
  planCalibration(flagsOf({ protocol: ["epaxos"], transport: "tcp", set: [setting] }), [1, 4], ".", 1);

test("calibrate refuses an option that none of its loads can use", async () => {
  expect((await calibration("split=never")).some(({ other }) => other === "batch=1")).toBe(true);
  await expectUsageError(calibration("jitter=1ms"), "--set jitter");
});

test.each(["batch=1", "diskSync=5ms", "tuning=false", "raft.split=never", "raft.ask=leader", "staleness=1s"])(
  "fuzz refuses %s",
  (setting) => {
    const flags = { protocol: "raft", workload: "mixed", seed: "1", seeds: "1", mode: "both", timeout: "60s" };
    return expectUsageError(campaignsOf({ ...flags, set: [setting] }), `--set ${setting}`);
  },
);
