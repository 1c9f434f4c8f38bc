import { describe, expect, test } from "vitest";
import { loadWorkload } from "../../../../src/hosts/plugins/modules.ts";
import { ClientsHost } from "../../../../src/hosts/runtime/node/clients-host.ts";
import { phase } from "../../../../src/hosts/runtime/node/phase.ts";
import { overOwnConnections } from "../../../../src/hosts/runtime/node/request-sender.ts";
import type { RunSettings } from "../../../../src/hosts/runtime/node/settings.ts";
import { FrameQueue } from "../../../../src/hosts/transport/frames.ts";
import { settingsWith } from "../fixtures/settings.ts";

const nothing = (): void => {};
const runtime = { now: 0, cpu: 0, reaches: () => true, report: nothing, progressed: nothing };

/** Returns the replicas that the client of each of three sites has dialled when the run begins to wait for connections. */
const dialledWith = async (faults: RunSettings["faults"]): Promise<number[][]> => {
  const settings = settingsWith({ clientsPerSite: 1, faults });
  const dialled: number[][] = [[], [], []];
  let awaited: number[][] = [];
  const connections = {
    slots: 0,
    frames: () => new FrameQueue(),
    connect: (node: number, client: number) => void dialled[client]!.push(node),
    onceConnected: () => void (awaited = dialled.map((nodes) => nodes.toSorted((a, b) => a - b))),
    stopWaiting: nothing,
  };
  const workload = await loadWorkload(settings.workload);
  new ClientsHost(runtime, 0, settings, workload, overOwnConnections(connections, 1), [null]).enter(phase.prepare);
  return awaited;
};

describe("before the load starts, a client with its own connections dials", () => {
  test("only the replica that it asks, if the run has no scenario", async () => {
    expect(await dialledWith(null)).toEqual([[0], [1], [2]]);
  });

  test("every replica if the run has a scenario, so that a failover waits for no handshake", async () => {
    const all = [0, 1, 2];
    expect(await dialledWith({ steps: [] })).toEqual([all, all, all]);
  });
});
