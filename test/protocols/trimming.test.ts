/** Commands that every replica has executed are trimmed, and those that one lacks are kept. */
import { commandIdOf, second, sliceOf, type Effects, type Env, type Outbox, type Tagged } from "paxbench";
import { ScriptedCluster } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import epaxos from "../../protocols/epaxos/index.ts";
import multipaxos from "../../protocols/multipaxos/index.ts";
import omnipaxos from "../../protocols/omnipaxos/index.ts";
import raft from "../../protocols/raft/index.ts";
import type { AnyProtocol } from "../../src/extras/testing/simulation.ts";
import { simulation } from "../support/kinds.ts";

type Cluster = ScriptedCluster<{ type: string }, { type: string }, string, unknown>;

/** By whose timer, at whom, replicas tell how far they are. */
const subjects = [
  { protocol: multipaxos, timer: "heartbeat", at: [0] },
  { protocol: raft, timer: "heartbeat", at: [0] },
  { protocol: omnipaxos, timer: "round", at: [0, 1, 2] },
  { protocol: epaxos, timer: "sweep", at: [0, 1, 2] },
].map(({ protocol, ...rest }) => ({ name: protocol.name, protocol: protocol as unknown as AnyProtocol, ...rest }));

/** Slots, indexes, or instances of replica 0. */
const trimmed = (cluster: Cluster): number[] =>
  cluster.incarnations.map(({ replica }) => parseInt(String(replica.status()["trimmed"]), 10));

