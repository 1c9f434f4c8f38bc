/** Kills leaders and clients at every point of one transaction across ranges, and keeps a bank through a long run of faults. */
// @module-tag simulation
import { millisecond, parseOptions, second } from "paxbench";
import { settingsFor } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import epaxos from "../../../protocols/epaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { defaultTransactions } from "../../../src/cluster/client/transactions/settings.ts";
import { firstReplicas } from "../../../src/sdk/core/ids.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { decodeCall } from "../../../src/sdk/core/transaction-calls.ts";
import { Coverage } from "../../../src/hosts/sim/coverage.ts";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import { Trace } from "../../../src/hosts/sim/trace.ts";
import { randomDeaths } from "../../../src/hosts/sim/watched-transactions.ts";
import bank from "../../../workloads/bank/index.ts";
import { sampled } from "../../support/wide.ts";

const protocols = [raft, epaxos].map((protocol) => ({ protocol, name: protocol.name }));

/** The transaction's keys are in the ranges 0 and 1, and the first coordinates. */
const keys = ["a", "m"];
const partitioning = { splits: ["h", "t"], spread: true, managers: 1 };
const [begins, isRead] = [second / 2, 3 * second];

const reading = (read) => ({ type: "txn", operations: read.map((key) => ({ type: "get", key })) });
const appending = { type: "txn", operations: keys.map((key) => ({ type: "append", key, value: Uint8Array.of(120) })) };

/** All clients first fetch the map. Then client 0 appends to both keys, while the others use range 2. Later all read both keys. */
const run = (protocol, changes = {}, hooks = {}) => {
  const seen = { returned: false, reads: [] as string[] };
  const onResult = ({ results }) => seen.reads.push(results.map(({ value }) => value?.length ?? 0).join());
  const drawOf = (client, sequence) => {
    if (client === 0 && sequence === 1) return { operation: appending, onResult: () => (seen.returned = true) };
    if (sequence < 2) return { operation: reading(["z"]) };
    return { operation: reading(keys), onResult };
  };
  const { violations, unknown, faults } = simulate(
    {
      ...settingsFor(protocol, {
        clientsPerSite: 1,
        warmup: 0,
        duration: isRead + millisecond,
        jitter: 3000,
        sync: 500,
      }),
      workload: { create: ({ client }) => ({ next: (sequence) => ({ shared: true, ...drawOf(client, sequence) }) }) },
      partitioning,
      transactions: defaultTransactions,
      commands: 3,
      pauses: [
        [0, begins],
        [begins + 1, isRead],
      ],
      measured: false,
      scenario: { name: "none", steps: [] },
      ...changes,
    },
    hooks,
  );
  return { violations, unknown, crashes: faults.crash ?? 0, ...seen };
};

const isOwn = ({ at, content }) => at >= begins && at < isRead && /T0\.1|^0'?\./.test(content);

/** Returns a crash of replica 0 of either range, just before and just after each message of the transaction arrives. */
const crashesOf = (protocol) => {
  const trace = new Trace(protocol, 3, partitioning);
  run(protocol, {}, { trace });
  const arrivals = trace.events.filter((event) => event.type === "delivered" && isOwn(trace.events[event.message]));
  // Acknowledgements do not name the transaction, and follow within a round trip.
  const end = arrivals.at(-1).at + 30 * millisecond;
  const all = trace.events.filter(({ type, at }) => type === "delivered" && at >= begins && at <= end);
  return [...new Set(all.flatMap(({ at }) => [at, at + 1]))].flatMap((at) =>
    [0, 1].map((partition) => ({ at, fault: { type: "crash", replica: 0, partition, unsynced: "lost" } })),
  );
};

/** Each death names a step, and the ranges that still get its calls. */
const deaths = [
  { step: "prepare", ranges: [0], commits: false },
  { step: "prepare", ranges: [1], commits: false },
  { step: "prepare", ranges: [0, 1], commits: false },
  { step: "decide", ranges: [], commits: false },
  { step: "decide", ranges: [0], commits: true },
  { step: "resolve", ranges: [], commits: true },
  { step: "resolve", ranges: [1], commits: true },
];

