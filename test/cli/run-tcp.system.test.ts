/** `paxbench run --transport tcp` as users start it: what it leaves, and what it must not leave. */
import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { launcher, runNode } from "../support/command.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";
import { expectMessage } from "../support/refusal.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-tcp-")));
afterAll(() => rmSync(folder, { recursive: true }));

/** Processes that name this test's folder in their command line, as each node of its clusters does. */
const nodes = (): string[] =>
  readdirSync("/proc").filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, "utf8");
      return command.includes(folder) && command.includes("--node-of-run");
    } catch {
      return false; // it has ended meanwhile
    }
  });

const until = async (holds: () => boolean): Promise<void> => {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 20));
};

describe.skipIf(process.platform !== "linux")("paxbench run --transport tcp", () => {
  it("runs protocols in processes of their own, checks what clients saw, and leaves no process or folder behind", async () => {
    const words =
      "run -p multipaxos,atlas --transport tcp --workload mixed --duration 300ms --warmup 200ms --clients 2 --set think=10 --history --json --no-report --out clean";
    const { code, stdout, stderr } = await runCommand(words.split(" "), folder, { replies: 300 });
    expect([code, stderr]).toEqual([0, expect.stringMatching(/^paxbench: .* too few to rank.*\n$/)]);
    const { runs } = JSON.parse(stdout) as ResultFile;
    expect(runs).toHaveLength(2);
    for (const { completed, unknown, simulated, transport, checks, messages, sites } of runs) {
      expect(completed).toBeGreaterThan(0);
      expect([unknown, simulated, transport]).toEqual([0, false, "tcp"]);
      expect(checks).toMatchObject({
        linearizable: true,
        ledger: true,
        converged: true,
        exactlyOnce: true,
        durable: true,
      });
      expect(messages!.count).toBeGreaterThan(0);
      for (const { latencyMs } of sites) expect(latencyMs.response.count).toBeGreaterThan(0);
    }
    expect(nodes()).toEqual([]);
    expect(readdirSync(join(folder, "clean"))).not.toContain("cluster");
  });

  it("ends in order when it is interrupted while its nodes start, who hear that, too", async () => {
    const interrupt = (): boolean => {
      const begun = nodes().map(Number);
      setImmediate(() => begun.forEach((pid) => process.kill(pid, "SIGINT")));
      return begun.length > 0;
    };
    const { code, stderr } = await runNode(
      [launcher, ..."run -p raft --transport tcp --out early".split(" ")],
      folder,
      interrupt,
    );
    expect(code).toBe(130);
    expectMessage(stderr, "interrupted");
    expect(readdirSync(folder)).not.toContain("early");
    expect(nodes()).toEqual([]);
  });

  sampled(
    it,
    ["create", "restore", "start"],
    (_, index) => index % 2 === 0,
  )("says what a protocol threw in %s, and where", async (method) => {
    const body = `{ restore() {}, start() {}, onRequest() {}, onMessage() {}, onTimer() {}, status: () => ({})${method === "create" ? "" : `, ${method}() { throw new TypeError("boom"); }`} }`;
    writeFileSync(
      join(folder, "thrower.mjs"),
      `import { defineProtocol, union, uint } from "paxbench";
const messages = union({ no: { uint } });
export default defineProtocol({
  name: "thrower", title: "T", summary: "throws", papers: [], messages, records: messages, timers: [], options: {},
  create() { ${method === "create" ? 'throw new TypeError("boom");' : `return ${body};`} },
});`,
    );
    const { code, stderr } = await runCommand(
      "run -p ./thrower.mjs --transport tcp --replicas 1 --duration 1m --clients 1".split(" "),
      folder,
    );
    expect(code).toBe(1);
    expect(stderr).toMatch(/^paxbench: 1 live run, in about \d+ s/);
    expect(stderr).toMatch(
      /^paxbench: thrower: replica \d failed: .*TypeError: boom\n +at .*thrower\.mjs:5:\d+\)\nreplay: /m,
    );
    expect(nodes()).toEqual([]);
  });

  sampled(it, [
    ["tcp", "raft"],
    ["inproc", "epaxos"],
  ])(
    "a scenario's faults affect it, what clients saw is checked, the timeline of throughput is kept: %s, %s",
    async (transport, protocol) => {
      writeFileSync(
        join(folder, "pause.yaml"),
        "name: pause\nsteps:\n  - { at: 200ms, pause: { replica: leader, for: 300ms } }\n  - { at: 700ms, cut: [follower1, leader] }\n",
      );
      const words = `run -p ${protocol} --transport ${transport} --workload mixed --scenario pause.yaml --duration 1s --warmup 200ms --clients 2 --set think=10 --history --json --no-report --out paused-${transport}`;
      const { code, stdout, stderr } = await runCommand(words.split(" "), folder, { repliesInWarmup: 20, replies: 1 });
      expect([code, stderr]).toEqual([0, ""]);
      for (const { faults, timeline, checks, unknown } of (JSON.parse(stdout) as ResultFile).runs) {
        expect(faults!.injected).toEqual({ pause: 1, cut: 1 });
        // What is cut when the load ends is healed.
        expect(faults!.events.map(({ fault }) => fault.type)).toEqual(["pause", "cut", "heal"]);
        expect(timeline.completed).toHaveLength(10);
        expect(unknown).toBe(0);
        expect(checks).toMatchObject({
          linearizable: true,
          ledger: true,
          converged: true,
          exactlyOnce: true,
          durable: true,
        });
      }
      expect(nodes()).toEqual([]);
    },
  );

  it("a leader is killed under load and comes back on its journal: linearizable, everything acknowledged is everywhere", async () => {
    writeFileSync(
      join(folder, "kill.yaml"),
      "name: kill\nsteps:\n  - { at: 300ms, crash: leader }\n  - { at: 600ms, restart: all }\n",
    );
    const words =
      "run -p raft --transport tcp --durability fsync --workload mixed --scenario kill.yaml --duration 2s --warmup 1s --clients 2 --set think=10 --set requestTimeout=300 --history --json --no-report --out killed";
    const { code, stdout, stderr } = await runCommand(words.split(" "), folder, { repliesInWarmup: 20, replies: 100 });
    expect([code, stderr]).toEqual([0, ""]);
    const { faults, checks, unknown, completed } = (JSON.parse(stdout) as ResultFile).runs[0]!;
    expect(faults!.injected).toEqual({ crash: 1, restart: 1 });
    expect(faults!.events.map(({ fault }) => fault)).toEqual([
      { type: "crash", replica: 0 },
      { type: "restart", replica: 0 },
    ]);
    expect([unknown, completed > 0]).toEqual([0, true]);
    expect(checks).toMatchObject({
      linearizable: true,
      ledger: true,
      converged: true,
      exactlyOnce: true,
      durable: true,
      leaders: true,
    });
    expect(nodes()).toEqual([]);
    expect(readdirSync(join(folder, "killed"))).not.toContain("cluster");
  });

  it.each(["SIGINT", "SIGKILL"] as const)("its nodes end with it: %s", async (signal) => {
    const words = `run -p raft --transport tcp --duration 60s --clients 1 --out ${signal}`;
    const run = spawn(process.execPath, [launcher, ...words.split(" ")], { cwd: folder, stdio: "ignore" });
    const ended = new Promise<number | null>((resolve) => run.once("exit", resolve));
    await until(() => nodes().length === 4);
    run.kill(signal);
    expect(await ended).toBe(signal === "SIGINT" ? 130 : null);
    await until(() => nodes().length === 0);
  });
});
