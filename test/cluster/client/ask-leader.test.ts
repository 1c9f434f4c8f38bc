/** With `ask=leader`, clients follow the current leader. */
import { expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { Route } from "../../../src/cluster/client/route.ts";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { replicaSetOf, second } from "../../../src/sdk/core/ids.ts";
import { leaderHint, readNotice, writeRoutingHint } from "../../../src/sdk/core/replies.ts";
import { simulateProtocol } from "../../../src/extras/testing/simulation.ts";
import { simulation } from "../../support/kinds.ts";

test("the leader of the highest ballot comes first, and the others by their distance", () => {
  const route = new Route([2, 0, 1]);
  route.setHint(leaderHint(1, 1));
  const resends = [leaderHint(0, 3), leaderHint(1, 2), leaderHint(0, 4)].map((hint) => route.setHint(hint));
  expect(resends).toEqual([true, false, false]);
  expect(route.replicas).toEqual([0, 2, 1]);
});

test("a leader's hint may arrive before the news that it is a member", () => {
  const route = new Route([0, 1, 2], replicaSetOf([0, 1]));
  expect(route.setHint(leaderHint(2, 1))).toBe(false);
  const copy = route.copy();
  copy.membersChanged(replicaSetOf([1, 2]), 1);
  expect(copy.replicas).toEqual([2, 1]);
});

test("a leader's hint is told from a protocol's after encoding", () => {
  const writer = new Writer();
  writeRoutingHint(writer, leaderHint(2, 2 ** 40));
  expect(readNotice(new Reader(writer.copy()))).toEqual(leaderHint(2, 2 ** 40));
});

test.each([raft, multipaxos, omnipaxos])("$name has its throughput back under a new leader", simulation, (protocol) => {
  const steps = [
    { at: second, fault: { type: "isolate", replica: 0 } },
    { at: 5 * second, fault: { type: "heal" } },
  ];
  const { recorder, violations } = simulateProtocol(protocol, {
    ask: "leader",
    clientsPerSite: 1,
    duration: 7 * second,
    scenario: { name: "isolated", steps },
  });
  const inSecond = (from) => recorder.timeline.slice(10 * from, 10 * from + 10).reduce((sum, each) => sum + each);
  expect(violations).toEqual([]);
  expect(inSecond(6)).toBeGreaterThan(0.95 * inSecond(0));
});
