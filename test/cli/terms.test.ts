/** The terminal and runs.csv show everything that makes a comparison unequal. */
import { parse } from "csv-parse/sync";
import { expect, test } from "vitest";
import { answerOfRun, answersOf } from "../../src/report/terminal/answer.ts";
import { saturationSummary } from "../../src/report/terminal/saturation-summary.ts";
import { summary } from "../../src/report/terminal/summary.ts";
import { sweepSummary } from "../../src/report/terminal/sweep-summary.ts";
import { csvOf } from "../../src/bench/result/result-csv.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { resultOf, run } from "../report/fixture.ts";

const generator = { by: "generator", detail: "load 0 was busy" } as const;
const latency = { by: "latency", detail: "nothing was saturated" } as const;

const unequal = (changes: Partial<RunResult> = {}): RunResult[] => [
  run(0, { replicas: 5, toleratedFailures: 1, nonDefault: { think: 5, retry: 9 }, limit: generator, ...changes }),
  run(1, { replicas: 5, toleratedFailures: 2, nonDefault: { think: 5 }, limit: latency, ...changes }),
];

test("the header names the protocols whose clients send to all replicas", () => {
  expect(summary([run(0), run(1, { multicast: true })])).toMatch(
    /^clients of protocol-1 send each request to all replicas/m,
  );
  expect(summary([run(0), run(1)])).not.toContain("send to all");
});

const sweepOf = (key: string, values: number[], runs: RunResult[]) => ({
  ...resultOf(...runs),
  sweep: { vary: [{ key, values }] },
});

const swept = sweepOf(
  "clients",
  [1, 2, 4],
  [1, 2, 4].flatMap((clients) => unequal({ clientsPerSite: clients, varied: { clients } })),
);

const { response } = run(0).latencyMs;
const openLoop = {
  rateOpsPerSec: 100,
  arrivals: "poisson",
  outstanding: 64,
  arrived: 100,
  offeredOpsPerSec: 100,
  dropped: 0,
  lateMs: response,
  coordinatedMs: response,
} as const;

const ramp = {
  ...sweepOf("rate", [100], unequal({ openLoop, varied: { rate: 100 } })),
  knees: unequal().map(({ protocol }) => ({
    protocol,
    rateOpsPerSec: 100,
    answeredOpsPerSec: 100,
    responseP99Ms: 1,
    brokeAtOpsPerSec: null,
    broke: null,
    rule: "a rule",
    steps: [{ rateOpsPerSec: 100, broke: null }],
  })),
};

test.each([
  ["run", summary(unequal())],
  ["sweep", sweepSummary(swept)],
  ["saturate", saturationSummary(ramp)],
])("%s names options, tolerated failures and limits", (_command, text) => {
  const lines = text.split("\n");
  expect(lines).toContain("non-default options: think=5ms; retry=9 (protocol-0)");
  expect(lines).toContain("tolerated failures differ: f=1 (protocol-0), f=2 (protocol-1)");
  expect(text).toContain("\nsimulated: all times are virtual");
  expect(text).toMatch(/protocol-0 \(f=1\) .* load generator/);
  expect(text).toMatch(/protocol-1 {2}.* not saturated/);
});

test("the header of a sweep has the conditions of its runs", () => {
  expect(sweepSummary(swept)).toMatch(/^simulated .* world · 5 replicas, leader at \w+ · .*1 to 4 clients per site · /);
});

test("a knee that the load generator caused says that the protocol was not saturated", () => {
  const lines = saturationSummary(ramp).split("\n");
  expect(lines.filter((line) => line.includes("was not saturated"))).toEqual([expect.stringMatching(/^protocol-0: /)]);
});

test("a step of a ramp that answered nothing has no latency", () => {
  const none = { ...response, count: 0, p50: 0, p99: 0 };
  const runs = ramp.runs.map((each) => ({ ...each, latencyMs: { ...each.latencyMs, response: none } }));
  expect(saturationSummary({ ...ramp, runs })).toMatch(/^protocol-1 .* – +– +not saturated/m);
});

test("tolerance gets no remark if it differs only with the number of replicas, or is unknown", () => {
  const runs = [3, 5].flatMap((replicas) => [
    run(0, { replicas, toleratedFailures: (replicas - 1) / 2, varied: { replicas } }),
    run(1, { replicas, toleratedFailures: null, varied: { replicas } }),
  ]);
  expect(sweepSummary(sweepOf("replicas", [3, 5], runs))).not.toContain("f=");
});

test("reads that took another path are counted", () => {
  const runs = [
    run(0, { readBy: "lease", readPaths: { index: 50, lease: 1950 } }),
    run(1, { readBy: "lease", readPaths: { lease: 7 } }),
  ];
  const text = summary(runs, answerOfRun(answersOf(resultOf(...runs))));
  expect(text).toMatch(/^reads by path +index +lease\n.*\nprotocol-0 +50 +1,950\nprotocol-1 +0 +7$/m);
  expect(text.split("\n").filter((line) => line.startsWith("!"))).toEqual([
    "! 2.5 % of reads went by index instead of lease: Protocol A.",
  ]);
  expect(summary([run(0, { readBy: "log", readPaths: { log: 7 } })])).not.toContain("by path");
});

test("runs.csv has the caveats in every row", () => {
  const [limited] = unequal({
    varied: { clients: 1 },
    readPaths: { log: 2, quorum: 8 },
    warnings: [
      { rule: "generator", detail: "" },
      { rule: "machine", detail: "" },
    ],
  });
  const rows = parse<Record<string, string>>(csvOf([limited!], ["clients"]), { columns: true });
  expect(rows[0]).toMatchObject({
    "vary.clients": "1",
    "readPaths.log": "2",
    "readPaths.index": "0",
    "readPaths.quorum": "8",
  });
  const caveats = { toleratedFailures: "1", limit: "generator", nonDefault: "think=5 retry=9" };
  for (const row of rows) expect(row).toMatchObject({ ...caveats, simulated: "true", warnings: "generator machine" });
});
