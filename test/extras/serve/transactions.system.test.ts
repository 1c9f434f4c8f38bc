/**
 * Transactions on a service with three partitions, whose ranges begin at "", "i" and "r". For a longer run of the bank, set
 * `BANK_ROUNDS` to how often it repeats its faults.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { operationOf, ServiceCoordinator } from "../../../src/extras/serve/gateway/coordinator.ts";
import { Links } from "../../../src/extras/serve/gateway/links.ts";
import { SplitCall } from "../../../src/extras/serve/gateway/parts.ts";
import { Store } from "../../../src/extras/serve/gateway/store.ts";
import { until } from "../../support/cluster.ts";
import { Service } from "../../support/service.ts";
import { wide } from "../../support/wide.ts";

const rounds = Number(process.env.BANK_ROUNDS ?? 1);
const accounts = ["a", "b", "j", "k", "s", "t"];
const sumOf = (entries) => entries.reduce((sum, { value }) => sum + Number(value), 0);
const add = (key, by) => ({ op: "increment", key, by });

const small = [
  "--partitions",
  "3",
  "--spares",
  "0",
  "--manager-replicas",
  "1",
  "--durability",
  "wal",
  "--data",
  "data",
];

test("the transactions of a dead gateway end, whether a request needs their keys or not", async () => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
  const service = await Service.start(["-p", "raft", ...small, "--replicas", "1", "--timeout", "2s"], folder);
  const config = await readCluster(join(folder, "data", "cluster.yaml"));
  const links = new Links(config);
  onTestFinished(async () => {
    links.close();
    await service.stop();
    rmSync(folder, { recursive: true });
  });
  const store = new Store(links, { protocol: await loadProtocol(config.protocol), timeout: 60_000 });
  const send = (call) => store.ranges[call.range].submit(operationOf(call), performance.now() + 60_000);
  let clients = 0;
  /** Sends this many rounds of a transaction, as a gateway that then dies. Nobody takes it for overdue before `delay` ms. */
  const abandon = async (keys, phases, delay) => {
    const steps = keys.map((key) => ({ type: "increment", key, by: "1" }));
    const split = new SplitCall({ idempotency: null, conditions: [], steps }, (key) => store.rangeOf(key), Number);
    const task = new ServiceCoordinator(++clients, Infinity, { now: 0 }).commit(split, (Date.now() + delay) * 1000);
    for (let calls = task.next().value; phases-- > 0;) calls = task.next(await Promise.all(calls.map(send))).value;
  };
  // The timeout is short because it says when a transaction is overdue. So a busy machine may need several attempts.
  const insist = async (...request) => {
    for (;;) {
      const answer = await service.ask(...request);
      if (answer.status < 500) return answer;
    }
  };
  const valuesOf = async (query) => (await insist("GET", `/v1/kv?${query}`)).json.entries.map(({ value }) => value);
  const hour = 3_600_000;

  await abandon(["a", "s"], 2, hour);
  expect(await valuesOf("key=s&consistency=sequential")).toEqual([null]);
  expect(await valuesOf("prefix=s")).toEqual(["1"]);
  expect((await insist("POST", "/v1/increment/a", undefined, { "Idempotency-Key": "a" })).json.value).toBe("2");

  await abandon(["a", "s"], 1, hour);
  expect(await valuesOf("key=a&key=s")).toEqual(["2", "1"]);

  const after = (await insist("GET", "/v1/keys")).headers.get("Paxbench-Cursor");
  await abandon(["b", "t"], 2, 0);
  const [, ...events] = await service.events(`/v1/watch?after=${after}`, 3);
  expect(new Set(events.map(({ key }) => key))).toEqual(new Set(["b", "t"]));

  // A replica that has the revision, but not all prepares, does not answer a read.
  const [gateway] = store.ranges;
  const { revision, phases } = await gateway.latest();
  const question = { query: { type: "get", keys: ["a"] }, atLeast: revision, counts: false };
  expect(await gateway.ask({ ...question, phases: phases + 1 }, 0, 0)).toBeNull();
  expect(await gateway.ask({ ...question, phases }, 0, performance.now() + 60_000)).not.toBeNull();
});

