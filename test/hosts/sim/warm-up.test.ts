import { millisecond, second } from "paxbench";
import { simulateProtocol, type TestRun } from "paxbench/testing";
import { expect, test } from "vitest";
import { createSequencer } from "./sequencer.ts";
import { simulation } from "../../support/kinds.ts";

const run = (more: TestRun) =>
  simulateProtocol(createSequencer("none"), {
    untilSteady: true,
    warmup: 30 * second,
    duration: second,
    shortestTurn: 2 * millisecond,
    ...more,
  });

test("a warm-up ends when throughput is steady, and is not measured; faults count from its end", simulation, () => {
  const scenario = {
    name: "pause",
    steps: [{ at: 100 * millisecond, fault: { type: "pause", replica: 1, for: 1000 } }],
  } as const;
  const { warmedUp, recorder, faultEvents } = run({ scenario });
  expect(warmedUp.took).toBeGreaterThanOrEqual(2 * second);
  expect(warmedUp.took).toBeLessThan(4 * second);
  expect(warmedUp.transient).toBeLessThan(warmedUp.took / 2);
  const { took } = warmedUp;
  const fixed = run({ scenario, untilSteady: false, warmup: took });
  expect([recorder.counts, faultEvents]).toEqual([fixed.recorder.counts, fixed.faultEvents]);
  expect(faultEvents.map(({ at }) => at)).toEqual([100 * millisecond]);
});

test("it ends at its limit in any case, and says so", simulation, () => {
  expect(run({ warmup: second }).warmedUp).toEqual({ took: second, transient: null });
});

test("the heal after the load counts from its end, also if the cluster fell quiet earlier", () => {
  const scenario = { name: "isolate", steps: [{ at: 0, fault: { type: "isolate", replica: 0 } }] } as const;
  const { faultEvents } = run({ scenario, untilSteady: false, warmup: 10 * millisecond });
  expect(faultEvents.map(({ at, fault }) => [at, fault.type])).toEqual([
    [0, "isolate"],
    [second, "heal"],
  ]);
});
