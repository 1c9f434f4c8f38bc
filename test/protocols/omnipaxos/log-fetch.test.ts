/** A new leader that lacks much of the log to adopt fetches it from several followers at once. */
import { commandName, second, type Command, type ReplicaId } from "paxbench";
import { expect, test } from "vitest";
import omnipaxos from "../../../protocols/omnipaxos/index.ts";
import { around, outside, Stage, types } from "../stage.ts";
import {
  inFlight,
  ledBy,
  phaseOf,
  rounds,
  settle,
  settleUntil,
  startedCluster,
  statusOf,
  within,
  type Cluster,
} from "./schedules.ts";
import { simulation } from "../../support/kinds.ts";

const names = (commands: readonly Command[]) => commands.map(({ id }) => commandName(id));

/** So that a promise carries three commands. */
const options = { promise: "1" };

/** A cluster whose last replica has missed `count` commands, which the others have executed; replica 0 leads. */
const lagging = (replicas: number, count: number, more: Readonly<Record<string, string>> = {}) => {
  const cluster = startedCluster(replicas, { ...options, ...more });
  const others = Array.from({ length: replicas - 1 }, (_, replica) => replica);
  const commands = Array.from({ length: count }, (_, key) => {
    const command = cluster.request(0, key);
    settle(cluster, within(others));
    return command;
  });
  return { cluster, commands };
};

/** The leader is gone; the last replica is elected next, and has sent its Prepare. */
const electLast = (cluster: Cluster): void => {
  cluster.crash(0);
  rounds(2, cluster);
  for (const [replica, { up }] of cluster.incarnations.entries()) if (up) cluster.fire(replica, "round");
  settleUntil(cluster, "prepare");
};

const asked = (cluster: Cluster) =>
  cluster.inFlight.flatMap(({ to, message }) =>
    message.type === "fetch" ? [[to, message.from, message.end] as const] : [],
  );

test(
  "a promise says how far a long log reaches, and parts of it come from all who have it, each once",
  simulation,
  () => {
    const { cluster, commands } = lagging(5, 400);
    electLast(cluster);
    for (const to of [1, 2, 3]) cluster.deliver({ to, type: "prepare" });
    expect(inFlight(cluster, "promise")).toMatchObject(
      [1, 2, 3].map((sender) => ({ sender, length: 400, suffix: [] })),
    );
    for (const from of [1, 2]) cluster.deliver({ from, type: "promise" });
    expect(asked(cluster).slice(0, 4)).toEqual([
      [1, 0, 4],
      [2, 4, 8],
      [1, 8, 12],
      [2, 12, 16],
    ]);
    cluster.deliver({ from: 3, type: "promise" }); // late, and welcome
    const slots = new Map<ReplicaId, number>();
    while (cluster.inFlight.length > 0) {
      const { from, message } = cluster.deliver();
      if (message.type === "part") slots.set(from, (slots.get(from) ?? 0) + message.commands.length);
    }
    expect(new Set(slots.keys())).toEqual(new Set([1, 2, 3]));
    expect([...slots.values()].reduce((sum, count) => sum + count)).toBe(400);
    expect(ledBy(cluster, 4)).toHaveLength(1);
    expect(cluster.executed(4)).toEqual(names(commands));
  },
);

test("what is only accepted comes from logs of the adopted round, as far as they reach", () => {
  const cluster = startedCluster(5, options);
  const commands = Array.from({ length: 10 }, (_, key) => cluster.request(0, key));
  for (let slot = 0; slot < 10; slot++) cluster.deliver({ to: 1, type: "accept" });
  for (let slot = 0; slot < 6; slot++) cluster.deliver({ to: 2, type: "accept" });
  cluster.drop(); // nothing reaches 3 and 4, and no replica knows what is chosen
  electLast(cluster);
  const from = new Map<ReplicaId, number>();
  while (cluster.inFlight.length > 0) {
    const { to, message } = cluster.deliver();
    if (message.type === "fetch") from.set(to, Math.max(from.get(to) ?? 0, message.end));
  }
  expect(Object.fromEntries(from)).toEqual({ 1: 10, 2: 6 });
  expect(cluster.executed(4)).toEqual(names(commands));
});

