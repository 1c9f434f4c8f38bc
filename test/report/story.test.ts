/** What a story says about the cluster, the time and the members. */
import { batchOf, commandIdOf, wantedMembers } from "paxbench";
import { expect, test } from "vitest";
import { runCase } from "../../src/extras/fuzz/run-case.ts";
import { walkAgain } from "../../src/extras/fuzz/run-walk.ts";
import { timedCaseOf } from "../../src/extras/fuzz/timed.ts";
import { Trace } from "../../src/hosts/sim/trace.ts";
import { findingHelp } from "../../src/report/spacetime/finding.ts";
import { storyOf } from "../../src/report/spacetime/story.ts";
import { loadSubject } from "../mutants/hunter.ts";
import { simulation } from "../support/kinds.ts";

const raft = await loadSubject({ protocol: "raft" });

/** Returns Raft with another `onRequest`, which gets the original. */
const taking = (onRequest) => ({
  ...raft,
  protocol: {
    ...raft.protocol,
    create(env, effects, options) {
      const replica = raft.protocol.create(env, effects, options);
      const take = replica.onRequest.bind(replica);
      replica.onRequest = (command) => onRequest(command, take, env, effects);
      return replica;
    },
  },
});

const told = (subject, drawn, kind = "invariants") => {
  const trace = new Trace(subject.protocol, drawn.replicas);
  const { findings } = "rttMs" in drawn ? runCase(subject, drawn, { trace }) : walkAgain(subject, drawn, trace);
  return { finding: findings[0], ...storyOf(trace.runOf(drawn.clients), drawn, kind) };
};

const walk = { seed: 1, nth: 0, replicas: 5, spares: 2, clients: 3, syncsAtOnce: true, options: {} };

test.each([
  ["log", " 1. replica 1 gets"],
  ["lease", " 1. at 2010.0 ms, replica 1 gets"],
])("a walk with %s reads names the members, and begins with %s", (readBy, beginning) => {
  const steps = [
    { type: "wait", time: 2_000_000 },
    { type: "change", replica: 1, members: [1, 3] },
  ];
  const { story } = told(
    taking(() => JSON.parse("")),
    { ...walk, short: true, readBy, steps },
  );
  expect(story[0]).toContain("5 replicas (members at first: 0, 1, 2)");
  expect(story[1].slice(0, beginning.length)).toBe(beginning);
});

test.each([
  [0, "1000.0 ms (950.0 ms on its clock), replica 0"],
  [1, "1000.0 ms (1050.0 ms on its clock), replica 1"],
])("if clocks have drifted, a step of replica %i has its own time too", (replica, text) => {
  const failing = taking(() => JSON.parse(""));
  const drifting = { ...failing, protocol: { ...failing.protocol, drift: () => 0.05 } };
  const half = { type: "wait", time: 500_000, slow: 0 };
  const steps = [half, half, { type: "request", client: 0, replica }];
  expect(told(drifting, { ...walk, short: true, readBy: "lease", pace: 0, steps }).story[1]).toContain(text);
});

test.each([true, false])("a change that does not complete is named; a replica is lost: %s", simulation, (isLost) => {
  const deaf = taking((command, take, _, effects) =>
    wantedMembers(command) ? effects.reject(command) : take(command),
  );
  const steps = [
    { type: "crash", replica: 2, records: 0, forGood: isLost },
    { type: "change", replica: 0, members: [0, 3, 4] },
  ];
  const { finding, story } = told(deaf, { ...walk, steps });
  expect(finding.detail).toContain("from 0, 1, 2 to 0, 3, 4");
  expect(findingHelp(finding).includes("quorum")).toBe(isLost);
  expect(story[1]).toContain("replica 2 crashes");
  // The operator has asked about fifteen times.
  expect(story.filter((line) => line.includes("members to 0, 3, 4")).length).toBeOneOf([1, 2, 3]);
});

test("a long run in simulated time is told by its faults, its elections and its last step", simulation, () => {
  const late = taking((command, take, { now }) => (now > 4_000_000 ? JSON.parse("") : take(command)));
  const drawn = timedCaseOf(late, 1, { replicas: 3, clients: 1, readBy: "log", service: false, faults: [] });
  const fault = { type: "isolate", replica: 2 };
  const { story, storyNote } = told(late, { ...drawn, steps: [{ at: 1_000_000, fault }] });
  expect(storyNote).toBeUndefined();
  expect(story.join("\n")).toMatch(
    /^With 3 replicas[^]*becomes the leader[^]*at 1000\.0 ms, .*isolate replica 2[^]*It fails in this step/,
  );
});

test("a story says so if it ends at another violation than the one that is reported", () => {
  const [failing, steps] = [taking(() => JSON.parse("")), [{ type: "request", client: 0, replica: 0 }]];
  const textUnder = (kind) => told(failing, { ...walk, short: true, readBy: "log", steps }, kind).story.join("\n");
  expect(textUnder("invariants")).not.toContain("SyntaxError");
  expect(textUnder("ledger")).toContain("SyntaxError");
});

test("a walk's broken link is told although nothing follows from it at once, but not the links of a crash", () => {
  const steps = [
    { type: "crash", replica: 2, records: 0 },
    { type: "link", between: [0, 1], up: false },
    { type: "request", client: 0, replica: 0 },
  ];
  const failing = taking(() => JSON.parse(""));
  const { story } = told(failing, { ...walk, short: true, readBy: "log", steps });
  expect(
    story.flatMap((line) => /replica (\d) learns that its link to replica (\d)/.exec(line)?.slice(1) ?? []),
  ).toEqual(["0", "1", "1", "0"]);
});

test("an outline that is too long is replaced by a note", () => {
  const restarts = Array.from({ length: 61 }, () => [
    { type: "crash", replica: 2, records: 0 },
    { type: "restart", replica: 2, compacts: false },
  ]);
  const steps = [...restarts.flat(), { type: "request", client: 0, replica: 0 }];
  const failing = taking(() => JSON.parse(""));
  expect(told(failing, { ...walk, short: true, readBy: "log", steps }).storyNote).toMatch(/^The 12\d steps/);
});

test.each([
  [[1, 2], /decided 0\.1 \(digest [\da-f]{6}…\), but replica 0 decided 0\.1 \(digest/],
  [[1, 1], /^$/],
])("Byzantine replicas that commit the bytes %j under one id", async (bytes, detail) => {
  const pbft = await loadSubject({ protocol: "pbft" });
  const create = (env, effects, options) =>
    Object.assign(pbft.protocol.create(env, effects, options), {
      start: () => env.self < 2 && effects.commit(1, batchOf(commandIdOf(1, 0), [Uint8Array.of(bytes[env.self])])),
    });
  const drawn = { seed: 1, nth: 0, replicas: 4, clients: 1, short: true, options: {}, steps: [] };
  const { findings } = walkAgain({ ...pbft, protocol: { ...pbft.protocol, create } }, drawn);
  expect(findings[0]?.detail ?? "").toMatch(detail);
});
