/** Partitions of Raft with a manager of EPaxos, on live nodes. test/cluster/group has the other hosts. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseOptions, second } from "paxbench";
import { afterAll, describe, expect, test } from "vitest";
import { undecidedIn } from "../../../src/cluster/group/checks.ts";
import checkTask from "../../../src/bench/run/check-task.ts";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { processes } from "../../../src/hosts/runtime/processes/run.ts";
import { threads } from "../../../src/hosts/runtime/threads/run.ts";
import { settingsWith } from "./fixtures/settings.ts";
import { runUntilServed } from "../../support/windows.ts";
import { sampled, wide } from "../../support/wide.ts";

const use = async (name) => {
  const protocol = resolvePlugin("protocol", name, ".");
  return { protocol, options: parseOptions(name, (await loadProtocol(protocol)).options, new Map()) };
};
const [raft, epaxos] = [await use("raft"), await use("epaxos")];

const workload = resolvePlugin("workload", "mixed", ".");
const mixed = new Map(Object.entries({ keys: "6", txns: "0" }));
const workloadOptions = parseOptions("mixed", (await loadWorkload(workload)).options, mixed);

const settingsFor = (steps, duration, spread = false) =>
  settingsWith({
    protocol: raft.protocol,
    protocolOptions: raft.options,
    partitioning: { splits: ["k3"], spread, managers: 3 },
    manager: epaxos,
    workload,
    workloadOptions,
    history: true,
    clientsPerSite: 2,
    think: 2000,
    duration,
    requestTimeout: second / 2,
    faults: { steps },
  });

const moved = [{ range: 1, source: 1, target: 0 }];

/** Returns the moves that have completed. */
const expectCorrect = async ({ violations, examined, unknown, failed, lagging, history, faults }) => {
  expect({ violations, unknown, failed, lagging }).toEqual({ violations: [], unknown: 0, failed: 0, lagging: false });
  expect(undecidedIn(examined).filter((check) => check !== "leaders")).toEqual(["agreement", "invariants"]); // EPaxos has no leaders.
  expect((await checkTask({ jsonLines: history })).examined.linearizable).toBeGreaterThan(0);
  return faults.moves.filter(({ to }) => to < Infinity);
};

const move = (at) => ({ at, fault: { type: "move", range: 1, to: 0 } });
const crash = (replica) => ({ at: second, fault: { type: "crash", replica, unsynced: "lost" } });
const restart = (replica) => ({ at: 2 * second, fault: { type: "restart", replica } });

sampled(test, [false, true])("in threads a range moves under load, with spread %s", async (spread) => {
  expect(
    await expectCorrect(await runUntilServed(threads, settingsFor([move(second / 5)], second / 2, spread))),
  ).toMatchObject(moved);
});

test("in threads a manager that is cut off moves a range only after the heal", async () => {
  const isolate = { at: 0, fault: { type: "isolate", replica: "all", manager: true } };
  const outcome = await runUntilServed(
    threads,
    settingsFor([isolate, move(second / 10), { at: second / 2, fault: { type: "heal" } }], second),
  );
  const healed = outcome.faults.faultEvents.find(({ fault }) => fault.type === "heal");
  expect((await expectCorrect(outcome))[0].frozen).toBeGreaterThan(healed.at);
});

describe("over TCP", () => {
  const root = mkdtempSync(join(tmpdir(), "paxbench-"));
  afterAll(() => rmSync(root, { recursive: true }));

  const run = async (settings, durability = "fsync") => {
    const ports = (await freePorts(7)).map((port) => `127.0.0.1:${port}`);
    const file = join(mkdtempSync(join(root, "cluster-")), "cluster.yaml");
    const nodes = { replicas: ports.slice(0, 3), manager: { replicas: ports.slice(3, 6), protocol: "epaxos" } };
    const cluster = { name: "test", protocol: "raft", partitions: [{}, { from: "k3" }], loads: [ports[6]], durability };
    writeFileSync(file, JSON.stringify({ ...cluster, ...nodes }));
    return runUntilServed(processes(await readCluster(file)), settings, { mayStall: durability === "wal" });
  };

  const powerCut = [0, 1, 2].flatMap((replica) => [crash(replica), restart(replica)]);

  test("a range moves although the node of its target's leader has crashed", wide, async () => {
    const outcome = await run(settingsFor([crash(0), move(second)], 3 * second));
    expect(await expectCorrect(outcome)).toMatchObject(moved);
    expect(outcome.gone).toEqual([0]);
  });

  test("a range moves although a node of the manager and its source's leader have crashed", wide, async () => {
    const crashes = [{ manager: true }, { partition: 1 }].map((scope) => ({
      at: second,
      fault: { type: "crash", replica: "leader", ...scope },
    }));
    const outcome = await run(settingsFor([...crashes, move(second)], 3 * second));
    expect(await expectCorrect(outcome)).toMatchObject(moved);
    expect(outcome.gone).toEqual([1, 3]);
  });

  test("after a power cut on all nodes, a range that has moved recovers from the journals alone", async () => {
    expect(await expectCorrect(await run(settingsFor([move(second / 2), ...powerCut], 4 * second)))).toMatchObject(
      moved,
    );
  });

  test("without fsync that power cut loses writes of both partitions", wide, async () => {
    const { violations } = await run(settingsFor(powerCut, 4 * second), "wal");
    expect(violations).toEqual(
      [0, 1].map((group) => ({
        check: "durable",
        detail: expect.stringMatching(`^partition ${group}: .*not a power cut`),
      })),
    );
  });
});
