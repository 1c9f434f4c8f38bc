/** Processes that are killed under load and restarted on their journals. */
import { spawnSync, type ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import type { ClusterFactory } from "../../../src/hosts/runtime/coordinator/coordinate.ts";
import type { Step } from "../../../src/cluster/faults/scenario.ts";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { processes } from "../../../src/hosts/runtime/processes/run.ts";
import type { Durability } from "../../../src/hosts/runtime/node/settings.ts";
import { settingsWith } from "./fixtures/settings.ts";
import { runUntilServed } from "../../support/windows.ts";
import { until } from "../../support/cluster.ts";
import { raftAndEPaxos, sampled, wide } from "../../support/wide.ts";

const protocolFile = (name: string): string =>
  fileURLToPath(new URL(`../../../protocols/${name}/index.ts`, import.meta.url));
const second = 1_000_000;

const root = mkdtempSync(join(tmpdir(), "paxbench-"));
afterAll(() => rmSync(root, { recursive: true }));

const writeCluster = async (protocol: string, durability: Durability) => {
  const folder = mkdtempSync(join(root, "cluster-"));
  const ports = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const file = join(folder, "cluster.yaml");
  writeFileSync(
    file,
    JSON.stringify({ name: folder, protocol, replicas: ports.slice(0, 3), loads: ports.slice(3), durability }),
  );
  return { file, folder };
};

const clusterWith = async (name: string, durability: Durability, steps: readonly Step[], think = 2000) => {
  const protocol = protocolFile(name);
  const { file, folder } = await writeCluster(protocol, durability);
  const settings = settingsWith({
    protocol,
    protocolOptions: {},
    faults: { steps },
    think,
    duration: steps.at(-1)!.at + 1.5 * second,
    requestTimeout: second / 2,
  });
  return { create: processes(await readCluster(file)), settings, folder };
};

const runWith = async (
  name: string,
  durability: Durability,
  steps: readonly Step[],
  { mayStall = false, think }: { mayStall?: boolean; think?: number } = {},
) => {
  const { create, settings, folder } = await clusterWith(name, durability, steps, think);
  return { ...(await runUntilServed(create, settings, { mayStall })), folder };
};

/** This load suits a test whose fault need not meet a request under way. */
const calm = { think: 20_000 };

/** Restarted after half a second: in time, on a slow machine too. */
const killed = (at: number, ...replicas: readonly number[]): Step[] =>
  replicas.flatMap((replica): Step[] => [
    { at, fault: { type: "crash", replica } },
    { at: at + second / 2, fault: { type: "restart", replica } },
  ]);

describe("killed under load and restarted: everything acknowledged is there, everybody catches up", () => {
  sampled<readonly [string, string, Durability, readonly Step[]]>(
    test,
    [
      [
        "a follower, and again before it is back",
        "raft",
        "wal",
        [...killed(second / 2, 1), ...killed(second * 1.05, 1)],
      ],
      // OmniPaxos relies on the events of its connections, and EPaxos has no leader. The simulator restarts every protocol.
      ...["epaxos", "omnipaxos"].map(
        (name) =>
          [
            "the leader, then all at once",
            name,
            "fsync",
            [...killed(second / 2, 0), ...killed(3 * second, 0, 1, 2)],
          ] as const,
      ),
    ],
    raftAndEPaxos,
  )("%s, %s, %s", async (_, name, durability, steps) => {
    const { violations, examined, unknown, gone, messagesCounted, recorder, executedCommands, folder } = await runWith(
      name,
      durability,
      steps,
    );
    expect({ violations, unknown, gone, messagesCounted }).toEqual({
      violations: [],
      unknown: 0,
      gone: [],
      messagesCounted: false,
    });
    expect(examined.durable).toBeGreaterThan(0);
    expect(examined.converged).toBeGreaterThan(0);
    expect(recorder.counts.completed).toBeGreaterThan(0);
    expect(new Set(executedCommands).size).toBe(1);
    expect(readFileSync(join(folder, "data", "replica-1", "journal")).length).toBeGreaterThan(48);
  });
});

// cli/run-tcp.system.test.ts kills a leader of Raft every time.
test.each([
  ["the leader", 0],
  ["a follower", 1],
])("the others serve while %s is down, and it catches up after its restart", wide, async (_, victim) => {
  const { create, settings } = await clusterWith("raft", "fsync", killed(second / 2, victim));
  let isRestarted = false;
  const restartedAfterReplies: ClusterFactory = (given, listener) => {
    const cluster = create(given, listener);
    const restart = cluster.machines!.restart.bind(cluster.machines);
    cluster.machines!.restart = async (replica) => {
      // The first rise of the count may be for replies from before the crash.
      for (let rises = 0; rises < 2; rises++) {
        const before = cluster.completed;
        await until(() => cluster.completed > before);
      }
      restart(replica);
      isRestarted = true;
    };
    return cluster;
  };
  const { violations, unknown, gone, executedCommands, examined } = await runUntilServed(
    restartedAfterReplies,
    settings,
    { after: () => isRestarted },
  );
  expect({ violations, unknown, gone }).toEqual({ violations: [], unknown: 0, gone: [] });
  expect(new Set(executedCommands).size).toBe(1);
  expect(examined.durable).toBeGreaterThan(0);
});

const withoutPower = (...replicas: readonly number[]): Step[] =>
  killed(second, ...replicas).map(({ at, fault }) => ({
    at,
    fault: fault.type === "crash" ? { ...fault, unsynced: "lost" } : fault,
  }));

describe("a machine that loses its power", () => {
  // partitions.system.test.ts cuts the power of Raft with fsync every time.
  test("has all that was acknowledged, with fsync", wide, async () => {
    const { violations, examined, unknown, gone } = await runWith("raft", "fsync", withoutPower(0, 1, 2));
    expect({ violations, unknown, gone }).toEqual({ violations: [], unknown: 0, gone: [] });
    expect(examined.durable).toBeGreaterThan(0);
  });

  test("has lost it with wal, and the verdict says so", async () => {
    const { violations } = await runWith("raft", "wal", withoutPower(0, 1, 2), { ...calm, mayStall: true });
    expect(violations).toEqual([
      { check: "durable", detail: expect.stringMatching(/^acknowledged .*--durability wal .*power cut/) },
    ]);
  });
});

test("a replica whose journal is damaged names file and byte and does not start; the others go on", async () => {
  const { violations, unknown, gone, lost, recorder } = await runWith(
    "raft",
    "fsync",
    [
      { at: second, fault: { type: "damage", replica: 1 } },
      { at: 1.5 * second, fault: { type: "restart", replica: 1 } },
    ],
    calm,
  );
  expect({ violations, unknown, gone, lost }).toEqual({
    violations: [],
    unknown: 0,
    gone: [1],
    lost: [
      {
        replica: 1,
        reason: expect.stringMatching(/^does not start: \S+\/replica-1\/journal: damaged at byte \d+: /),
      },
    ],
  });
  expect(recorder.counts.completed).toBeGreaterThan(0);
});

const small = ["--mount", "--map-root-user", "sh", "-c", 'mount -t tmpfs -o size=128k none "$0" && exec "$@"'];
const canMount = spawnSync("unshare", [...small, tmpdir(), "true"]).status === 0;

test.skipIf(!canMount)(
  "a replica whose disk is full stops and says so; the others go on, nothing acknowledged is lost",
  wide,
  async () => {
    const { file, folder } = await writeCluster(protocolFile("raft"), "fsync");
    const disk = join(folder, "data", "replica-1");
    mkdirSync(disk, { recursive: true });
    const script = fileURLToPath(new URL("./fixtures/full-disk.ts", import.meta.url));
    const { stdout, stderr } = spawnSync("unshare", [...small, disk, process.execPath, script, file], {
      encoding: "utf8",
    });
    const reason = `stopped: cannot write ${join(disk, "journal")}: ENOSPC: no space left on device, write`;
    expect(stderr).toBe(`replica 1: ${reason}: the run goes on, and does not check it\n`);
    const { completed, examined, ...outcome } = JSON.parse(stdout);
    expect(outcome).toEqual({ violations: [], unknown: 0, gone: [1], lost: [{ replica: 1, reason }] });
    expect(examined.durable).toBeGreaterThan(0);
    expect(completed).toBeGreaterThan(0);
  },
);

/** Node reports a process's exit and the end of its output in either order. Here the output always ends later. */
const delayOutput = (message: unknown) => {
  const { process: child } = message as { process: ChildProcess };
  child.once("exit", () => {
    if (child.stderr === null) return;
    Object.defineProperty(child.stderr, "closed", { value: false });
    setImmediate(() => child.stderr!.emit("close"));
  });
};

test("the end of a killed node is not taken for that of its successor", async () => {
  subscribe("child_process", delayOutput);
  onTestFinished(() => void unsubscribe("child_process", delayOutput));
  const steps = killed(0, 0, 1, 2).map((step) => ({ ...step, at: second / 2 }));
  const { lost, violations } = await runWith("raft", "wal", steps, calm);
  expect({ lost, violations }).toEqual({ lost: [], violations: [] });
});
