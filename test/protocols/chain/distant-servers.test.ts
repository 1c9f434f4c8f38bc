/** Servers that join a chain over links with long delays. */
import { second } from "paxbench";
import { evenTopology, settingsFor } from "paxbench/testing";
import { expect, test } from "vitest";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import { chain } from "./support.ts";
import { simulation } from "../../support/kinds.ts";

const steps = [
  { at: 0, fault: { type: "crash", replica: 2 } },
  { at: second / 2, fault: { type: "restart", replica: 2 } },
];

/** Returns for how long the chain had only two servers. */
const timeWithoutThird = (run, workloadOptions = {}) => {
  const settings = settingsFor(chain, { ...run, warmup: second, duration: 3 * second, scenario: { name: "t", steps } });
  const { recorder, violations } = simulate({
    ...settings,
    workloadOptions: { ...settings.workloadOptions, ...workloadOptions },
  });
  expect(violations).toEqual([]);
  return recorder.timeByCopies.get(2);
};

test("a server joins although its round trip to the others is longer than `suspect`", simulation, () => {
  const rttMs = [
    [0, 10, 250],
    [10, 0, 250],
    [250, 250, 0],
  ];
  const topology = { name: "far", sites: ["a", "b", "c"], rttMs };
  expect(timeWithoutThird({ topology, options: { suspect: "200", heartbeat: "20" } })).toBeLessThan(2.5 * second);
});

test("a server joins a chain that has several megabytes in flight", simulation, () => {
  const run = { topology: evenTopology(3, 100), clientsPerSite: 30, conflict: 1 };
  expect(timeWithoutThird(run, { valueBytes: 65_536 })).toBeLessThan(2.5 * second);
});
