import { expect, test } from "vitest";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { rankingLine } from "../../src/cli/ranking-command.ts";
import { doubtFor } from "../../src/report/findings/reasons.ts";
import { decidedBy, resultOf } from "../report/fixture.ts";
import { around, localRun, pairedRuns } from "../report/live-runs.ts";
import { flagsOf } from "../support/flags.ts";

const jobsFor = (runs: readonly RunResult[], flags: Partial<RunFlags> = {}) =>
  runs.map(({ protocol, transport, clientsPerSite }, index) => ({
    index,
    run: { protocol },
    plan: { typed: flagsOf(flags), transport, clientsPerSite, untilSteady: "jit", durability: "none", workload: {} },
  }));

const four = (changes: Partial<RunResult> = {}): RunResult[] =>
  [0, 1, 2, 3].map((one) => localRun(one, 1 + one, { warmupMs: 4000, ...changes }));

/** Returns the estimate and the command. */
const partsOf = (line: string | null) => line?.match(/about (.*?): (paxbench .*)$/)?.slice(1);

test.each<[string, Partial<RunResult>, Partial<RunFlags>, string, string]>([
  ["run", {}, {}, "70 s", "run --paired --repeat 3 --duration 1s"],
  ["run --duration=10s", {}, {}, "70 s", "run --paired --repeat 3 --duration 1s"],
  // A plan has set the duration.
  ["sweep --plan p", { durationMs: 2000 }, { duration: "2s" }, "80 s", "sweep --plan p --paired --repeat 3"],
  [
    "run --out a --repeat=1 --watch --set x=$y --listen :80",
    {},
    {},
    "70 s",
    "run --set 'x=$y' --paired --repeat 3 --duration 1s",
  ],
  ["run --scenario s", { scenario: "s" }, {}, "5 minutes", "run --scenario s --repeat 5"],
])("the command that ranks %s", (typed, changes, flags, time, command) => {
  const runs = four(changes);
  const line = rankingLine(resultOf(...runs), jobsFor(runs, flags), typed.split(" "));
  expect(partsOf(line)).toEqual([time, `paxbench ${command}`]);
});

const timeOver = (transport: string) => {
  const loads = [1, 10, 100, 1000].map((clients) => ({ transport, clientsPerSite: clients, varied: { clients } }));
  const runs = loads.flatMap((load) => four(load));
  return partsOf(rankingLine(decidedBy(undefined, runs), jobsFor(runs), ["sweep"]))![0];
};

test("loads that share warm processes count one warm-up", () => {
  expect([timeOver("inproc"), timeOver("tcp")]).toEqual(["5 minutes", "3 minutes"]);
});

test.each([
  ["one protocol", resultOf(localRun(0, 1))],
  ["paired runs", resultOf(...pairedRuns([around(1)]))],
  ["a failed check", resultOf(...four({ violations: [{ check: "ledger", detail: "" }] }))],
  ["an interrupted command", { ...resultOf(...four()), incomplete: true }],
])("%s gets no command", (_, result) => expect(rankingLine(result, jobsFor(result.runs), ["run"])).toBeNull());

const distant = (changes: Partial<RunResult> = {}) =>
  four({ sites: localRun(0, 1).sites.map((site) => ({ ...site, floorMs: 70 })), ...changes });
const lineFor = (runs: RunResult[]) =>
  rankingLine(resultOf(...runs), jobsFor(runs), "run --sites a,b,c --transport tcp --repeat 1 --watch".split(" "));

test("runs between distant sites are ranked in the simulator", () => {
  const runs = distant({ limit: { by: "unknown", detail: "" } });
  expect(lineFor(runs)).toBe("to rank them in the simulator: paxbench run --sites a,b,c --transport sim");
  expect(doubtFor("singleRun", runs).remedy).toBe("run with --transport sim");
});

test.each<[string, Partial<RunResult>]>([
  ["that a CPU limits", { limit: { by: "replica", detail: "" } }],
  ["with slowed replicas", { replicaCpu: 0.2 }],
  ["with an option of live runs", { nonDefault: { connections: "per-client" } }],
  ["of a running cluster", { machine: null }],
])("runs between distant sites %s are repeated live", (_, changes) => {
  expect(lineFor(distant({ limit: { by: "unknown", detail: "" }, ...changes }))).toMatch(/--repeat 5/);
});
