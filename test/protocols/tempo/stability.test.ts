/** When a committed command may be executed, and what a restart remembers of a replica's promises. */
import { commandIdOf, everyKey, instanceKey, noop, replicaSetOf, type Instance } from "paxbench";
import { describe, expect, test } from "vitest";
import { Clocks } from "../../../protocols/tempo/clocks.ts";
import tempo from "../../../protocols/tempo/index.ts";
import { TempoReplica } from "../../../protocols/tempo/replica.ts";
import { Stability } from "../../../protocols/tempo/stability.ts";
import { around, namesOf, Stage, types, type Held } from "../stage.ts";
import { hidden, key, newCluster } from "./support.ts";

const acksTo0: Held = ({ to, message }) => to === 0 && message.type === "proposeAck";

describe("a committed command", () => {
  test("waits for the promises of a majority", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.settle(types("promises"));
    expect([cluster.incarnations[2]!.committed.length, cluster.executed(2)]).toEqual([1, []]);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(x)]);
  });

  test("waits for an open command to which a promise is attached", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.settle(acksTo0);
    const y = cluster.request(1, key);
    cluster.settle(acksTo0);
    expect(cluster.orders).toEqual([[]]);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(x, y)]);
  });

  test("waits for an attached command that is unknown here", () => {
    const cluster = newCluster(3);
    const x = hidden(cluster, 0, 1);
    const y = cluster.request(1, key);
    cluster.settle();
    expect(cluster.executed(2)).toEqual([]);
    cluster.run(3000);
    expect(cluster.orders).toEqual([namesOf(x, y)]);
  });

  test("does not wait for an open command on another key", () => {
    const cluster = newCluster(3);
    hidden(cluster, 0, 1);
    const y = cluster.request(1, key + 1);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(y)]);
  });

  test("waits for an open scan, and a scan for an open write", () => {
    for (const keys of [
      [everyKey, key],
      [key, everyKey],
    ] as const) {
      const cluster = newCluster(3);
      const x = cluster.request(0, keys[0]);
      cluster.settle(acksTo0);
      const y = cluster.request(1, keys[1]);
      cluster.settle(acksTo0);
      expect(cluster.orders).toEqual([[]]);
      cluster.settle();
      expect(cluster.orders).toEqual([namesOf(x, y)]);
    }
  });

  test("on two keys waits for its turn on both, and holds up the commands behind it", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.settle(acksTo0);
    const both = { ...noop, id: commandIdOf(99, 1), readOnly: false, keys: [key, key + 1] };
    cluster.incarnations[1]!.replica.onRequest(both);
    cluster.settle(acksTo0);
    const z = cluster.request(1, key + 1);
    cluster.settle(acksTo0);
    expect(cluster.orders).toEqual([[]]);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(x, both, z)]);
  });
});

describe("the promises for another command", () => {
  test("count if it has a higher timestamp", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.settleLosing(types("promises"));
    expect(cluster.executed(2)).toEqual([]);
    cluster.request(1, key);
    cluster.settle(types("commit"));
    expect(cluster.executed(2)).toEqual(namesOf(x));
  });

  test("do not count if it has the same timestamp, because it may come first", () => {
    const cluster = newCluster(3);
    const z = cluster.request(2, key);
    cluster.settle(around(1));
    // Replica 1 proposes 1 for x and 2 for y. Both are committed at 2.
    const x = cluster.request(1, key);
    const y = cluster.request(0, key);
    cluster.deliver({ from: 0, to: 1, type: "propose" });
    cluster.settle(acksTo0);
    expect(cluster.executed(1)).toEqual(namesOf(z));
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(z, y, x)]);
  });
});

describe("MBump", () => {
  test("makes up for lost promises", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.run(400, types("promises"));
    expect(cluster.executed(2)).toEqual([]);
    cluster.run(400, types("promises"));
    expect(cluster.orders).toEqual([namesOf(x)]);
  });

  test("does not let a command overtake an open one", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.settle(acksTo0);
    const y = cluster.request(1, key);
    cluster.settle(acksTo0);
    cluster.link(1, 2, true);
    expect(cluster.sent("bump")).toHaveLength(2);
    cluster.settle(acksTo0);
    expect(cluster.orders).toEqual([[]]);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(x, y)]);
  });
});

