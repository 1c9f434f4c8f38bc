import { second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { HistoryBudget } from "../../../src/cluster/client/history-budget.ts";
import { simulation } from "../../support/kinds.ts";

const times = { warmup: second, duration: 4 * second };

const recorded = (room, run = {}) => {
  const history = new RecordedHistory(room);
  const budget = new HistoryBudget(history, times, run.scenario !== undefined);
  const outcome = simulateProtocol(raft, { ...times, ...run }, { history, budget });
  expect(outcome).toMatchObject({ violations: [], unknown: 0 });
  expect(history.room).toBeGreaterThan(0);
  expect(history.operations.at(-1).calledAt / 1000, "the load lasts to the end").toBeGreaterThan(4.5 * second);
  return { ...outcome, budget, rate: outcome.recorder.counts.completed / outcome.measured };
};

test.each([null, { rate: 200, arrivals: "constant", outstanding: 8 }])(
  "a history that fills up shortens the phases, and leaves the throughput alone, open loop %j",
  simulation,
  (openLoop) => {
    const [ample, scarce] = [recorded(10_000_000, { openLoop }), recorded(100_000, { openLoop })];
    expect([ample.warmedUp.took, ample.measured, ample.budget.hasDelayed]).toEqual([second, 4 * second, false]);
    expect(scarce.warmedUp.took).toBeLessThan(second);
    expect(scarce.measured).toBeLessThan(second);
    expect(scarce.rate / ample.rate).toBeCloseTo(1, 1);
  },
);

test("a scenario keeps its times, and its load is slowed", () => {
  const steps = [{ at: 3 * second, fault: { type: "crash", replica: 2 } }];
  const { warmedUp, measured, budget, faults } = recorded(100_000, { scenario: { name: "late", steps } });
  expect([warmedUp.took, measured, budget.hasDelayed, faults.crash]).toEqual([second, 4 * second, true, 1]);
});

test.each([0, 0.9])(
  "room is kept for the replies to many open requests with long values, %d of them reads",
  (reads) => {
    const value = new Uint8Array(10_000);
    const create = ({ random }) => ({
      next: () => ({
        shared: true,
        operation: random.unit() < reads ? { type: "get", key: "k" } : { type: "put", key: "k", value },
      }),
    });
    const history = new RecordedHistory(2_000_000);
    const budget = new HistoryBudget(history, times, false);
    simulateProtocol(raft, { ...times, workload: { create }, clientsPerSite: 25 }, { history, budget });
    expect(history.room).toBeGreaterThan(200_000);
    expect(history.room).toBeLessThan(500_000);
  },
);
