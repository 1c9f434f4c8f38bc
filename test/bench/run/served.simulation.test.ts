// @module-tag simulation
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { resultText } from "../../../src/bench/result/result-text.ts";
import { isStopped, recoveredLatencyOf } from "../../../src/bench/analysis/served.ts";
import simulateTask from "../../../src/bench/run/simulate-task.ts";
import { servedText } from "../../../src/report/series/served.ts";
import { mean } from "../../../src/sdk/core/lists.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const usual = {
  topology: "even-20ms",
  replicas: "5",
  scenario: "ring",
  clients: "1",
  warmup: "1500ms",
  duration: "7s",
};
const planFor = (protocol, flags = {}) => planOf(flagsOf({ ...usual, protocol: [protocol], ...flags }), ".");
const simulated = async (protocol, flags) => simulatedResult(await planFor(protocol, flags));
const meanOf = (all) => (all.length === 0 ? null : Number(mean(all).toPrecision(3)));
const withEither = (all) => all.filter((site) => "timeline" in site || "served" in site).map(({ site }) => site);

test("each site's timeline has the replies and the latencies of the history", async () => {
  const plan = await planFor("raft", { clients: "2", history: true });
  const run = await simulatedResult(plan);
  const { history } = await simulateTask({ plan, run: runsOf(plan)[0], progress: { postMessage() {} } });
  const latencies = run.sites.map(() => run.timeline.completed.map(() => []));
  const invoked = new Map();
  for (const { process, type, time } of history.jsonLines.trim().split("\n").map(JSON.parse)) {
    const window = Math.floor((time / 1e6 - run.warmupMs) / 100);
    if (type === "invoke") invoked.set(process, time);
    if (type === "ok") latencies[process % 5][window]?.push((time - invoked.get(process)) / 1e6);
  }
  expect(run.sites.map(({ timeline }) => timeline)).toMatchObject(
    latencies.map((own) => ({ windowMs: 100, completed: own.map(({ length }) => length), meanMs: own.map(meanOf) })),
  );
  expect(run.sites[2].timeline.meanMs).toContain(null);

  const text = resultText({ runs: [run] });
  expect(JSON.parse(text).runs[0].sites).toEqual(run.sites);
  expect(text).toContain(`"meanMs": ${JSON.stringify(run.sites[2].timeline.meanMs)}`);
});

test("only a site with clients in a run with a scenario has a timeline, and is served or not", async () => {
  const { sites } = await simulated("raft", { topology: "even-20ms@B", leader: "A", duration: "4s" });
  const plain = await simulated("raft", { scenario: undefined, duration: "200ms" });
  expect([withEither(sites), withEither(plain.sites)]).toEqual([["B"], []]);
});

const own = { set: ["ask=own"] };

test.each([
  ["raft", {}, "5 of 5 sites", "ABCDE"],
  ["raft", own, "3 of 5 sites", "ABE"],
  ["epaxos", { ...own, scenario: "quorum-loss" }, "1 of 5 sites", "B"],
  ["raft", { scenario: "constrained" }, "stopped", ""],
  ["raft", { ...own, scenario: "leader-crash" }, "4 of 5 sites", "BCDE"],
])("%s with %j serves %s", async (protocol, flags, text, sites) => {
  const run = await simulated(protocol, flags);
  expect([servedText([run]), isStopped(run)]).toEqual([text, sites === ""]);
  expect(run.sites.map(({ served }) => served)).toEqual(run.sites.map(({ site }) => sites.includes(site)));
});

test("a fault that ends before any failover could does not tell who is served", async () => {
  const scenario = saved("name: brief\nsteps: [{ at: 1s, isolate: 0 }, { at: 1400ms, heal: all }]", "brief.yaml");
  const run = await simulated("raft", { scenario, duration: "3s" });
  expect([servedText([run]), isStopped(run), run.sites.some((site) => "served" in site)]).toEqual(["", false, false]);
});

test("the latency after recovery has neither the time before the fault nor the outage", async () => {
  // The hub needs one round trip, and the clients of the four other sites need one more to reach it.
  const run = await simulated("raft", { scenario: "quorum-loss", duration: "9s", leader: "A" });
  expect(run.longestWaitMs).toBeGreaterThan(1000);
  expect(recoveredLatencyOf(run)).toBeCloseTo((20 + 4 * 40) / 5, 0);
  // Clients that stay are served in one round trip at the leader, and in two at its neighbours.
  expect(recoveredLatencyOf(await simulated("raft", own))).toBeCloseTo((20 + 2 * 40) / 3, 0);
});

test("the latency after recovery leaves out the requests that an open loop had sent to an isolated replica", async () => {
  const run = await simulated("raft", { scenario: "leader-isolated", rate: "100", leader: "A" });
  // The new leader's site needs one round trip, three followers two, and the isolated leader's site two or three.
  expect(recoveredLatencyOf(run)).toBeGreaterThan(35);
  expect(recoveredLatencyOf(run)).toBeLessThan(45);
});
