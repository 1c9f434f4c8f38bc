/** `--set lead=busiest`, on five sites whose clients take turns. */
// @module-tag simulation
import { millisecond, Reader, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import raft from "../../protocols/raft/index.ts";
import { readFrame } from "../../src/cluster/engine/frames.ts";
import { summarize } from "../../src/cluster/measure/latency.ts";
import { topologyFor } from "../../src/bench/plan/draft/topology.ts";
import { sampled } from "../support/wide.ts";

const { topology } = topologyFor("epaxos5-aws-2020", null);
const shift = 10 * second;

const run = (protocol, given, hooks = {}) => {
  const leaders = [];
  const settings = { topology, replicas: 5, clientsPerSite: 3, warmup: 2 * second, duration: 5 * shift - 2 * second };
  const outcome = simulateProtocol(
    protocol,
    { ...settings, shift, options: { lead: "busiest" }, ...given },
    { led: (_, replica) => leaders.push(replica), ...hooks },
  );
  expect([outcome.violations, outcome.failed, outcome.unknown]).toEqual([[], 0, 0]);
  return { leaders, ...summarize(outcome.recorder.total("response")) };
};

sampled(describe, [raft, multipaxos, omnipaxos])("$name", (protocol) => {
  test.each(["log", "lease"])(
    "the leader follows the load, and no request waits for a timeout; reads by %s",
    (readBy) => {
      const load = { readBy, mixed: { reads: "0.5" } };
      const { leaders, mean, max } = run(protocol, load);
      expect(leaders).toEqual([0, 1, 2, 3, 4]);
      expect(max).toBeLessThan(1000);
      expect(mean).toBeLessThan(run(protocol, { ...load, options: {} }).mean);
    },
  );

  test("it stays where the load is even", () => {
    expect(run(protocol, { shift: 0 }).leaders).toEqual([0]);
  });

  test("it goes on if its successor dies before it hears", () => {
    let asked = null;
    const hooks = {
      sent(now, _from, _to, frame) {
        const { type } = readFrame(protocol, new Reader(frame));
        if (type === "succeed" || type === "timeoutNow") asked ??= now;
      },
    };
    const given = { duration: 2 * shift - 2 * second, scenario: { name: "none", steps: [] } };
    run(protocol, given, hooks);
    const steps = [{ at: asked - 2 * second + millisecond, fault: { type: "crash", replica: 1 } }];
    expect(run(protocol, { ...given, scenario: { name: "vain", steps } }).leaders).toEqual([0]);
  });
});
