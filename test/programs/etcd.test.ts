/** Against etcd itself: members that paxbench starts, and a cluster that others use, too. */
import { mkdtempSync, rmSync } from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import etcd from "../../protocols/external/etcd/index.ts";
import { adviceFor } from "../../src/bench/analysis/warnings.ts";
import { localMembers, untilReady } from "../../src/hosts/external/members.ts";
import { startPrograms } from "../../src/hosts/external/programs.ts";
import { folderWith } from "../support/saved.ts";
import { run, runsOf, withFaults } from "./support.ts";
import { Terminal } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";
import { expectMessage, expectRefusal, localPorts } from "../support/refusal.ts";

const sound = { linearizable: true, converged: true };

describe("members of its own", () => {
  test("bear kill -9 of the leader and of all, a restart, a pause", async () => {
    const [result] = await runsOf(`-p etcd ${withFaults}`);
    expect(result).toMatchObject({ checks: sound, faults: { injected: { crash: 2, restart: 2, pause: 1 } } });
    expect(result!.unknown).toBeGreaterThan(0);
  });

  test("lose no answer with 20 MB under way, and take no flag from a variable", async () => {
    const terminal = new Terminal([], { ETCD_INITIAL_CLUSTER_STATE: "existing" });
    onTestFinished(() => terminal.close());
    const words =
      "-p etcd --replicas 1 --clients 200 --set valueBytes=100000 --set requestTimeout=60000 --duration 3s --no-report";
    expect(await runsOf(words, terminal.run.bind(terminal))).toMatchObject([{ unknown: 0, failed: 0 }]);
  });

  test.runIf(process.platform === "linux")("are not said to sync where that does nothing, nor are ours", async () => {
    const out = mkdtempSync("/dev/shm/paxbench-");
    onTestFinished(() => rmSync(out, { recursive: true }));
    const runs = await runsOf(`-p raft,etcd --replicas 1 --durability fsync --duration 500ms --no-report --out ${out}`);
    expect(runs.map(({ environment }) => environment.durability)).toEqual(["wal", "wal"]);
    expect(runs[1]!.title).toMatch(/external, wal/);
  });
});

const shared = async (count: number, ...flags: string[]) => {
  const members = await localMembers(etcd.program!, { file: "etcd", version: "unknown" }, count, folderWith());
  const programs = startPrograms(
    members.map((member) => ({ ...member, args: [...member.args, ...flags] })),
    () => {},
  );
  const others = members.map(({ endpoint }) => etcd.connect(endpoint, "others/"));
  onTestFinished(async () => {
    for (const other of others) other.close();
    await programs.end();
  });
  const deadline = performance.now() + 60_000;
  for (const other of others) expect(await untilReady(other, () => performance.now() > deadline)).toBeNull();
  return { other: others[0]!, at: `-p etcd --endpoints ${members.map(({ endpoint }) => endpoint).join(",")}` };
};

describe("a shared cluster", () => {
  sampled(test, [
    [1, "--clients 200 --set valueBytes=100000"],
    [3, "--clients 1 --set valueBytes=100000 --set think=500ms"],
    [1, "--clients 20 --workload conflict-revisited"],
  ])("of %i is never filled: %s", async (count, load) => {
    const { other, at } = await shared(count, `--quota-backend-bytes=${4 * 2 ** 20}`);
    const { code, stderr } = await run(`${at} ${load} --duration 100s --quiet`);
    expectMessage(stderr, "4.0 MiB", /(?<=after )[\d.]+|(?<=grew by ).*(?= of a quota)/g);
    expect(code).toBe(2);
    await other.ask("KV/Put", { key: Buffer.from("others/k"), value: Buffer.alloc(100_000) });
    expect(
      await other.ask("KV/Range", { key: Buffer.from("paxbench/"), range_end: Buffer.from("paxbench0") }),
    ).not.toHaveProperty("kvs");
  });

  test("that compacts all the time has converged, and the result says what remains", async () => {
    const { at } = await shared(3, "--auto-compaction-mode=periodic", "--auto-compaction-retention=200ms");
    const [result] = await runsOf(
      `${at} --workload ycsb --set mix=f --set records=100 --clients 2 --duration 2s --history --no-report`,
    );
    expect(result).toMatchObject({ checks: sound, environment: { durability: "unknown" } });
    expect(result!.warnings.map(({ rule }) => rule)).toContain("remains");
    expect(adviceFor("remains", result!)![1]).toContain("etcdctl compact");
  });

  test("is refused while it has the alarm of its quota, although it has space", async () => {
    const { other, at } = await shared(1, `--quota-backend-bytes=${2 ** 20}`);
    const put = () => other.ask("KV/Put", { key: Buffer.from("others/k"), value: Buffer.alloc(1_100_000) });
    await expect(put()).rejects.toThrow("database space exceeded");
    expectRefusal(await run(at), "etcdctl alarm disarm", localPorts);
  });

  test("is refused if an endpoint is a learner", async () => {
    const { at } = await shared(1);
    const [learner] = await localMembers(etcd.program!, { file: "etcd", version: "unknown" }, 1, folderWith());
    const peer = learner!.args[learner!.args.indexOf("--listen-peer-urls") + 1];
    const body = JSON.stringify({ peerURLs: [peer], isLearner: true });
    const added = await fetch(`${at.split(" ").at(-1)}/v3/cluster/member/add`, { method: "POST", body });
    const { members } = await added.json();
    const cluster = members.map(({ name = "learner", peerURLs }) => `${name}=${peerURLs[0]}`).join(",");
    const args = [
      ...learner!.args,
      "--name=learner",
      `--initial-cluster=${cluster}`,
      "--initial-cluster-state=existing",
    ];
    const programs = startPrograms([{ ...learner!, args }], () => {});
    const own = etcd.connect(learner!.endpoint, "others/");
    onTestFinished(() => (own.close(), programs.end()));
    await expect.poll(() => own.rawStatus(), { timeout: 60_000 }).toHaveProperty("isLearner", true);
    expectRefusal(await run(`${at},${learner!.endpoint}`), "learner", localPorts);
  });

  test("is refused beside another cluster, before anything is written", async () => {
    const clusters = [await shared(1), await shared(1)];
    const { code, stderr } = await run(`${clusters[0]!.at},${clusters[1]!.at.split(" ").at(-1)}`);
    expect(code).toBe(2);
    expectMessage(stderr, "--endpoints", /(?<=127\.0\.0\.1:)\d+|\b[\da-f]{8,}/g);
    for (const { other } of clusters) expect((await other.rawStatus()).header.revision).toBe("1");
  });

  test("has its own limits, which are met before anything is written", async () => {
    const { other, at } = await shared(1, "--max-txn-ops=4", "--max-request-bytes=10000");
    expect(await run(`${at} --set keysPerCommand=5`)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/5 keys.*too many operations/),
    });
    expect(await run(`${at} --set valueBytes=10000`)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/request is too large/),
    });
    expect((await other.rawStatus()).header.revision).toBe("1");
  });
});
