/** Simulated runs with traitors: what PBFT withstands, and that the checkers notice what it or Raft does not. */
import { invariant, second } from "paxbench";
import { describe, expect, test } from "vitest";
import pbft from "../../../protocols/pbft/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { evenTopology } from "../../../src/cluster/network/topology.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import mixed from "../../../workloads/mixed/index.ts";
import { simulation } from "../../support/kinds.ts";

const runWith = (protocol, replicas, faults, more = {}) =>
  simulateProtocol(protocol, {
    replicas,
    topology: evenTopology(replicas, 40),
    clientsPerSite: 1,
    mixed: { reads: "0.5", keys: "2" },
    duration: second,
    scenario: { name: "traitors", steps: faults.map((fault) => ({ at: 0, fault })) },
    ...more,
  });

const checksOf = ({ violations }) => violations.map(({ check }) => check);
const twin = (replica, peers) => ({ type: "twin", replica, peers });
const lie = (replica) => ({ type: "lie", replica, share: 1 });

describe("PBFT with f traitors", () => {
  test.each([
    ["has a twin", twin(0, [2, 3])],
    ["is silent", { type: "silent", replica: 0 }],
    ["corrupts its messages", { type: "corrupt", replica: 0, share: 1 }],
    ["lies to clients", lie(0)],
  ])("serves correctly while the primary %s", simulation, (_, fault) => {
    const outcome = runWith(pbft, 4, [fault], { duration: 3 * second });
    expect(outcome.violations).toEqual([]);
    expect(outcome.unknown).toBe(0);
    expect(outcome.recorder.counts.completed).toBeGreaterThan(20);
    expect(outcome.executedCommands[0]).toBeNull();
  });

  test("drops and counts invalid messages", simulation, () => {
    expect(runWith(pbft, 4, [{ type: "corrupt", replica: 3, share: 1 }]).droppedMessages).toBeGreaterThan(0);
    expect(runWith(pbft, 4, [lie(3)]).droppedMessages).toBe(0);
  });

  test("gets no corrupt message from a traitor that is also silent", simulation, () => {
    const faults = [
      { type: "silent", replica: 3 },
      { type: "corrupt", replica: 3, share: 1 },
    ];
    expect(runWith(pbft, 4, faults).droppedMessages).toBe(0);
  });
});

describe("the checkers find a violation", () => {
  test("in PBFT with f+1 twins", simulation, () => {
    expect(checksOf(runWith(pbft, 4, [twin(0, [3]), twin(1, [3])]))).toContain("agreement");
  });

  test("in PBFT with f+1 liars", () => {
    expect(checksOf(runWith(pbft, 4, [lie(0), lie(1)]))).toContain("reads");
  });

  test("in Raft with one twin", simulation, () => {
    const subject = {
      protocol: raft,
      options: parseOptions("raft", raft.options, new Map()),
      workload: mixed,
      workloadOptions: parseOptions("mixed", mixed.options, new Map()),
    };
    expect(checksOf(runWith(raft, 3, [twin(0, [2])], { duration: 4 * second }))).toContain("agreement");
    expect(runSeed(subject, 1, { mode: "steps", traitors: 1 }).findings).not.toEqual([]);
  });
});

describe("a correct replica's message that is dropped", () => {
  const strict = {
    ...pbft,
    create(env, effects, options) {
      const replica = pbft.create(env, effects, options);
      const onMessage = replica.onMessage.bind(replica);
      replica.onMessage = (from, message) => {
        invariant(from !== 3 || message.type !== "status", "no status of replica 3 is expected");
        onMessage(from, message);
      };
      return replica;
    },
  };

  test("is a violation", () => {
    expect(runWith(strict, 4, []).violations).toMatchObject([
      { check: "invariants", detail: expect.stringContaining("of replica 3, which is no traitor") },
    ]);
  });

  test("is reported beside the result where drops are allowed", () => {
    const { violations, unexplainedDrop } = runWith(strict, 4, [], { allowsDrops: true });
    expect(violations).toEqual([]);
    expect(unexplainedDrop).toContain("no status of replica 3 is expected");
  });
});

test("a handler that throws after it has journaled something is a violation, even if a traitor has sent the message", () => {
  const late = {
    ...pbft,
    create(env, effects, options) {
      const replica = pbft.create(env, effects, options);
      const onMessage = replica.onMessage.bind(replica);
      replica.onMessage = (from, message) => {
        onMessage(from, message);
        invariant(message.type !== "prePrepare" || env.now < 0.5 * second, "this slot is not expected");
      };
      return replica;
    },
  };
  expect(runWith(late, 4, [lie(0)]).violations[0]).toMatchObject({
    check: "invariants",
    detail: expect.stringMatching(/journaled .* this slot is not expected/),
  });
});
