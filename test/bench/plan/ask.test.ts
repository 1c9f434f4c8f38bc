import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { loadProtocols, namedProtocols, withoutSettingsOf } from "../../../src/bench/plan/draft/protocols.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { unservedSites } from "../../../src/bench/analysis/outage.ts";
import { warned } from "../../../src/bench/analysis/warning-rules.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { saved } from "../../support/saved.ts";
import { simulatedResults } from "../../support/simulated-result.ts";

const brief = { transport: "sim", topology: "even-20ms", clients: "1", duration: "200ms", warmup: "200ms" };
const planWith = (protocols, set, flags = {}) =>
  planOf({ ...runDefaults, ...brief, protocol: [protocols], set, ...flags }, ".");

test.each([[["far.ask=leader"]], [["near.ask=nearest", "ask=leader"]]])(
  "%j sends only one alias' clients away",
  simulation,
  async (set) => {
    const runs = await simulatedResults(await planWith("near=epaxos,far=epaxos", set));
    expect(
      runs.map((run) => [run.options.ask, run.nonDefault.ask, Math.round(run.sites[1].latencyMs.response.p50)]),
    ).toEqual([
      ["nearest", undefined, 20],
      ["leader", "leader", 40],
    ]);
  },
);

test("only clients that no leader or hint directs cause a warning", simulation, async () => {
  const runs = await simulatedResults(
    await planWith("raft,chain,swiftpaxos,epaxos,atlas", ["ask=leader", "atlas.ask=nearest"]),
  );
  expect(runs.filter((run) => warned(run, "ask")).map(({ protocol }) => protocol)).toEqual(["epaxos"]);
});

test("a replay has its own ask, and names the leader's site", async () => {
  const plan = await planWith("a=raft,b=raft", ["b.ask=leader"], { leader: "best" });
  const [a, b] = runsOf(plan).map((run) => replayOf(plan, run).match(/--(leader|set) \S+/g));
  expect(a).toEqual(["--leader A"]);
  expect(b).toEqual(["--leader A", "--set b.ask=leader"]);
});

test("a plan loses the ask of a protocol that the command line has left out", async () => {
  const [a, b] = await loadProtocols(namedProtocols(["a=raft,b=raft"]), [], ".");
  expect(withoutSettingsOf([a], [b], ["a.ask=leader", "b.ask=leader"])).toEqual(["b.ask=leader"]);
});

test.each([
  ["raft.ask=all", "ask=all"],
  ["epaxos.ask=leader", "--set epaxos.ask"],
])("%s is refused", (setting, subject) => expectUsageError(planWith("raft", [setting]), subject));

const crashForGood = () => saved("name: down\nsteps: [{ at: 500ms, crash: 1 }]", "down.yaml");

test.each([
  ["nearest", []],
  ["own", ["B"]],
])("with ask=%s, a replica that stays down leaves the sites %j unserved", simulation, async (ask, unserved) => {
  const flags = { replicas: "3", scenario: crashForGood(), duration: "5s" };
  for (const run of await simulatedResults(await planWith("raft,epaxos,chain", [`ask=${ask}`], flags))) {
    expect(unservedSites(run).map(({ site }) => site)).toEqual(unserved);
    expect(run.violations).toEqual([]);
    expect(run.sites[0].longestStallMs).toBeLessThan(1000);
  }
});

test("with ask=own, only a leader serves the sites that reach no majority", simulation, async () => {
  const flags = { scenario: "quorum-loss", duration: "10s" };
  const runs = await simulatedResults(await planWith("omnipaxos,epaxos", ["ask=own"], flags));
  expect(runs.map((run) => unservedSites(run).length)).toEqual([0, 4]);
  for (const { checks } of runs) expect(checks).toMatchObject({ linearizable: true, converged: true, durable: true });
});

test.each([
  ["swiftpaxos", {}],
  ["raft", { partitions: "2" }],
  ["raft", { scenario: "replace-one", topology: "lan", replicas: "5", spares: "1", duration: "3s" }],
])("ask=own is refused for %s with %j", (protocol, flags) =>
  expectUsageError(planWith(protocol, ["ask=own"], flags), "--set ask=own"),
);
