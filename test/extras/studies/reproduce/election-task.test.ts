import { expect, it } from "vitest";
import electionTask, { type ElectionTask } from "../../../../src/extras/studies/reproduce/election-task.ts";
import { planOf } from "../../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../../src/bench/plan/planned.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";

const seeds = [1, 2, 3, 4, 5];

const trials = async (set: readonly string[], rttMs: number): Promise<number[]> => {
  const plan = await planOf(flagsOf({ replicas: "5", clients: "1", conflict: "0", set }), ".");
  const task: ElectionTask = { plan, run: runsOf(plan)[0]!, rttMs, limitMs: 1000, seeds };
  return electionTask(task);
};

const timeouts = (least: number, spread: number): string[] => [
  `electionTimeout=${least}`,
  `electionSpread=${spread}`,
  `heartbeat=${least / 2}`,
  // The published figure has the elections of the paper.
  "preVote=false",
  "checkQuorum=false",
];

it(
  "is over once a timer has run out and a round trip has brought the votes; the crash was up to a heartbeat interval after the last heartbeat",
  simulation,
  async () => {
    const times = await trials(timeouts(150, 1), 1);
    for (const time of times) {
      expect(time).toBeGreaterThan(150 - 75);
      // One of the two replicas with the longest logs times out within twice the minimum timeout, and gets its votes.
      expect(time).toBeLessThan(2 * 300 + 2);
    }
    expect(new Set(times).size).toBe(seeds.length);
    expect(await trials(timeouts(150, 1), 1)).toEqual(times);
  },
);

it("is never over where all timers always run out at once", simulation, async () => {
  expect(await trials(timeouts(150, 0), 1)).toEqual(seeds.map(() => Infinity));
});
