/** Restores the replicas of a stored cluster in this process, and names the encodings that their journals contain. */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Writer } from "../../src/sdk/core/bytes.ts";
import { decode } from "../../src/sdk/core/codec.ts";
import { operationsOf } from "../../src/sdk/core/request.ts";
import { decodeCall } from "../../src/sdk/core/transaction-calls.ts";
import { isRenewal } from "../../src/cluster/engine/generations.ts";
import { moveCall, moveKey } from "../../src/cluster/engine/move-calls.ts";
import { Layout } from "../../src/cluster/group/layout.ts";
import { createEngine } from "../../src/cluster/group/replica.ts";
import { isMerged } from "../../src/sdk/core/command.ts";
import { partsOf } from "../../src/sdk/core/merged.ts";
import { call as etcdCall, etcdKey } from "../../src/cluster/machines/etcd/calls.ts";
import { call as serviceCall, serviceKey } from "../../src/cluster/machines/service/calls.ts";
import { createServiceMachine, rosterKey } from "../../src/cluster/machines/service/machine.ts";
import { decodePhase } from "../../src/cluster/machines/service/phases.ts";
import { readCluster } from "../../src/bench/plan/cluster/cluster-file.ts";
import { loadReplicated } from "../../src/hosts/plugins/machine.ts";
import { loadProtocol } from "../../src/hosts/plugins/modules.ts";
import { groupIn, journalFolder, shapeOf } from "../../src/hosts/runtime/processes/config.ts";
import { journalOwner } from "../../src/hosts/runtime/processes/journal-owner.ts";
import { readContents } from "../../src/hosts/storage/format.ts";
import { readHeader } from "../../src/hosts/storage/header.ts";
import { NodeJournal } from "../../src/hosts/storage/node-journal.ts";

/** The manager of a stored cluster has the protocol of its partitions. */
export const journalsIn = async (folder: string) => {
  const config = await readCluster(join(folder, "cluster.yaml"));
  const protocol = await loadProtocol(config.protocol);
  const journals = config.replicas.map((_, node) => {
    const file = join(journalFolder(config, node), "journal");
    const bytes = readFileSync(file);
    return { file, bytes, ...readContents(bytes, journalOwner(config, protocol, node)) };
  });
  return { config, protocol, journals };
};

const operationsIn = (value) => {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return [];
  if ("payload" in value && isMerged(value.id)) return operationsIn([...partsOf(value)]);
  return "payload" in value && "keys" in value ? operationsOf(value) : Object.values(value).flatMap(operationsIn);
};

const callsIn = (operation): string[] => {
  const { type, key, value } = operation;
  if (operation.call !== undefined) return ["machine command"];
  const call = decodeCall(operation)?.call;
  if (call !== undefined) return [`transaction ${call.type}`, ...(call.ticket?.renewals ? ["renewal of a lock"] : [])];
  if (isRenewal(operation)) return ["renewal of sessions"];
  if (key === rosterKey) return ["list of gateways"];
  if (type !== "swap") return [];
  if (key === moveKey) return [`move ${decode(moveCall, value).type}`];
  if (key === etcdKey) {
    const { version = 1, requests } = decode(etcdCall, value);
    return [`etcd call ${version}`, ...requests.map((request) => `etcd ${request.type}`)];
  }
  if (key !== serviceKey) return [];
  if (decodePhase(value) !== null) return [`phase ${decodePhase(value).type}`];
  const { idempotency } = decode(serviceCall, value);
  const digests = idempotency === null ? [] : [idempotency.digest.startsWith("1:") ? "digest prefixed" : "digest bare"];
  return [`call ${Math.max(1, value[0])}`, ...digests];
};

const nothing = (): void => {};
const ignored =
  "transmit setTimer clearTimer respond decided committed read executed membersChanged noted interfered applied scanned installed released received";
const ignoring = Object.fromEntries(ignored.split(" ").map((method) => [method, nothing]));
const cryptoOf = () => ({ digest: (bytes) => hash("sha256", bytes) });

/** Returns the engines of each group, and the encodings, such as `snapshot 4` or `record leftBehind`. */
export const restore = async (folder: string, options = {}) => {
  const { config, protocol, journals } = await journalsIn(folder);
  const encodings = new Set<string>();
  const create = config.machine === undefined ? createServiceMachine : await loadReplicated(config.machine.url);
  const machine = () => {
    const created = create();
    const install = created.install.bind(created);
    created.install = (reader, format) => (encodings.add(`snapshot ${format}`), install(reader, format));
    return created;
  };
  const host = {
    ...ignoring,
    journals: true,
    frame: () => new Writer(),
    append: () => true,
    opened: () => ignoring,
    reached: (state) => encodings.add(state),
    violated(complaint) {
      throw new Error(complaint);
    },
  };
  const groups = new Layout(shapeOf(config)).groups.map((placement, group) =>
    placement.nodes.map((node, self) => {
      const { bytes, incarnations: incarnation } = journals[node];
      encodings.add(`journal ${bytes.readUInt32LE(8)}`);
      if (readHeader(bytes).identity?.keys !== undefined) encodings.add("header keys");
      const records = new NodeJournal(journals[node], config.partitioning !== undefined).takeRecords(group);
      for (const record of records.map((each) => decode(protocol.records, each)))
        for (const name of [`record ${record.type}`, ...operationsIn(record).flatMap(callsIn)]) encodings.add(name);
      const spec = { ...placement, protocol, options: { ...groupIn(config, group).options, ...options }, machine };
      const nearest = placement.nodes.map((_, i, { length }) => (self + i) % length);
      const engine = createEngine(spec, group, self, { seed: 1, batch: 16, nearest, incarnation, cryptoOf }, host);
      engine.restore(records, 0);
      return engine;
    }),
  );
  return { groups, encodings };
};
