import { expect, test } from "vitest";
import { askedFor } from "../../../src/bench/plan/migrations/upgrade.ts";
import { commandOf } from "../../laws/command.ts";
import { jobsOfCommand } from "../../laws/execute.ts";
import { saved } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const plansOf = async (text: string) => [
  ...new Set((await jobsOfCommand(commandOf(`paxbench ${text} -p raft`))).map(({ plan }) => plan)),
];
const phasesOf = async (text: string) =>
  (await plansOf(text)).map((plan) => Object.keys(plan.enough ?? {}).join() || "none");

test.each([
  ["run --transport sim", ["measure,warm-up"]],
  ["run --topology lan-10gbps", ["measure,warm-up"]],
  ["run --transport sim --warmup 2s", ["measure"]],
  ["run --transport sim --duration 10s", ["none"]],
  ["run --transport sim --set shift=1s", ["none"]],
  ["sweep --vary transport=sim,inproc", ["measure,warm-up", "none"]],
  ["sweep --transport sim --vary scenario=none,leader-isolated", ["measure,warm-up", "none"]],
  ["sweep --transport sim --vary duration=1s,10s", ["none", "none"]],
  ["sweep --transport sim --vary warmup=1s,2s", ["measure", "measure"]],
])("in %s, requests end these phases: %s", async (text, phases) => {
  expect(await phasesOf(text)).toEqual(phases);
});

test.each([
  ["run: { transport: sim, duration: 10s }", ["none", "none"]],
  ["run: { transport: sim }\nlonger: [{ at: { clients: [1] }, duration: 60s }]", ["none", "measure,warm-up"]],
])("a plan with %j states a duration", async (text, phases) => {
  const file = saved(`name: mine\nsummary: mine\nvary: { clients: [1, 2] }\n${text}`);
  expect(await phasesOf(`sweep --plan ${file}`)).toEqual(phases);
});

test.each([
  ["sim", false],
  ["inproc", true],
])("with --transport %s, stating the default duration asks for the same: %s", async (transport, isSame) => {
  const [[one], [other]] = await Promise.all(
    ["", " --duration 10s"].map((more) => plansOf(`run --transport ${transport}${more}`)),
  );
  expect(askedFor(one) === askedFor(other)).toBe(isSame);
});

const planWith = (more: string, run = "") =>
  saved(`name: mine
vary: { clients: [1, 2] }
longer: [{ at: { clients: [1] }, duration: 60s }]
run: { transport: sim, ${run} }
${more}`);
const p99 = "measure: worstSite.response.p99";

test.each([
  [p99, "", "", { usual: 10e6, enough: { requests: 200_000, rounds: 100 }, measure: "worstSite.response.p99" }],
  ["measure: siteMean.p50", "duration: 2s", "", { usual: 2e6, measure: "siteMean.p50" }],
  ["", "duration: 2s", "", { usual: 2e6, measure: "siteMean.mean" }],
  ["", "duration: 2s, costs: even", "", { usual: 2e6, measure: "throughput" }],
  [p99, "scenario: follower-always-slow", "", { usual: 10e6, measure: "worstSite.response.p99" }],
  [p99, "", "--duration 60s", undefined],
  [p99, "", "--scenario leader-crash", undefined],
  [p99, "", "--set shift=1s", undefined],
  [p99, "duration: 90s", "", undefined],
  ["measure: response.max", "", "", undefined],
  ["measure: commit.p99", "", "", undefined],
  ["measure: fastRate", "", "", undefined],
])("with %j, %j and %j, longer is an upper bound for %j", simulation, async (more, run, typed, doubt) => {
  const [lengthened, usual] = await plansOf(`sweep --plan ${planWith(more, run)} ${typed}`.trim());
  expect([lengthened.duration, lengthened.doubt, usual.doubt]).toEqual([60e6, doubt, undefined]);
});
