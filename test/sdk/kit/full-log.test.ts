/** Commands can fill a log before any replica is due to report its progress. */
import { second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import { simulation } from "../../support/kinds.ts";

const completed = (trim: string): number => {
  const run = { options: { keep: "0.01", trim }, clientsPerSite: 1, duration: 4 * second };
  const { violations, recorder } = simulateProtocol(omnipaxos, run);
  expect(violations).toEqual([]);
  return recorder.counts.completed;
};

test("a leader whose log is full of executed commands does not wait for its next tick", simulation, () => {
  expect(completed("64")).toBeGreaterThan(0.75 * completed("1"));
});
