/** Two-phase commit, snapshot reads and commit wait in the simulator. The checker here is that of linearizability. */
import { millisecond, parseOptions, second } from "paxbench";
import { settingsFor } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { checkLinearizability, kv } from "../../../src/check/index.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { Coordinator } from "../../../src/cluster/client/transactions/coordinator.ts";
import { defaultTransactions } from "../../../src/cluster/client/transactions/settings.ts";
import { capabilitiesOf } from "../../../src/sdk/core/capabilities.ts";
import { decodeCall } from "../../../src/sdk/core/transaction-calls.ts";
import { builtInPlugin, listPlugins, loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import bank from "../../../workloads/bank/index.ts";
import listAppend from "../../../workloads/list-append/index.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const all = await Promise.all(listPlugins("protocol").map((name) => loadProtocol(builtInPlugin("protocol", name))));
const protocols = all.filter((protocol) => capabilitiesOf(protocol).transactions);

const step = (seconds, type, fields = {}) => ({ at: Math.round(seconds * second), fault: { type, ...fields } });

const run = (protocol, { steps, transactions, ...changes }) => {
  const history = new RecordedHistory();
  const outcome = simulate(
    {
      ...settingsFor(protocol, { mixed: { keys: "9", txns: "0.5", scans: "0.1" }, warmup: 0, duration: 4 * second }),
      partitioning: { splits: ["k3", "k6"], spread: true, managers: 3, partBytes: 256 },
      transactions: { ...defaultTransactions, ...transactions },
      scenario: steps === undefined ? null : { name: "steps", steps },
      ...changes,
    },
    { history },
  );
  const { linearizable } = checkLinearizability(history.operations, kv);
  return { ...outcome, ...outcome.recorder.counts, linearizable };
};

/** Returns the settings for a workload that chooses its ranges. */
const using = (workload, options, ranges = 3) => {
  const workloadOptions = parseOptions(workload.name, workload.options, new Map(Object.entries(options)));
  const partitioning = { splits: workload.splits(ranges, workloadOptions), spread: true, managers: 1 };
  return { workload, workloadOptions, partitioning };
};

const correct = { violations: [], unknown: 0, linearizable: true };
const epsilon = 30 * millisecond;

describe.each(["log", "snapshot"])("with %s reads", (readBy) => {
  const steps = [
    step(0.5, "move", { range: 1, to: 0 }),
    step(0.7, "crash", { replica: 0, partition: 0, unsynced: "lost" }),
    step(1.5, "restart", { replica: "all" }),
    step(2, "move", { range: 0, to: 2 }),
  ];
  const cases = protocols.flatMap((protocol) => seeds(2).map((seed) => ({ protocol, name: protocol.name, seed })));

  sampled(test, cases, (row) => row.seed === 1 && raftAndEPaxos(row))(
    "$name stays strictly serializable through moves and a crash, seed $seed",
    simulation,
    ({ protocol, seed }) => {
      const settings = { readBy, seed, steps, transactions: { epsilon }, clockSync: second, jitter: 5000, sync: 200 };
      const outcome = run(protocol, { ...settings, compacts: true, requestTimeout: second / 2 });
      expect(outcome).toMatchObject(correct);
      expect(outcome.crossGroup).toBeGreaterThan(0);
      expect(outcome.moves.filter(({ open }) => open)).toEqual([]);
    },
  );
});

test("one group has snapshot reads too", simulation, () => {
  const outcome = run(raft, { readBy: "snapshot", partitioning: undefined, transactions: { epsilon } });
  expect(outcome).toMatchObject({ ...correct, crossGroup: 0 });
  expect(outcome.snapshot).toBeGreaterThan(20);
});

test.each(["index", "lease", "quorum"])("%s reads do not pass the locks of a transaction", simulation, (readBy) => {
  expect(run(raft, { readBy })).toMatchObject(correct);
});

const jumping = (jump) =>
  run(raft, {
    ...using(listAppend, { keys: "1", operations: "1", readOnly: "0.6", listLength: "1000" }, 2),
    readBy: "snapshot",
    transactions: { epsilon },
    steps: [step(0.1, "clock", { replica: 1, rate: 1, jump })],
  });

describe("a clock that jumps ahead", () => {
  test("by epsilon does no harm", simulation, () => expect(jumping(epsilon)).toMatchObject(correct));

  test("beyond epsilon makes reads miss writes that have returned", simulation, () => {
    expect(jumping(10 * epsilon)).toMatchObject({ violations: [], linearizable: false });
  });
});

const latencyOf = (options, changes) => {
  const load = using(listAppend, { keys: "1000000", readOnly: "0", ...options });
  return (
    run(raft, { ...load, warmup: second, duration: second, ...changes }).recorder.latencies("response", 0).mean /
    millisecond
  );
};

describe("without conflicts, a client beside the leaders waits for", () => {
  test("one round of consensus within a range", simulation, () =>
    expect(latencyOf({ crossGroup: "0" })).toBeCloseTo(20, 1),
  );

  test("two rounds across ranges", simulation, () =>
    expect(latencyOf({ crossGroup: "1", span: "3" })).toBeCloseTo(40, 1),
  );

  test("twice epsilon, if that is longer", simulation, () => {
    expect(latencyOf({ crossGroup: "1" }, { transactions: { epsilon } })).toBeCloseTo(60, 0);
  });

  test("nothing, if it reads far enough in the past", simulation, () => {
    const stale = { readBy: "snapshot", transactions: { staleness: 200 * millisecond }, think: 20 * millisecond };
    expect(latencyOf({ crossGroup: "1", readOnly: "1" }, stale)).toBeLessThan(0.5);
  });
});

test("transactions that all want the same keys neither deadlock nor starve", simulation, () => {
  const outcome = run(raft, {
    ...using(bank, { accounts: "6", audits: "0.2", crossGroup: "1" }),
    // Only about one transaction in 200 is retried.
    duration: 40 * second,
  });
  expect(outcome).toMatchObject(correct);
  expect(Math.min(outcome.audits, outcome.retries, outcome.lockWaits)).toBeGreaterThan(0);
  // After this long, locks are removed whatever their age.
  expect(outcome.recorder.latencies("response").maxValue).toBeLessThan(2 * second);
});

test("transactions that wait in line for longer than the timeout commit as they do with a long one", simulation, () => {
  const load = using(listAppend, { keys: "1", crossGroup: "1", listLength: "10000", readOnly: "0", reads: "0.1" }, 2);
  const [short, long] = [second, 60 * second].map((requestTimeout) => {
    const settings = settingsFor(raft, { clientsPerSite: 10, warmup: 0, duration: 4 * second, requestTimeout });
    return simulate({ ...settings, ...load }).recorder;
  });
  expect(short.latencies("response").mean).toBeGreaterThan(second);
  expect(short.counts).toEqual(long.counts);
});

test.each([
  [100, 1000],
  [400, 2400],
])(
  "if a command takes %d ms, a timeout of a second lets a write abort a transaction after %d ms",
  (round, expected) => {
    const host = { now: 0, counted: () => {} };
    const write = { range: 0, operation: { type: "put", key: "k", value: Uint8Array.of(1) } };
    const holders = [{ ticket: { client: 1, attempt: 1, coordinator: 0, began: 0 }, keys: ["k"] }];
    const task = new Coordinator({ client: 2, timeout: second }, host).send([write]);
    // The client does not sleep here, so it sees the lock after each round.
    for (let next = task.next().value; typeof next === "number" || next[0] === write;) {
      if (typeof next !== "number") host.now += round * millisecond;
      next = task.next([{ type: "locked", holders }]).value;
    }
    expect(host.now / millisecond - round).toBe(expected);
  },
);

test("a read whose versions have been dropped is refused, and begins again", simulation, () => {
  const transactions = { staleness: 100 * millisecond, versions: 150 * millisecond };
  const steps = [step(1, "pause", { replica: 1, for: second / 2 })];
  const outcome = run(raft, {
    ...using(bank, { audits: "1" }),
    readBy: "snapshot",
    transactions,
    steps,
    think: 50_000,
    requestTimeout: 200 * millisecond,
  });
  expect(outcome).toMatchObject(correct);
  expect(outcome.expiredReads).toBeGreaterThan(0);
});

test("reads are answered although versions are kept for less time than a command takes", simulation, () => {
  const transactions = { versions: millisecond };
  const outcome = run(raft, { ...using(bank, { audits: "1" }), readBy: "snapshot", transactions, duration: second });
  expect(outcome).toMatchObject(correct);
  expect(outcome.audits).toBeGreaterThan(20);
});

test("reads that expire while they wait still remove the locks of a dead client", simulation, () => {
  let hasDied = false;
  const death = (calls) => {
    if (hasDied || decodeCall(calls[0].operation)?.call.type !== "decide") return null;
    hasDied = true;
    return [];
  };
  const outcome = run(raft, {
    ...using(bank, { accounts: "6", audits: "0.8", crossGroup: "1" }),
    readBy: "snapshot",
    transactions: { versions: 200 * millisecond },
    death,
  });
  expect(outcome).toMatchObject(correct);
  expect(outcome.expiredReads).toBeGreaterThan(0);
});
