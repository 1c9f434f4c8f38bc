/** `paxbench test` in its threads. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { suiteOf } from "../../src/extras/testing/cases.ts";
import { verdictsInThreads } from "../../src/extras/testing/threads.ts";
import { TurnRunner, verdictsOf } from "../../src/extras/testing/verdicts.ts";
import { launcher, runNode } from "../support/command.ts";
import { hearsay } from "../support/hearsay.ts";
import { runCommand } from "../support/terminal.ts";
import { wide } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-test-"));
afterAll(() => rmSync(folder, { recursive: true }));

const synod = readFileSync(new URL("../../docs/examples/synod.ts", import.meta.url), "utf8");
const adopts = "highest?.command ?? queue[0]";

const written = (name, source) => {
  writeFileSync(join(folder, `${name}.ts`), source);
  return join(folder, `${name}.ts`);
};

/** The guide's protocol, with code that runs whenever a replica is created. */
const creating = (name, code, source = synod) =>
  written(
    name,
    `${source.replace("export default", "const given =")}
    export default { ...given, create(env, effects, options) { ${code}; return given.create(env, effects, options); } };`,
  );

test("a violation of safety leaves the same cases out with any number of threads, and --only runs them", async () => {
  const file = written("selfish", synod.replace(adopts, "queue[0] ?? highest?.command"));
  const run = async (jobs) => {
    const ended = await runCommand(["test", "-p", file, "--jobs", jobs, "--out", `jobs-${jobs}`], folder);
    return { ...ended, json: JSON.parse(readFileSync(join(folder, `jobs-${jobs}`, "test.json"), "utf8")) };
  };
  const one = await run("1");
  expect(await run("3")).toEqual(one);
  const { cases, leftOut } = one.json;
  expect(one.code).toBe(1);
  expect(cases.map(({ passed }) => passed)).toEqual([...cases.slice(1).map(() => true), false]);
  const { turns } = await suiteOf({ protocol: file, options: {}, seeds: 50 }, new TurnRunner());
  const names = new Set(turns.map(({ of }) => of.name));
  expect(new Set([...cases.map(({ name }) => name), ...leftOut])).toEqual(names);
  expect(cases.length + leftOut.length).toBe(names.size);
  for (const name of leftOut) expect(one.stdout).toContain(`"${name}"`);
  expect(one.stdout).toContain(`, ${leftOut.length} left out\n`);

  const name = "one replica that dies and comes back from its journal";
  expect(leftOut).toContain(name);
  const again = await runCommand(["test", "-p", file, "--only", name, "--json"], folder);
  expect(JSON.parse(again.stdout)).toMatchObject({ cases: [{ name, passed: true }], leftOut: [] });
});

test("a thread that is ahead of a violation is stopped, even if it hangs", async () => {
  const request = { protocol: creating("ahead", "while (env.everyone === 0b11111);", hearsay), options: {}, seeds: 1 };
  const suite = await suiteOf(request, new TurnRunner());
  const turns = suite.turns.filter(({ of }) => /^(?:three|five) replicas/.test(of.name));
  expect(turns).toHaveLength(2);
  expect(await Array.fromAsync(verdictsInThreads(request, suite, turns, 1e9))).toMatchObject([
    { name: "three replicas", failure: expect.stringContaining("ledger: ") },
  ]);
});

test("what a plug-in prints goes to stderr, except in a single case", async () => {
  const file = creating("talking", 'console.log("created")');
  const several = await runCommand(["test", "-p", file, "--only", "one replica", "--jobs", "1", "--json"], folder);
  expect(JSON.parse(several.stdout).cases).toHaveLength(2);
  expect(several.stderr).toContain("created\n");
  expect((await runCommand(["test", "-p", file, "--only", "two replicas"], folder)).stdout).toContain("created\n");
});

test("an exception in a plug-in's timer is bad input", async () => {
  const file = creating("timer", 'setTimeout(() => { throw new Error("late"); })');
  const { code, stderr } = await runNode([launcher, "test", "-p", file, "--jobs", "1"], folder);
  expect(stderr).toMatch(/^paxbench: a plug-in threw an uncaught exception.* Error: late .*timer\.ts.*\n$/);
  expect(code).toBe(2);
});

test.each([
  ["hang", "for (;;);", 1000],
  ["exception", "process.exit(0)", undefined],
])("a plug-in that stops its thread fails with %s, which ends the test", async (kind, code, timeout) => {
  const request = { protocol: creating(kind, code), options: {}, seeds: 1 };
  const suite = await suiteOf(request, new TurnRunner());
  const turns = suite.turns.filter(({ of }) => of.name.startsWith("one replica"));
  expect(await Array.fromAsync(verdictsInThreads(request, suite, turns, timeout))).toEqual([
    // The names of some cases depend on the seeds, so a replay without them would find no case.
    { name: "one replica", failure: expect.stringMatching(`\n  ${kind}: .*\n  replay: .* --seeds 1$`), remarks: [] },
  ]);
});

const remarksOf = async (...words) => {
  const { code, stdout } = await runCommand(["test", "--seeds", "1", "--json", "-p", ...words], folder);
  expect(code).toBe(0);
  return JSON.parse(stdout).cases.flatMap(({ remarks = [] }) => remarks.filter((text) => text.includes("`tries`")));
};

test("snapshots that no case installs get a remark, unless only some cases run", async () => {
  // Its compacted journal is the whole one. With --set, the suite does not insist that it shrinks.
  // It installs only its own snapshot, when it starts.
  const rare = written(
    "rare",
    synod
      .replace("  create: (env", "  snapshots: true,\n$&")
      .replace(/^const synod = [^]*?=> \{$/m, "$& const kept = [];")
      .replaceAll(/effects\.persist\((.*)\);/g, "kept.push($1); $&")
      .replace("start() {", "$& effects.install(effects.snapshot());")
      .replace(
        "restore(journal) {",
        "compacted: () => [...kept], restore(stored) { const journal = [...stored]; kept.push(...journal);",
      ),
  );
  expect(await remarksOf(rare, "--set", "timeout=500")).toHaveLength(1);
  expect(await remarksOf(rare, "--only", "one replica")).toEqual([]);
});

const often = written("often", `export { default } from "${import.meta.resolve("../../protocols/raft/index.ts")}";`);

test("snapshots that a case installs get no remark", async () => {
  const runner = new TurnRunner();
  const suite = await suiteOf({ protocol: often, options: {}, seeds: 3 }, runner);
  const turns = suite.turns.filter(({ of }) => of.name.startsWith("random faults"));
  const verdicts = await Array.fromAsync(verdictsOf(turns, (turn) => runner.run(turn), suite.awaitsInstall));
  expect([suite.awaitsInstall, verdicts]).toMatchObject([true, [{ failure: null, remarks: [] }]]);
});

test("nor do they in the whole suite", wide, async () => expect(await remarksOf(often)).toEqual([]));
