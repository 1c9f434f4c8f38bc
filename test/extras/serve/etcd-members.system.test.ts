/** Several gateways of one cluster, as etcd's clients see them. */
// @module-tag wide
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Metadata } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { folderWith } from "../../support/saved.ts";
import { Service } from "../../support/service.ts";
import { EtcdClient, etcdMethod } from "./etcd-client.ts";

const key = Buffer.from("a");
const listOf = ({ client }) => client.call("Cluster/MemberList", {});

test("gateways list the same members, dead ones too, and one that is cut off says so", async () => {
  const folder = folderWith();
  const ports = await freePorts(6);
  const start = async (index, host, ...args) => {
    const replicas = [`${host}:${ports[3]}`, `127.0.0.1:${ports[4]}`];
    const file = join(folder, `${index}.yaml`);
    writeFileSync(
      file,
      JSON.stringify({ name: "lab", protocol: "raft", durability: "wal", replicas, loads: [`127.0.0.1:${ports[5]}`] }),
    );
    const service = await Service.start(
      ["--cluster", file, "--etcd-listen", `${ports[index]}`, "--timeout", "6s", ...args],
      folder,
    );
    const client = new EtcdClient(ports[index]);
    onTestFinished(() => (client.close(), service.stop()));
    return { service, client };
  };
  const [first, second] = await Promise.all([
    start(0, "127.0.0.1", "--id", "0"),
    start(1, "localhost", "--id", "1", "--etcd-advertise", `http://localhost:${ports[1]}`),
  ]);
  const third = await start(2, "127.0.0.1");
  const urls = ["127.0.0.1", "localhost", "127.0.0.1"].map((host, index) => `http://${host}:${ports[index]}`);
  const urlsAt = async (gateway) => (await listOf(gateway)).members.flatMap(({ clientUrls }) => clientUrls);
  for (const gateway of [first, second, third])
    await expect.poll(() => urlsAt(gateway), { timeout: 60_000 }).toEqual(urls);
  const lists = await Promise.all([first, second, third].map(listOf));
  const ids = lists.map(({ header }) => header.member);
  for (const { header, members } of lists)
    expect([header.cluster, members.map(({ id }) => id)]).toEqual([lists[0].header.cluster, ids]);

  await third.service.stop();
  expect(await urlsAt(first)).toEqual(urls);
  const remove = (id) => first.client.call("Cluster/MemberRemove", { id });
  await remove(ids[2]);
  await expect(remove(ids[2])).rejects.toThrow("member not found");
  await expect(remove(ids[1])).rejects.toThrow("paxbench members");

  const watch = (metadata) => {
    const stream = first.client.makeBidiStreamRequest(
      ...etcdMethod("Watch/Watch"),
      Metadata.fromHttp2Headers(metadata),
    );
    stream.write({ create: { key } });
    return { stream, failure: once(stream.resume(), "error").then(([{ details }]) => details) };
  };
  const [strict, patient] = [watch({ hasleader: "true" }), watch({})];
  await Promise.all([strict, patient].map(({ stream }) => once(stream, "data")));
  await second.service.stop();
  expect(await strict.failure).toBe("etcdserver: no leader");
  expect(await watch({ hasleader: "true" }).failure).toBe("etcdserver: no leader");
  expect(await urlsAt(first)).toEqual(urls.slice(0, 2));
  await first.service.stop();
  expect(await patient.failure).toBe("etcdserver: server stopped");
});
