/** Partitions, their manager and moves of ranges, in the simulator and in walks. The live hosts are in test/hosts/runtime. */
import { createRandom, parseOptions, second } from "paxbench";
import { evenTopology, settingsFor } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import epaxos from "../../../protocols/epaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { checkLinearizability, kv } from "../../../src/check/index.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { firstReplicas } from "../../../src/sdk/core/ids.ts";
import { createKvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { operatorNumber } from "../../../src/hosts/sim/checked-shard.ts";
import { noCosts } from "../../../src/hosts/sim/costs.ts";
import { Coverage } from "../../../src/hosts/sim/coverage.ts";
import { simulate } from "../../../src/hosts/sim/simulation.ts";
import { Draw } from "../../../src/extras/walk/draw.ts";
import { settle } from "../../../src/extras/walk/settle.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";
import { seedGroups } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const programOf = (protocol) => ({ protocol, options: parseOptions(protocol.name, protocol.options, new Map()) });

/** The keys k0 to k5 lie in three ranges, which move in many parts. */
const partitioning = { splits: ["k2", "k4"], spread: false, managers: 3, partBytes: 16 };
const mixed = { keys: "6", txns: "0" };
const baseOf = (protocol) => ({ ...settingsFor(protocol, { mixed, warmup: 0, duration: 6 * second }), partitioning });
const base = { ...baseOf(raft), manager: programOf(epaxos) };

const move = (at, range, to) => ({ at, fault: { type: "move", range, to } });
const add = (at, partition) => ({ at, fault: { type: "add", replica: 3, partition } });
const gather = (at, to) => [0, 1, 2].map((range) => move(at, range, to));
const crash = { at: second, fault: { type: "crash", replica: 0, unsynced: "lost" } };
const restart = { at: 4 * second, fault: { type: "restart", replica: 0 } };
const thereAndBack = [move(0.9 * second, 1, 0), move(second, 1, 1), move(2 * second, 0, 2)];

const run = (steps, changes = {}) => {
  const history = new RecordedHistory();
  const settings = { ...base, ...changes, scenario: { name: "steps", steps } };
  return { history, ...simulate(settings, { history }) };
};

const expectCorrect = ({ history, violations, unknown, moves }) => {
  expect({ violations, unknown }).toEqual({ violations: [], unknown: 0 });
  expect(moves.filter(({ to }) => to === Infinity)).toEqual([]);
  expect(checkLinearizability(history.operations, kv).linearizable).toBe(true);
};

const corrupting = () => {
  const machine = createKvMachine();
  const install = machine.install.bind(machine);
  machine.install = (reader, format) => {
    install(reader, format);
    machine.applyDecoded({ type: "put", key: "k3", value: new Uint8Array(1) }, { accessed() {} });
  };
  return machine;
};

describe("in the simulator", () => {
  test.each([
    ["Raft serves and EPaxos manages", {}],
    ["EPaxos serves and Raft manages", { ...baseOf(epaxos), manager: programOf(raft) }],
    ["each partition has its own nodes", { partitioning: { ...partitioning, spread: true } }],
    ["the groups share a slow disk", { sync: 2000, compacts: true }],
    ["they share a CPU", { costs: { ...noCosts, wake: 50, receive: 20 }, batch: 8 }],
    ["reads bypass the log", { readBy: "index" }],
    ["requests arrive in an open loop", { openLoop: { rate: 30, arrivals: "poisson", outstanding: 2 } }],
  ])("ranges move through a crash where %s", simulation, (_, changes) => {
    const outcome = run([crash, restart, ...thereAndBack], changes);
    expectCorrect(outcome);
    expect(outcome.moves.map(({ source, target }) => `${source} to ${target}`)).toEqual(["1 to 0", "0 to 1", "0 to 2"]);
    for (const counts of [outcome.executedCommands, ...outcome.executedInMoreGroups])
      expect(counts).toEqual([counts[0], counts[0], counts[0]]);
  });

  test(
    "a partition changes its members although a range has arrived from one that has changed its own",
    simulation,
    () => {
      const steps = [...gather(second, 0), add(2 * second, 0), ...gather(3 * second, 1), add(5 * second, 1)];
      const outcome = run(steps, {
        replicas: 4,
        spares: 1,
        topology: evenTopology(4, 20),
        partitioning: { ...partitioning, partBytes: undefined },
      });
      expectCorrect(outcome);
      expect(outcome.executedInMoreGroups[0]).not.toContain(null);
    },
  );

  test("a scan is one operation of the history for each range that it reads", simulation, () => {
    const scans = run([]).history.operations.filter(({ f }) => f === "scan");
    expect(new Set(scans.map(({ end }) => end))).toEqual(new Set(["k2", "k4", undefined]));
    const continued = scans.filter((scan) =>
      scans.some(
        ({ client, end, returned }) => client === scan.client && end === scan.key && returned + 1 === scan.called,
      ),
    );
    expect(continued.length).toBeGreaterThan(0);
  });

  test("no client of a large cluster is mistaken for the operator", simulation, () => {
    const splits = Array.from({ length: 127 }, (_, split) => `z${100 + split}`);
    const large = { ...baseOf(raft), partitioning: { ...partitioning, splits }, batch: 256, duration: 0.1 * second };
    const { workloadOptions } = settingsFor(raft, { mixed: { ...mixed, scans: "0" } });
    const clientsPerSite = Math.ceil((operatorNumber / 128 + 1) / 3);
    const { violations, unknown } = simulate({ ...large, workloadOptions, clientsPerSite });
    expect({ violations, unknown }).toEqual({ violations: [], unknown: 0 });
  });

  test("each client asks the manager once if nothing moves", simulation, () => {
    const { executedInMoreGroups } = run([], { clientsPerSite: 2 });
    const [clients, registrations] = [6, 6];
    expect(executedInMoreGroups.at(-1)[0]).toBe(clients + registrations);
  });

  test("while a range is copied, its clients ask the manager and spare the source", simulation, () => {
    const coverage = new Coverage(firstReplicas(3));
    const scenario = { name: "move", steps: [move(second, 1, 0)] };
    const slowly = { ...base, partitioning: { ...partitioning, minParts: 40 }, scenario };
    const { moves } = simulate(slowly, { coverage });
    expect(moves[0].to - moves[0].from).toBeGreaterThan(second);
    // Each of the three clients is refused a few times before it has the new map. Retries would be refused 12 times a second.
    expect(coverage.counts.get("request for a range that has moved")).toBeLessThanOrEqual(15);
  });

  test("a range that changes on its way is found", simulation, () => {
    const { violations } = run([move(second, 1, 0)], { stateMachine: corrupting, duration: 2 * second });
    expect(violations[0]).toEqual({
      check: "ledger",
      detail: expect.stringMatching(
        /^partition 0: range 1, move 1: replica \d of partition 0 received .*, but .* sent /,
      ),
    });
  });

  test("a transaction across ranges is refused", () => {
    const { workloadOptions } = settingsFor(raft, { mixed: { keys: "6", txns: "1" } });
    expect(() => run([], { workloadOptions })).toThrow("several ranges");
  });
});

sampled(test, seedGroups(15, 60))(
  "in a walk, the partitions and the manager settle after random steps, with $name",
  simulation,
  ({ seeds }) => {
    let answered = 0;
    for (const seed of seeds) {
      const history = new RecordedHistory();
      const { protocolOptions: options, workload, workloadOptions, manager } = base;
      const settings = { protocol: raft, options, workload, workloadOptions, replicas: 3, clients: 6, batch: 4, seed };
      const walk = new Walk({ ...settings, partitioning, manager }, history);
      const draw = new Draw(walk, createRandom(seed, "steps"), []);
      for (let step = 0; step < 600; step++) {
        const next = step === 300 ? { type: "crash", replica: seed % 3, records: 0 } : draw.next();
        if (next !== null) walk.do(next);
      }
      expect([settle(walk), walk.violation], `seed ${seed}`).toEqual([true, undefined]);
      expect(checkLinearizability(history.operations, kv).linearizable, `seed ${seed}`).toBe(true);
      answered += history.operations.length;
    }
    expect(answered).toBeGreaterThan(seeds.length);
  },
);
