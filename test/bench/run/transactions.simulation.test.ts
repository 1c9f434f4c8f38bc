/** Commits, aborts and retries in the results of simulated runs, and in everything that shows or reads them. */
// @module-tag simulation
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { summary } from "../../../src/report/terminal/summary.ts";
import { sweepSummary } from "../../../src/report/terminal/sweep-summary.ts";
import { rank } from "../../../src/extras/studies/rank/rank.ts";
import { readResult } from "../../../src/bench/read-result.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { sections } from "../../../src/report/page/sections.ts";
import { transactionTable } from "../../../src/report/tables/parts.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { csvOf } from "../../../src/bench/result/result-csv.ts";
import type { ResultFile, RunResult } from "../../../src/bench/result/result.ts";
import { checkThresholds, parseThreshold } from "../../../src/bench/analysis/threshold.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-transactions-"));
afterAll(() => rmSync(folder, { recursive: true }));

const small = {
  protocol: ["raft"],
  topology: "even-20ms",
  replicas: "3",
  clients: "4",
  warmup: "500ms",
  duration: "2s",
};
const run = async (flags) => simulatedResult(await planOf(flagsOf({ ...small, ...flags }), "."));
const bank = (accounts: number) =>
  run({ workload: "bank", partitions: "2", set: [`accounts=${accounts}`, "crossGroup=0.5", "audits=0"] });

let [plain, calm, contended, retried]: RunResult[] = [];
beforeAll(async () => {
  [plain, calm, contended] = [await run({}), await bank(100_000), await bank(6)];
  // An older transaction meets a younger one only if it comes from further away.
  const uneven = { topology: "epaxos5-aws-2020", replicas: "5", clients: "2", duration: "10s" };
  retried = await run({ ...uneven, workload: "list-append", partitions: "3", set: ["keys=8", "crossGroup=1"] });
});

const rulesOf = ({ warnings }: RunResult) => warnings.map(({ rule }) => rule);

const rowOf = (result: RunResult) => {
  const [names, values] = csvOf([result], [])
    .split("\n")
    .map((line) => line.split(/,(?! )/));
  return Object.fromEntries(names.map((name, index) => [name, values[index]]));
};

describe("a run", () => {
  test("without transactions has no counts", () => {
    expect(plain).not.toHaveProperty("transactions");
    expect(Object.keys(rowOf(plain))).not.toContain("transactions.commits");
    expect(summary([plain])).not.toContain("commits");
    expect(transactionTable([plain])).toBeNull();
  });

  test("without conflicts commits all that it completes", () => {
    const { commits, crossGroup, commitsPerSec, writeCommits, writeCommitsPerSec, ...others } = calm.transactions;
    expect([writeCommits / 2, writeCommitsPerSec]).toEqual(Array(2).fill(calm.throughputByOperation.write));
    expect([commits, commitsPerSec]).toEqual([calm.completed, calm.throughputOpsPerSec]);
    expect(crossGroup / commits).toBeCloseTo(0.5, 0.7);
    expect(others).toEqual({ aborts: 0, retries: 0, lockWaits: 0, expiredReads: 0, audits: 0 });
    expect(rulesOf(calm)).not.toContain("aborts");
  });

  test("with conflicts completes its commits and its failed conditions, and warns", () => {
    const { commits, aborts, retries } = contended.transactions;
    expect(commits + aborts - retries).toBe(contended.completed);
    expect(rulesOf(contended)).toContain("aborts");
    expect(contended.limit).toEqual({ by: "unknown", detail: expect.stringContaining("conflicted") });
  });

  test("counts neither reads nor failed transfers as write commits", () => {
    const { commits, writeCommits } = contended.transactions;
    expect(writeCommits).toBe(commits - 2 * contended.throughputByOperation.read);
  });

  test("without conditions retries every abort", () => {
    const { commits, aborts, retries } = retried.transactions;
    expect(retries).toBeGreaterThan(0);
    expect([commits, aborts]).toEqual([retried.completed, retries]);
  });
});

test("the terminal, runs.csv and the report's table show the counts", () => {
  const { commits, crossGroup, aborts, retries } = contended.transactions;
  expect(summary([contended])).toMatch(
    new RegExp(`^raft +\\S+ +${commits} +${crossGroup} +${aborts} +${retries} `, "m"),
  );
  expect(rowOf(contended)).toMatchObject({ "transactions.aborts": `${aborts}`, "transactions.retries": `${retries}` });
  const { columns, rows } = transactionTable([plain, contended]);
  expect(rows.map((row) => row[columns.findIndex(({ title }) => title === "aborts")].values)).toEqual([[aborts]]);
});

const held = (result: RunResult) =>
  checkThresholds(["abortRate<0.1", "retries<=0", "commitsPerSec>1"].map(parseThreshold), result).map(
    (each) => each.held,
  );

test("thresholds and comparisons see the commits", () => {
  expect([calm, contended, plain].map(held)).toEqual([
    [true, true, true],
    [false, true, true],
    [false, false, false],
  ]);
  expect(held(retried)[1]).toBe(false);
  const { metrics } = compareResults([calm], [contended]).points[0];
  expect(metrics.find(({ metric }) => metric === "commitsPerSec").b).toBeCloseTo(contended.transactions.commitsPerSec);
});

test("a stored result is read back, and damaged counts are refused", () => {
  const file = join(folder, "result.json");
  const stored = (changes) => {
    writeFileSync(file, JSON.stringify({ schema: "paxbench.result/1", runs: [{ ...contended, ...changes }] }));
    return readResult(file, ".").runs[0];
  };
  const changes = { readBy: "snapshot", checks: { ...contended.checks, serializable: false } };
  expect(stored(changes)).toMatchObject({ ...changes, transactions: contended.transactions });
  expect(() => stored({ transactions: { ...contended.transactions, aborts: -1 } })).toThrow("transactions.aborts");
});

const staleness = async (kinds: string) => {
  const flags = flagsOf({ ...small, set: ["staleness=1s"] });
  const { points } = await planSweep({ flags, typed: new Set(), vary: [`read-by=${kinds}`] }, ".");
  return points.map(({ plan }) => plan.harness.staleness);
};

describe("a sweep", () => {
  test("shows and ranks the commits", () => {
    const result: ResultFile = {
      schema: "paxbench.result/1",
      incomplete: false,
      sweep: { vary: [{ key: "accounts", values: [6, 100_000] }], measure: "commitsPerSec" },
      runs: [contended, calm].map((each) => ({ ...each, varied: { accounts: each.workload.accounts as number } })),
    };
    expect(sweepSummary(result)).toMatch(/commits\/s[^]*aborts[^]*retries/);
    const [{ figures, answer }] = sections([{ folder, result, curves: [] }], new Map([["raft", 0]]));
    expect(figures.map(({ name }) => name)).toEqual(
      expect.arrayContaining(["commits-by-accounts", "aborts-by-accounts", "mean-by-accounts"]),
    );
    expect(answer.parts[0].table.title).toMatch(/^Commit rate in txn\/s/);
  });

  test("gives staleness only to its points with snapshot reads", async () => {
    expect(await staleness("log,snapshot")).toEqual([0, 1000]);
    await expect(staleness("log,lease")).rejects.toThrow("allowed with --read-by snapshot");
  });
});

test("rank refuses a commit wait, which its closed forms lack", async () => {
  const plan = await planOf(flagsOf({ ...small, set: ["epsilon=50ms"] }), ".");
  await expect(rank([plan], ["log"], "none", async () => true)).rejects.toThrow(/^--set epsilon: .*run or sweep/);
});
