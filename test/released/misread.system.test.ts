/** A cluster keeps the values that a release has misread from its file. */
import { execFile } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { readCluster } from "../../src/bench/plan/cluster/cluster-file.ts";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { launcher } from "../support/command.ts";
import { folderWith, notices, saved } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { journalsIn } from "./restore.ts";

const fixture = join(import.meta.dirname, "misread");

const withFreePorts = async (): Promise<string> => {
  const ports = await freePorts(3);
  return readFileSync(join(fixture, "cluster.yaml"), "utf8").replaceAll(/1751(\d)/g, (_, node) => String(ports[node]));
};

test("its journals open with the unchanged file", async () => {
  const told = notices();
  expect((await journalsIn(fixture)).config).toMatchObject({
    name: "2024.1",
    partitioning: { splits: ["250", "500"] },
  });
  expect(told).toEqual([expect.stringMatching(/00250 as 250.* keeps those values/)]);
});

test("a new cluster has the values as written", async () => {
  const config = await readCluster(saved(await withFreePorts()));
  expect(config).toMatchObject({ name: "2024.10", partitioning: { splits: ["00250", "00500"] } });
});

test("a client without the journals reads all keys", async () => {
  const [folder, text] = [folderWith(), await withFreePorts()];
  cpSync(fixture, folder, { recursive: true });
  writeFileSync(join(folder, "cluster.yaml"), text);
  const service = await Service.start(["--cluster", "cluster.yaml", "--id", "all", "--timeout", "60s"], folder);
  onTestFinished(() => service.stop());
  const keys = ["00100", "00300", "00600", "300", "600"];
  const input = Buffer.from(`\ufeff# all keys\r\n${keys.map((key) => `GET ${key}\r\n`).join("")}STOP\r\n`, "utf16le");
  const client = promisify(execFile)(process.execPath, [launcher, "client", "--cluster", saved(text)]);
  // The pipe stays open, so STOP must end the client.
  client.child.stdin.write(input);
  expect((await client).stdout).toBe(`${keys.map((key) => `GET ${key} ${key}\n`).join("")}STOP\n`);
});
