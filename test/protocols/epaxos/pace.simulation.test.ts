/** How fast replicas finish a failed leader's instances and catch up, measured in messages and virtual time. */
// @module-tag simulation
import { second } from "paxbench";
import { evenTopology, simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import epaxos from "../../../protocols/epaxos/index.ts";
import { Reader } from "../../../src/sdk/core/bytes.ts";
import { readFrame } from "../../../src/cluster/engine/frames.ts";
import type { Message } from "../../../protocols/epaxos/messages.ts";
import { committed, messagesOf, newCluster, sweep } from "./support.ts";
import { sampled } from "../../support/wide.ts";

test("the open instances of a crashed leader are recovered as fast as replies arrive, 1024 at a time", () => {
  const open = 2500;
  const cluster = newCluster(3);
  for (let i = 0; i < open; i++) cluster.request(0, i);
  cluster.deliverAll({ from: 0, to: 1, type: "preAccept" });
  cluster.drop();
  cluster.crash(0);
  for (const replica of [1, 2]) cluster.link(replica, 0, false);
  const begun: number[] = [];
  for (let sweeps = 0; sweeps < 3; sweeps++) {
    for (const replica of [1, 2]) {
      sweep(cluster, replica);
      begun.push(messagesOf(cluster, "prepare").length);
      cluster.deliverAll();
    }
  }
  expect(committed(cluster, 1)).toHaveLength(open);
  // Each goes to two others, one of which is down.
  expect(Math.max(...begun)).toBe(2 * 1024);
});

const cutOffs = [
  [3, 1],
  [3, 10],
  [3, 60],
  [5, 1],
  [5, 10],
] as const;

sampled(test, cutOffs, ([replicas, seconds]) => (replicas === 3 ? seconds > 1 : seconds === 1))(
  "one of %i replicas, cut off for %i s, learns what it missed in three sweeps, once",
  (replicas, seconds) => {
    const cutOff = replicas - 1;
    const warmup = second;
    const [from, to] = [warmup + second, warmup + (1 + seconds) * second];
    const missed = new Set<string>();
    const learned: string[] = [];
    let last = 0;
    const outcome = simulateProtocol(
      epaxos,
      {
        replicas,
        topology: evenTopology(replicas, 50),
        clientsPerSite: 10,
        conflict: 0.1,
        warmup,
        duration: (6 + seconds) * second,
        scenario: {
          name: "cut-off",
          summary: "a replica loses all its links for a while",
          steps: [
            { at: second, fault: { type: "isolate", replica: cutOff } },
            { at: (1 + seconds) * second, fault: { type: "heal" } },
          ],
        },
      },
      {
        sent(now, _from, receiver, frame) {
          if (receiver !== cutOff || now < from - second) return;
          const message = readFrame(epaxos, new Reader(frame)) as Message;
          if (message.type === "commit" && now < to) missed.add(`${message.leader}.${message.number}`);
          if (message.type !== "learned" || message.commits.length === 0 || now < to) return;
          last = now;
          for (const { leader, number } of message.commits) learned.push(`${leader}.${number}`);
        },
      },
    );
    expect(outcome.violations).toEqual([]);
    expect(outcome.unknown).toBe(0);
    expect(new Set(outcome.executedCommands).size).toBe(1);
    expect(learned.length).toBeGreaterThan(100 * seconds);
    expect(new Set(learned).size).toBe(learned.length);
    // Until all peers are reachable again, it also asks for commits in transit, at most one for each client.
    expect(learned.filter((name) => !missed.has(name)).length).toBeLessThanOrEqual(10 * replicas);
    expect((last - to) / second).toBeLessThan(3);
  },
);
