/** Helpers for simulated runs of the protocols with a leader. */
import { second } from "paxbench";
import { expect } from "vitest";
import type { Fault, Scenario } from "../../src/cluster/faults/scenario.ts";
import type { SimulationOutcome } from "../../src/hosts/sim/simulation.ts";

export const scenario = (...steps: readonly (readonly [seconds: number, fault: Fault])[]): Scenario => ({
  name: "test",
  steps: steps.map(([seconds, fault]) => ({ at: seconds * second, fault })),
});

/** Expects that no checker objects, no request stays open, and all replicas have executed the same number of commands. */
export const expectCorrect = ({ violations, unknown, executedCommands, recorder }: SimulationOutcome): void => {
  expect(violations).toEqual([]);
  expect(unknown).toBe(0);
  expect(recorder.counts.completed).toBeGreaterThan(0);
  expect(new Set(executedCommands).size, `commands executed: ${executedCommands.join()}`).toBe(1);
  expect(executedCommands[0]).toBeGreaterThan(0);
};
