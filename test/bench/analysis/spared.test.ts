/** A run that was spared a fault is never ahead of one that had it, and every output says why. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { leadOf, sampleOf } from "../../../src/bench/analysis/lead.ts";
import { sparedKinds } from "../../../src/bench/analysis/spared.ts";
import { siteP50Measure } from "../../../src/report/series/measures.ts";
import { answerOfRun, answersOf } from "../../../src/report/terminal/answer.ts";
import { briefSummary } from "../../../src/report/terminal/brief.ts";
import { comparisonSummary } from "../../../src/report/terminal/comparison-summary.ts";
import { summary } from "../../../src/report/terminal/summary.ts";
import {
  caveatsOf,
  alertsIn,
  resultOf,
  run,
  sectionsOf,
  sourceOf,
  standingOf,
  verdictOn,
} from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResults } from "../../support/simulated-result.ts";

const none = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null };
const [had, spared] = [
  { ...none, injected: { loss: 1 } },
  { ...none, excluded: { loss: 1 } },
];
const runOf = (id, baseMs, faults) => run(id, { baseMs, faults, scenario: faults && "lossy" });

test.each([
  ["faster", 20, spared, had, "spared"],
  ["equal", 40, spared, had, "spared"],
  ["slightly slower", 41, spared, had, "spared"],
  ["slower", 80, spared, had, "behind"],
  ["faster than another that was spared", 20, spared, spared, "ahead"],
  ["faster without a scenario", 20, null, had, "ahead"],
])("a run that lost no message and is %s", (_, baseMs, ours, theirs, expected) => {
  const [a, b] = [runOf(0, baseMs, ours), runOf(1, 40, theirs)].map((one) => sampleOf(siteP50Measure, [one]));
  const mirrored = { ahead: "behind", behind: "ahead" }[expected] ?? expected;
  expect([leadOf(a, b), leadOf(b, a)].map(({ kind, reason }) => reason ?? kind)).toEqual([expected, mirrored]);
});

test("every output says who was spared, and that the tails under loss show timeouts", () => {
  const runs = [runOf(0, 20, spared), runOf(1, 40, had), runOf(2, 80, had)];
  const [a, b] = [[runs[0]], [runs[1]]];
  const entries = runs.map((one) => ({ name: one.protocol, runs: [one] }));
  const said = answerOfRun(answersOf(resultOf(...runs)));
  const alerts = alertsIn(sectionsOf(sourceOf(resultOf(...runs), []))[0].answer);
  for (const output of [
    briefSummary(runs, said),
    summary(runs, said),
    comparisonSummary(compareResults(a, b), a, b),
    alerts.join(" "),
    caveatsOf(entries).join(" "),
  ]) {
    const text = output.replaceAll(/\s+/g, " ");
    expect(text).toMatch(/spared the step loss \(outside the protocol's model\).*?: protocol.[0A]/i);
    expect(text).toMatch(/tail latencies show timeouts; --set run\.packetLoss/);
  }
  expect(compareResults(a, b).points[0].spared).toEqual([["loss"], []]);
  expect(verdictOn(standingOf(siteP50Measure, entries))).toMatchObject({ best: "protocol-1", flawed: "protocol-0" });
});

const withSteps = (...faults) => {
  const injected = Object.fromEntries(
    [...Map.groupBy(faults, ({ type }) => type)].map(([type, own]) => [type, own.length]),
  );
  return [{ faults: { ...none, injected, events: faults.map((fault) => ({ atMs: 1, fault })) } }];
};

test.each([
  [[{ type: "crash", replica: 0 }], "crash", true],
  [[{ type: "crash", replica: 0 }], "pause", true],
  [[{ type: "isolate", replica: 0 }], "isolate", true],
  [[{ type: "isolate", replica: 0 }], "crash", false],
  [[{ type: "isolate", replica: 0 }, { type: "heal" }], "isolate", false],
  [
    [
      { type: "crash", replica: 0 },
      { type: "restart", replica: "all" },
    ],
    "crash",
    false,
  ],
  [
    [
      { type: "crash", replica: 0 },
      { type: "restart", replica: 1 },
    ],
    "crash",
    true,
  ],
  [[{ type: "crash", replica: 0, manager: true }], "crash", false],
])("after %j, a %s of replica 0 hits nothing: %s", (before, type, isSpared) => {
  const [same, other] = [0, 1].map((replica) => withSteps(...before, { type, replica }));
  expect(sparedKinds(same, other)).toEqual(isSpared ? [type] : []);
});

test("a transfer that was refused spares the run", () => {
  const [refused, done] = [0, 90].map((toMs) => {
    const maintenance = [{ type: "transfer", replica: 1, fromMs: 0, toMs, done: toMs > 0 }];
    return [{ faults: { ...none, injected: { transfer: 1 }, maintenance } }];
  });
  expect([sparedKinds(refused, done), sparedKinds(done, refused)]).toEqual([["transfer"], []]);
});

const unhealthy = ({ sites }) => sites.flatMap(({ healthy, replica }) => (healthy ? [] : [replica]));

test("crashNewLeader spares a protocol without leaders, and its victim's site is not healthy", simulation, async () => {
  const flags = { protocol: ["raft", "epaxos"], transport: "sim", topology: "even-20ms", replicas: "5", rate: "40" };
  const plan = await planOf(flagsOf({ ...flags, warmup: "1s", duration: "7s", scenario: "leader-crash" }), ".");
  const steps = [{ type: "crashNewLeader" }, { type: "isolate", replica: 0 }].map((fault) => ({ at: 500_000, fault }));
  const [raft, epaxos] = await simulatedResults({ ...plan, scenario: { name: "twice", steps } });
  expect([unhealthy(raft), unhealthy(epaxos)]).toEqual([[0, raft.leaders[1].replica], [0]]);
  expect([sparedKinds([epaxos], [raft]), sparedKinds([raft], [epaxos])]).toEqual([["crashNewLeader"], []]);
});