/** Their link breaks. */
const part = (cluster: Cluster, a: ReplicaId, b: ReplicaId): void => {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    cluster.drop({ from, to });
    cluster.link(from, to, false);
  }
};

/** Replicas a whole round of heartbeats behind: long enough to count as silent. */
const roundPasses = (cluster: Cluster, replica: ReplicaId): void => {
  cluster.pass(second);
  cluster.fire(replica, "round");
};

/** Three replicas; 0 and 1 have chosen all, 0 is gone, and 2 leads and fetches from 1. */
const fetching = () => {
  const { cluster, commands } = lagging(3, 10);
  electLast(cluster);
  settleUntil(cluster, "part");
  return { cluster, commands };
};

/** What replica 2 executes when 0 is back, and 1 stays away. */
const executedWithout1 = (cluster: Cluster): string[] => {
  expect(phaseOf(cluster, 2)).toBe("leader, prepare");
  cluster.restart(0);
  settle(cluster, within([0, 2]));
  expect(phaseOf(cluster, 2)).toBe("leader, accept");
  return cluster.executed(2);
};

test("a leader whose only donor is gone waits for another majority: what is chosen may be there alone", () => {
  const { cluster, commands } = fetching();
  part(cluster, 2, 1);
  expect(executedWithout1(cluster)).toEqual(names(commands));
});

test("so does one whose donor has sent nothing for a round of heartbeats, though its link stands", () => {
  const { cluster, commands } = fetching();
  cluster.drop();
  roundPasses(cluster, 2);
  expect(inFlight(cluster, "prepare")).toMatchObject([{ to: 1 }]); // it may promise again
  expect(executedWithout1(cluster)).toEqual(names(commands));
});

/** Five replicas; 4 leads and fetches from the three others that are up. */
const failures: Readonly<Record<string, (cluster: Cluster) => void>> = {
  "its link breaks": (cluster) => {
    part(cluster, 4, 1);
    settle(cluster, within([2, 3, 4]));
  },
  "it is silent": (cluster) => {
    settle(cluster, within([2, 3, 4]));
    roundPasses(cluster, 4);
    settle(cluster, within([2, 3, 4]));
  },
  "it restarts": (cluster) => {
    cluster.crash(1);
    part(cluster, 4, 1);
    cluster.restart(1);
    cluster.link(4, 1, true);
    settle(cluster);
  },
};

test.each(Object.entries(failures))("others send what one donor was asked for: %s", (_, fail) => {
  const { cluster, commands } = lagging(5, 40);
  electLast(cluster);
  settleUntil(cluster, "part");
  fail(cluster);
  expect(phaseOf(cluster, 4)).toBe("leader, accept");
  expect(cluster.executed(4)).toEqual(names(commands));
});

test("parts come twice and in any order", () => {
  const { cluster, commands } = lagging(5, 40);
  electLast(cluster);
  while (cluster.inFlight.length > 0) {
    const [first, ...others] = cluster.inFlight;
    cluster.inFlight = first!.message.type === "part" ? [...others.toReversed(), first!] : [first!, ...others];
    const { from, to, message } = cluster.deliver();
    if (message.type === "part" || message.type === "fetch") cluster.incarnations[to]!.replica.onMessage(from, message);
  }
  expect(cluster.executed(4)).toEqual(names(commands));
});

