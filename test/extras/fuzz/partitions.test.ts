/** Fuzzing with partitions. The mutants PM-… show that it finds bugs. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { caseText, readCase } from "../../../src/extras/fuzz/case-file.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { modes } from "../../../src/extras/fuzz/case.ts";
import { replayOf } from "../../../src/extras/fuzz/replay.ts";
import { runCase } from "../../../src/extras/fuzz/run-case.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { shrink } from "../../../src/extras/fuzz/shrink.ts";
import { limitsFor } from "../../../src/extras/fuzz/sizes.ts";
import { limitsOf, trace } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { spacetimePage } from "../../../src/report/spacetime/page.ts";
import { statesOf } from "../../../src/hosts/sim/coverage.ts";
import { Trace } from "../../../src/hosts/sim/trace.ts";
import { simulation } from "../../support/kinds.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const workloadUrl = resolvePlugin("workload", "mixed", ".");
const workload = await loadWorkload(workloadUrl);

const subjectOf = async (name: string) => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const options = parseOptions(name, protocol.options, new Map());
  const registers = new Map([["registers", String(protocol.registers === true)]]);
  return { protocol, options, workload, workloadOptions: parseOptions("mixed", workload.options, registers) };
};

const raft = await subjectOf("raft");
const firstSeeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

const layoutsOf = (limits) => firstSeeds(30).map((seed) => timedCaseOf(raft, seed, limits).partitioning);
const draw = (limits) => timedCaseOf(raft, 3, limits);
const counts = (limits, seed) => limitsOf(limits, seed).map(({ partitions = 1 }) => partitions);

test("every fourth seed runs again with partitions, unless the limits decide", () => {
  expect(firstSeeds(8).map((seed) => counts({ mode: "time" }, seed).length)).toEqual([1, 1, 1, 2, 1, 1, 1, 2]);
  expect(counts({}, 4).map((count) => count > 1)).toEqual([false, true, false, false, true, true]);
  for (const limits of [{ partitions: 1 }, { readBy: "local" }, { faults: [] }])
    expect(counts(limits, 4)).toEqual([1, 1, 1]);
  expect(counts({ partitions: 5 }, 3)).toEqual([5, 5, 5]);
});

test("the layout is drawn unless it is given, and even the workload's three keys give nine ranges", simulation, () => {
  const drawn = layoutsOf({ partitions: 2 });
  expect(new Set(drawn.map(({ spread }) => spread)).size).toBe(2);
  expect([...new Set(drawn.map(({ managers }) => managers))]).toEqual(expect.arrayContaining([1, 3, 5]));
  for (const { splits, ...rest } of layoutsOf({ partitions: 9, spread: false, managers: 4 })) {
    expect(rest).toMatchObject({ spread: false, managers: 4 });
    expect(new Set(splits.filter((split) => !split.endsWith("~"))).size).toBe(8);
  }
});

test("shrinking leads to two partitions on shared nodes, and to one move", async () => {
  const finding = { kind: "ledger", detail: "" } as const;
  const { limits, fuzzCase } = await shrink(draw, { partitions: 4, spread: true, managers: 5 }, finding, ({ steps }) =>
    steps.some(({ fault }) => fault.type === "move") ? finding : undefined,
  );
  expect(fuzzCase.faults.map(({ fault }) => fault.type)).toEqual(["move"]);
  expect(replayOf({ protocol: "raft", workload: "mixed", set: [] }, { seed: 3, limits })).toContain(
    "--partitions 2 --no-spread --manager-replicas 1",
  );
});

test.each(modes)(
  "a stored case of the mode %s replays its moves, and its diagram shows them",
  simulation,
  async (mode) => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-partitions-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const subject = { ...raft, protocol: resolvePlugin("protocol", "raft", "."), workload: workloadUrl };
    const limits = { mode, partitions: 2, managers: 1, replicas: 2, clients: 1, commands: 3 };
    const first = await trace({ subject, seed: 1, limits });
    writeFileSync(join(folder, "case.json"), caseText({ protocol: "raft", workload: "mixed", set: [] }, first));
    const again = await trace({ subject, seed: 1, limits: { mode }, kept: readCase(join(folder, "case.json")).kept });
    expect(JSON.stringify(again.run)).toBe(JSON.stringify(first.run));
    const events = first.run.events.slice(0, 1 + first.run.events.findIndex(({ type }) => type === "received"));
    const deliveries = first.run.events.filter(({ type }) => type === "delivered");
    expect(deliveries.filter(({ message, lane }) => first.run.events[message].to !== lane)).toEqual([]);
    const caption = { title: "raft", seed: 1, conditions: "", finding: null, replay: "" };
    const page = spacetimePage({ ...first.run, events }, caption);
    for (const text of ["partition 1, replica 1", "manager 0", "load range", "serves range"])
      expect(page).toContain(text);
  },
);

test("a message takes time even between two replicas of the manager at one site", () => {
  const drawn = timedCaseOf(raft, 1, { partitions: 2, replicas: 2, managers: 3, commands: 1, faults: [] });
  const trips = new Trace(raft.protocol, 2, drawn.partitioning);
  runCase(raft, { ...drawn, jitter: 0, duration: 500_000 }, { trace: trips });
  // The lanes of the manager follow the four of the partitions.
  const sent = trips.events.filter(({ lane, to, name }) => lane === 4 && to === 6 && !name.includes("agent"));
  expect(new Set(sent.map(({ at, due }) => due - at))).toEqual(new Set([50]));
});

sampled(test, listPlugins("protocol"), raftAndEPaxos)(
  "%s passes with partitions, and reaches their rare states",
  simulation,
  async (name) => {
    const subject = await subjectOf(name);
    const { protocol, options } = subject;
    const limits = limitsFor(protocol, options);
    const missing = new Set(statesOf(protocol, true)).difference(new Set(statesOf(protocol)));
    for (let seed = 1; seed <= 2 || (missing.size > 0 && seed <= 100); seed++) {
      for (const mode of modes) {
        const { findings, reached } = runSeed(subject, seed, { ...limits, mode, partitions: 2 + (seed % 2) });
        expect(findings, `seed ${seed}, mode ${mode}`).toEqual([]);
        for (const state of reached.keys()) missing.delete(state);
      }
    }
    expect([...missing]).toEqual([]);
  },
);