// A campaign of several rounds also runs a protocol without a leader.
test.for(rounds > 1 ? ["raft", "epaxos"] : ["raft"])(
  "a bank on %s keeps its total through crashes, moves and kill -9",
  { ...wide, timeout: rounds * 120_000 },
  async (protocol) => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-serve-"));
    const start = () => Service.start(["-p", protocol, ...small, "--timeout", "2s"], folder);
    const startOther = () => Service.start(["--cluster", join("data", "cluster.yaml"), "--timeout", "2s"], folder);
    let service = await start();
    let other = await startOther();
    let turn = 0;
    let isOver = false;
    onTestFinished(async () => {
      isOver = true;
      await Promise.all([service.stop(), other.stop()]);
      rmSync(folder, { recursive: true });
    });
    const insist = async (...request) => {
      for (;;) {
        const answer = await (turn++ % 2 === 0 ? service : other).ask(...request).catch(() => null);
        if (answer !== null && answer.status < 500) return answer;
        await sleep(50);
      }
    };
    const txn = (steps, key) => insist("POST", "/v1/txn", { do: steps }, key && { "Idempotency-Key": key });

    const repeat = async (work) => {
      for (;;) {
        await work();
        if (isOver) return;
      }
    };

    // Each transfer also counts itself, in a key that lies with its payer.
    const transfers = [];
    const random = createRandom(1, "bank");
    const transfer = async () => {
      const [from, to, amount] = [accounts[random.below(6)], accounts[random.below(6)], 1 + random.below(9)];
      const [steps, key] = [[add(from, -amount), add(to, amount), add(`${from}/sent`, 1)], crypto.randomUUID()];
      const { status, json } = await txn(steps, key);
      expect(status).toBe(200);
      transfers.push({ steps, key, json });
    };
    let audits = 0;
    const audit = async () => {
      expect(sumOf((await txn(accounts.map((key) => ({ op: "get", key })))).json.results)).toBe(0);
      audits++;
    };
    // Both keys count in step, so a read that follows a read of the other one must not be behind it.
    const tick = () => txn([add("clock", 1), add("zclock", 1)], crypto.randomUUID());
    let [reads, latest] = [0, 0];
    const read = async () => {
      const query = ["key=clock", "prefix=z", "prefix=c", "key=zclock"][reads++ % 4];
      const found = sumOf((await insist("GET", `/v1/kv?${query}`)).json.entries);
      expect(found).toBeGreaterThanOrEqual(latest);
      latest = found;
    };

    const working = Promise.all([transfer, transfer, transfer, transfer, audit, tick, read].map(repeat));
    const goOn = () => {
      const before = [transfers.length + 20, audits + 2, reads + 4];
      const hasGoneOn = () => [transfers.length, audits, reads].every((count, index) => count > before[index]);
      return Promise.race([working, until(hasGoneOn)]);
    };
    for (let round = 0; round < rounds; round++) {
      const move = { range: round % 3, to: ((await service.cluster()).ranges[round % 3].partition + 1) % 3 };
      await goOn();
      await service.step({ move });
      const crash = protocol === "epaxos" ? round % 3 : "leader";
      await service.step({ crash: { replica: crash, partition: move.to } });
      await until(async () => (await service.cluster()).ranges[move.range].partition === move.to);
      await goOn();
      await service.step({ restart: "all" });
      await goOn();
      await other.stop("SIGKILL");
      await goOn();
      const { groups } = await service.cluster();
      const pids = groups.flatMap(({ replicas }) => replicas.flatMap((each) => each.process.pid ?? []));
      for (const pid of new Set(pids)) process.kill(pid, "SIGKILL");
      await service.stop("SIGKILL");
      service = await start();
      other = await startOther();
    }
    await goOn();
    isOver = true;
    await working;

    const expected = {};
    for (const { key, by } of transfers.flatMap(({ steps }) => steps)) expected[key] = (expected[key] ?? 0) + by;
    const { entries } = (await insist("GET", "/v1/kv")).json;
    expect(Object.fromEntries(entries.map(({ key, value }) => [key, Number(value)]))).toMatchObject(expected);
    for (const { steps, key, json } of transfers.filter((_, index) => index % 10 === 0))
      expect((await txn(steps, key)).json).toEqual(json);
  },
);
