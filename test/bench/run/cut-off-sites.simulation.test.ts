// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { sampleOf } from "../../../src/bench/analysis/lead.ts";
import { metricNamed } from "../../../src/bench/result/metric.ts";
import { outageIn, unservedSites } from "../../../src/bench/analysis/outage.ts";
import { servedIn } from "../../../src/bench/analysis/served.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const usual = {
  topology: "even-20ms",
  replicas: "5",
  scenario: "ring",
  clients: "1",
  warmup: "1500ms",
  duration: "9s",
};
const simulated = async (protocol, flags = {}) =>
  simulatedResult(await planOf(flagsOf({ ...usual, protocol: [protocol], ...flags }), "."));
const cutOffOf = ({ sites }) => sites.flatMap(({ cutOff }, site) => (cutOff ? site : []));

// In the ring, the replicas 2 and 3 do not reach Raft's leader.
test.each([
  ["raft", {}, [2, 3]],
  ["raft", { rate: "1" }, [2, 3]],
  ["raft", { set: ["shift=2s"] }, [2, 3]],
  ["raft", { set: ["reads=1"], "read-by": "index" }, [2, 3]],
  ["raft", { set: ["reads=0.9"], "read-by": "local" }, [2, 3]],
  ["raft", { set: ["reads=1"], "read-by": "local", rate: "50" }, []],
  ["raft", { duration: "6s" }, [2, 3]],
  ["raft", { partitions: "2" }, [2, 3, 4]],
  ["epaxos", {}, []],
  ["epaxos", { scenario: "quorum-loss" }, [0, 2, 3, 4]],
  ["raft", { scenario: "quorum-loss" }, []],
  ["raft", { scenario: "quorum-loss", rate: "1" }, []],
  ["raft", { scenario: "quorum-loss", set: ["shift=2s"] }, []],
  ["raft", { scenario: "quorum-loss", set: ["ask=leader"] }, []],
  ["swiftpaxos", {}, []],
  ["chain", {}, []],
])("%s with %j cuts off the healthy sites %j", async (protocol, flags, sites) => {
  const run = await simulated(protocol, flags);
  expect(cutOffOf(run)).toEqual(sites);
  expect(run.sites.every(({ healthy }) => healthy)).toBe(true);
  expect(run.longestWaitMs).toBe(Math.max(...run.sites.map(({ latencyMs }) => latencyMs.response.max)));
});

test.each(["leader-crash", "leader-isolated"])("the target of %s is cut off, and is not healthy", async (scenario) => {
  const run = await simulated("raft", { scenario, duration: "6s" });
  expect(cutOffOf(run)).toEqual([0]);
  expect(run.sites[0].healthy).toBe(false);
});

test("if no replica serves, the sites of the crashed ones are not cut off", async () => {
  const scenario = saved("name: loss\nsteps: [{ at: 1s, crash: 1 }, { at: 1s, crash: 2 }]", "loss.yaml");
  const run = await simulated("raft", { replicas: "3", scenario, duration: "6s" });
  expect(outageIn(run)).toMatchObject({ recovered: false });
  expect(cutOffOf(run)).toEqual([]);
});

test("an old leader's site is cut off, whatever its clients do", async () => {
  const sites = "eu-north-1,eu-west-2,us-east-1,ap-southeast-1,sa-east-1";
  for (const setting of ["requestTimeout=2000", "requestTimeout=5000", "ask=own"]) {
    const run = await simulated("omnipaxos", { topology: undefined, sites, duration: "8s", set: [setting] });
    expect([cutOffOf(run), outageIn(run)], `with ${setting}`).toEqual([[0, 1], null]);
  }
});

test("one slow reply does not tie a site to its replica, whose disk has stalled", async () => {
  const steps = "[{ at: 1s, slowDisk: { replica: follower, sync: 5s } }, { at: 9s, heal: all }]";
  const scenario = saved(`name: stalled\nsteps: ${steps}`, "stalled.yaml");
  const flags = {
    topology: "epaxos5-aws-2020",
    scenario,
    clients: "2",
    conflict: "0.1",
    warmup: "2s",
    duration: "10s",
  };
  expect(servedIn(await simulated("epaxos", flags))).toHaveLength(5);
});

