/** The requests that were sent to the stored services, and what a replica restores from its journal. */
import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createServiceMachine, serviceOf } from "../../src/cluster/machines/service/machine.ts";

/** Each kind of step and of condition occurs in these requests. */
const writes = (key: string) =>
  [
    ["PUT", `/v1/kv/${key}`, "first", { "If-None-Match": "*" }],
    ["POST", `/v1/append/${key}`, "+more", { "If-Match": "*" }],
    ["POST", `/v1/swap/${key}`, "second", {}],
    ["POST", `/v1/cas/${key}`, { expected: "second", value: "third" }, {}],
    ["POST", `/v1/cas/${key}`, { expected: null, value: "never" }, {}],
    ["POST", `/v1/increment/${key}-counter?by=7`, undefined, {}],
    ["POST", "/v1/topics/news", key, {}],
    [
      "POST",
      "/v1/txn",
      {
        do: [
          { op: "put", key: "gone", value: "1" },
          { op: "get", key },
        ],
      },
      {},
    ],
    ["DELETE", "/v1/kv/gone", undefined, {}],
  ] as const;

/** Sends them, each with an idempotency key of its own that is the same in every call. */
export const sendWrites = async (service, key: string) => {
  const responses = [];
  for (const [i, [method, path, body, headers]] of writes(key).entries())
    responses.push(await service.ask(method, path, body, { ...headers, "Idempotency-Key": `${key}-${i}` }));
  return responses;
};

const nothing = (): void => {};
/** Long values are compared by their hash. */
const shown = (value?: Uint8Array): string =>
  (value?.length ?? 0) > 100 ? hash("sha256", value!) : Buffer.from(value ?? []).toString();

/** What each replica of the service in `data` restores, with the sources of the checkout at `root`. */
export const restoredService = async (root: string, data: string) => {
  // Up to 0.4.0, these folders are directly below src.
  const source = (path: string) =>
    import(pathToFileURL(join(root, globSync(`src/**/${path}.ts`, { cwd: root })[0]!)).href);
  const [
    { Writer },
    { createRandom },
    { Engine },
    { readCluster },
    { loadProtocol },
    { journalOwner },
    { readContents },
  ] = await Promise.all(
    [
      "core/bytes",
      "core/random",
      "engine/engine",
      "plan/**/cluster-file",
      "plugins/modules",
      "runtime/processes/journal-owner",
      "storage/format",
    ].map(source),
  );
  const config = await readCluster(join(data, "cluster.yaml"));
  const protocol = await loadProtocol(config.protocol);
  const all = config.replicas.map((_, replica) => replica);
  return all.map((replica) => {
    const journal = readFileSync(join(data, `replica-${replica}`, "journal"));
    const { records, incarnations: lives } = readContents(journal, journalOwner(config, protocol, replica));
    let snapshots = 0;
    let members = null;
    const host = {
      journals: true,
      frame: () => new Writer(),
      transmit: nothing,
      append: () => true,
      setTimer: nothing,
      clearTimer: nothing,
      respond: nothing,
    };
    const observer = {
      decided: nothing,
      committed: nothing,
      read: nothing,
      executed: nothing,
      membersChanged: (set) => void (members = set),
      violated: (complaint) => {
        throw new Error(complaint);
      },
      noted: nothing,
      interfered: nothing,
      opened: () => ({ applied: nothing, scanned: nothing, installed: () => void snapshots++ }),
    };
    const settings = {
      self: replica,
      replicas: all.length,
      spares: config.spares,
      nearest: all,
      initialLeader: 0,
      random: createRandom(1, "restored"),
      incarnation: lives,
      batch: 16,
    };
    const engine = new Engine(
      protocol,
      config.protocolOptions,
      { ...settings, machine: createServiceMachine },
      host,
      observer,
    );
    engine.restore(records, 0);
    const range = { type: "range", prefix: "", from: "", to: null, limit: 1000, values: true };
    const { revision, entries } = serviceOf(engine.machine).find(range);
    const { changes } = serviceOf(engine.machine).find({ type: "changes", after: 0 });
    const feed = changes.map((each) => [each.type, each.revision, each.key, shown(each.value)]);
    return {
      lives,
      hasSnapshot: snapshots > 0,
      members,
      commands: engine.executedCommands,
      revision,
      entries: entries.map((each) => `${each.key}@${each.revision}=${shown(each.value).slice(0, 16)}`).join(" "),
      changes: hash("sha256", JSON.stringify(feed)).slice(0, 16),
    };
  });
};
