/** A cluster whose nodes reach each other through relays on loopback, which delay their bytes. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterOf, NodeProcess, written } from "../support/cluster.ts";
import { runCommand } from "../support/terminal.ts";

/** The round trips in ms from each node to the replicas before it. Two loads are beside A, and one is nearest to C. */
const trips = [[], [40], [80, 60], [0, 40, 80], [0, 40, 80], [120, 100, 20]];

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-distant-")));
const [relays, nodes] = [[], []] as [Server[], NodeProcess[]];

const forward = (from: Socket, to: Socket, ms: number) =>
  from
    .setNoDelay(true)
    .on("data", (bytes) => setTimeout(() => to.write(bytes), ms))
    .on("close", () => setTimeout(() => to.destroy(), ms))
    .on("error", () => {});

const relayTo = async (address: string, rttMs: number): Promise<string> => {
  const relay = createServer((near) => {
    const far = connect(Number(address.split(":")[1]), "127.0.0.1");
    forward(near, far, rttMs / 2);
    forward(far, near, rttMs / 2);
  });
  relays.push(relay);
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${relay.address().port}`;
};

async function start(name: string, given: object, rows: number[][]): Promise<void> {
  // The proof of a secret does not pass through a relay.
  const common = { options: { electionTimeout: 60_000 }, insecure: true };
  const cluster = await clusterOf(3, rows.length - 3, { ...common, ...given });
  // Only the run's file names the sites, which the nodes must not mind.
  written(folder, `${name}.yaml`, { ...cluster, sites: ["A", "B", "C"] });
  for (const [node, row] of rows.entries()) {
    const replicas = await Promise.all(
      cluster.replicas.map(async (address, to) => (row[to] ? relayTo(address, row[to]) : address)),
    );
    const file = written(folder, `${name}-${node}.yaml`, { ...cluster, replicas });
    nodes.push(new NodeProcess(node < 3 ? "replica" : "load", node % 3, file));
    await nodes.at(-1)!.listening();
  }
}

beforeAll(() => start("cluster", { batch: 64, leader: 1 }, trips), 180_000);

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end("SIGKILL")));
  for (const relay of relays) relay.close();
  rmSync(folder, { recursive: true });
});

const paxbench = (command: string, options?) =>
  runCommand(command.replaceAll(/^paxbench |'/g, "").split(" "), folder, options);
const stored = (file: string) => JSON.parse(readFileSync(join(folder, file), "utf8"));

test("clients are at their generators, and the run is stored beside a prediction that replays", async () => {
  const words =
    "run --cluster cluster.yaml --clients 3 --set reads=0.5 --warmup 500ms --duration 2s --no-report --out closed";
  const { code, stdout } = await paxbench(words, { replies: 30 });
  expect(code).toBe(0);
  const [{ distances, prediction, nextCommands, clientSites, sites, checks }] = stored("closed/result.json").runs;
  expect(checks).toMatchObject({ ledger: true, converged: true, exactlyOnce: true });
  expect(stored("closed/topology.json")).toMatchObject({
    ...distances,
    replicas: ["A", "B", "C"],
    clients: clientSites,
  });
  // A busy machine adds to each round trip, and may so make a generator a site of its own. A timer may fire 1 ms early.
  const far = distances.sites.indexOf("load-2");
  for (const [site, row] of [
    [1, trips[1]],
    [2, trips[2]],
    [far, trips[5]],
  ])
    for (const [to, ms] of row.entries()) expect(distances.rttMs[site][to]).toBeGreaterThan(ms - 3);
  const served = sites.filter(({ latencyMs }) => latencyMs.response.count > 0).map(({ site }) => site);
  expect(served).toEqual(clientSites);
  expect(served.filter((site) => site === "B" || site === "C")).toEqual([]);
  expect(sites.slice(0, 3).map(({ latencyMs }) => latencyMs.commit.count > 0)).toEqual([true, false, true]);
  expect(stdout).toMatch(/no load generator at (?:A, )?B or C/);

  expect(prediction.replay).toMatch(/--leader B .*raft.electionTimeout=60000 --set run.batch=64/);
  expect(stdout).toContain(prediction.replay);
  const [again] = JSON.parse((await paxbench(`${prediction.replay} --no-report --json`)).stdout).runs;
  expect(again.sites.filter(({ site }) => served.includes(site))).toMatchObject(prediction.sites);
  expect((await paxbench(`${nextCommands[0]} --simulate none`)).code).toBe(0);
});

test("an open loop over records that the generators have loaded passes its checks", async () => {
  const words =
    "run --cluster cluster.yaml --workload ycsb --set records=30 --rate 100 --clients 3 --warmup 0s --duration 1s";
  expect((await paxbench(`${words} --no-report --out open`, { replies: 30 })).code).toBe(0);
  const [run] = stored("open/result.json").runs;
  expect(run).toMatchObject({ violations: [], checks: { ledger: true, exactlyOnce: true } });
  expect(run.prediction.sites.map(({ site }) => site)).toEqual(run.clientSites);
});

test("the prediction has the cluster's fixed quorum, although another is nearer", async () => {
  await start("fixed", { protocol: "swiftpaxos" }, [[], [120], [20, 120], [0, 120, 20]]);
  const words = "run --cluster fixed.yaml --clients 3 --conflict 0 --warmup 1s --duration 2s --no-report --out fixed";
  expect((await paxbench(words, { replies: 10 })).code).toBe(0);
  expect(stored("fixed/result.json").runs[0].prediction.replay).toContain("swiftpaxos.fastMembers=1");
}, 180_000);

test.each([
  [1, [1, 0, 0, 0]],
  [5, [3, 0, 0, 2]],
])("%i clients in total go to the generators' sites in turn, even in an open loop", async (total, counts) => {
  const words = `run --cluster cluster.yaml --total-clients ${total} --rate 100 --warmup 300ms --duration 1s --no-report --out total-${total}`;
  expect((await paxbench(words, { replies: 30 })).code).toBe(0);
  const [{ sites, prediction }] = stored(`total-${total}/result.json`).runs;
  expect(sites.map(({ clients }) => clients)).toEqual(counts);
  const served = sites.filter(({ throughputOpsPerSec }) => throughputOpsPerSec > 0);
  expect(served).toEqual(sites.filter(({ clients }) => clients > 0));
  expect(prediction.sites.map(({ site }) => site)).toEqual(served.map(({ site }) => site));
  expect(prediction.replay).toContain(`--total-clients ${total}`);
});
