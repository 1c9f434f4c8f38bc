/** How Mencius revokes the slots of a suspected owner. */
import { noop } from "paxbench";
import { expect, test } from "vitest";
import { around, namesOf, types } from "../stage.ts";
import { newCluster, suggested, suspect } from "./support.ts";

test("all wait for a crashed replica until it is suspected; from then on its slots are revoked ahead", () => {
  const cluster = newCluster();
  cluster.crash(0);
  const commands = [cluster.request(1, 1)];
  cluster.run(500);
  expect(cluster.orders).toEqual([[]]);
  cluster.run(1000);
  // More turns than the first revocation covers.
  while (commands.length < 300) {
    commands.push(cluster.request(2, 1));
    cluster.settle(types("prepare"));
    expect(cluster.incarnations[2]!.executed).toHaveLength(commands.length);
    cluster.settle();
  }
  expect(cluster.orders).toEqual([namesOf(...commands)]);
});

test("a revocation keeps a command of which the owner alone knows that it is chosen", () => {
  const cluster = newCluster();
  const x = cluster.request(0, 1);
  cluster.settleLosing(around(1), types("learn"));
  cluster.reboot(2);
  suspect(cluster, 0);
  cluster.settle(around(0));
  expect(cluster.orders).toEqual([namesOf(x)]);
});

test("a command that a revocation has chosen is not suggested again", () => {
  const cluster = newCluster();
  const x = cluster.request(0, 1);
  cluster.settleLosing(types("accept"));
  suspect(cluster, 0);
  cluster.run(1000);
  expect(cluster.orders).toEqual([namesOf(x)]);
});

test("an owner that was suspected by mistake suggests its command again, behind the revoked slots", () => {
  const cluster = newCluster();
  suspect(cluster, 0);
  const { to } = cluster.sent("prepare")[0]!.message;
  cluster.settleLosing(around(0));
  const x = cluster.request(0, 1);
  cluster.settle();
  expect(cluster.incarnations[0]!.replica.status()).toMatchObject({ index: to });
  for (const replica of [1, 2]) cluster.link(replica, 0, true);
  cluster.run(2000);
  expect(cluster.orders).toEqual([namesOf(x)]);
});

test("a promise keeps the owner's suggestion out, also after a restart", () => {
  const cluster = newCluster();
  suspect(cluster, 0);
  cluster.settleLosing(around(0), types("propose"));
  cluster.reboot(2);
  cluster.request(0, 1);
  cluster.deliver({ to: 2, type: "suggest" });
  expect([cluster.sent("accept").length, cluster.sent("revoked").length]).toEqual([0, 1]);
});

test("the no-op of a revoker that is gone wins over the owner's older vote", () => {
  const cluster = newCluster();
  const x = cluster.request(0, 1);
  cluster.drop();
  suspect(cluster, 0);
  cluster.settleLosing(around(0), types("chosen"));
  cluster.crash(1);
  cluster.link(2, 0, true);
  cluster.run(8000);
  const inSlotZero = (replica: number) =>
    cluster.incarnations[replica]!.journal.find((record) => record.type === "chosen" && record.from === 0);
  for (const replica of [0, 1, 2]) expect(inSlotZero(replica)).toMatchObject({ commands: [] });
  expect(cluster.orders).toEqual([namesOf(x)]);
});

test("a suggestion from before a restart that has lost its slot gets no other", () => {
  const cluster = newCluster();
  cluster.request(0, 1);
  cluster.reboot(0);
  cluster.drop();
  suspect(cluster, 0);
  cluster.settle(around(0));
  cluster.deliver({ to: 0, type: "chosen" });
  expect(cluster.incarnations[0]!.committed[0]).toEqual(noop);
  expect(suggested(cluster)).toEqual([]);
});

test("commands that do not fit into one promise are all kept", () => {
  const cluster = newCluster();
  const commands = [1, 2, 3].map((key) => cluster.request(0, key, { bytes: 300_000 }));
  cluster.settleLosing(around(1), types("learn"));
  cluster.crash(0);
  cluster.run(3000);
  expect(cluster.orders).toEqual([namesOf(...commands)]);
});

test("an owner that another replica reaches is not revoked", () => {
  const cluster = newCluster();
  const x = cluster.request(1, 1);
  cluster.run(3000, ({ from, to }) => from !== 2 && to !== 2);
  expect(cluster.orders).toEqual([namesOf(x)]);
  expect(cluster.incarnations[2]!.journal.map(({ type }) => type)).not.toContain("promise");
});

test("a revocation in several parts goes on when its owner is heard again", () => {
  const cluster = newCluster();
  const commands = Array.from({ length: 12 }, () => cluster.request(0, 1, { bytes: 300_000 }));
  cluster.settleLosing(types("accept"));
  suspect(cluster, 0);
  cluster.run(5000);
  expect(cluster.orders).toEqual([namesOf(...commands)]);
});
