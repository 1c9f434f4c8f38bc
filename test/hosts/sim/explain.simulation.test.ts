/** Explanations are compared with answers that are known in another way. */
// @module-tag simulation
import { join } from "node:path";
import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { theoryOf } from "../../../src/extras/studies/rank/latency.ts";
import { listPlugins, loadProtocol, loadWorkload } from "../../../src/hosts/plugins/modules.ts";
import { explanations } from "../../../src/report/explanation/terminal.ts";
import { chainsOf } from "../../../src/report/explanation/words.ts";
import { prepareCase } from "../../../src/extras/fuzz/run-case.ts";
import { limitsOf } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import { specOf } from "../../support/cases.ts";
import { flagsOf } from "../../support/flags.ts";
import { folderWith } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";
import { expectUsageError } from "../../support/refusal.ts";

const usual = { topology: "epaxos5-aws-2020", leader: "0", clients: "1", conflict: "0", duration: "3s", explain: true };
const planFor = (flags: Partial<RunFlags>) => planOf(flagsOf({ ...usual, ...flags }), import.meta.dirname);
const total = (steps) => steps.reduce((sum, { ms }) => sum + ms, 0);
const ofKind = ({ steps }, kind) => steps.filter((step) => step.kind === kind);

/** Also checks what holds for every explanation. */
const explained = async (flags: Partial<RunFlags>) => {
  const run = await simulatedResult(await planFor(flags));
  const { requests, meanMs } = run.explanation!;
  expect(requests.length).toBeGreaterThan(0);
  for (const { site, percentile, latencyMs, steps } of requests) {
    expect(total(steps)).toBeCloseTo(latencyMs, 6);
    const reported = run.sites.find((one) => one.site === site)!.latencyMs.response[`p${percentile}`];
    expect(latencyMs / reported).toBeCloseTo(1, 2);
  }
  expect(Object.values(meanMs).reduce((a, b) => a + b) / run.latencyMs.response.mean).toBeCloseTo(1, 1);
  expect(explanations([run])[0]!.split("\n").length).toBeLessThan(24);
  return { run, ...run.explanation! };
};

test.each(listPlugins("protocol"))("%s: without conflicts, messages make up the closed form", async (name) => {
  const flags = { protocol: [name], topology: "epaxos5-aws-2020@JP" };
  const [plan, { requests }] = [await planFor(flags), await explained(flags)];
  const { mean } = theoryOf(plan, await loadProtocol(plan.protocols[0]!.url));
  expect(total(ofKind(requests[0]!, "message").filter(({ own }) => own)) / mean).toBeCloseTo(1, 2);
});

test("Raft's request goes to the leader, to a majority and back, and the types add up to all messages", async () => {
  const { requests, meanMs, messages, run } = await explained({ topology: "even-20ms@1" });
  expect(requests[0]!.steps.map(({ ms }) => ms)).toEqual([10, 10, 10, 10]);
  expect(meanMs).toMatchObject({ leader: 20, rounds: 20, commands: 0, unknown: 0 });
  expect(messages["forward"]!.count).toBe(run.completed);
  expect(chainsOf(requests).map(({ names }) => names)).toEqual([["median", "p99"]]);
});

test("a slow request of EPaxos begins with its own way, and then waits for a command from another site", async () => {
  const { requests, meanMs } = await explained({ protocol: ["epaxos"], conflict: "0.3", clients: "10" });
  const { steps } = requests.find(({ site, percentile }) => site === "CA" && percentile === 99)!;
  expect(steps[0]).toMatchObject({ name: "preAccept", from: "CA", own: true });
  expect(steps.at(-1)).toMatchObject({ to: "CA", own: false, command: { site: expect.not.stringMatching("CA") } });
  expect(meanMs.commands).toBeGreaterThan(10);
  expect((await explained({ protocol: ["epaxos"], clients: "10" })).meanMs.commands).toBe(0);
});

test("a plug-in's timer has its name and its length, and its run is marked", async () => {
  const { requests, meanMs, run } = await explained({ protocol: ["./hesitant.ts"], topology: "even-20ms@0" });
  expect(requests[0]!.steps[0]).toMatchObject({ kind: "timer", name: "hesitate", ms: 7, own: true });
  expect(meanMs).toMatchObject({ timers: 7, rounds: 20 });
  expect(run.plugin).toBe(true);
});

test("a slow disk costs the follower's sync, beside which the leader's runs", async () => {
  const { meanMs } = await explained({ topology: "even-20ms@0", durability: "fsync", set: ["diskSync=9ms"] });
  expect(meanMs).toMatchObject({ disks: expect.closeTo(9, 0), rounds: 20, unknown: 0 });
});

test.each([undefined, "measured"])("the wait for an earlier sync is a step of its own (costs: %s)", async (costs) => {
  const { requests } = await explained({ topology: "lan", durability: "fsync", set: ["diskSync=75ms"], costs });
  const steps = requests.flatMap((request) => ofKind(request, "disk"));
  const longest = (name) => Math.max(...steps.filter((step) => step.name === name).map(({ ms }) => ms));
  // A sync varies by up to a fifth.
  for (const name of ["queue", "sync"]) expect(Math.abs(longest(name) - 75)).toBeLessThanOrEqual(15);
});

