/** A cluster that people start node by node, and `paxbench run --cluster` against it. */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ClusterFile } from "../../src/bench/plan/cluster/cluster-file.ts";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { clusterOf, NodeProcess, until, written } from "../support/cluster.ts";
import { launcher, runNode, waitingFor, type Ended, type CommandOptions } from "../support/command.ts";
import { expectRefusal, localPorts } from "../support/refusal.ts";
import { runCommand } from "../support/terminal.ts";
import { expectTexts } from "../support/texts.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-cluster-")));
const started: NodeProcess[] = [];
afterAll(async () => {
  await Promise.all(started.map((node) => node.end("SIGKILL")));
  rmSync(folder, { recursive: true });
});

const start = (command: "replica" | "load", id: number, file: string): NodeProcess => {
  const node = new NodeProcess(command, id, file);
  started.push(node);
  return node;
};

const run = (file: string, words: string, options: CommandOptions = { replies: 1 }): Promise<Ended> =>
  runCommand(["run", "--cluster", file, "--no-report", ...words.split(" ")], folder, options);
const short = "--duration 500ms --warmup 200ms --clients 2 --set think=1";
/** The first few requests of this load are enough for `loaded`, however slow the machine is. */
const bulky = "--warmup 0s --clients 2 --set valueBytes=30000 --set think=100";
const resultOf = (out: string): ResultFile =>
  JSON.parse(readFileSync(join(folder, out, "result.json"), "utf8")) as ResultFile;

const certificate = (name: string): string =>
  fileURLToPath(new URL(`../hosts/transport/tcp/fixtures/${name}`, import.meta.url));
const tls = { ca: certificate("ours-ca.pem"), cert: certificate("ours.pem"), key: certificate("ours.key") };

const quiet = (nodes: readonly NodeProcess[]) => {
  let before = -1;
  return async (): Promise<boolean> => {
    const now = nodes.reduce((sum, node) => sum + node.written, 0);
    const still = now === before;
    before = now;
    await new Promise((resolve) => setTimeout(resolve, 300));
    return still;
  };
};