/** These replicas restart on their journals as they are, and get commands before their own MBump has come back. */
const withoutBumps: typeof tempo = {
  ...tempo,
  create: (env, effects, options) => {
    const broadcast: typeof effects.broadcast = (to, message) => {
      if (message.type !== "bump") effects.broadcast(to, message);
    };
    return Object.defineProperty(tempo.create(env, { ...effects, broadcast }, options), "compacted", {
      value: undefined,
    });
  },
};

describe("after a restart", () => {
  test.each(["whole", "compacted"])("on a %s journal, a replica keeps the promises that MBump has caused", (kind) => {
    const cluster = newCluster(3, 1, withoutBumps);
    cluster.write(0, 3);
    cluster.run(2000);
    cluster.inFlight = [{ from: 2, to: 1, message: { type: "bump", timestamp: 100 } }];
    cluster.deliver();
    const { clock } = cluster.sent("bumped")[0]!.message.promises;
    const { journal, replica } = cluster.incarnations[1]!;
    if (kind === "compacted") journal.splice(0, Infinity, ...TempoReplica.prototype.compacted.call(replica));
    cluster.reboot(1);
    const payload = {
      command: { ...noop, id: commandIdOf(99, 2), keys: [key] },
      deps: [],
      quorum: replicaSetOf([1, 2]),
    };
    cluster.inFlight = [{ from: 2, to: 1, message: { type: "propose", leader: 2, number: 1, payload, timestamp: 1 } }];
    cluster.deliver();
    expect([clock, cluster.sent("proposeAck")[0]!.message.promises.clock]).toEqual([3, 4]);
  });

  test("a replica's promises are still attached to its open commands", () => {
    const cluster = newCluster(3);
    const x = cluster.request(0, key);
    cluster.deliver({ type: "propose" });
    cluster.reboot(1);
    const y = cluster.request(1, key);
    cluster.settle(around(0));
    expect(cluster.orders).toEqual([[]]);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(x, y)]);
  });

  test("the replicas execute their journals again, without a new command", () => {
    const cluster = newCluster(3);
    const commands = [0, 1, 2].map((replica) => cluster.request(replica, key));
    cluster.settleLosing(types("promises"));
    for (const replica of [0, 1, 2]) cluster.reboot(replica);
    cluster.settle();
    expect(cluster.orders).toEqual([namesOf(...commands)]);
  });
});

test("a restart does not visit each of the instances that its snapshot covers", () => {
  let reads = 0;
  const committed = [0, 0, 0];
  const log = {
    get committed() {
      reads++;
      return committed;
    },
    at: () => undefined,
    all: () => [],
    execute() {},
  };
  const stability = new Stability(newCluster(3).incarnations[0]!.env, log, new Clocks(3), 2);
  stability.hold();
  const number = (committed[1] = 100_000) + 1;
  stability.addExecutedByKey([1]);
  const command = { ...noop, id: commandIdOf(1, 1), keys: [key] };
  stability.add({ leader: 1, number, key: instanceKey(1, number), command, seq: 2 } as unknown as Instance);
  stability.resume();
  expect(reads).toBeLessThan(100);
});

// A backup of a lone replica has only what it can execute without its peers.
test("a replica that restarts alone executes again what it had executed before its last sweep", () => {
  const cluster = new Stage(tempo, 3, {});
  for (const coordinator of [0, 1, 2]) {
    cluster.request(coordinator, key);
    cluster.deliverAll();
  }
  const executed = cluster.executed(2);
  expect(executed).toHaveLength(3);
  cluster.pass(2_000_000);
  cluster.fire(2, "sweep");
  cluster.drop();
  cluster.crash(2);
  cluster.restart(2);
  expect(cluster.executed(2)).toEqual(executed);
});
