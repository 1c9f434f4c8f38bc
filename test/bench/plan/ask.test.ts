import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { loadProtocols, namedProtocols, withoutSettingsOf } from "../../../src/bench/plan/protocols.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { warned } from "../../../src/bench/result/warning-rules.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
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

test("a replay has its own ask, and the leader that was placed for another", async () => {
  const plan = await planWith("a=raft,b=raft", ["b.ask=leader"], { leader: "best" });
  const [a, b] = runsOf(plan).map((run) => replayOf(plan, run).match(/--(leader|set) \S+/g));
  expect(a).toEqual(["--leader A"]);
  expect(b).toEqual(["--leader best", "--set b.ask=leader"]);
});

test("a plan loses the ask of a protocol that the command line has left out", async () => {
  const [a, b] = await loadProtocols(namedProtocols(["a=raft,b=raft"], "."), [], ".");
  expect(withoutSettingsOf([a], [b], ["a.ask=leader", "b.ask=leader"])).toEqual(["b.ask=leader"]);
});

test.each([
  ["raft.ask=all", "ask=all"],
  ["epaxos.ask=leader", "--set epaxos.ask"],
])("%s is refused", (setting, subject) => expectUsageError(planWith("raft", [setting]), subject));
