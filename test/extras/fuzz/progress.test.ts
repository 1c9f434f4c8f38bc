/** Tests the modes `narrow` and `progress`. The mutants in ../mutants/progress.ts show what they find in real protocols. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { protocolSuite } from "paxbench/testing";
import { caseText, readCase } from "../../../src/extras/fuzz/case-file.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import type { CaseLimits, FuzzCase } from "../../../src/extras/fuzz/case.ts";
import { divergenceOf } from "../../../src/extras/fuzz/divergence.ts";
import { promisesProgress } from "../../../src/extras/fuzz/remarks.ts";
import { runCase } from "../../../src/extras/fuzz/run-case.ts";
import { shrink } from "../../../src/extras/fuzz/shrink.ts";
import runSeeds, { limitsOf, trace, type SubjectSpec } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { callMutated } from "../../mutants/mutant.ts";
import { progress } from "../../mutants/progress.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "progress-"));
afterAll(() => rmSync(folder, { recursive: true }));

const mixed = resolvePlugin("workload", "mixed", ".");
const workload = await loadWorkload(mixed);
const workloadOptions = parseOptions<object>("mixed", workload.options, new Map());

/** Returns a plug-in in which replica 0 orders, and sends each command this many times. */
const sequencer = (name: string, copies: number, onCommand = "effects.execute(command);"): SubjectSpec => {
  const file = join(folder, `${name}.mjs`);
  writeFileSync(
    file,
    `import { command, defineProtocol, list, union } from "paxbench";
    const rows = union({ ordered: { copies: list(command) } });
    export default defineProtocol({
      name: "${name}", title: "Sequencer", summary: "replica 0 orders", papers: [], messages: rows, records: rows, timers: [], options: {},
      create: (env, effects) => ({
        restore() {}, start() {}, onTimer() {}, status: () => ({}),
        onRequest(command) {
          if (env.self !== 0) return effects.forward(0, command);
          effects.broadcast(env.everyone, { type: "ordered", copies: Array(${copies}).fill(command) });
        },
        onMessage(from, { copies: [command] }) { ${onCommand} },
      }),
    });`,
  );
  return { protocol: pathToFileURL(file).href, options: {}, workload: mixed, workloadOptions };
};

const frugal = sequencer("frugal", 1);
const wasteful = sequencer("wasteful", 12);
const strict = { ...wasteful, protocol: await loadProtocol(wasteful.protocol), workload };
const limits: CaseLimits = { mode: "progress", replicas: 6, sizes: [5, 6] };
const seeds = Array.from({ length: 60 }, (_, index) => index + 1);
/** This seed fills the links, and has no fault. */
const seed = seeds.find((each) => {
  const { steps, steady } = timedCaseOf(strict, each, limits);
  return steps.length === 0 && steady!.valueBytes <= 10_000;
})!;

const outcomeOf = async (subject: SubjectSpec, within = limits) =>
  (await runSeeds({ subject, seeds: [seed], limits: within, shrink: false }))[0]!;

test("a campaign has both modes, and narrow links meet partitions and transactions", () => {
  const runs = seeds.flatMap((each) => limitsOf({ transactions: "some" }, each));
  expect(runs).toContainEqual(expect.objectContaining({ mode: "progress" }));
  expect(runs).toContainEqual(expect.objectContaining({ mode: "narrow", transactions: "all" }));
  expect(runs.some(({ mode, partitions = 1 }) => mode === "narrow" && partitions > 1)).toBe(true);
});

test("on narrow links, the clients of some seeds ask the leader", async () => {
  const subject = { ...strict, protocol: await loadProtocol(frugal.protocol) };
  const cases = seeds.map((each) => timedCaseOf(subject, each, { mode: "narrow", faults: [], commands: 2 }));
  const forwards = (ask: FuzzCase["ask"]): number => {
    let count = 0;
    runCase(
      subject,
      cases.find((each) => each.ask === ask)!,
      { sent: (_now, from) => void (count += Number(from !== 0)) },
    );
    return count;
  };
  expect(forwards("leader")).toBe(0);
  expect(forwards(undefined)).toBeGreaterThan(0);
});

