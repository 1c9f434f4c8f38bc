/** `paxbench snapshot` on running services. The fuzzer has its faults, and machines/backups.test.ts what a restore means. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { restoreFile } from "../../../src/extras/serve/backup/commands.ts";
import { freePorts } from "../../../src/hosts/runtime/processes/ports.ts";
import { until } from "../../support/cluster.ts";
import { expectRefusal } from "../../support/refusal.ts";
import { folderWith } from "../../support/saved.ts";
import { Service } from "../../support/service.ts";
import { runCommand } from "../../support/terminal.ts";
import { sampled } from "../../support/wide.ts";
import { EtcdClient } from "./etcd-client.ts";

const snapshot = (words, folder) => runCommand(`snapshot ${words}`.split(" "), folder);

const started = async (words, folder) => {
  const [port] = await freePorts(1);
  const service = await Service.start(`${words} --timeout 60s --etcd-listen ${port}`.split(" "), folder);
  const etcd = new EtcdClient(port);
  onTestFinished(async () => {
    etcd.close();
    await service.stop();
  });
  return Object.assign(service, { etcd });
};

const interruptAfterOnePart = (done) => {
  if (done > 0) throw new Error("interrupted");
};

const restoreFirstPart = async (file, cluster) =>
  expect(restoreFile(file, await readCluster(cluster), interruptAfterOnePart)).rejects.toThrow("interrupted");

sampled(test, [
  ["raft --spares 0", "epaxos"],
  ["pbft --replicas 4", "omnipaxos --replicas 1 --spares 0"],
  ["swiftpaxos", "pbft --replicas 4"],
])("a store of %s is saved under load, and restored into %s", async (from, to) => {
  const folder = folderWith();
  const old = await started(`-p ${from} --data old`, folder);
  // These make a file of several parts.
  const long = "v".repeat(400_000);
  await old.ask("PUT", "/v1/kv/long", long);
  const etag = (await old.ask("GET", "/v1/kv/long")).headers.get("ETag");
  await old.etcd.call("KV/Put", { key: Buffer.from("e"), value: Buffer.from(long) });
  let [acknowledged, isLoading] = [0, true];
  const load = async () => {
    for (let more = true; more; more = isLoading)
      acknowledged = Number((await old.ask("POST", "/v1/increment/n")).json.value);
  };
  const loading = load();
  await until(() => acknowledged > 0);
  const before = acknowledged;
  expect(await snapshot("save file --cluster old/cluster.yaml", folder)).toMatchObject({ code: 0, stderr: "" });
  isLoading = false;
  await loading;
  expectRefusal(await snapshot("restore file --cluster old/cluster.yaml", folder), "not empty");
  await old.stop();

  const fresh = await started(`-p ${to} --data new`, folder);
  expectRefusal(await snapshot("save none --cluster new/cluster.yaml --id 0", folder), "--id 0");
  await restoreFirstPart(join(folder, "file"), join(folder, "new/cluster.yaml"));
  expect((await fresh.ask("GET", "/v1/keys")).json.keys).toEqual([]);
  expectRefusal(await snapshot("save none --cluster new/cluster.yaml", folder), "interrupted");
  expect(await snapshot("restore file --cluster new/cluster.yaml", folder)).toMatchObject({ code: 0, stderr: "" });
  expect(Number((await fresh.ask("GET", "/v1/kv/n")).json.value)).toBeGreaterThanOrEqual(before);
  expect((await fresh.ask("PUT", "/v1/kv/long", "w", { "If-Match": etag })).status).toBe(412);
  expectRefusal(await snapshot("restore file --cluster new/cluster.yaml", folder), "restored");
  expect(fresh.log).not.toContain("vanished");
  await fresh.stop();

  const restarted = await started("--data new", folder);
  expect((await restarted.ask("GET", "/v1/kv/long")).json).toEqual({ key: "long", value: long, revision: 1 });
  const { header, found } = await restarted.etcd.call("KV/Range", { key: Buffer.from("e") });
  expect([found[0].value.length, header.revision > 1e9]).toEqual([long.length, true]);
  const lone = await snapshot("save lone --cluster new/cluster.yaml --id 0", folder);
  expect(lone).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/up to command [1-9]\d*, so later writes may be missing/),
  });
});

const nodes = "replicas: [127.0.0.1:1, 127.0.0.1:2, 127.0.0.1:3]";
const ofDice = fileURLToPath(new URL("../../released/backups/1.snapshot", import.meta.url));

test.each([
  ["save file", `protocol: abd\n${nodes}`, "abd"],
  ["restore DICE", `protocol: abd\n${nodes}`, "abd"],
  [
    "save file",
    `protocol: raft\n${nodes}\npartitions: [{ from: "" }, { from: m }]\nmanager: { replicas: [127.0.0.1:4] }`,
    "partitions",
  ],
  ["restore DICE", `protocol: raft\n${nodes}`, "dice"],
  ["restore DICE --id 0", `protocol: raft\n${nodes}`, "--id"],
  ["save file --id 3", `protocol: raft\n${nodes}`, "--id"],
  ["save cluster.yaml", `protocol: raft\n${nodes}`, "exists"],
  ["load file", `protocol: raft\n${nodes}`, "save"],
  ["save", `protocol: raft\n${nodes}`, "a file"],
])("%s is refused before it connects (%#)", async (words, file, subject) => {
  const folder = folderWith({ "cluster.yaml": `name: lab\n${file}\n` });
  expectRefusal(await snapshot(`${words.replace("DICE", ofDice)} --cluster cluster.yaml`, folder), subject);
  expect(existsSync(join(folder, "file"))).toBe(false);
});
