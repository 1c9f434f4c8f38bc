import { expect, test } from "vitest";
import { ReplicaMeter } from "../../../../src/hosts/runtime/node/replica-meter.ts";
import type { Report } from "../../../../src/hosts/runtime/node/reports.ts";

const ms = 1000;

const metered = (scenario: boolean) => {
  const reports: Report[] = [];
  const runtime = { now: 0, cpu: 0, scenario, report: (report: Report) => void reports.push(report) };
  const meter = new ReplicaMeter(3, runtime, () => runtime.now / ms);
  const turnAt = (at: number, bytes: number): void => {
    runtime.now = at * ms;
    meter.sent(1, bytes);
    meter.endTurn();
  };
  turnAt(1, 5);
  meter.open();
  for (const [at, bytes] of [
    [10, 100],
    [30, 20],
    [59, 3],
    [60, 40],
    [70, 7],
  ] as const)
    turnAt(at, bytes);
  meter.close();
  turnAt(200, 9);
  return reports;
};

test("with a scenario a replica reports every 50 ms how far it is, and what it sent since", () => {
  expect(metered(true)).toEqual([
    { type: "reached", executedCommands: 10, sent: [0, 100, 0] },
    { type: "reached", executedCommands: 60, sent: [0, 63, 0] },
    { type: "reached", executedCommands: 70, sent: [0, 7, 0] },
  ]);
});

test("without a scenario it reports nothing", () => {
  expect(metered(false)).toEqual([]);
});
