/** Raft and EPaxos run as two groups on three live nodes, one of which fails. test/group has the other hosts. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { firstReplicas, parseOptions, second } from "paxbench";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import checkTask from "../../src/experiment/check-task.ts";
import { readCluster } from "../../src/plan/cluster-file.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../src/plugins/modules.ts";
import { freePorts } from "../../src/runtime/processes/ports.ts";
import { runInProcesses } from "../../src/runtime/processes/run.ts";
import { runInThreads } from "../../src/runtime/threads/run.ts";
import { isLong } from "../support/tiers.ts";
import { settingsWith } from "./fixtures/settings.ts";

const use = async (name) => {
  const protocol = resolvePlugin("protocol", name, ".");
  return { protocol, options: parseOptions(name, (await loadProtocol(protocol)).options, new Map()) };
};
const [raft, epaxos] = [await use("raft"), await use("epaxos")];

/** No replica is on the node of its own number, so a host that confuses the two fails. */
const secondGroup = (used = epaxos, nodes = [2, 0, 1]) => ({
  ...used,
  nodes,
  members: firstReplicas(nodes.length),
  initialLeader: 0,
});

/** Replica 1 of this protocol, which is on node 0, claims the ballot that replica 0 leads. */
const usurper = { protocol: settingsWith({}).protocol, options: { fault: "usurp", faulty: 1 } };

const workload = resolvePlugin("workload", "mixed", ".");
const workloadOptions = parseOptions("mixed", (await loadWorkload(workload)).options, new Map([["registers", "true"]]));

const settingsFor = (group, steps, duration) =>
  settingsWith({
    protocol: raft.protocol,
    protocolOptions: raft.options,
    moreGroups: [group],
    workload,
    workloadOptions,
    history: true,
    clientsPerSite: 2,
    think: 2000,
    warmup: 0,
    duration,
    requestTimeout: second / 2,
    faults: steps.length === 0 ? null : { steps },
  });

/** Returns the number of commands that each replica of each group has executed. */
const expectCorrect = (outcome) => {
  const { violations, undecided, unknown, failed, lagging, history } = outcome;
  expect({ violations, unknown, failed, lagging }).toEqual({ violations: [], unknown: 0, failed: 0, lagging: false });
  expect(undecided.filter((check) => check !== "leaders")).toEqual(["agreement", "invariants"]); // EPaxos has no leaders.
  expect(checkTask({ jsonLines: history, readBy: "log" })).toMatchObject({
    violations: [],
    history: { linearizable: true },
  });
  return [outcome.executedCommands, ...outcome.executedInMoreGroups];
};

/** Returns, for each group, whether it has executed something and all its replicas have executed the same. */
const caughtUp = (outcome) => expectCorrect(outcome).map((counts) => counts[0] > 0 && new Set(counts).size === 1);

/** Node 0 begins as Raft's leader. */
const crash = { at: second, fault: { type: "crash", replica: 0, unsynced: "lost" } };
const restart = { at: 2 * second, fault: { type: "restart", replica: 0 } };

const onAllNodes = (...steps) =>
  steps.flatMap(({ at, fault }) => [0, 1, 2].map((replica) => ({ at, fault: { ...fault, replica } })));

describe("in threads", () => {
  // A thread cannot be killed alone, so its node is paused instead.
  test("both groups serve, and catch up on a node that was stopped", async () => {
    const pause = { at: second / 10, fault: { type: "pause", replica: 0, for: second / 5 } };
    const outcome = await runInThreads(settingsFor(secondGroup(), [pause], second / 2));
    expect(caughtUp(outcome)).toEqual([true, true]);
  });

  test.runIf(isLong)("a group need not be on all nodes", async () => {
    const outcome = await runInThreads(settingsFor(secondGroup(raft, [2, 1]), [], second));
    expect(caughtUp(outcome)).toEqual([true, true]);
  });

  test.runIf(isLong)("a violation names its group", async () => {
    const { violations } = await runInThreads(settingsFor(secondGroup(usurper), [], 2 * second));
    expect(violations).toEqual([{ check: "leaders", detail: expect.stringMatching(/^group 1: /) }]);
  });
});

describe.runIf(isLong)("over TCP", () => {
  let folder;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "paxbench-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  const run = async (settings, durability = "fsync") => {
    const ports = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
    const file = join(folder, "cluster.yaml");
    const cluster = { name: folder, protocol: "raft", replicas: ports.slice(0, 3), loads: ports.slice(3), durability };
    writeFileSync(file, JSON.stringify(cluster));
    return runInProcesses(file, await readCluster(file), settings);
  };

  test("both groups go on without a node that has crashed", async () => {
    const outcome = await run(settingsFor(secondGroup(), [crash], 4 * second));
    const executed = expectCorrect(outcome);
    expect(outcome.gone).toEqual([0]);
    // The replicas on that node have reported no state.
    expect(executed.map((counts) => counts.map((count) => count > 0))).toEqual([
      [false, true, true],
      [true, false, true],
    ]);
  });

  test("a node that lost its power recovers both replicas", async () => {
    const outcome = await run(settingsFor(secondGroup(), [crash, restart], 5 * second));
    expect(caughtUp(outcome)).toEqual([true, true]);
  });

  test("after a power cut on all nodes, both groups recover from their journals alone", async () => {
    const outcome = await run(settingsFor(secondGroup(), onAllNodes(crash, restart), 6 * second));
    expect(caughtUp(outcome)).toEqual([true, true]);
  });

  test("without fsync that power cut hits the journals of both groups", async () => {
    const { violations } = await run(settingsFor(secondGroup(raft), onAllNodes(crash, restart), 6 * second), "wal");
    expect(violations).toEqual(
      [0, 1].map((group) => ({
        check: "durable",
        detail: expect.stringMatching(`^group ${group}: .*not a power cut`),
      })),
    );
  });

  test("a violation names its group, and a journal belongs to one group", async () => {
    const { violations } = await run(settingsFor(secondGroup(usurper), [], 2 * second));
    expect(violations).toEqual([{ check: "leaders", detail: expect.stringMatching(/^group 1: /) }]);

    await expect(run(settingsFor(secondGroup(usurper, [1, 2, 0]), [], second))).rejects.toThrow(
      /group-1.journal: the journal of another cluster: its list of nodes is 2, 0, 1; allowed: 1, 2, 0/,
    );
  });
});
