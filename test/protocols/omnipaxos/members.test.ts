/** Reconfiguration (§6): StopSigns, log migration, and the schedules of what can go wrong with them. */
import { commandName, firstReplicas, nextBallot, replicaSetOf, second, type Command, type ReplicaId } from "paxbench";
import { ScriptedCluster, simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import { lowestBallotOf } from "../../../protocols/omnipaxos/configuration.ts";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import { all, inFlight, settle, statusOf, without, type Cluster, type Links } from "./schedules.ts";
import { simulation } from "../../support/kinds.ts";

/** Replica 0 leads the first `members` replicas; the others stand by. */
const clusterOf = (members: number, replicas: number, options: Readonly<Record<string, string>> = {}): Cluster => {
  const cluster = new ScriptedCluster(
    omnipaxos,
    replicas,
    { electionTimeout: "1000", ...options },
    firstReplicas(members),
  );
  settle(cluster);
  return cluster;
};

/** Rounds at all replicas that have something to do. */
const rounds = (count: number, cluster: Cluster, links: Links = all): void => {
  for (let i = 0; i < count; i++) {
    cluster.pass(1_000_000);
    for (const [replica, { up, timers }] of cluster.incarnations.entries())
      if (up && timers.has("round")) cluster.fire(replica, "round");
    settle(cluster, links);
  }
};

const names = (...commands: readonly Command[]): string[] => commands.map(({ id }) => commandName(id));
const leaders = (cluster: Cluster): ReplicaId[] =>
  cluster.incarnations.flatMap(({ up }, replica) =>
    up && statusOf(cluster, replica)["role"] === "leader" ? [replica] : [],
  );

describe("a StopSign", () => {
  test("is the last entry of its configuration: what comes behind it goes on in the next one", () => {
    const cluster = clusterOf(4, 4);
    const before = cluster.request(0, 1);
    const change = cluster.change(0, replicaSetOf([0, 1, 3]));
    const behind = [cluster.request(0, 2), cluster.request(0, 3)];
    expect(inFlight(cluster, "accept").filter(({ to }) => to === 1)).toMatchObject([{ slot: 0 }, { slot: 1 }]);
    settle(cluster);
    for (const member of [0, 1, 3]) expect(cluster.executed(member)).toEqual(names(before, change, ...behind));
    expect(cluster.executed(2)).toEqual(names(before, change));
    expect(leaders(cluster)).toEqual([0]);
  });

  test("that removes the leader: another member leads at once, and the old one rests", () => {
    const cluster = clusterOf(3, 3);
    const change = cluster.change(0, replicaSetOf([1, 2]));
    const behind = cluster.request(0, 1);
    settle(cluster);
    expect(cluster.incarnations.map((_, replica) => cluster.executed(replica))).toEqual(
      [0, 1, 2].map(() => names(change)),
    );
    expect(leaders(cluster)).toEqual([1]);
    // Its client asks a member.
    expect(cluster.incarnations[0]!.rejected).toEqual([behind]);
    const next = cluster.request(2, 1);
    expect(cluster.incarnations[2]!.forwarded).toEqual([{ to: 1, command: next }]);
    cluster.fire(0, "round");
    expect([cluster.inFlight, cluster.incarnations[0]!.timers.size]).toEqual([[], 0]);
  });

  test("is executed when a majority of the next configuration has it: then those that leave may stop", () => {
    const cluster = clusterOf(3, 6);
    const before = cluster.request(0, 1);
    settle(cluster);
    const change = cluster.change(0, replicaSetOf([3, 4, 5]));
    while (!inFlight(cluster, "accept").some((message) => "slot" in message && message.slot === 1)) cluster.deliver();
    for (const learner of [4, 5]) cluster.crash(learner);
    settle(cluster);
    rounds(2, cluster);
    for (const replica of [0, 1, 2, 3]) expect(cluster.executed(replica)).toEqual(names(before));
    cluster.restart(4);
    rounds(3, cluster);
    for (const replica of [0, 1, 2, 3, 4]) expect(cluster.executed(replica)).toEqual(names(before, change));
    for (const old of [0, 1, 2]) cluster.crash(old);
    cluster.restart(5);
    rounds(3, cluster);
    expect(cluster.executed(5)).toEqual(names(before, change));
  });

  test("of two that are wanted at once one ends the configuration, the other is rejected", () => {
    const cluster = clusterOf(5, 5);
    const change = cluster.change(0, firstReplicas(4));
    cluster.change(0, firstReplicas(3));
    expect(inFlight(cluster, "accept").filter(({ to }) => to === 1)).toHaveLength(1);
    settle(cluster);
    for (const replica of [0, 1, 2, 3, 4]) expect(cluster.executed(replica)).toEqual(names(change));
  });

  test("leaves the leader its place, also when it alone stays", simulation, () => {
    const led: ReplicaId[] = [];
    const steps = [{ at: second, fault: { type: "members", members: [0, 1, 2] } }] as const;
    const run = { replicas: 3, spares: 2, duration: 6 * second, scenario: { name: "joined", steps } };
    simulateProtocol(omnipaxos, run, { led: (_, replica) => void led.push(replica) });
    expect(led).toEqual([0, 0]); // once a configuration
  });

  test("is proposed when learners have the log, and the others serve meanwhile", () => {
    const cluster = clusterOf(3, 5);
    cluster.crash(3);
    const change = cluster.change(0, firstReplicas(4));
    settle(cluster);
    const command = cluster.request(1, 1);
    cluster.incarnations[0]!.replica.onRequest(command); // forwarded
    const second = cluster.change(0, firstReplicas(2));
    settle(cluster);
    expect(cluster.executed(0)).toEqual(names(command));
    expect(cluster.incarnations[0]!.rejected).toEqual([second]);
    cluster.restart(3);
    rounds(2, cluster);
    for (const member of [0, 1, 2, 3]) expect(cluster.executed(member)).toEqual(names(command, change));
  });

  test("is never proposed when a learner does not answer", () => {
    const cluster = clusterOf(3, 4);
    cluster.crash(3);
    const change = cluster.change(0, firstReplicas(4));
    rounds(10, cluster);
    expect(cluster.incarnations[0]!.rejected).toEqual([]);
    rounds(1, cluster);
    expect(cluster.incarnations[0]!.rejected).toEqual([change]);
  });
});

test("each learner gets one snapshot, from a follower of its own, though members go on and trim", () => {
  const cluster = clusterOf(3, 5, { trim: "1" });
  cluster.request(0, 1);
  settle(cluster);
  const change = cluster.change(0, firstReplicas(5));
  const amongMembers = (): void => {
    for (let sent; (sent = cluster.inFlight.find(({ from, to }) => from < 3 && to < 3));)
      cluster.deliver({ from: sent.from, to: sent.to });
  };
  amongMembers();
  cluster.request(0, 2);
  amongMembers();
  expect([0, 1, 2].map((member) => statusOf(cluster, member)["trimmed"])).toEqual([1, 1, 1]);
  for (const type of ["offer", "fetch"] as const) cluster.deliverAll({ type });
  expect(
    inFlight(cluster, "snapshotPart")
      .map(({ sender, to }) => `${sender}>${to}`)
      .sort(),
  ).toEqual(["1>4", "2>3"]);
  settle(cluster);
  expect(cluster.executed(4).at(-1)).toBe(commandName(change.id));
});

describe("a replica that was not there", () => {
  test("when its own removal was decided hears of it", () => {
    const cluster = clusterOf(3, 3);
    const isolated = without([2, 0], [2, 1]);
    const change = cluster.change(0, firstReplicas(2));
    settle(cluster, isolated);
    expect([cluster.executed(0), cluster.executed(2)]).toEqual([names(change), []]);
    rounds(3, cluster);
    expect(cluster.executed(2)).toEqual(names(change));
    expect(leaders(cluster)).toEqual([0]);
  });

  test("and crashes right after it has learned a StopSign comes back in the next configuration", () => {
    const cluster = clusterOf(4, 4);
    cluster.crash(2);
    const commands = [cluster.change(0, firstReplicas(3)), cluster.request(0, 1)];
    settle(cluster);
    cluster.restart(2);
    rounds(1, cluster);
    const { journal } = cluster.incarnations[2]!;
    journal.length = journal.findIndex(({ type }) => type === "learned") + 1;
    cluster.restart(2);
    expect(cluster.executed(2)).toEqual(names(...commands));
  });

  test("asks again when the link to its only donor breaks", () => {
    const cluster = clusterOf(3, 3);
    const change = cluster.change(0, firstReplicas(2));
    settle(cluster, without([2, 0], [2, 1]));
    cluster.drop();
    cluster.fire(2, "round");
    cluster.deliver({ from: 2, to: 0, type: "heartbeat" });
    cluster.deliver({ from: 0, to: 2, type: "configured" });
    cluster.drop();
    for (const up of [false, true]) cluster.link(2, 0, up);
    rounds(3, cluster);
    expect(cluster.executed(2)).toEqual(names(change));
  });

  test("when a StopSign was decided keeps its promises when it gets the state with it", () => {
    const cluster = clusterOf(4, 4, { trim: "1", keep: "0.01" });
    const change = cluster.change(0, firstReplicas(3));
    while (!cluster.incarnations[2]!.journal.some(({ type }) => type === "stopped")) cluster.deliver();
    cluster.crash(2);
    settle(cluster);
    const commands = [1, 2, 3, 4].map((key) => {
      const command = cluster.request(0, key, { bytes: 3000 });
      rounds(3, cluster); // replica 2 is left behind
      return command;
    });
    cluster.restart(2);
    rounds(1, cluster);
    commands.push(cluster.request(0, 5));
    settle(cluster);
    expect(cluster.incarnations[2]!.journal.some(({ type }) => type === "snapshot")).toBe(true);
    expect(cluster.executed(2)).toEqual(names(change, ...commands));
  });

  test("for several configurations goes on in the latest", () => {
    const cluster = clusterOf(3, 5);
    cluster.crash(2);
    const commands: Command[] = [];
    for (const members of [
      [0, 1, 2, 3],
      [0, 2, 3],
      [2, 3, 4],
    ]) {
      commands.push(cluster.change(leaders(cluster)[0]!, replicaSetOf(members)));
      settle(cluster);
      rounds(3, cluster); // replica 2 would lead the last one first
      commands.push(cluster.request(leaders(cluster)[0]!, 1));
      settle(cluster);
    }
    cluster.restart(2);
    rounds(3, cluster);
    expect(cluster.executed(2)).toEqual(names(...commands));
    for (const member of [3, 4]) expect(cluster.executed(member)).toEqual(names(...commands));
  });
});

/** Some 100 KiB that no replica has trimmed: more than one donor is asked for at first. */
const filled = (options: Readonly<Record<string, string>> = {}): Cluster => {
  const cluster = clusterOf(3, 4, { promise: "1", trim: "1000", ...options });
  for (let key = 0; key < 400; key++) cluster.request(0, key, { bytes: 200 });
  settle(cluster);
  return cluster;
};
/** Replica 3 joins, up to its first questions. */
const joining = (cluster: Cluster): void => {
  cluster.change(0, firstReplicas(4));
  while (inFlight(cluster, "fetch").length === 0) cluster.deliver();
};

describe("log migration", () => {
  test("brings different parts of the log from each replica that has it", simulation, () => {
    const cluster = filled();
    cluster.change(0, firstReplicas(4));
    const asked = new Map<ReplicaId, number[]>();
    while (cluster.inFlight.length > 0) {
      const { to, message } = cluster.deliver();
      if (message.type === "fetch") asked.set(to, [...(asked.get(to) ?? []), message.from]);
    }
    expect(
      asked
        .keys()
        .toArray()
        .toSorted((a, b) => a - b),
    ).toEqual([0, 1, 2]);
    const all = [...asked.values()].flat();
    expect(new Set(all).size).toBe(all.length);
    expect(cluster.executed(3)).toEqual(cluster.executed(0));
  });

  test("asks the donors that the user names, and no others", () => {
    const cluster = filled({ donors: "1,2" });
    cluster.change(0, firstReplicas(4));
    const asked = new Set<ReplicaId>();
    while (cluster.inFlight.length > 0) {
      const { to, message } = cluster.deliver();
      if (message.type === "fetch") asked.add(to);
    }
    expect([...asked].toSorted((a, b) => a - b)).toEqual([1, 2]);
    expect(cluster.executed(3)).toEqual(cluster.executed(0));
  });

  test("asks others when a donor falls silent", () => {
    const cluster = filled();
    joining(cluster);
    const silent = inFlight(cluster, "fetch")[0]!.to;
    const isLost: Links = (from) => !(from === silent && cluster.inFlight[0]!.message.type === "part");
    settle(cluster, isLost);
    expect(cluster.executed(3)).toEqual([]);
    rounds(2, cluster, isLost);
    expect(cluster.executed(3)).toEqual(cluster.executed(0));
  });

  test("comes before everything else: until then a learner is in no configuration", () => {
    const cluster = filled();
    const stopSign = cluster.change(1, firstReplicas(4));
    const { journal, replica } = cluster.incarnations[3]!;
    replica.onMessage(0, { type: "configured", number: 1, decided: 400, trimmed: 0, stopSign });
    replica.onMessage(0, {
      type: "prepare",
      ballot: nextBallot(lowestBallotOf(1), 0),
      acceptedRound: lowestBallotOf(1),
      length: 401,
      decided: 400,
    });
    expect(journal).toEqual([]);
    settle(cluster);
    expect(journal.findIndex(({ type }) => type === "stopped")).toBeGreaterThan(
      journal.findLastIndex(({ type }) => type === "learned"),
    );
  });
});
