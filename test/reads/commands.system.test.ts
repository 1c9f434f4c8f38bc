/** Reads as users ask for them: live, in sweeps, and where they are refused. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { afterAll, expect, test } from "vitest";
import { expectRefusal } from "../support/refusal.ts";
import { runCommand } from "../support/terminal.ts";
import type { CommandOptions } from "../support/command.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-reads-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (line: string, options?: CommandOptions) => runCommand(line.split(" "), folder, options);
const runOf = (stdout: string) => (JSON.parse(stdout) as ResultFile).runs[0]!;

test("a leader whose process was stopped answers with no lease that ran out meanwhile", async () => {
  writeFileSync(
    join(folder, "stop.yaml"),
    "name: stop\nsteps:\n  - { at: 300ms, pause: { replica: leader, for: 1500ms } }\n",
  );
  const { code, stdout } = await paxbench(
    "run -p raft --transport tcp --workload mixed --read-by lease --rate 300 --scenario stop.yaml --warmup 500ms --duration 2500ms " +
      "--set electionTimeout=300 --set requestTimeout=10000 --json --no-report",
    { replies: 100 },
  );
  const { readBy, checks, latencyMs, faults } = runOf(stdout);
  expect([code, readBy, checks.reads, faults!.injected]).toMatchObject([0, "lease", true, { pause: 1 }]);
  const { read, write } = latencyMs.byOperation!;
  expect(Math.min(read.count, write.count)).toBeGreaterThan(0);
  expect(read.count + write.count).toBe(latencyMs.response.count);
});

test("a live run without a history finds a protocol that reads its own state", async () => {
  writeFileSync(
    join(folder, "hasty.mjs"),
    `import sound from "${new URL("../../protocols/raft/index.ts", import.meta.url).href}";
const create = (env, effects, options) => Object.assign(sound.create(env, effects, options), { onRead: (read) => effects.read(read) });
export default { ...sound, name: "hasty", create };`,
  );
  const run = "run -p ./hasty.mjs --topology even-20ms --workload mixed --read-by index --warmup 0s --json --no-report";
  const { code, stdout } = await paxbench(`${run} --duration 500ms`, { replies: 1000 });
  expect([code, runOf(stdout).checks.reads]).toEqual([1, false]);
});

test("the history of local reads is sequentially consistent, and not linearizable", async () => {
  const run =
    "run -p raft --transport sim --topology even-20ms --workload mixed --clients 3 --read-by local --history --duration 1s";
  const { code, stdout } = await paxbench(`${run} --out local --no-report`);
  expect([code, stdout]).toEqual([0, expect.stringContaining("local reads (which may be stale) · in memory")]);
  const sequential = await paxbench("check local --consistency sequential --json");
  const linearizable = await paxbench("check local --consistency linearizable --json");
  expect([sequential.code, JSON.parse(sequential.stdout)]).toMatchObject([0, { sequential: true }]);
  expect([linearizable.code, JSON.parse(linearizable.stdout)]).toMatchObject([1, { linearizable: false }]);
});

const text = (file: string): string => readFileSync(join(folder, "kinds", file), "utf8");

test("a sweep over kinds of read says what each costs", async () => {
  await paxbench(
    "sweep -p raft --transport sim --topology even-20ms --clients 1 --set reads=1 --duration 1s --warmup 500ms --vary readBy=index,quorum --out kinds",
  );
  expect(text("findings.md")).toMatch(/Raft with quorum reads.* 20\.\d ms.* 4\d %.*Raft with ReadIndex reads/);
  expect(text("plots/read-cost-by-read-by.svg")).toContain("ReadIndex reads or quorum reads");
  expect(text("tables/points-by-read-by.md")).toContain("ReadIndex reads or quorum reads · in memory");
});

test.each(["run -p epaxos --read-by local", "saturate -p floor --read-by lease", "fuzz -p raft --read-by leader"])(
  "%s is refused in one line",
  async (line) => {
    expectRefusal(await paxbench(line), "--read-by");
  },
);
