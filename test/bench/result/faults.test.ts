import { expect, test } from "vitest";
import { faultsOf } from "../../../src/bench/result/faults.ts";

const ms = 1000;
const told = {
  faults: { crash: 1, restart: 1 },
  excluded: {},
  maintenance: [],
  faultEvents: [
    { at: 200 * ms, fault: { type: "crash", replica: 2 } },
    { at: 400 * ms, fault: { type: "restart", replica: "all" } },
  ],
  recoveredAfter: 5 * ms,
  catchUps: [{ replica: 2, from: 450 * ms, to: 610 * ms, done: true, sent: [1000, 7, 0], leader: 0 }],
  changes: [],
} as const;
const timeline = { windowMs: 100, completed: [10, 30, 0, 0, 3, 6, 12, 50] };

test("a replica that caught up: what each other one sent, and throughput in the windows that it took", () => {
  expect(faultsOf(told, timeline, [], false)).toEqual({
    injected: { crash: 1, restart: 1 },
    excluded: {},
    events: [
      { atMs: 200, fault: { type: "crash", replica: 2 } },
      { atMs: 400, fault: { type: "restart", replica: "all" } },
    ],
    recoveredAfterMs: 5,
    catchUps: [
      {
        replica: 2,
        fromMs: 450,
        toMs: 610,
        caughtUp: true,
        sent: [
          { replica: 0, bytes: 1000, leads: true },
          { replica: 1, bytes: 7, leads: false },
        ],
        throughputOpsPerSec: { before: 200, during: 70 },
      },
    ],
    changes: [],
  });
});

test("of an external system nobody knows", () => {
  expect(faultsOf(told, timeline, [], true)).not.toHaveProperty("catchUps");
});
