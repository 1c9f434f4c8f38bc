/** A node and a coordinator on loopback, with orders that come when the other side does not expect them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { healthy } from "../../../../src/cluster/network/condition.ts";
import { readCluster } from "../../../../src/bench/plan/cluster/cluster-file.ts";
import type { ClusterListener } from "../../../../src/hosts/runtime/coordinator/cluster.ts";
import { phase, type Phase } from "../../../../src/hosts/runtime/node/phase.ts";
import type { NodeRole } from "../../../../src/hosts/runtime/node/runtime.ts";
import { Timers } from "../../../../src/hosts/runtime/node/timers.ts";
import { coordinatorNode } from "../../../../src/hosts/runtime/processes/config.ts";
import {
  decodeControl,
  encodeControl,
  encodeReport,
  type ProcessControl,
} from "../../../../src/hosts/runtime/processes/control.ts";
import { ProcessRuntime } from "../../../../src/hosts/runtime/processes/process-runtime.ts";
import { RemoteCluster } from "../../../../src/hosts/runtime/processes/remote-cluster.ts";
import { UsageError } from "../../../../src/sdk/core/errors.ts";
import { firstReplicas } from "../../../../src/sdk/core/ids.ts";
import { clusterOf, until, written } from "../../../support/cluster.ts";
import { settingsWith } from "../fixtures/settings.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-orders-"));
afterAll(() => rmSync(folder, { recursive: true }));

const config = await readCluster(written(folder, "cluster.yaml", await clusterOf(1, 1)));
const settings = settingsWith({ replicas: 1, clientsPerSite: 1 });
const attach: ProcessControl = { type: "attach", settings };
const enter = (entered: Phase): ProcessControl => ({ type: "enter", phase: entered });

/** Returns a node that does not listen, the phases that its role enters, and ways to drive it. */
const node = () => {
  const runtime = new ProcessRuntime(config, 0, () => {});
  const entered: Phase[] = [];
  const role: NodeRole = {
    timers: new Timers(1),
    enter: (each) => void entered.push(each),
    receive: () => {},
    timer: () => {},
    endTurn: () => {},
  };
  const send = (...orders: ProcessControl[]): void => {
    for (const bytes of orders.map(encodeControl)) runtime.received(coordinatorNode(config), bytes, 0, bytes.length);
  };
  const disconnect = (): void => runtime.linked(coordinatorNode(config), false);
  return { runtime, entered, send, disconnect, open: () => runtime.open(role) };
};

test("a node ignores orders until a run has attached", () => {
  const { entered, send, open } = node();
  open();
  send(enter(phase.drain), { type: "conditions", links: [{ to: 1, condition: healthy }] }, { type: "status" });
  expect(entered).toEqual([]);
  send(attach, enter(phase.prepare), enter(phase.start));
  expect(entered).toEqual([phase.start, phase.prepare]);
});

test("a new connection does not continue the run of an earlier one", () => {
  const { entered, send, open, disconnect } = node();
  open();
  send(attach, enter(phase.start));
  disconnect();
  send(enter(phase.measure));
  expect(entered).toEqual([phase.start]);
});

test("a node that starts late enters the phases of the attached run only", () => {
  const { entered, send, open, disconnect } = node();
  send(attach, enter(phase.measure));
  disconnect();
  send(attach, enter(phase.start));
  open();
  expect(entered).toEqual([phase.start]);
});

test("the clients of an earlier run do not enter the phases of the next one", () => {
  const { runtime, entered, send, open } = node();
  open();
  send(attach);
  runtime.awaitRole();
  send(enter(phase.start));
  expect(entered).toEqual([]);
  open();
  expect(entered).toEqual([phase.start]);
});

test("a coordinator sends no control messages to a replica that it has given up", async () => {
  const runtimes = [0, 1].map((self) => new ProcessRuntime(config, self, () => {}));
  const orders = runtimes.map((runtime) => {
    const types: string[] = [];
    runtime.received = (_, bytes, start, end) => void types.push(decodeControl(bytes.subarray(start, end)).type);
    return types;
  });
  await Promise.all(runtimes.map(({ endpoint }) => endpoint.listen()));
  const killed = vi.fn<ClusterListener["killed"]>();
  const lost = vi.fn<ClusterListener["lost"]>();
  const cluster = new RemoteCluster(settings, config, { killed, lost } as unknown as ClusterListener);
  cluster.logged = () => {};
  const linked = vi.spyOn(cluster, "linked");
  onTestFinished(async () => {
    await cluster.terminate();
    for (const { endpoint } of runtimes) endpoint.close();
  });
  await until(() => orders.every((types) => types.includes("attach")));
  cluster.enter(phase.start);
  await until(() => orders[0]!.includes("enter"));

  linked.mockClear();
  runtimes[0]!.endpoint.lose(coordinatorNode(config), null);
  await until(() => linked.mock.calls.some(([, up]) => up));
  cluster.enter(phase.prepare);
  cluster.requestStatus();
  await cluster.terminate();
  await until(() => !runtimes[0]!.reaches(coordinatorNode(config)));
  expect(killed).toHaveBeenCalledWith(0);
  expect(lost).toHaveBeenCalledWith(0, "was disconnected");
  expect(orders[0]).toEqual(["attach", "enter"]);
});

test("a node that clients cannot reach ends the run only if it is a member", async () => {
  const file = await readCluster(written(folder, "former-member.yaml", await clusterOf(2, 1)));
  const onRunningCluster = settingsWith({ replicas: 2, shared: { firstClient: 0, keyPrefix: "" } });
  const failed = vi.fn<ClusterListener["failed"]>();
  const listener = { failed, killed() {}, reported() {} } as unknown as ClusterListener;
  const cluster = new RemoteCluster(onRunningCluster, file, listener);
  onTestFinished(() => cluster.terminate());
  const report = (from: number, message: Parameters<typeof encodeReport>[0]): void => {
    const bytes = encodeReport(message);
    cluster.received(from, bytes, 0, bytes.length);
  };
  report(0, { type: "members", members: firstReplicas(1), changes: 1 });
  cluster.missed(1, file.replicas[1]!, "ECONNREFUSED");
  report(2, { type: "declined", reason: "no former member", unreachable: 1 });
  expect(failed).not.toHaveBeenCalled();
  report(2, { type: "declined", reason: "no member", unreachable: 0 });
  expect(failed.mock.calls).toEqual([["load 0", expect.any(UsageError)]]);
});
