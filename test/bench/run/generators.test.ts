/** Tests the choice of load generators with stated numbers of cores, and stated results of the pilot runs. */
import { expect, test, vi } from "vitest";
import { runDefaults } from "../../../src/bench/plan/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { jobsOf } from "../../../src/bench/run/experiment.ts";
import { chooseGenerators, withGenerators, type PilotRunner } from "../../../src/bench/run/generators.ts";

const jobsWith = async (flags = {}) =>
  jobsOf(await planOf({ ...runDefaults, set: [], protocol: ["raft,epaxos"], ...flags }, process.cwd()));

/** Raft's generator needs `ratio` times the CPU time of its leader, and EPaxos is limited by a replica. */
const pilotsWith = (ratio, others = 0) =>
  vi.fn<PilotRunner>(async (jobs) =>
    jobs.map(({ run }) => ({
      limit: { by: ratio > 1 && run.protocol.name === "raft" ? "generator" : "replica" },
      work: { loads: [{ cpu: 1 }], replicas: [{ cpu: 0.01 }, { cpu: 1 / ratio }] },
      machine: { usedCores: 2 + others, ownCores: 2 },
    })),
  );

test.each([
  { cores: 6, ratio: 1.5, expected: 2 },
  { cores: 64, ratio: 1.5, expected: 2 },
  { cores: 64, ratio: 0.9, expected: 1 },
  { cores: 7, ratio: 2.5, expected: 2 },
  { cores: 8, ratio: 2.5, expected: 4 },
  { cores: 8, ratio: 2.5, others: 3, expected: 1 },
  { cores: 64, ratio: 20, expected: 8 },
  { cores: 9, ratio: 2.5, replicas: "5", expected: 3 },
])("the rule: %j", async ({ cores, ratio, others, replicas, expected }) => {
  expect(await chooseGenerators(await jobsWith({ replicas }), cores, pilotsWith(ratio, others))).toBe(expected);
});

test.each([
  [2, {}],
  [5.5, {}],
  [7, { replicas: "5" }],
  [64, { clients: "1" }],
  [64, { transport: "sim" }],
  [64, { history: true }],
  [64, { "read-by": "index" }],
  [64, { protocol: ["raft,craq"], workload: "ycsb" }],
  [64, { set: ["generators=1"] }],
])("%d cores and %j get one generator without a pilot run", async (cores, flags) => {
  const pilots = pilotsWith(3);
  expect(await chooseGenerators(await jobsWith(flags), cores, pilots)).toBe(1);
  expect(pilots).not.toHaveBeenCalled();
});

test("the highest load decides for all protocols and points, as far as they have clients", async () => {
  const jobs = (await Promise.all(["1", "100", "10"].map((clients) => jobsWith({ clients })))).flat();
  const pilots = pilotsWith(2);
  const chosen = await chooseGenerators(jobs, 16, pilots);
  expect(pilots.mock.calls.flat(2).map(({ plan }) => plan.clientsPerSite)).toEqual([100, 100]);
  expect(withGenerators(jobs, chosen).map(({ run }) => run.generators ?? 1)).toEqual([1, 1, 2, 2, 2, 2]);
});

test.each([
  [{ set: ["generators=3"] }, "each needs clients at all 3 sites; allowed: 0, 1, 2, 4, 5, 7, 8"],
  [{ set: ["generators=2"], history: true }, "not possible with a whole history"],
])("%j is refused", async (flags, reason) => {
  await expect(jobsWith(flags)).rejects.toThrow(reason);
});
