/** Members that change under load, in threads and over TCP: what holds however slow the machine is. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { membersOf, noReplicas } from "paxbench";
import { afterAll, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { undecidedIn } from "../../../src/cluster/group/checks.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { readCluster, type ClusterFile } from "../../../src/bench/plan/cluster/cluster-file.ts";
import type { Report } from "../../../src/hosts/runtime/node/reports.ts";
import type { ClusterFactory } from "../../../src/hosts/runtime/coordinator/coordinate.ts";
import type { RunOutcome } from "../../../src/hosts/runtime/coordinator/outcome.ts";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { processes } from "../../../src/hosts/runtime/processes/run.ts";
import { threads } from "../../../src/hosts/runtime/threads/run.ts";
import type { Members } from "../../../src/sdk/core/replies.ts";
import { settingsWith } from "./fixtures/settings.ts";
import { runUntilServed } from "../../support/windows.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-members-"));
afterAll(() => rmSync(folder, { recursive: true }));

const protocol = new URL("../../../protocols/raft/index.ts", import.meta.url).href;

const inProcesses = async (replicas: number, spares: number): Promise<ClusterFactory> => {
  const ports = (await freePorts(replicas + 1)).map((port) => `127.0.0.1:${port}`);
  const cluster: ClusterFile = {
    name: ports[0]!,
    protocol,
    replicas: ports.slice(0, replicas),
    spares,
    loads: ports.slice(replicas),
  };
  const file = join(folder, `${ports[0]}.yaml`);
  writeFileSync(file, JSON.stringify(cluster));
  return processes(await readCluster(file));
};

/** Also who the members are in the end. */
const run = async (
  placed: typeof inProcesses,
  faults: readonly Fault[],
): Promise<RunOutcome & { readonly members: readonly number[] }> => {
  const [replicas, spares] = [5, 2];
  const create = await placed(replicas, spares);
  const settings = settingsWith({
    protocol,
    protocolOptions: parseOptions("raft", raft.options as never, new Map()),
    replicas,
    spares,
    requestTimeout: 500_000,
    duration: 100_000,
    faults: { steps: faults.map((fault, i) => ({ at: i * 1000, fault })) },
  });
  let latest: Members = { members: noReplicas, changes: 0 };
  const watched: ClusterFactory = (given, listener) => {
    const reported = listener.reported.bind(listener);
    listener.reported = (node, report) => {
      if (report.type === "members" && report.changes > latest.changes) latest = report;
      reported(node, report);
    };
    return create(given, listener);
  };
  const outcome = await runUntilServed(watched, settings, { after: () => latest.changes === faults.length });
  return { ...outcome, members: membersOf(latest.members) };
};

const inThreads = (): Promise<ClusterFactory> => Promise.resolve(threads);

/** What replicas 0 to 2 executed reaches the checkers only after 3 and 4 have reported their last states. */
const withLateLeavers = async (): Promise<ClusterFactory> => (settings, listener) => {
  const reported = listener.reported.bind(listener);
  const late: [number, Report][] = [];
  const settled = new Set<number>();
  listener.reported = (node, report) => {
    if (node < 3 && settled.size < 2 && ["executed", "settled"].includes(report.type)) late.push([node, report]);
    else reported(node, report);
    if (node < 3 || report.type !== "settled" || settled.add(node).size < 2) return;
    for (const each of late.splice(0)) reported(...each);
  };
  return threads(settings, listener);
};

const allReplaced: readonly Fault[] = [
  { type: "replace", old: 0, new: 3 },
  { type: "replace", old: 1, new: 4 },
  { type: "remove", replica: 2 },
];

sampled<readonly [string, typeof inProcesses, readonly Fault[], readonly number[]]>(
  test,
  [
    ["one is added, in threads", inThreads, [{ type: "add", replica: 3 }], [0, 1, 2, 3]],
    ["the leader is replaced, in threads", inThreads, [{ type: "replace", old: "leader", new: 4 }], [1, 2, 4]],
    ["all leave, one after the other, in threads", inThreads, allReplaced, [3, 4]],
    ["all leave, and report late what is in the snapshots of the new members", withLateLeavers, allReplaced, [3, 4]],
    ["all leave, one after the other, in processes", inProcesses, allReplaced, [3, 4]],
  ],
  (_, index) => index === 1 || index === 3,
)("%s", async (_, placed, faults, expected) => {
  const outcome = await run(placed, faults);
  const { members, violations, examined, failed, unknown, gone, lost, executedCommands, recorder } = outcome;
  expect({ members, violations, failed, unknown, gone, lost }).toEqual({
    members: expected,
    violations: [],
    failed: 0,
    unknown: 0,
    gone: [],
    lost: [],
  });
  expect(undecidedIn(examined)).toEqual(["agreement", "invariants"]);
  expect(new Set(expected.map((member) => executedCommands[member])).size).toBe(1);
  expect(recorder.counts.completed).toBeGreaterThan(0);
  const { changes } = outcome.faults!;
  expect(changes).toHaveLength(faults.length);
  expect(membersOf(changes.at(-1)!.after)).toEqual(expected);
});
