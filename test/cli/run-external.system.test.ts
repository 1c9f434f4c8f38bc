/** `paxbench run -p etcd` as users start it, against members that are made up. test/programs has the real ones. */
import { spawn } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { FakeEtcd, serve, type Mood } from "../hosts/external/etcd/fake-etcd.ts";
import { launcher } from "../support/command.ts";
import { Terminal, runCommand } from "../support/terminal.ts";
import { shortRunOptions } from "../support/v8-options.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-external-")));
const path = process.env["PATH"]!;
afterAll(() => rmSync(folder, { recursive: true }));

/** Processes that keep their data in this test's folder. */
const members = (): string[] =>
  readdirSync("/proc").filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(`--data-dir\0${folder}`);
    } catch {
      return false; // it has ended meanwhile
    }
  });

const until = async (holds: () => boolean): Promise<void> => {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 20));
};

describe("a running cluster", () => {
  it("gets the same load, is checked on what clients saw though answers get lost, and is left as it was", async () => {
    const etcd = new FakeEtcd();
    let asked = 0;
    const unreliable: Mood = (asking) => (asking === "KV/Put" && ++asked % 20 === 2 ? "take and hang up" : "answer");
    const cluster = await Promise.all([serve(etcd, unreliable), serve(etcd, unreliable), serve(etcd)]);
    const words =
      "run -p etcd --workload mixed --clients 2 --warmup 100ms --duration 500ms --history --json --out running";
    const endpoints = cluster.map(({ endpoint }) => endpoint).join(",");
    const { code, stdout, stderr } = await runCommand([...words.split(" "), "--endpoints", endpoints], folder, {
      replies: 200,
    });
    await Promise.all(cluster.map((member) => member.stop()));
    expect([code, stderr]).toEqual([0, ""]);
    const [run] = (JSON.parse(stdout) as ResultFile).runs;
    expect(run).toMatchObject({
      protocol: "etcd",
      title: "etcd 3.4.99 (external)",
      external: true,
      transport: "tcp",
      simulated: false,
      replicas: 3,
      messages: null,
      leaderChanges: null,
      paths: null,
      environment: { durability: "unknown" },
      latencyMs: { commit: { count: 0 }, execute: { count: 0 } },
      checks: {
        linearizable: true,
        converged: true,
        ledger: "unknown",
        exactlyOnce: "unknown",
        durable: "unknown",
        invariants: "unknown",
      },
    });
    expect(run!.completed).toBeGreaterThan(0);
    expect(run!.unknown).toBeGreaterThan(0);
    for (const { latencyMs } of run!.sites) expect(latencyMs.response.count).toBeGreaterThan(0);
    expect(etcd.keys).toEqual([]);

    const given = readFileSync(join(folder, "running/history.jsonl"), "utf8")
      .split("\n")
      .filter((line) => line.includes('"info"'));
    expect(given.length).toBe(run!.unknown);
    expect((await runCommand(["check", "running/history.jsonl"], folder)).code).toBe(0);
    expect(await runCommand(["compare", "running", "running"], folder)).toMatchObject({ code: 0, stderr: "" });
  });
});

describe.skipIf(process.platform !== "linux")("a program that is taken for etcd", () => {
  beforeAll(() => {
    const program = fileURLToPath(new URL("../hosts/external/etcd/fake-program.ts", import.meta.url));
    writeFileSync(join(folder, "etcd"), `#!/bin/sh\nexec "${process.execPath}" "${program}" "$@"\n`);
    chmodSync(join(folder, "etcd"), 0o755);
    process.env["PATH"] = `${folder}${delimiter}${path}`;
  });
  afterAll(() => {
    process.env["PATH"] = path;
  });

  it("is started, stands in the table as external, and leaves nothing behind", async () => {
    // A shared terminal does not have this PATH.
    const terminal = new Terminal(shortRunOptions);
    onTestFinished(() => terminal.close());
    const words = "run -p etcd --replicas 1 --clients 1 --warmup 0s --duration 200ms --out own --verbose";
    const { code, stdout, stderr } = await terminal.run(words.split(" "), folder, { replies: 1 });
    expect([code, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(/^etcd 3\.4\.99 \(external, fsync\) .*only from its clients$/m);
    expect(stdout).toMatch(
      /^etcd \(external\) +[\d,.]+ +[\d.]+ ms +[\d.]+ ms +– +– +– +[\d.]+ % +– +–( +(limited by the load generator|–))?$/m,
    );
    expect(readFileSync(join(folder, "own/report.html"), "utf8")).toContain("etcd 3.4.99 (external, fsync)");
    expect([members(), readdirSync(join(folder, "own")).includes("cluster")]).toEqual([[], false]);
  });

  it.each(["SIGINT", "SIGKILL"] as const)("ends with the run: %s", async (signal) => {
    const words = `run -p etcd --replicas 1 --clients 1 --duration 60s --out ${join(folder, signal)}`;
    const run = spawn(process.execPath, [launcher, ...words.split(" ")], { cwd: folder, stdio: "ignore" });
    const ended = new Promise<number | null>((resolve) => run.once("exit", resolve));
    await until(() => members().length === 1);
    run.kill(signal);
    expect(await ended).toBe(signal === "SIGINT" ? 130 : null);
    await until(() => members().length === 0);
  });
});