describe.runIf(process.platform === "linux")("three replicas and two loads, with mutual TLS", () => {
  let file: string;
  let replicas: readonly NodeProcess[];
  let loads: readonly NodeProcess[];
  /** This shows that the loads have logged more than they do while no run is in progress. */
  const loaded = async (): Promise<void> => {
    const before = loads.map((load) => load.written);
    await until(() => loads.every((load, id) => load.written > before[id]! + 100_000));
  };

  beforeAll(async () => {
    file = written(folder, "cluster.yaml", await clusterOf(3, 2, { tls }));
    replicas = [0, 1, 2].map((id) => start("replica", id, file));
    loads = [0, 1].map((id) => start("load", id, file));
    await Promise.all([...replicas, ...loads].map((node) => node.listening()));
  }, 120_000);

  it("serve one run after the other; nothing of one is seen in the next", async () => {
    // Same seed, so the same operations of the same clients; `mixed` reads keys and ranges that the run before wrote.
    const severalWithinASecond = "--duration 100ms --warmup 0ms --clients 2 --repeat 4";
    for (const [number, words] of [severalWithinASecond, short].entries()) {
      const out = `served-${number}`;
      const { code, stderr } = await run(file, `${words} --workload mixed --out ${out}`);
      expect([code, stderr]).toEqual([0, ""]);
      for (const result of resultOf(out).runs) {
        expect(result).toMatchObject({ transport: "tcp", unknown: 0, gone: [], violations: [] });
        expect(result.checks).toMatchObject({ ledger: true, converged: true, exactlyOnce: true, durable: true });
        expect(result.completed).toBeGreaterThan(0);
      }
    }
  });

  it("tell runs apart that begin at the same moment, as by two clocks", async () => {
    writeFileSync(join(folder, "clock.mjs"), "Date.now = () => 1_800_000_000_000;");
    for (const out of ["one", "other"]) {
      const words = `run --cluster ${file} ${short} --no-report --out ${out}`;
      const { code, stderr } = await runNode(
        ["--import", join(folder, "clock.mjs"), waitingFor({ replies: 1 }), launcher, ...words.split(" ")],
        folder,
      );
      expect([code, stderr]).toEqual([0, ""]);
      expect(resultOf(out).runs[0]).toMatchObject({ unknown: 0, checks: { ledger: true, durable: true } });
    }
  });

  it("take part in one run at a time; when who leads it is killed, loads stop and the next run finds all in order", async () => {
    const words = `run ${bulky} --duration 10m --out busy`;
    const busy = spawn(process.execPath, [launcher, ...words.split(" "), "--cluster", file], {
      cwd: folder,
      stdio: "ignore",
    });
    try {
      await loaded();
      const refused = await run(file, `${short} --out refused`);
      expectRefusal(refused, "another run", /(?<=:)\d+|(?<=; ).*/g);
      expect(refused.stderr).toContain("load 1 at");
      expect(existsSync(join(folder, "refused"))).toBe(false);
      expect(resultOf("busy").incomplete).toBe(true);
    } finally {
      busy.kill("SIGKILL");
    }
    await until(quiet(loads));
    const next = await run(file, `${short} --out next`);
    expect([next.code, next.stderr]).toEqual([0, ""]);
    expect(resultOf("next").runs[0]).toMatchObject({ unknown: 0, gone: [], violations: [] });
  });

  it("refuse a run whose workload a load does not have, and serve on", async () => {
    // Here it is; the loads were started in another folder.
    writeFileSync(
      join(folder, "local.mjs"),
      `export { default } from ${JSON.stringify(new URL("../../workloads/conflict/index.ts", import.meta.url).href)};`,
    );
    expectRefusal(await run(file, `${short} --workload ./local.mjs --out workload`), "./local.mjs", /(?<=^load )[01]/g);
  });

  it("go on without a replica that is killed; it is not checked, and the result says so", async () => {
    const ended = run(file, `${bulky} --duration 500ms --out killed`, { afterFile: "is-killed", replies: 10 });
    await loaded();
    await replicas[2]!.end("SIGKILL");
    writeFileSync(join(folder, "is-killed"), "");
    const { code, stdout, stderr } = await ended;
    expect(code).toBe(0);
    expectTexts(stderr.trimEnd().split("\n"), /^replica 2: /);
    expect(stdout).toMatch(/checked without replica 2/);
    const [result] = resultOf("killed").runs;
    expect(result).toMatchObject({
      gone: [2],
      warnings: expect.arrayContaining([expect.objectContaining({ rule: "lost" })]),
      violations: [],
      checks: { ledger: true, converged: true, exactlyOnce: true },
    });
  });

  it("end when they are told to", async () => {
    // The previous test has killed replica 2.
    const running = [...replicas.slice(0, 2), ...loads];
    expect(await Promise.all(running.map((node) => node.end("SIGTERM")))).toEqual(running.map(() => 0));
  });
});

it("a run names the nodes that are not there, and those of another cluster", async () => {
  const cluster: ClusterFile = await clusterOf(3, 2);
  const file = written(folder, "partial.yaml", cluster);
  const other = written(folder, "other.yaml", { ...cluster, name: "other" });
  const nodes = [start("replica", 0, file), start("replica", 1, other), start("load", 1, file)];
  await Promise.all(nodes.map((node) => node.listening()));
  const ended = await run(file, `${short} --out missing`);
  expectRefusal(ended, "cluster test", localPorts);
  expect(ended.stderr.match(/127\.0\.0\.1:\d+/g)).toEqual([...cluster.replicas.slice(1), cluster.loads[0]]);
  expect(nodes[1]!.log).toContain(/refused: [^;]+/.exec(ended.stderr)![0]);
});

it("a node that has no such address ends with one line", async () => {
  const file = written(folder, "nowhere.yaml", {
    name: "nowhere",
    protocol: "raft",
    replicas: ["nowhere.invalid:7000"],
    loads: ["127.0.0.1:7001"],
    insecure: true,
  });
  const ended = await runNode([launcher, "replica", "--cluster", file, "--id", "0"], folder);
  expectRefusal(ended, "nowhere.invalid", /\bE[A-Z_]+/g);
});

describe("what a cluster decides, no flag does", () => {
  const cases = [
    ["-p raft", "protocol"],
    ["--replicas 5", "replicas"],
    ["--leader 1", "leader"],
    ["--transport sim", "transport"],
    ["--transport inproc", "transport"],
    ["--durability fsync", "durability"],
    ["--topology lan", "topology"],
    ["--scenario leader-crash", "scenario"],
    ["--set batch=1", "set batch"],
  ] as const;
  it.each(cases)("%s", async (words, flag) => {
    const file = written(folder, "decides.yaml", await clusterOf(3, 1));
    expectRefusal(await runCommand(["run", "--cluster", file, ...words.split(" ")], folder), `--${flag}`);
  });
});
