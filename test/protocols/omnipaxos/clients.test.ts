/** What becomes of clients' commands on their way to the leader. */
import { commandName, mebibyte, second } from "paxbench";
import { expect, test } from "vitest";
import { newCluster, rounds, settle, settleUntil, startedCluster, statusOf, without } from "./schedules.ts";
import { simulation } from "../../support/kinds.ts";

test("a follower forwards to the leader it knows", () => {
  const cluster = startedCluster(3);
  const command = cluster.request(1, 1);
  expect(cluster.incarnations[1]!.forwarded).toEqual([{ to: 0, command }]);
});

test("commands wait for the first leader, and for another one while the link to the last is down", () => {
  const cluster = newCluster(3);
  const first = cluster.request(1, 1);
  expect(cluster.incarnations[1]!.forwarded).toEqual([]);
  settleUntil(cluster, "prepare");
  expect(cluster.incarnations[1]!.forwarded).toEqual([]); // The promise must not queue behind it.
  cluster.deliver({ to: 1, type: "prepare" });
  expect(cluster.incarnations[1]!.forwarded).toEqual([{ to: 0, command: first }]);
  settle(cluster);
  cluster.crash(0);
  cluster.link(1, 0, false);
  const second = cluster.request(1, 2);
  expect(cluster.incarnations[1]!.forwarded).toHaveLength(1);
  rounds(4, cluster);
  expect(cluster.incarnations[1]!.forwarded.at(-1)).toEqual({ to: 2, command: second });
});

test("commands wait for the next leader once a round has ended without a reply from the last one", () => {
  const cluster = startedCluster(3);
  const isolated = without([0, 1], [0, 2]);
  rounds(2, cluster, isolated);
  const command = cluster.request(1, 1);
  expect(cluster.incarnations[1]!.forwarded).toEqual([]);
  rounds(1, cluster, isolated);
  expect(cluster.incarnations[1]!.forwarded).toEqual([{ to: 2, command }]);
});

test("a silent leader gets the waiting commands as soon as it is heard again", () => {
  const cluster = startedCluster(3);
  rounds(2, cluster, without([0, 1], [1, 2]));
  const command = cluster.request(1, 1);
  expect(cluster.incarnations[1]!.forwarded).toEqual([]);
  cluster.request(0, 2);
  settle(cluster);
  expect(cluster.incarnations[1]!.forwarded).toEqual([{ to: 0, command }]);
});

test.each([
  ["forwards", 1],
  ["proposes", 2],
])(
  "after a long time without a leader a replica %s only what its clients still wait for, and rejects the rest",
  (_, replica) => {
    const cluster = startedCluster(3);
    cluster.crash(0);
    for (const peer of [1, 2]) cluster.link(peer, 0, false);
    const old = cluster.request(replica, 1);
    cluster.pass(1);
    const young = cluster.request(replica, 2);
    cluster.pass(4 * second); // rounds that an election takes at most
    rounds(4, cluster); // replica 2 leads
    expect(cluster.incarnations[replica]!.rejected).toEqual([old]);
    const forwarded = cluster.incarnations[replica]!.forwarded.map(({ command }) => commandName(command.id));
    expect([...forwarded, ...cluster.executed(1)]).toEqual([commandName(young.id)]);
  },
);

test("a leader keeps 16 MiB of commands in flight; more wait their turn", simulation, () => {
  const cluster = startedCluster(3);
  const commands = Array.from({ length: 20 }, (_, key) => cluster.request(0, key, { bytes: 2 ** 20 }));
  expect(statusOf(cluster, 0)).toMatchObject({ log: 16, pending: 4 });
  cluster.drop({ to: 2 });
  cluster.deliver({ to: 1, type: "accept" });
  cluster.deliver({ to: 0, type: "accepted" });
  expect(statusOf(cluster, 0)).toMatchObject({ log: 17, decided: 1, pending: 3 });
  settle(cluster, without([0, 2]));
  expect(cluster.executed(1)).toEqual(commands.map(({ id }) => commandName(id)));
});

test("and 16 MiB, so that no follower is ever sent much more at once", simulation, () => {
  const cluster = startedCluster(3);
  const commands = Array.from({ length: 9 }, (_, key) => cluster.request(0, key, { bytes: 3 * mebibyte }));
  expect(statusOf(cluster, 0)).toMatchObject({ log: 6, pending: 3 });
  cluster.deliver({ to: 1, type: "accept" });
  cluster.deliver({ to: 0, type: "accepted" });
  expect(statusOf(cluster, 0)).toMatchObject({ log: 7, decided: 1, pending: 2 });
  settle(cluster);
  expect(cluster.executed(1)).toEqual(commands.map(({ id }) => commandName(id)));
});

test("beyond 65 536 waiting commands a definite no", simulation, () => {
  const cluster = newCluster(3);
  for (let i = 0; i < 65_536; i++) cluster.request(1, 1);
  expect(cluster.incarnations[1]!.rejected).toEqual([]);
  const command = cluster.request(1, 1);
  expect(cluster.incarnations[1]!.rejected).toEqual([command]);
});