test("faults in turn each count alone", async () => {
  const steps = [1, 2, 0].map((replica, at) => `{ at: ${1 + 3 * at}s, pause: { replica: ${replica}, for: 2s } }`);
  const scenario = saved(`name: turns\nsteps: [${steps.join()}]`, "turns.yaml");
  const run = await simulated("epaxos", { replicas: "3", scenario, duration: "10s", set: ["ask=own"] });
  expect([servedIn(run).length, run.sites.some(({ served }) => served)]).toEqual([2, false]);
});

test("a protocol that leaves cut-off sites unserved has not stopped, but cannot be ahead in latency", async () => {
  const run = await simulated("raft", { set: ["ask=own"] });
  expect(unservedSites(run).map(({ replica }) => replica)).toEqual(["cutOff", "cutOff"]);
  expect([outageIn(run), sampleOf(metricNamed("response.p50"), [run]).flaw]).toEqual([null, "shedLoad"]);
});

test("a site without a replica is cut off with its nearest one", async () => {
  const scenario = saved("name: apart\nsteps: [{ at: 1s, only: [[0, 2], [1, 2]] }]", "apart.yaml");
  const run = await simulated("raft", { topology: "even-20ms@A+B+C+D", replicas: "3", leader: "B", scenario });
  expect(cutOffOf(run)).toEqual([0, 3]);
});

test("if clients are only at sites that are cut off, the wait covers those, and includes their timeout", async () => {
  const run = await simulated("raft", { topology: "even-20ms@C", leader: "A" });
  expect([cutOffOf(run), run.sites[2].maxIncludesTimeout]).toEqual([[2], true]);
  expect(run.longestWaitMs).toBeGreaterThan(2000);
});

test.each(["9900ms", "8700ms", "6s", "1s"])(
  "a harmless step at %s stops nothing in an overload with waves",
  async (at) => {
    const scenario = saved(
      `name: harmless\nsteps: [{ at: ${at}, delay: { from: 1, to: 2, extra: 1ms } }]`,
      "harmless.yaml",
    );
    const run = await simulatedResult(await planOf(flagsOf({ costs: "chain-osdi04", clients: "60", scenario }), "."));
    expect(run.longestStallMs).toBeGreaterThan(1000);
    expect([cutOffOf(run), unservedSites(run), outageIn(run)]).toEqual([[], [], null]);
  },
);

test.each([
  ["follower-crash", { warmup: "1500ms", duration: "12s" }],
  ["leader-crash", { duration: "20s" }],
])("%s in that overload stops no healthy site, although some miss a wave", async (scenario, times) => {
  const flags = flagsOf({ costs: "chain-osdi04", clients: "60", scenario, ...times });
  const run = await simulatedResult(await planOf(flags, "."));
  expect([run.sites.some(({ healthy, cutOff }) => healthy && cutOff), outageIn(run)]).toEqual([false, null]);
});

test("the loss of a majority in that overload is an outage", async () => {
  const scenario = saved("name: loss\nsteps: [{ at: 6s, crash: 1 }, { at: 6s, crash: 2 }]", "loss.yaml");
  const flags = flagsOf({ costs: "chain-osdi04", clients: "60", scenario, duration: "14s" });
  expect(outageIn(await simulatedResult(await planOf(flags, ".")))).toMatchObject({ recovered: false });
});

test("a site is not stored as served if a short fault left it unserved, although a longer one did not", async () => {
  const steps = "[{ at: 500ms, pause: { replica: 0, for: 900ms } }, { at: 3s, crash: 2 }]";
  const scenario = saved(`name: two\nsteps: ${steps}`, "two.yaml");
  const run = await simulated("epaxos", { topology: "epaxos5-aws-2020", scenario, conflict: "0.25", duration: "8s" });
  expect(servedIn(run).length).toBeLessThan(5);
  expect(run.sites.filter(({ served }) => served)).toEqual(servedIn(run));
});
