import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadPlan } from "../../../src/bench/sweep/plan-file.ts";
import { planSweep, sweepOf } from "../../../src/bench/sweep/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-asked-"));
afterAll(() => rmSync(folder, { recursive: true }));

const askedBy = (keys: string) => {
  writeFileSync(join(folder, "plan.yaml"), `name: mine\nvary: { conflict: [0, 1] }\n${keys}`);
  return loadPlan(join(folder, "plan.yaml")).asked;
};

test.each([
  ["", {}],
  ["question: Who is best?", { question: "Who is best?" }],
  ["question: >\n  Who is\n  best?\n", { question: "Who is best?" }],
  ["question: |\n  Who is\n  best?\n", { question: "Who is best?" }],
  [String.raw`question: "Who\ris\bbest?\u202e"`, { question: "Who is best?" }],
  ["measure: siteMean.p99", { measure: "siteMean.p99" }],
])("a plan with %j asks %j", (keys, asked) => expect(askedBy(keys)).toEqual(asked));

test.each([
  ["question: [one, two]", "question"],
  ['question: " "', "question"],
  ["measure: speed", "measure"],
  ["measure: [throughput]", "measure"],
])("%s is refused in one line", (keys, subject) => expectUsageError(() => askedBy(keys), subject));

test("a question about an axis goes if the flags leave it one value, but the measure stays", async () => {
  const given = { flags: flagsOf({ protocol: ["raft"] }), typed: new Set(["protocol"]), plan: "conflict-rate" };
  expect((await planSweep({ ...given, vary: ["conflict=1"] }, ".")).asked).toEqual({ measure: "siteMean.mean" });
  expect((await planSweep({ ...given, vary: ["conflict=0,1"] }, ".")).asked).toHaveProperty("question");
});

test("a stored question loses its control characters too", () => {
  const stored = { name: "old", asked: { question: "Who\ris best?" }, axes: [], points: [] };
  expect(sweepOf(stored).question).toBe("Who is best?");
});
