/** Runs the commands of the Kubernetes example, on free ports. */
// @module-tag wide
import { execFile, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";

const page = readFileSync(new URL("../../docs/examples/kubernetes/README.md", import.meta.url), "utf8");

const eventually = (check) => vi.waitFor(check, { timeout: 120_000, interval: 1000 });

test("Kubernetes' API server streams lists after a replica's crash, and after that of the whole store", async () => {
  const [etcd, rest, secure] = await freePorts(3);
  const text = page.replaceAll(/2379|7379|6443/g, (port) => ({ 2379: etcd, 7379: rest, 6443: secure })[port]);
  const [serve, apiServer, client, objects, list] = text.matchAll(/```sh\n(.*?)\n```/gs).map((block) => block[1]);
  const cwd = folderWith();
  const options = { cwd, env: { PATH: process.env.PATH, HOME: cwd } };
  const run = async (commands) => (await promisify(execFile)("sh", ["-ec", `${client}\n${commands}`], options)).stdout;
  const streamed = async () => (await run(list)).match(/(?<="name":")\w+|initial-events-end/g).toSorted();
  const start = () => Service.start([...serve.split(" ").slice(3), "--listen", `${rest}`], cwd);

  let store = await start();
  onTestFinished(() => store.stop());
  const server = spawn("sh", ["-ec", apiServer.replace("kube-apiserver", "exec $&")], options);
  onTestFinished(() => void server.kill("SIGKILL"));
  let log = "";
  server.stderr.on("data", (part) => (log = (log + part).slice(-2000)));
  const ready = async () => {
    await eventually(() => server.exitCode ?? run("k get --raw /readyz"));
    if (server.exitCode !== null) throw new Error(log);
  };

  await ready();
  expect(await run(objects)).toMatch(/"step":"crash".*created\nconfigmap\/after\nconfigmap\/before\n$/s);
  // The list of config maps can reach this write's revision only through a progress request.
  await run("k create namespace other");
  await eventually(async () => expect(await streamed()).toEqual(["after", "before", "initial-events-end"]));

  await store.stop("SIGKILL");
  store = await start();
  await ready();
  await run("k -n demo delete configmap before\nk -n demo create configmap again\nk create namespace last");
  await eventually(async () => expect(await streamed()).toEqual(["after", "again", "initial-events-end"]));
}, 300_000);
