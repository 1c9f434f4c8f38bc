/** Nothing stays of a service, however it ends. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { Service } from "../../support/service.ts";

const withPausedReplica = async () => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
  const args = ["-p", "raft", "--replicas", "1", "--spares", "0", "--data", ".", "--timeout", "10m"];
  const service = await Service.start(args, folder);
  onTestFinished(async () => {
    await service.stop("SIGKILL");
    rmSync(folder, { recursive: true });
  });
  await service.step({ pause: { replica: 0, for: "10m" } });
  return { service, port: (await readCluster(join(folder, "cluster.yaml"))).replicas[0].port };
};

test("a paused replica ends when its service is killed", async () => {
  const { service, port } = await withPausedReplica();
  await service.stop("SIGKILL");
  const isGone = () => {
    const socket = connect(port, "127.0.0.1");
    return once(socket, "connect").then(
      () => void socket.destroy(),
      () => true,
    );
  };
  await expect.poll(isGone, { timeout: 30_000 }).toBe(true);
});

test("a service ends though a message waits for its answer", async () => {
  const { service } = await withPausedReplica();
  const socket = new WebSocket(`${service.url.replace("http", "ws")}/v1/topics/t?after=0`);
  await once(socket, "open");
  socket.send("m");
  await service.cluster();
  expect(await service.stop()).toBe(0);
});