/** Returns the file of three sites that are 20 ms apart, with links of 1 Mbit/s. */
const narrow = (): string => {
  const rttMs = [0, 1, 2].map((a) => [0, 1, 2].map((b) => (a === b ? 0 : 20)));
  const text = JSON.stringify({ name: "narrow", sites: ["A", "B", "C"], rttMs, mbps: 1 });
  return join(folderWith({ "narrow.json": text }), "narrow.json");
};

test("a full link is the cause, also on the way of another command", async () => {
  const { meanMs, run } = await explained({
    topology: narrow(),
    clients: "8",
    set: ["valueBytes=10000"],
    duration: "20s",
  });
  expect(meanMs.links).toBeGreaterThan(0.8 * run.latencyMs.response.mean);
});

test("10 kB take 80 ms on a link of 1 Mbit/s", async () => {
  const { requests } = await explained({ topology: `${narrow()}@A`, set: ["valueBytes=10000"] });
  expect(total(ofKind(requests[0]!, "link")) / 80).toBeCloseTo(1, 1);
  expect(total(ofKind(requests[0]!, "message"))).toBe(20);
});

test("a failover is a timeout and an election", async () => {
  const flags = {
    topology: "epaxos5-aws-2020@JP",
    scenario: "leader-isolated",
    duration: "8s",
    set: ["requestTimeout=60s"],
  };
  const slowest = (await explained(flags)).requests[1]!;
  expect(total(ofKind(slowest, "timer"))).toBeGreaterThan(800);
  expect(slowest.steps).toContainEqual(expect.objectContaining({ name: expect.stringMatching(/vote/i), own: false }));
  expect(ofKind(slowest, "wait")).toEqual([]);
});

test.each<[string, Partial<RunFlags>, object]>([
  [
    "the disks of a Byzantine protocol",
    { protocol: ["pbft"], durability: "fsync" },
    { disks: expect.closeTo(0.6, 0), unknown: 0 },
  ],
  ["a read's way to the leader", { "read-by": "index", set: ["reads=1"] }, { leader: 20, rounds: 20 }],
  ["retransmissions", { set: ["packetLoss=0.1"] }, { leader: expect.closeTo(20, 0), rounds: expect.closeTo(20, 0) }],
  [
    "a client's retransmissions",
    { set: ["packetLoss=0.1", "ask=leader"] },
    { leader: 20, rounds: 20, links: expect.closeTo(6, -1) },
  ],
])("%s and the round trips are told apart", async (_, flags, parts) => {
  expect((await explained({ topology: "even-20ms@1", ...flags })).meanMs).toMatchObject(parts);
});

const busy = { topology: "lan", costs: "measured", warmup: "20ms", duration: "50ms" };

test.each<Partial<RunFlags>>([
  { ...busy, protocol: ["epaxos"], durability: "fsync" },
  { ...busy, set: ["cores=2"] },
  { protocol: ["tempo"], rate: "300", set: ["jitter=2ms", "packetLoss=0.02"] },
  { protocol: ["omnipaxos"], "read-by": "index", set: ["reads=0.5"], scenario: "leader-crash", duration: "6s" },
  { protocol: ["pbft"], replicas: "4", scenario: "leader-twin", duration: "6s" },
  { protocol: ["swiftpaxos"], scenario: "message-loss", duration: "6s" },
  { partitions: "2", workload: "bank", conflict: undefined, set: ["transactions=true"] },
])("explaining changes no figure, and leaves little unexplained: %j", async (given) => {
  const flags = { clients: "5", conflict: "0.3", ...given };
  const { run, meanMs } = await explained(flags);
  const plain = await simulatedResult(await planFor({ ...flags, explain: false }));
  expect({ ...run, explanation: undefined, replay: plain.replay }).toEqual(plain);
  expect(meanMs.unknown).toBeLessThan(0.02 * run.latencyMs.response.mean);
});

test("a message that only names a request is explained like one that carries it", async () => {
  const flags = { protocol: ["swiftpaxos"], clients: "5", conflict: "1" };
  const [carried, named] = [await explained(flags), await explained({ ...flags, set: ["valueBytes=1000"] })];
  expect(named.meanMs).toEqual(carried.meanMs);
});

sampled(
  test,
  listPlugins("protocol").map((name, index) => [name, index + 1] as const),
  raftAndEPaxos,
)("%s: the fuzzer's cases of seed %i can be explained", async (name, seed) => {
  const spec = await specOf(name);
  const subject = {
    ...spec,
    protocol: await loadProtocol(spec.protocol),
    workload: await loadWorkload(spec.workload),
  };
  for (const limits of limitsOf({ mode: "time" }, seed)) {
    const [plain, { explanation, ...outcome }] = [false, true].map((explain) => {
      const { settings, hooks } = prepareCase(subject, timedCaseOf(subject, seed, limits), { explain });
      return simulate({ ...settings, measured: true }, hooks);
    });
    expect([outcome.violations, outcome.events]).toEqual([[], plain.events]);
    expect(explanation.requests.length).toBeGreaterThan(0);
    for (const { steps, latencyMs } of explanation.requests) expect(total(steps)).toBeCloseTo(latencyMs, 6);
  }
});

test("a live run is refused", async () => {
  await expectUsageError(planFor({ transport: "tcp" }), "--explain");
});
