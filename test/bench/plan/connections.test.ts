import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { connectionConflict } from "../../../src/bench/plan/check/connections.ts";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { conditions } from "../../../src/bench/result/conditions.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { briefPhrases } from "../../../src/report/series/phrases.ts";
import { run } from "../../report/fixture.ts";
import { expectUsageError } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-connections-"));
afterAll(() => rmSync(folder, { recursive: true }));

const own = "connections=per-client";
const flagsOf = (given) => ({ ...runDefaults, protocol: ["raft"], set: [own], ...given });
const planned = (given) => planOf(flagsOf(given), folder, { given: new Set(Object.keys(given)) });

describe("the option implies TCP", () => {
  test.each([{}, { set: ["connections=shared"] }, { scenario: "leader-busy" }])("with %j", async (given) => {
    expect((await planned(given)).transport).toBe("tcp");
  });

  test("at all points of a sweep that varies it", async () => {
    const sweep = { flags: flagsOf({ set: [] }), typed: new Set(), vary: ["connections=shared,per-client"] };
    const { points } = await planSweep(sweep, folder);
    expect(points.map(({ plan }) => `${plan.transport} ${plan.harness.connections}`)).toEqual([
      "tcp shared",
      "tcp per-client",
    ]);
  });

  test("unless it is a plug-in's", async () => {
    const file = join(folder, "pooled.mjs");
    writeFileSync(
      file,
      `import { defineWorkload, wholeNumber } from "paxbench";
      export default defineWorkload({ name: "pooled", summary: "reads", source: "this test", options: { connections: wholeNumber(1, 1, 9, "its own") },
        create: () => ({ next: () => ({ operation: { type: "get", key: "k" }, shared: true }) }) });`,
    );
    const { transport, harness } = await planned({ workload: file, set: ["connections=3"] });
    expect([transport, harness.connections]).toEqual(["inproc", "shared"]);
  });
});

test.each([
  { transport: "sim" },
  { transport: "inproc" },
  { topology: "even-20ms" },
  { sites: "us-east-1,eu-west-1,us-west-2" },
  { scenario: "follower-slow" },
])("own connections are refused with %j", (given) => expectUsageError(planned(given), `--set ${own}`));

const kernel = (file) => (file.endsWith("limits") ? "Max open files   1000   1000   files\n" : "1001\t1500\n");

const check = async (clients, given) => {
  const plan = await planned({ ...given, replicas: "5", clients: "2" });
  const conflict = connectionConflict({ ...plan, clientsPerSite: clients }, kernel);
  if (conflict) throw conflict;
};

describe("on a machine with 1,000 open files and 500 ports", () => {
  test.each([
    ["open files", 186, {}],
    ["open files", 371, { set: [own, "generators=2"] }],
    ["local ports", 98, { set: [own, "raft.ask=leader"] }],
    ["open files", 37, { scenario: "leader-isolated" }],
    ["open files", 37, { protocol: ["swiftpaxos"] }],
  ])("the %s allow %i clients per replica with %j", async (limit, most, given) => {
    await check(most, given);
    await expect(check(most + 1, given)).rejects.toThrow(limit);
  });
});

describe("a result", () => {
  const older = { ...run(0, { siteCount: 3, baseMs: 0.3 }), transport: "tcp", simulated: false };
  const [shared, perClient] = ["shared", "per-client"].map((connections) => ({ ...older, connections }));

  test("is another experiment with own connections, and the same as in earlier versions with shared ones", () => {
    expect(conditions(shared)).toEqual(conditions(older));
    expect(conditions(perClient)).not.toEqual(conditions(shared));
    expect(compareResults([older], [shared]).differences).toEqual([]);
    expect(compareResults([shared], [perClient]).differences).toEqual([
      { name: "connections", a: "shared", b: "per-client" },
    ]);
  });

  test("says how its clients and replicas were placed", () => {
    expect(briefPhrases([older])).toContain("shared client connections");
    expect(briefPhrases([perClient])).toContain("a connection per client");
    const inThreads = { ...older, transport: "inproc", environment: { ...older.environment, threads: 2 } };
    expect(briefPhrases([inThreads]).join()).toMatch(/^run in 2 threads(?!.*connection)/);
  });
});
