/** Conditions say what was run, and omit what does not apply. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { header } from "../../../src/report/terminal/header.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulatedResults } from "../../support/simulated-result.ts";
import { simulation } from "../../support/kinds.ts";

const runsOf = async (changes) => {
  const flags = { protocol: ["raft"], topology: "lan", clients: "1", warmup: "10ms", duration: "10ms", ...changes };
  return simulatedResults(await planOf(flagsOf(flags), "."));
};

const regions = { topology: "epaxos5-aws-2020", duration: "500ms" };

test.each([
  [
    { conflict: "0.3" },
    /30 % conflicts[^]*1 client per replica · only writes · in memory/,
    /site|leader|reads|options/,
  ],
  [regions, /measured in 2020.*leader at CA.*per site/, /aws-33/],
  [{ ...regions, protocol: ["epaxos"] }, /per site/, /leader/],
  [{ set: ["reads=0.5"], "read-by": "lease" }, /50 % reads · lease reads/, /options/],
  [{ set: ["timeoutScale=2", "raft.heartbeat=70"] }, /heartbeat=70, timeoutScale=2/, /Timeout/],
])("the header of a run with %j", simulation, async (flags, stated, omitted) => {
  const text = header(await runsOf(flags), [], "brief");
  expect(text).toMatch(stated);
  expect(text).not.toMatch(omitted);
});

test("--verbose adds the options that the harness chose", async () => {
  const text = header(await runsOf({ ...regions, set: ["timeoutScale=2"] }), [], "verbose");
  expect(text).toMatch(/requestTimeout=/);
  expect(text).not.toMatch(/aws-33/);
});