const dying =
  ({ step, ranges }, client) =>
  (calls, index) => {
    if (client.hasDied || index > 0 || decodeCall(calls[0].operation)?.call.type !== step) return null;
    client.hasDied = true;
    return calls.filter(({ range }) => ranges.includes(range));
  };

describe.each(protocols)("with $name, a transaction takes effect once in both ranges or in neither", ({ protocol }) => {
  const crashes = crashesOf(protocol);

  // Replica 0 leads its group if any does, and otherwise it is the one that the client asks. It stays down.
  sampled(test, [0, 1, 2])(
    "if the replica that proposes its calls is killed at every third moment from number %i on",
    (first) => {
      expect(crashes.length).toBeGreaterThan(80);
      for (const step of crashes.filter((_, index) => index % 3 === first)) {
        const outcome = run(protocol, { scenario: { name: "crash", steps: [step] } });
        expect(outcome, `with ${JSON.stringify(step)}`).toMatchObject({
          violations: [],
          unknown: 0,
          crashes: 1,
          returned: true,
        });
        expect(new Set(outcome.reads), `with ${JSON.stringify(step)}`).toEqual(new Set(["1,1"]));
      }
    },
  );

  sampled(
    test,
    deaths,
    (_, index) => index % 2 === 0,
  )("if its client dies at $step, with calls sent to the ranges $ranges", (death) => {
    const offset = deaths.indexOf(death);
    const together = crashes.filter((_, index) => index % deaths.length === offset);
    for (const steps of [[], ...together.map((step) => [step])]) {
      const client = { hasDied: false };
      const outcome = run(protocol, { death: dying(death, client), scenario: { name: "crash", steps } });
      expect({ ...outcome, ...client }, `with ${JSON.stringify(steps)}`).toMatchObject({
        violations: [],
        unknown: 0,
        hasDied: true,
      });
      expect(new Set(outcome.reads), `with ${JSON.stringify(steps)}`).toEqual(new Set([death.commits ? "1,1" : "0,0"]));
    }
  });
});

/** Every two seconds a range moves, and a replica crashes or is cut off for a second. */
const faultsUntil = (end) => {
  const random = createRandom(1, "faults of the bank");
  return Array.from({ length: end / (2 * second) }, (_, round) => {
    const at = round * 2 * second + second / 2;
    const scope = random.below(4) === 0 ? { manager: true } : { partition: random.below(3) };
    const [type, repair] = random.below(3) === 0 ? ["isolate", "heal"] : ["crash", "restart"];
    return [
      { at, fault: { type: "move", range: round % 3, to: (round + 1 + Math.floor(round / 3)) % 3 } },
      { at: at + random.below(300 * millisecond), fault: { type, replica: random.below(3), ...scope } },
      { at: at + 1300 * millisecond, fault: repair === "heal" ? { type: repair } : { type: repair, replica: "all" } },
    ];
  }).flat();
};

sampled(test, [
  { ...protocols[0], readBy: "snapshot" },
  { ...protocols[1], readBy: "log" },
])("$name keeps the bank's total through a minute of faults and moves, with $readBy reads", ({ protocol, readBy }) => {
  const duration = 60 * second;
  const options = new Map(Object.entries({ accounts: "30", audits: "0.1", crossGroup: "0.7" }));
  const workloadOptions = parseOptions(bank.name, bank.options, options);
  const coverage = new Coverage(firstReplicas(3));
  const { violations, unknown, recorder } = simulate(
    {
      ...settingsFor(protocol, { warmup: 0, duration, jitter: 2000, sync: 500, requestTimeout: second / 2 }),
      workload: bank,
      workloadOptions,
      partitioning: { splits: bank.splits(3, workloadOptions), spread: true, managers: 3 },
      readBy,
      transactions: { ...defaultTransactions, epsilon: 7 * millisecond, versions: second },
      death: randomDeaths(0.005, 1),
      compacts: true,
      scenario: { name: "faults", steps: faultsUntil(duration) },
    },
    { coverage },
  );
  // An audit with a wrong total is a violation.
  expect({ violations, unknown }).toEqual({ violations: [], unknown: 0 });
  expect(Math.min(recorder.counts.audits, recorder.counts.crossGroup)).toBeGreaterThan(50);
  for (const fault of ["crash", "move"])
    expect(coverage.counts.get(`${fault} between prepare and commit`)).toBeGreaterThan(0);
});
