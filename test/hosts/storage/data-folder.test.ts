/** Cluster files that contradict the journals in test/released. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeEach, expect, test } from "vitest";
import { readCluster, replicaNodeOf } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { wantedGroupOf } from "../../../src/bench/plan/cluster/wanted-members.ts";
import { loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { journalFolder } from "../../../src/hosts/runtime/processes/config.ts";
import { journalOwner } from "../../../src/hosts/runtime/processes/journal-owner.ts";
import { requireOwnData } from "../../../src/hosts/storage/data-folder.ts";
import { another, copyOfPartitions, other, spread } from "./fixtures/partitions.ts";

const released = fileURLToPath(new URL("../../released/", import.meta.url));

let fileWith: (changes: object) => string;
let at: (name: string) => string;
beforeEach(() => void ({ fileWith, at } = copyOfPartitions()));

/** Returns why each node refuses to start, without the path of the data, or null if it does not. */
const refusals = async (changes: object): Promise<(string | null)[]> => {
  const config = await readCluster(fileWith(changes));
  const [own, managers] = await Promise.all(
    [config, config.manager ?? config].map((each) => loadProtocol(each.protocol)),
  );
  return config.replicas.map((_, node) => {
    try {
      requireOwnData(journalFolder(config, node), journalOwner(config, own, node, managers));
      return null;
    } catch (error) {
      return error.message.replace(`${config.data}/`, "");
    }
  });
};

const oneGroup = { partitions: undefined, manager: undefined };

test("other addresses contradict nothing", async () =>
  expect(await refusals({ replicas: [other], manager: { replicas: [another] } })).toEqual([null, null]));

test.each([
  ["its number of partitions is 2, not 3; allowed: 2", { partitions: 3 }],
  ['its first key of range 1 is "m", not "k"; allowed: "m"', { partitions: [{}, { from: "k" }] }],
  ["its partitions have shared nodes, not nodes of their own; allowed: shared nodes", spread],
  ["it has partitions and a manager; allowed: a cluster with the same", oneGroup],
  ["its protocol is raft, not multipaxos; allowed: raft", { protocol: "multipaxos" }],
  ["its manager's number of replicas is 1, not 2; allowed: 1", { manager: { replicas: [other, another] } }],
  [
    "its manager's protocol is raft, not multipaxos; allowed: raft",
    { manager: { replicas: [other], protocol: "multipaxos" } },
  ],
])("every node refuses, and has another fingerprint: %s", async (reason, changes) => {
  for (const refusal of await refusals(changes))
    expect(refusal?.replace(/^[\w-]+\//, "")).toBe(`journal: the journal of another cluster: ${reason}`);
  expect((await readCluster(fileWith(changes))).fingerprint).not.toEqual((await readCluster(fileWith({}))).fingerprint);
});

test("the journals of one group are refused by replicas and by the manager", async () => {
  const data = join(released, "0.2.0/journals/raft/data");
  const line =
    "replica-0/journal: the journal of another cluster: it has no partitions; allowed: a cluster without them";
  expect(await refusals({ data })).toEqual([line, line]);
});

test("folders that were renamed or swapped are refused", async () => {
  renameSync(at("replica-0"), at("replica-1"));
  expect((await refusals({}))[0]).toBe("replica-1/journal: the journal of replica 0; allowed: in the folder replica-0");
  renameSync(at("manager-0"), at("replica-0"));
  renameSync(at("replica-1"), at("manager-0"));
  expect(await refusals({})).toEqual([
    "replica-0/journal: the journal of manager 0; allowed: that of replica 0",
    "manager-0/journal: the journal of replica 0; allowed: that of manager 0",
  ]);
});

test("flags name a node, its folder and a group", async () => {
  const [own, shared, one] = [
    await readCluster(fileWith(spread)),
    await readCluster(fileWith({})),
    await readCluster(fileWith(oneGroup)),
  ];
  const flags = { cluster: "c.yaml", id: "0" };
  expect(journalFolder(own, replicaNodeOf({ ...flags, partition: "1" }, own))).toBe(at("partition-1-replica-0"));
  expect(() => replicaNodeOf(flags, own)).toThrow("--partition is missing");
  expect(() => replicaNodeOf({ ...flags, partition: "2" }, own)).toThrow("allowed: a whole number in 0..1");
  expect(() => replicaNodeOf({ ...flags, partition: "0", id: "1" }, own)).toThrow("--id 1: allowed");
  expect(() => replicaNodeOf({ ...flags, partition: "0" }, shared)).toThrow("share their nodes");
  expect([{ partition: "1" }, { manager: true }].map((group) => wantedGroupOf(group, shared))).toEqual([1, 2]);
  for (const group of [{}, { partition: "0", manager: true }])
    expect(() => wantedGroupOf(group, shared)).toThrow("give either --partition in 0..1, or --manager");
  expect(() => wantedGroupOf({ ...flags, manager: true }, one)).toThrow("c.yaml has no partitions");
});
