/** The option `phase2Quorum`, in each protocol with a leader. Replica 0 leads first. */
import type { ReplicaId } from "paxbench";
import { describe, expect, test } from "vitest";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { around, namesOf, Stage, type Held } from "./stage.ts";

const led = async (name: string, replicas: number, quorum: number, options = {}) =>
  new Stage(await loadProtocol(resolvePlugin("protocol", name, ".")), replicas, {
    phase2Quorum: String(quorum),
    ...options,
  });

const elected = (cluster: Awaited<ReturnType<typeof led>>, ...among: readonly ReplicaId[]): ReplicaId[] =>
  among.filter((replica) => cluster.notesOf(replica).includes("leader"));

/** Only that many replicas, the first ones, can reach each other. */
const beyond =
  (count: number): Held =>
  ({ from, to }) =>
    Math.max(from, to) >= count;

describe.each(["multipaxos", "raft", "omnipaxos"])("%s", (name) => {
  test.each([2, 4, 5])("%i of five decide, and no fewer", async (quorum) => {
    const cluster = await led(name, 5, quorum);
    const x = cluster.request(0, 1);
    cluster.settle(beyond(quorum - 1));
    expect(cluster.executed(0)).toEqual([]);
    cluster.settle(beyond(quorum));
    expect(cluster.executed(0)).toEqual(namesOf(x));
  });

  test("a leader stays with a minority that decides, and the majority elects no other", async () => {
    const cluster = await led(name, 5, 2, name === "omnipaxos" ? {} : { checkQuorum: "true" });
    cluster.run(6000, ({ from, to }) => from < 2 !== to < 2);
    const x = cluster.request(0, 1);
    cluster.settle(beyond(2));
    expect([cluster.executed(0), elected(cluster, 2, 3, 4)]).toEqual([namesOf(x), []]);
  });

  test("where two of four decide, it takes three to elect", async () => {
    const cluster = await led(name, 4, 2);
    const x = cluster.request(0, 1);
    cluster.settleLosing(beyond(2));
    cluster.crash(0, 1);
    cluster.run(6000);
    expect(elected(cluster, 2, 3)).toEqual([]);
    cluster.restart(1);
    for (const peer of [2, 3]) cluster.link(peer, 1, true);
    cluster.run(10_000);
    expect(cluster.orders).toEqual([namesOf(x)]);
  });

  test("a leader is confirmed by as many as decide", async () => {
    for (const path of ["index", "lease"] as const) {
      for (const quorum of [2, 4]) {
        const cluster = await led(name, 5, quorum);
        const read = cluster.read(0, 1, path);
        cluster.settle(beyond(quorum - 1));
        expect(cluster.seenBy(read)).toBeNull();
        cluster.settle(beyond(quorum));
        expect(cluster.seenBy(read)).toEqual([]);
      }
    }
  });

  test("a quorum read asks enough to meet every quorum that decides", async () => {
    for (const quorum of [2, 4]) {
      const cluster = await led(name, 5, quorum);
      const read = cluster.read(1, 1, "quorum");
      cluster.settle(beyond(5 - quorum));
      expect(cluster.seenBy(read)).toBeNull();
      cluster.settle(beyond(6 - quorum));
      expect(cluster.seenBy(read)).toEqual([]);
    }
  });
});

test.each(["true", "false"])("preVote=%s: Raft never elects with less than a majority", async (preVote) => {
  const cluster = await led("raft", 5, 4, { preVote });
  cluster.crash(0);
  cluster.run(6000, ({ from, to }) => from < 3 !== to < 3);
  expect(elected(cluster, 1, 2, 3, 4)).toEqual([]);
  cluster.run(6000, around(4));
  expect(elected(cluster, 1, 2, 3)).not.toEqual([]);
});