describe.each(subjects)("$name", ({ protocol, timer, at }) => {
  const started = (of = protocol, keep = "1024"): Cluster => {
    const cluster = new ScriptedCluster(of, 3, { trim: "1", keep }) as unknown as Cluster;
    cluster.deliverAll();
    return cluster;
  };

  const beat = (cluster: Cluster): void => {
    if (timer === "sweep") cluster.pass(second); // The timer sweeps only once `retry` has passed.
    for (const replica of at) if (cluster.incarnations[replica]!.up) cluster.fire(replica, timer);
    cluster.deliverAll();
  };

  /** Commands of replica 0, on one key. */
  const commands = (cluster: Cluster, count: number): void => {
    for (let i = 0; i < count; i++) {
      cluster.request(0, 1);
      cluster.deliverAll();
    }
    beat(cluster);
    beat(cluster);
  };

  test("what all have executed is trimmed by all, and a restarted replica executes it again by itself", () => {
    const cluster = started();
    commands(cluster, 5);
    for (const count of trimmed(cluster)) expect(count).toBeGreaterThanOrEqual(5);
    const before = cluster.executed(1);
    cluster.crash(1);
    cluster.restart(1);
    expect(cluster.executed(1)).toEqual(before);
    cluster.deliverAll();
    commands(cluster, 1);
    expect(cluster.executed(1)).toEqual(cluster.executed(0));
    expect(cluster.executed(1)).toHaveLength(6);
  });

  test("a replica that restarts reports what its journal brings it to again", () => {
    const cluster = new ScriptedCluster(protocol, 3, { trim: "1000000", keep: "0.02" }) as unknown as Cluster;
    cluster.deliverAll();
    for (let i = 0; i < 40; i++) {
      cluster.request(0, 1);
      cluster.deliverAll();
    }
    cluster.crash(1);
    cluster.restart(1);
    for (const replica of [0, 2]) for (const up of [false, true]) cluster.link(replica, 1, up);
    cluster.deliverAll();
    beat(cluster);
    beat(cluster);
    expect(trimmed(cluster)[0]).toBeGreaterThanOrEqual(30); // replica 0 keeps much, and asks
  });

  test("what one replica lacks is kept until it has it", () => {
    const cluster = started();
    commands(cluster, 2);
    const before = trimmed(cluster);
    cluster.crash(2);
    commands(cluster, 4);
    expect(trimmed(cluster)).toEqual(before);
    cluster.restart(2);
    for (const replica of [0, 1]) for (const up of [false, true]) cluster.link(replica, 2, up);
    cluster.deliverAll();
    commands(cluster, 1);
    expect(cluster.executed(2)).toEqual(cluster.executed(0));
    for (const count of trimmed(cluster)) expect(count).toBeGreaterThanOrEqual(7);
  });

  test(
    "what is kept for one that is down has a bound: then it gets a snapshot, and the others go on",
    simulation,
    () => {
      const cluster = started(protocol, "0.02");
      commands(cluster, 3);
      cluster.crash(2);
      for (const replica of [0, 1]) cluster.link(replica, 2, false);
      for (let i = 0; i < 8; i++) commands(cluster, 25);
      expect([cluster.incarnations[0]!.rejected.length, cluster.executed(0).length]).toEqual([0, 203]);
      for (const count of trimmed(cluster).slice(0, 2)) expect(count).toBeGreaterThan(100);
      cluster.restart(2);
      for (const replica of [0, 1]) for (const up of [false, true]) cluster.link(replica, 2, up);
      cluster.deliverAll();
      for (let i = 0; i < 3; i++) commands(cluster, 1);
      expect(cluster.executed(2)).toEqual(cluster.executed(0));
      expect(cluster.incarnations[2]!.journal.map(({ type }) => type)).toContain("snapshot");
      cluster.crash(2);
      cluster.restart(2);
      expect(cluster.executed(2)).toHaveLength(cluster.executed(0).length);
    },
  );

  test(
    "what all had executed is not kept for one that is down, though the others restart and cannot ask it",
    simulation,
    () => {
      const cluster = started(protocol, "0.02");
      for (let i = 0; i < 8; i++) commands(cluster, 25);
      for (const replica of [2, 0, 1]) cluster.crash(replica);
      for (const replica of [0, 1]) cluster.restart(replica);
      for (const replica of [0, 1]) for (const up of [false, true]) cluster.link(replica, 1 - replica, up);
      for (const count of trimmed(cluster).slice(0, 2)) expect(count).toBeGreaterThan(150);
      const before = cluster.executed(0).length;
      cluster.deliverAll();
      for (let i = 0; i < 100 && cluster.executed(0).length === before; i++) {
        cluster.pass(second);
        for (const replica of [0, 1]) {
          for (const due of Array.from(cluster.incarnations[replica]!.timers.keys())) cluster.fire(replica, due);
          cluster.deliverAll();
          cluster.request(replica, 1); // one of them leads
          cluster.deliverAll();
        }
      }
      expect(cluster.executed(0).length).toBeGreaterThan(before);
    },
  );

  test("a command as large as all that may be kept is trimmed like any other", () => {
    const cluster = started(protocol, "0.02");
    commands(cluster, 1);
    const heavy = { ...cluster.request(0, 1), id: commandIdOf(1000, 0), payload: sliceOf(new Uint8Array(22_000)) };
    cluster.incarnations[0]!.replica.onRequest(heavy);
    cluster.deliverAll();
    beat(cluster);
    beat(cluster);
    commands(cluster, 1);
    expect([cluster.executed(0).length, cluster.incarnations[0]!.rejected.length]).toEqual([4, 0]);
  });

  test("what was told and lost is asked for before there is too much", () => {
    const deaf: AnyProtocol = {
      ...protocol,
      create: (env: Env, effects: Effects<Tagged, Tagged, string>, options: unknown) => {
        const broadcast = effects.broadcast.bind(effects);
        return protocol.create(
          env,
          { ...effects, broadcast: (to, message) => message.type !== "executed" && broadcast(to, message) },
          options,
        );
      },
    };
    const cluster = started(deaf, "0.02");
    for (let i = 0; i < 6; i++) commands(cluster, 25);
    expect(cluster.incarnations[0]!.rejected).toEqual([]);
    expect(trimmed(cluster)[0]).toBeGreaterThanOrEqual(100);
  });

  test("messages that come again when their slots are trimmed change nothing", () => {
    const cluster = started();
    const late: Cluster["inFlight"] = [];
    for (let i = 0; i < 5; i++) {
      cluster.request(0, 1);
      while (cluster.inFlight.length > 0) late.push(cluster.deliver());
    }
    beat(cluster);
    beat(cluster);
    for (const count of trimmed(cluster)) expect(count).toBeGreaterThanOrEqual(5);
    const before = cluster.incarnations.map((_, replica) => cluster.executed(replica));
    cluster.inFlight.push(...late);
    cluster.deliverAll();
    commands(cluster, 1);
    expect(cluster.incarnations.map((_, replica) => cluster.executed(replica).slice(0, 5))).toEqual(before);
    expect(cluster.executed(1)).toEqual(cluster.executed(0));
  });

  test("what it tells waits for its journal", () => {
    const sent = { ahead: 0, behind: 0 };
    const count = (outbox: Outbox<Tagged>, kind: keyof typeof sent): Outbox<Tagged> => ({
      send: (to, message) => outbox.send(to, message),
      broadcast: (to, message) => {
        if (message.type === "executed") sent[kind]++;
        outbox.broadcast(to, message);
      },
    });
    const counted: AnyProtocol = {
      ...protocol,
      create: (env: Env, effects: Effects<Tagged, Tagged, string>, options: unknown) =>
        protocol.create(
          env,
          { ...effects, ...count(effects, "behind"), ahead: count(effects.ahead, "ahead") },
          options,
        ),
    };
    commands(started(counted), 5);
    expect(sent).toEqual({ ahead: 0, behind: expect.any(Number) });
    expect(sent.behind).toBeGreaterThanOrEqual(3);
  });
});
