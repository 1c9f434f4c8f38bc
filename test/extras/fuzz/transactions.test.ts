/** Fuzzing with transactions. The mutants TX-… show that it finds bugs. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { caseText, readCase } from "../../../src/extras/fuzz/case-file.ts";
import { capabilitiesOf } from "../../../src/sdk/core/capabilities.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { modes } from "../../../src/extras/fuzz/case.ts";
import { replayOf } from "../../../src/extras/fuzz/replay.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { shrink } from "../../../src/extras/fuzz/shrink.ts";
import { limitsFor } from "../../../src/extras/fuzz/sizes.ts";
import { limitsOf, trace } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { spacetimePage } from "../../../src/report/spacetime/page.ts";
import { statesOf } from "../../../src/hosts/sim/coverage.ts";
import { simulation } from "../../support/kinds.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const subjectOf = async (name: string, workloadName = "mixed") => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const workload = await loadWorkload(resolvePlugin("workload", workloadName, "."));
  const options = parseOptions(name, protocol.options, new Map());
  return { protocol, options, workload, workloadOptions: parseOptions(workloadName, workload.options, new Map()) };
};

const raft = await subjectOf("raft");
const firstSeeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
const always = { transactions: "all", partitions: 2 } as const;

const transacting = (limits) =>
  firstSeeds(8).filter((seed) => limitsOf(limits, seed).some(({ transactions }) => transactions === "all"));

test("some seeds run again with transactions, unless the limits decide", () => {
  expect(transacting({ transactions: "some" })).toEqual([2, 6]);
  expect(transacting({ transactions: "some", partitions: 3 })).toEqual([2, 4, 6, 8]);
  expect(transacting({})).toEqual([]);
  expect(limitsOf({ ...always, mode: "time" }, 4)).toEqual([{ ...always, mode: "time" }]);
});

const drawn = (subject, limits) =>
  firstSeeds(30).map((seed) => timedCaseOf(subject, seed, { ...always, readBy: "snapshot", ...limits }).transactions);

test("times and the workload's options are drawn unless they are given", simulation, async () => {
  const bank = await subjectOf("raft", "bank");
  for (const name of ["epsilon", "staleness", "versions", "clockSync", "deaths"])
    expect(new Set(drawn(bank, {}).map((each) => each[name])).size, `values of ${name}`).toBeGreaterThan(2);
  for (const each of drawn({ ...bank, typed: ["audits"] }, { partitions: 6, times: { epsilon: 7, versions: 9000 } })) {
    expect(each).toMatchObject({ epsilon: 7, versions: 9000 });
    expect(each.staleness).toBeLessThan(9000);
    expect(each.workloadOptions).not.toHaveProperty("audits");
    expect(each.workloadOptions.accounts).not.toBe(8);
  }
});

test("shrinking keeps the deaths of clients only if the failure needs them", simulation, async () => {
  const finding = { kind: "liveness", detail: "" } as const;
  const seed = firstSeeds(20).find((each) => timedCaseOf(raft, each, always).transactions.deaths > 0);
  const shrunk = (fails) =>
    shrink(
      (limits) => timedCaseOf(raft, seed, limits),
      always,
      finding,
      (each) => (each.partitioning && fails(each) ? finding : undefined),
    );
  expect((await shrunk(() => true)).fuzzCase.transactions.deaths).toBe(0);
  const { limits, fuzzCase } = await shrunk(({ transactions }) => transactions.deaths > 0);
  expect([fuzzCase.faults, limits.faults.length]).toEqual([[], 1]);
  expect(replayOf({ protocol: "raft", workload: "mixed", set: [] }, { seed, limits })).toContain("transactions=on");
});

test.each(modes)(
  "a stored case of the mode %s replays its transactions, and its diagram shows them",
  simulation,
  async (mode) => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-transactions-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const subject = {
      ...(await subjectOf("raft", "list-append")),
      protocol: resolvePlugin("protocol", "raft", "."),
      workload: resolvePlugin("workload", "list-append", "."),
    };
    const small = { managers: 1, replicas: 2, clients: 1, commands: 3, faults: [] };
    const first = await trace({ subject, seed: 1, limits: { ...always, ...small, mode, readBy: "snapshot" } });
    writeFileSync(join(folder, "case.json"), caseText({ protocol: "raft", workload: "list-append", set: [] }, first));
    const again = await trace({ subject, seed: 1, limits: { mode }, kept: readCase(join(folder, "case.json")).kept });
    expect(first.findings).toEqual([]);
    expect(JSON.stringify(again.run)).toBe(JSON.stringify(first.run));
    const { replicas, clients, events: all } = first.run;
    expect(all.filter(({ lane }) => lane >= replicas + clients)).toEqual([]);
    const texts = [/prepare T\d+\.\d+ @/, /decide T\d+\.\d+: commit @/, /closer\.0\/r1 close @/];
    const firsts = texts.map((text) =>
      all.findIndex(({ type, content }) => type === "persisted" && text.test(content)),
    );
    const caption = { title: "raft", seed: 1, conditions: "", finding: null, replay: "" };
    const page = spacetimePage({ ...first.run, events: all.slice(0, 1 + Math.max(...firsts)) }, caption);
    expect(texts.filter((text) => !text.test(page))).toEqual([]);
  },
);

sampled(test, modes)("the mode %s reaches all rare states of transactions by itself", simulation, (mode) => {
  const { protocol } = raft;
  const missing = new Set(statesOf(protocol, true, true)).difference(new Set(statesOf(protocol, true)));
  for (let seed = 1; missing.size > 0 && seed <= 300; seed++) {
    const { findings, reached } = runSeed(raft, seed, { ...always, mode, changesMembers: true });
    expect(findings, `seed ${seed}`).toEqual([]);
    for (const state of reached.keys()) missing.delete(state);
  }
  expect([...missing]).toEqual([]);
});

sampled(test, listPlugins("protocol"), raftAndEPaxos)(
  "%s passes with each workload of transactions, if it orders commands",
  simulation,
  async (name) => {
    for (const [index, workload] of ["mixed", "bank", "list-append"].entries()) {
      const subject = await subjectOf(name, workload);
      const { transactions } = capabilitiesOf(subject.protocol);
      const limits = { ...limitsFor(subject.protocol, subject.options), transactions: "all" } as const;
      for (const each of transactions ? limitsOf(limits, index + 1) : [])
        expect(runSeed(subject, index + 1, each).findings, `${workload}, mode ${each.mode}`).toEqual([]);
    }
  },
);
