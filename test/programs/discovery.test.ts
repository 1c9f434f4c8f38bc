/** Runs clusters that find each other through a real etcd, and through the service's own. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../src/hosts/runtime/processes/ports.ts";
import { launcher, runNode } from "../support/command.ts";
import { expectRefusal, localPorts } from "../support/refusal.ts";
import { folderWith } from "../support/saved.ts";
import { Service } from "../support/service.ts";
import { wide } from "../support/wide.ts";

/** The interval is long, because most checks start etcdctl. */
const eventually = (check) => vi.waitFor(check, { timeout: 60_000, interval: 500 });

/** Starts a program that ends with the test. */
const start = (file: string, args: string[], cwd: string) => {
  const child = spawn(file, args, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  const ended = once(child, "close");
  const program = { child, log: "", stop: async (signal) => (child.kill(signal), (await ended)[0]) };
  for (const output of [child.stdout, child.stderr]) output.on("data", (text) => (program.log += text));
  onTestFinished(() => program.stop("SIGKILL"));
  return program;
};

/**
 * No election in these tests can come from a timeout, which is ten minutes. So one schedule leaves Raft without a leader
 * for that long: a second candidate deposes the new leader before it has received that leader's first entry. The candidate
 * cannot win with its shorter log, and the deposed leader ignores the failure detector, because the last leader it knows
 * is itself. Candidates wait for a random part of a heartbeat, so a long heartbeat makes this schedule rare.
 */
const clusterFile = (options = "electionTimeout: 600000, heartbeat: 5000") =>
  `{ name: lab, protocol: raft, options: { ${options} }, replicas: 4, spares: 1, durability: wal }`;

const labAt = (url: string, name = "lab") => {
  const folder = folderWith({ "lab.yaml": clusterFile(), "other.yaml": clusterFile("heartbeat: 50") });
  const prefix = `/paxbench/${name}/`;
  const etcdctl = async (...args) => (await promisify(execFile)("etcdctl", ["--endpoints", url, ...args])).stdout;
  return {
    folder,
    etcdctl,
    keys: async () => {
      const lines = (await etcdctl("get", "--prefix", prefix)).trim().split("\n");
      const pairs = lines.flatMap((line, at) => (line.startsWith(prefix) ? [[line, lines[at + 1]]] : []));
      return Object.fromEntries(pairs.map(([key, value]) => [key.slice(prefix.length), value && JSON.parse(value)]));
    },
    replica: (id: number, endpoints = url) => {
      const words = `replica --cluster lab.yaml --id ${id} --discovery ${endpoints} --replace-after 1s`;
      return start(process.execPath, [launcher, ...words.split(" ")], folder);
    },
    run: (words: string) => runNode([launcher, ...words.split(" "), "--discovery", url], folder),
    gateway: async () => {
      const service = await Service.start(["--cluster", "lab.yaml", "--discovery", url], folder);
      onTestFinished(() => service.stop());
      return service;
    },
  };
};

const realEtcd = async () => {
  const [url, peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const lab = labAt(url);
  const flags = `--data-dir etcd --listen-client-urls ${url} --advertise-client-urls ${url} --listen-peer-urls ${peerUrl}
    --initial-advertise-peer-urls ${peerUrl} --initial-cluster default=${peerUrl} --heartbeat-interval 20 --election-timeout 200`;
  return { ...lab, url, startEtcd: () => start("etcd", flags.split(/\s+/), lab.folder) };
};

/** Waits for something that needs a leader. If that times out, the error has each replica's role and term. */
const onceLed = (service: Service, check) =>
  eventually(check).catch(async (cause) => {
    const { replicas } = await service.cluster();
    const states = replicas.map(({ replica, reachable, status }) => JSON.stringify({ replica, reachable, ...status }));
    throw new Error(`timed out with the replicas in these states:\n${states.join("\n")}`, { cause });
  });

const write = (service: Service, value: string) =>
  onceLed(service, async () => expect((await service.ask("PUT", "/v1/kv/key", value)).status).toBe(200));

const untilLinked = (lab, nodes: number[]) =>
  eventually(async () => {
    const keys = await lab.keys();
    for (const node of nodes) expect(keys[`replicas/${node}`].linked).toEqual(nodes.filter((each) => each !== node));
  });

test("replicas find each other, elect at once when the leader's lease ends, and replace it behind the lock", async () => {
  const lab = await realEtcd();
  const [unused] = await freePorts(1);
  const replicas = [0, 1, 2, 3].map((id) => lab.replica(id, `http://127.0.0.1:${unused},${lab.url}`));
  await eventually(() => expect(replicas[0].log).toContain("etcd is unavailable"));
  lab.startEtcd();
  const service = await lab.gateway();
  await write(service, "client data");
  await untilLinked(lab, [0, 1, 2, 3]);
  expect(await lab.etcdctl("get", "--prefix", "")).not.toContain("client data");

  const { port } = (await lab.keys())["addresses/1"];
  const elsewhere = folderWith({ "lab.yaml": clusterFile(), "other.yaml": clusterFile("heartbeat: 50") });
  const [twice, other] = await Promise.all(
    ["lab", "other"].map((file) =>
      lab.run(`replica --cluster ${join(elsewhere, file)}.yaml --id ${file === "lab" ? 1 : 2}`),
    ),
  );
  expectRefusal(twice, `127.0.0.1:${port}`, localPorts);
  expectRefusal(other, "option", localPorts);

  const lock = start("etcdctl", ["--endpoints", lab.url, "lock", "/paxbench/lab/lock"], lab.folder);
  await eventually(() => expect(lock.log).toContain("/paxbench/lab/lock/"));
  expect(await replicas[1].stop("SIGTERM")).toBe(0);
  replicas[1] = lab.replica(1);
  await untilLinked(lab, [0, 1, 2, 3]);
  expect((await lab.keys())["addresses/1"].port).not.toBe(port);

  replicas[0].child.kill("SIGSTOP");
  await eventually(async () =>
    expect(await lab.keys()).toMatchObject({ "replicas/1": { dead: [0] }, "replicas/2": { dead: [0] } }),
  );
  await write(service, "after the election");
  const refused = await service.ask("POST", "/v1/cluster/steps", { add: 3 });
  expect(refused).toMatchObject({ status: 409, json: { message: expect.stringContaining("lock is held") } });
  expect((await lab.run("members --cluster lab.yaml replace 0 3")).stderr).toContain("lock is held");

  // This is what a driver leaves behind if it dies. Another node must continue it under the same client number.
  const change = { members: [1, 2, 3], old: 0, new: 3, after: 0, client: 2 ** 50 + 1 };
  const watch = start("etcdctl", ["--endpoints", lab.url, "watch", "--rev=1", "/paxbench/lab/changes/0"], lab.folder);
  await lab.etcdctl("put", "/paxbench/lab/changes/0", JSON.stringify(change));
  await lock.stop("SIGINT");
  await onceLed(service, async () => {
    const keys = await lab.keys();
    for (const node of [1, 2, 3])
      expect(keys[`replicas/${node}`].groups).toEqual({ 0: { members: [1, 2, 3], changes: 1 } });
    expect(Object.keys(keys).filter((key) => /^(?:lock|changes)/.test(key))).toEqual([]);
  });
  await eventually(() => expect(watch.log).toContain("DELETE"));
  expect(watch.log.match(/^\{.*/gm)).toEqual([JSON.stringify(change)]);

  // The former member returns as a spare, and replaces the next one that dies.
  replicas[0].child.kill("SIGCONT");
  await untilLinked(lab, [0, 1, 2, 3]);
  await replicas[2].stop("SIGKILL");
  await onceLed(service, async () =>
    expect((await lab.keys())["replicas/0"].groups).toEqual({ 0: { members: [0, 1, 3], changes: 2 } }),
  );
  expect((await service.ask("GET", "/v1/kv/key")).json.value).toBe("after the election");
}, 180_000);

test("a spare replaces a member that has lost its folder, although a supervisor keeps starting it", async () => {
  const lab = await realEtcd();
  lab.startEtcd();
  const replicas = [0, 1, 2, 3].map((id) => lab.replica(id));
  const service = await lab.gateway();
  await write(service, "kept");
  await untilLinked(lab, [0, 1, 2, 3]);
  await onceLed(service, async () => expect((await service.cluster()).replicas[1].executed).toBeGreaterThan(0));
  await replicas[1].stop("SIGKILL");
  rmSync(join(lab.folder, "data", "replica-1"), { recursive: true });
  do {
    const again = lab.replica(1);
    expect([(await once(again.child, "close"))[0], again.log]).toEqual([2, expect.stringContaining("lost its state")]);
  } while ((await lab.keys())["replicas/0"].groups[0].changes === 0);
  expect((await lab.keys())["replicas/0"].groups[0].members).toEqual([0, 2, 3]);
  expect((await service.ask("GET", "/v1/kv/key")).json.value).toBe("kept");
}, 180_000);

test("a healthy cluster ignores an etcd that is down, wiped, or out of one replica's reach", wide, async () => {
  const lab = await realEtcd();
  const etcd = lab.startEtcd();
  const sockets = new Set();
  const proxy = createServer((near) => {
    const far = connect(Number(new URL(lab.url).port), "127.0.0.1");
    for (const socket of [near, far]) sockets.add(socket.on("error", () => near.destroy()));
    near.pipe(far).pipe(near);
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  onTestFinished(() => void proxy.close());
  const replicas = [0, 1, 2, 3].map((id) =>
    lab.replica(id, id === 0 ? `http://127.0.0.1:${proxy.address().port}` : lab.url),
  );
  const service = await lab.gateway();
  await untilLinked(lab, [0, 1, 2, 3]);

  proxy.close();
  for (const socket of sockets) socket.destroy();
  await eventually(async () => expect(await lab.keys()).not.toHaveProperty("replicas/0"));
  const twice = await lab.run(
    `replica --cluster ${join(folderWith({ "lab.yaml": clusterFile() }), "lab.yaml")} --id 0`,
  );
  expectRefusal(twice, "replica 0", localPorts);
  await etcd.stop("SIGKILL");
  await eventually(() => expect(service.log).toContain("etcd is unavailable"));
  await write(service, "without etcd");
  rmSync(join(lab.folder, "etcd"), { recursive: true });
  lab.startEtcd();

  // The spare stops after the leader has lost its lease, so its grace period is the later one to end.
  await eventually(async () => expect(await lab.keys()).toHaveProperty("replicas/3"));
  await replicas[3].stop("SIGKILL");
  const healthy = { dead: [3], groups: { 0: { members: [0, 1, 2], changes: 0 } } };
  await eventually(async () =>
    expect(await lab.keys()).toMatchObject({ "replicas/1": healthy, "replicas/2": healthy }),
  );
  await write(service, "with an empty etcd");
  for (const { log } of replicas) expect(log).not.toMatch(/replica [012] is down|replacement/);
});

test(
  "a service registers its replicas in another service's etcd, and a spare replaces one that has crashed",
  wide,
  async () => {
    const [port] = await freePorts(1);
    const url = `http://127.0.0.1:${port}`;
    const lab = labAt(url, "serve-omnipaxos");
    const [etcd, service] = await Promise.all(
      [
        `-p raft --replicas 1 --spares 0 --etcd-listen ${port}`,
        `-p omnipaxos --discovery ${url} --replace-after 1s`,
      ].map((words) => Service.start(`${words} --durability wal`.split(" "), lab.folder)),
    );
    onTestFinished(() => Promise.all([service.stop(), etcd.stop()]));
    await untilLinked(lab, [0, 1, 2, 3]);
    await service.step({ crash: 0 });
    await eventually(async () => expect((await lab.keys())["replicas/3"].groups[0].members).toEqual([1, 2, 3]));
    await write(service, "value");
    await service.stop();
    expect(Object.keys(await lab.keys()).filter((key) => key.startsWith("replicas/"))).toEqual([]);
  },
);
