/** A backup arrives in parts, and is saved only if those add up to what the replica has described. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { encode } from "../../../src/sdk/core/codec.ts";
import { replicaSetOf } from "../../../src/sdk/core/ids.ts";
import { backupAnswer } from "../../../src/cluster/machines/service/backup-calls.ts";
import { partBytes } from "../../../src/extras/serve/backup/calls.ts";
import { saveLatest, saveReplica } from "../../../src/extras/serve/backup/save.ts";
import { digestOf } from "../../../src/hosts/runtime/node/taken-backups.ts";

const backup = new Uint8Array(partBytes + 100).fill(7);

/** The replica describes `backup`, and sends the parts of `sent`. */
const savedFrom = (sent) => {
  const taken = { size: backup.length, digest: digestOf(backup), commands: 1, isEmpty: false, isRestoring: false };
  const askForBackup = async (_, { start, end }) => ({ ...taken, bytes: sent.subarray(start, end) });
  return saveReplica(
    { links: { isLinked: () => true, on() {}, off() {} }, store: { questions: { askForBackup } } },
    0,
    () => {},
  );
};

test("the parts are joined", async () => {
  expect(digestOf((await savedFrom(backup)).backup)).toBe(digestOf(backup));
});

test.each([
  ["differs", backup.with(partBytes, 8)],
  ["is short", backup.subarray(1)],
])("nothing is saved if the last part %s", async (_, sent) => {
  await expect(savedFrom(sent)).rejects.toThrow("--id 0");
});

/** Each replica "sends", "refuses", "fails" to allocate, "lags" or "stops" when it is asked. They are asked in this order. */
const clusterOf = (behaviours, toleratedTraitors?) => {
  const [replicas, asked, stopped] = [[...behaviours.keys()], new Set(), new Set()];
  let now = 0;
  const links = Object.assign(new EventEmitter(), {
    replicas,
    config: { toleratedTraitors },
    env: { now: () => now, below: () => 1, sleep: async (delay) => void (now += delay) },
    isLinked: (replica) => !stopped.has(replica),
    send: (replica) => stopped.has(replica) || links.emit("received", replica, { type: "state", state: {} }),
  });
  const taken = { size: 1, digest: digestOf(Uint8Array.of(7)), commands: 1, isEmpty: false, isRestoring: false };
  const askForBackup = async (replica, { start, end }) => {
    asked.add(replica);
    if (behaviours[replica] === "stops") links.emit("linked", (stopped.add(replica), replica), false);
    const replies = {
      sends: { ...taken, bytes: Uint8Array.of(7).subarray(start, end) },
      refuses: { needed: 300 * 2 ** 20, available: 200 * 2 ** 20 },
      fails: { needed: 300 * 2 ** 20, available: null },
    };
    return replies[behaviours[replica]] ?? null;
  };
  const sessions = {
    membersOf: () => replicaSetOf(replicas),
    submit: async () => ({ result: { value: encode(backupAnswer, { type: "done" }) } }),
  };
  return { links, store: { sessions, witnesses: 0, questions: { askForBackup } }, asked };
};

test.each([
  [["refuses", "sends", "sends"], undefined, 1],
  [["refuses", "fails", "sends"], undefined, 2],
  [["lags", "refuses", "sends"], undefined, 2],
  [["stops", "refuses", "sends", "sends"], 1, 2],
])("of %j with %s traitors, replica %i is saved", async (behaviours, traitors, replica) => {
  const cluster = clusterOf(behaviours, traitors);
  expect(await saveLatest(cluster, () => {})).toMatchObject({ replica });
  expect(cluster.links.listenerCount("linked")).toBe(0);
});

test("a replica that stops is named, and no other is asked after it", async () => {
  const cluster = clusterOf(["refuses", "stops", "sends"]);
  await expect(saveLatest(cluster, () => {})).rejects.toThrow("replica 1 has stopped");
  expect([...cluster.asked]).toEqual([0, 1]);
  await expect(saveReplica(clusterOf(["stops"]), 0, () => {})).rejects.toThrow("replica 0 has stopped");
});

test("a replica may be restarted with more memory after it has refused", async () => {
  const cluster = clusterOf(["refuses", "refuses", "sends"]);
  const { askForBackup } = cluster.store.questions;
  cluster.store.questions.askForBackup = (replica, question) => {
    if (replica === 1) cluster.links.emit("linked", 0, false);
    return askForBackup(replica, question);
  };
  expect(await saveLatest(cluster, () => {})).toMatchObject({ replica: 2 });
});

test("if too many replicas refuse, the message has their reasons", async () => {
  const reasons = /replica 0 needs 300 MiB .* 200 MiB.*replica 1 could not allocate 300 MiB.*replica 2 needs/;
  const behaviours = ["refuses", "fails", "refuses"];
  await expect(saveLatest(clusterOf(behaviours), () => {})).rejects.toThrow(reasons);
  await expect(saveLatest(clusterOf([...behaviours, "sends"], 1), () => {})).rejects.toThrow(reasons);
  await expect(saveLatest(clusterOf(behaviours, 0), () => {})).rejects.toThrow("no replica has sent its snapshot");
  await expect(saveReplica(clusterOf(behaviours), 0, () => {})).rejects.toThrow("replica 0 needs 300 MiB");
});

test("the command refuses a backup for which it lacks the memory itself", async () => {
  const cluster = { ...clusterOf(["sends"]), memoryShortage: (needed) => ({ needed, available: 0 }) };
  await expect(saveLatest(cluster, () => {})).rejects.toThrow("this command needs");
});