test("a plug-in that collapses gets a remark, and one that keeps up gets none", simulation, async () => {
  expect(await outcomeOf(frugal)).toMatchObject({ failure: null, remarks: [] });
  expect(await outcomeOf(wasteful)).toMatchObject({ failure: null, remarks: [{ seed, mode: "progress" }] });
});

test("the suite passes such a plug-in with a remark", simulation, async () => {
  const remarks: string[] = [];
  const cases = await protocolSuite(wasteful.protocol, { onRemark: (remark) => remarks.push(remark) });
  await cases.find(({ name }) => name.endsWith("links that a few long values fill"))!.run();
  expect(remarks).toContainEqual(expect.stringMatching(/^progress: .* replicas had sent each other \d+ MB/));
});

test("a flood does not hide a violation of safety", simulation, async () => {
  const { protocol } = sequencer("reckless", 12, "effects.execute(command);".repeat(2));
  const cases = await protocolSuite(protocol);
  await expect(cases.find(({ name }) => name.endsWith("long values fill"))!.run()).rejects.toThrow("exactlyOnce");
});

test("open requests are a remark only on narrow links, and a violation of safety fails there too", async () => {
  const [mute, twice] = [sequencer("mute", 1, ""), sequencer("twice", 1, "effects.execute(command);".repeat(2))];
  const narrow: CaseLimits = { mode: "narrow", faults: [], commands: 2 };
  expect(await outcomeOf(mute, narrow)).toMatchObject({ failure: null, remarks: [{ kind: "liveness" }] });
  expect((await outcomeOf(mute, { ...narrow, mode: "time" })).failure?.finding.kind).toBe("liveness");
  expect((await outcomeOf(twice, narrow)).failure?.finding.kind).toBe("exactlyOnce");
});

test("only a built-in protocol with its default numbers promises progress", () => {
  const raft = { ...frugal, protocol: resolvePlugin("protocol", "raft", "."), options: { preVote: true, keep: 1 } };
  expect(promisesProgress({ ...raft, typed: ["preVote"] })).toBe(true);
  expect(promisesProgress({ ...raft, typed: ["keep"] })).toBe(false);
  expect(promisesProgress(frugal)).toBe(false);
});

const attempt = (each: FuzzCase) => runCase(strict, each).findings.find(({ kind }) => kind === "progress");

test("a failure shrinks, and its saved case replays it, but not for a fixed protocol", simulation, async () => {
  const draw = (within: CaseLimits) => timedCaseOf(strict, seed, within);
  const shrunk = await shrink(draw, limits, attempt(draw(limits))!, attempt);
  expect(shrunk.fuzzCase).toMatchObject({ replicas: 5, clients: 1 });
  const task = { subject: wasteful, seed, limits: shrunk.limits };
  const file = join(folder, "case.json");
  writeFileSync(file, caseText({ protocol: "wasteful", workload: "mixed", set: [] }, await trace(task)));
  const { kept } = readCase(file);
  const replay = await trace({ ...task, kept });
  expect(divergenceOf(kept, replay.kept)).toBeNull();
  expect(replay.remarks).toContainEqual(shrunk.finding);
  expect(await trace({ ...task, subject: frugal, kept })).toMatchObject({ findings: [], remarks: [] });
});

sampled(test, progress)("the suite finds $id: $what", simulation, async (mutant) => {
  const suite = import.meta.resolve("../../mutants/suite-case.ts");
  await expect(callMutated(mutant, suite, "runSuiteCase", mutant.protocol, mutant.suiteCase)).rejects.toThrow(
    /^\s*progress: /m,
  );
});

// Links are full with 26. With the others a follower returns over a narrow link, and with 40 its leader is thrifty.
test.each([
  ["omnipaxos", 26],
  ["omnipaxos", 49],
  ["curp", 40],
  ["curp", 764],
])("%s keeps its leader and serves all sites with seed %i", simulation, async (name, seedOfCase) => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const subject = { protocol, options: parseOptions(name, protocol.options, new Map()), workload, workloadOptions };
  const steady = timedCaseOf(subject, seedOfCase, { mode: "progress" });
  expect(runCase(subject, steady).findings).toEqual([]);
});