test("a leader that restarts has what was decided of that, and fetches the rest in its next round", () => {
  const { cluster, commands } = lagging(5, 40);
  electLast(cluster);
  while (cluster.executed(4).length <= 10) {
    settleUntil(cluster, "part");
    cluster.deliver();
  }
  const before = cluster.executed(4);
  expect(before.length).toBeLessThan(40);
  cluster.fire(4, "round"); // records how far it is
  cluster.drop();
  cluster.crash(4);
  cluster.restart(4);
  expect(cluster.executed(4)).toEqual(before);
  let least = Infinity;
  for (let count = 0; count < 4; count++) {
    for (const replica of [1, 2, 3, 4]) cluster.fire(replica, "round");
    while (cluster.inFlight.length > 0) {
      const { message } = cluster.deliver();
      if (message.type === "fetch") least = Math.min(least, message.from);
    }
  }
  expect(cluster.executed(4)).toEqual(names(commands));
  expect(least).toBe(before.length);
});

test("a part of an earlier round is not taken for one of this", () => {
  const { cluster, commands } = lagging(5, 40);
  electLast(cluster);
  settleUntil(cluster, "part");
  const { from, message } = cluster.inFlight[0]!;
  cluster.drop();
  cluster.crash(4);
  cluster.restart(4);
  while (asked(cluster).length === 0) {
    for (const replica of [1, 2, 3, 4]) cluster.fire(replica, "round");
    settleUntil(cluster, "fetch");
  }
  cluster.incarnations[4]!.replica.onMessage(from, message);
  expect(cluster.executed(4)).toEqual([]);
  settle(cluster);
  expect(ledBy(cluster, 4)).toHaveLength(1);
  expect(cluster.executed(4)).toEqual(names(commands));
});

test("what all others have trimmed comes with the state of one", () => {
  const { cluster, commands } = lagging(5, 200, { trim: "1", keep: "0.02" });
  for (const replica of [0, 1, 2, 3]) cluster.fire(replica, "round");
  settle(cluster, within([0, 1, 2, 3]));
  expect(statusOf(cluster, 1)["trimmed"]).toBeGreaterThan(100);
  electLast(cluster);
  const senders = new Set<ReplicaId>();
  while (cluster.inFlight.length > 0) {
    const { from, message } = cluster.deliver();
    if (message.type === "snapshotPart") senders.add(from);
  }
  expect([...senders]).toEqual([1]);
  expect(ledBy(cluster, 4)).toHaveLength(1);
  expect(cluster.executed(4)).toEqual(names(commands));
});

test("fetched slots are not adopted twice when a snapshot has passed the start of a promise's suffix", () => {
  const cluster = new Stage(omnipaxos, 5, { keep: "0.01", trim: "1", promise: "2" });
  const write = (count, bytes, ...lost) => {
    for (let i = 0; i < count; i++) {
      cluster.request(0, 1, { bytes });
      cluster.settleLosing(around(4), ...lost);
    }
  };
  write(10, 2000);
  write(2, 0, types("executed"));
  write(3, 0, types("executed", "decide"));
  write(10, 0, outside(0, 2));
  expect([0, 1, 2].map((replica) => cluster.statusOf(replica))).toMatchObject([
    { decided: 15 },
    { trimmed: 10, decided: 12, log: 15 },
    { trimmed: 10, decided: 12, log: 25 },
  ]);

  // Replica 4 wants the log of replica 2. It gets a snapshot of 12 slots, and the next three, from replica 1.
  cluster.incarnations[4].replica.onMessage(0, { type: "succeed", ballot: cluster.statusOf(4).promised });
  cluster.settleLosing(around(0), ({ to, message }) => to === 2 && message.type === "fetch");
  expect(cluster.statusOf(4)).toMatchObject({ phase: "prepare", decided: 12 });
  // The next best promise has a suffix that starts at slot 10.
  part(cluster, 4, 2);
  cluster.settleLosing(around(0, 2));
  expect(cluster.executed(4)).toEqual(cluster.executed(0));
});

test("commands wait meanwhile", () => {
  const { cluster, commands } = lagging(5, 40);
  electLast(cluster);
  settleUntil(cluster, "part");
  const next = cluster.request(4, 1);
  expect(inFlight(cluster, "accept")).toEqual([]);
  settle(cluster);
  expect(cluster.executed(4)).toEqual(names([...commands, next]));
});
