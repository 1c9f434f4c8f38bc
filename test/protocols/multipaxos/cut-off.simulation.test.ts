/**
 * A replica that was cut off at full load, for up to a minute, is far behind, and yet leads as soon as no other replica can:
 * then the cluster serves its clients again within a few election timeouts.
 */
// @module-tag simulation
import { firstReplicas, millisecond, noBallot, second } from "paxbench";
import { evenTopology, simulateProtocol, type TestRun } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { encoded } from "../../../src/extras/testing/codecs.ts";
import { rowsWith, sampled } from "../../support/wide.ts";

/** What the frames of promises begin with. */
const [promise] = encoded(multipaxos.messages, {
  type: "promise",
  ballot: noBallot,
  decided: 0,
  members: firstReplicas(3),
  accepted: [],
});

/** Isolates replica 2 for that long. When it returns, the steps of `then` happen. */
const cutOff = (seconds: number, replicas: number, then: readonly Fault[], options: TestRun["options"] = {}) => {
  const leaders: number[] = [];
  let largestPromise = 0;
  const back: readonly Fault[] = [{ type: "heal" }, ...then];
  const steps = [
    { at: 0, fault: { type: "isolate", replica: 2 } as const },
    ...back.map((fault) => ({ at: seconds * second, fault })),
  ];
  const outcome = simulateProtocol(
    multipaxos,
    {
      options,
      replicas,
      topology: evenTopology(replicas, 1),
      clientsPerSite: Math.ceil(9 / replicas),
      conflict: 0,
      requestTimeout: 100 * millisecond,
      warmup: second / 2,
      duration: (seconds + 6) * second,
      scenario: { name: "cut-off", summary: "", steps },
    },
    {
      led: (_, replica) => void leaders.push(replica),
      sent(_now, _from, _to, frame) {
        if (frame[0] === promise) largestPromise = Math.max(largestPromise, frame.length);
      },
    },
  );
  return { ...outcome, leaders, largestPromise };
};

/** Sums up a run. A correct one answers all requests, passes all checks, and sends no log in its promises. */
const summaryOf = ({ violations, unknown, recorder, settledAfter, largestPromise }: ReturnType<typeof cutOff>) => ({
  violations,
  unknown,
  serves: recorder.counts.longestStall < 4 * second,
  settles: settledAfter !== null && settledAfter < second,
  promises: largestPromise > 0 && largestPromise < 20_000,
});
const correct: ReturnType<typeof summaryOf> = {
  violations: [],
  unknown: 0,
  serves: true,
  settles: true,
  promises: true,
};

sampled(
  describe,
  [1, 7.5, 60],
  rowsWith(7.5),
)("cut off for %d s", (seconds) => {
  // A minute takes long, so only the case in which the laggard must lead has it.
  test.runIf(seconds < 60)("and back beside a leader that dies: whichever of the two left comes to lead", () => {
    const outcome = cutOff(seconds, 3, [{ type: "crash", replica: 0 }]);
    expect(summaryOf(outcome)).toEqual(correct);
    expect(outcome.recorder.counts.completed).toBeGreaterThan(5000 * seconds);
    expect(outcome.leaders).toHaveLength(2);
  });

  test("and back as the only one that reaches a majority: it leads", () => {
    const others = [0, 1, 3, 4];
    const pairs = others.flatMap((from) => others.filter((to) => to !== from).map((to) => ({ from, to })));
    const cuts = pairs.map((pair): Fault => ({ type: "cut", ...pair }));
    const outcome = cutOff(seconds, 5, cuts);
    expect(summaryOf(outcome)).toEqual(correct);
    expect(outcome.recorder.counts.completed).toBeGreaterThan(5000 * seconds);
    expect(outcome.leaders.at(-1)).toBe(2);
  });

  test.runIf(seconds < 60)("and back with a ballot that it raised meanwhile, under any leader", () => {
    const outcome = cutOff(seconds, 3, [], { preVote: "false", checkQuorum: "false" });
    expect(summaryOf(outcome)).toEqual(correct);
    expect(outcome.recorder.counts.completed).toBeGreaterThan(5000 * seconds);
  });
});
