import { expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { upgraded } from "../../../src/bench/plan/upgrade.ts";
import { listPlugins, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { simulation } from "../../support/kinds.ts";
import { saved } from "../../support/saved.ts";

const planWith = (flags: Partial<RunFlags>) =>
  planOf(
    { ...runDefaults, protocol: ["omnipaxos"], set: [], transport: "sim", scenario: "leader-isolated", ...flags },
    ".",
  );
const roundOf = async (flags) => (await planWith(flags)).protocols[0].options.electionTimeout;

test("every built-in protocol begins to suspect after 1 s", simulation, async () => {
  const { protocols } = await planWith({ protocol: listPlugins("protocol"), replicas: "4" });
  const soonest = protocols.flatMap(({ failureDetection: { silenceMs } }) => silenceMs?.[0] ?? []);
  expect(new Set(soonest)).toEqual(new Set([1000]));
});

test.each([
  [{ scenario: "quorum-loss", replicas: "5" }, 500],
  [{ scenario: "leader-crash", transport: "tcp", durability: "wal" }, 500],
  [{ protocol: ["other=omnipaxos", "raft"], set: ["heartbeat=50", "requestTimeout=100"] }, 500],
  [{ topology: "even-300ms" }, 500],
  [{ set: ["timeoutScale=0.5"] }, 250],
  [{ scenario: undefined }, 1000],
  [{ scenario: "replace-one", replicas: "5", spares: "1" }, 1000],
  [{ set: ["electionTimeout=1000"] }, 1000],
  [{ set: ["nicMbps=100"] }, 1000],
  [{ topology: "lan-100mbps" }, 1000],
  [{ topology: "even-400ms" }, 1000],
  [{ topology: "even-20ms", set: ["packetLoss=0.05"] }, 500],
  [{ topology: "even-120ms", set: ["packetLoss=0.05"] }, 1000],
  [{ topology: "even-300ms", set: ["jitter=60ms"] }, 1000],
  [{ topology: "even-300ms", set: ["timeoutScale=0.5"] }, 500],
])("with %j, a round of Omni-Paxos takes %d ms", async (flags, ms) => {
  expect(await roundOf(flags)).toBe(ms);
});

test.each([
  ["pause: { replica: 0, for: 2s }", 500],
  ["crash: 0 }, { at: 2s, slow: { replica: 1, each: 1ms }", 1000],
])("with the step %s, it takes %d ms", async (step, ms) => {
  expect(await roundOf({ scenario: saved(`{ name: own, steps: [{ at: 1s, ${step} }] }`, "faults.yaml") })).toBe(ms);
});

test("a plug-in keeps its timers", async () => {
  const url = JSON.stringify(resolvePlugin("protocol", "omnipaxos", "."));
  const file = saved(`import base from ${url}; export default { ...base, name: "mine" };`, "mine.mjs");
  expect(await roundOf({ protocol: [file] })).toBe(1000);
});

const settingsOf = async (stored) => {
  const resumed = await upgraded(stored);
  return runsOf(resumed).map((run) => replayOf(resumed, run).match(/(?<=--set )\S+/g));
};

test("a stored plan keeps its values, and its replay commands name those that the flags do not give", async () => {
  const plan = await planWith({ protocol: ["omnipaxos", "raft"], set: ["checkQuorum=false"] });
  expect(await settingsOf(plan)).toEqual([null, ["checkQuorum=false"]]);
  const then = [{ electionTimeout: 1000 }, { preVote: false, checkQuorum: false }];
  const protocols = plan.protocols.map((use, index) => ({
    ...use,
    options: { ...use.options, ...then[index] },
    defaults: { ...use.defaults, ...then[index] },
  }));
  expect(await settingsOf({ ...plan, protocols })).toEqual([
    ["omnipaxos.electionTimeout=1000"],
    ["checkQuorum=false", "raft.preVote=false"],
  ]);
});
