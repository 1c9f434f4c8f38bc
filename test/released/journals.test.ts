/** Journals that a released version wrote open in this one, whole. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { Writer } from "../../src/sdk/core/bytes.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { Engine } from "../../src/cluster/engine/engine.ts";
import type { EngineHost, Observer } from "../../src/cluster/engine/host.ts";
import { createServiceMachine } from "../../src/cluster/machines/service/machine.ts";
import { readCluster, type ClusterFile } from "../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol } from "../../src/hosts/plugins/modules.ts";
import { journalOwner } from "../../src/hosts/runtime/processes/journal-owner.ts";
import { readContents } from "../../src/hosts/storage/format.ts";
import { Journal } from "../../src/hosts/storage/journal.ts";
import { written } from "../support/cluster.ts";

interface Restored {
  readonly lives: number;
  readonly records: number;
  /** Requests executed. */
  readonly applied: number;
  readonly commands: number;
  readonly digest: string;
}

const released = fileURLToPath(new URL("0.2.0/", import.meta.url));
const restored = JSON.parse(readFileSync(join(released, "restored.json"), "utf8")) as Readonly<
  Record<string, readonly Restored[]>
>;
const protocols = Object.keys(restored);

const folder = mkdtempSync(join(tmpdir(), "paxbench-released-"));
afterAll(() => rmSync(folder, { recursive: true }));

const clusterFileOf = (protocol: string): ClusterFile =>
  JSON.parse(readFileSync(join(released, "journals", protocol, "cluster.yaml"), "utf8")) as ClusterFile;

/** The protocol's journals beside a cluster file with these changes. */
const copied = (name: string, protocol: string, changes: Partial<ClusterFile>): string => {
  cpSync(join(released, "journals", protocol), join(folder, name), { recursive: true });
  return written(join(folder, name), "cluster.yaml", { ...clusterFileOf(protocol), ...changes });
};

const nothing = (): void => {};
const host: EngineHost = {
  journals: true,
  frame: () => new Writer(),
  transmit: nothing,
  append: () => true,
  setTimer: nothing,
  clearTimer: nothing,
  respond: nothing,
};

const restoredFrom = async (file: string): Promise<Restored[]> => {
  const config = await readCluster(file);
  const protocol = await loadProtocol(config.protocol);
  return config.replicas.map((_, replica) => {
    const journal = readFileSync(join(config.data, `replica-${replica}`, "journal"));
    const { records, incarnations: lives } = readContents(journal, journalOwner(config, protocol, replica));
    let applied = 0;
    const observer: Observer = {
      decided: nothing,
      committed: nothing,
      read: nothing,
      executed: nothing,
      membersChanged: () => {},
      violated: nothing,
      noted: nothing,
      interfered: nothing,
      opened: () => ({ applied: () => void applied++, scanned: nothing, installed: nothing }),
    };
    const settings = {
      self: replica,
      replicas: 3,
      nearest: [0, 1, 2],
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
    return { lives, records: records.length, applied, commands: engine.executedCommands, digest: engine.digest() };
  });
};

/** A module with the protocol after an author has changed it. */
const edited = (protocol: string): string => {
  const module = join(folder, "edited.ts");
  const original = new URL(`../../protocols/${protocol}/index.ts`, import.meta.url).href;
  writeFileSync(
    module,
    `
import { flag, wholeNumber } from "paxbench";
import original from ${JSON.stringify(original)};
export default {
  ...original,
  options: { colour: flag(true, "new"), ...original.options, trim: wholeNumber(32, 1, 1000, "another default"), size: wholeNumber(7, 1, 9, "new") },
};
`,
  );
  return module;
};

describe("journals of paxbench 0.2.0", () => {
  it.each(protocols)("%s: every replica restores what it restored then", async (protocol) => {
    expect(await restoredFrom(join(released, "journals", protocol, "cluster.yaml"))).toEqual(restored[protocol]);
  });

  it("open after new options and a changed default", async () => {
    const file = copied("options", "raft", { protocol: edited("raft") });
    expect(await restoredFrom(file)).toEqual(restored["raft"]);
  });

  it("are refused when the cluster's file has changed", async () => {
    const changes: readonly Partial<ClusterFile>[] = [
      { name: "mine" },
      { options: { electionTimeout: 500 } },
      { leader: 1 },
    ];
    for (const change of changes) {
      await expect(restoredFrom(copied("changed", "raft", change))).rejects.toThrow(
        /^the journal of another cluster, or the cluster's file has changed since paxbench 0\.2\.0 wrote it: /,
      );
    }
  });

  it("are compacted to journals of this version", async () => {
    const file = copied("compacted", "raft", {});
    const config = await readCluster(file);
    const owner = journalOwner(config, await loadProtocol(config.protocol), 1);
    const settings = { folder: join(config.data, "replica-1"), sync: false, ...owner };
    const listener = { durable: nothing, failed: nothing };
    const long = Journal.open(settings, listener).journal;
    long.append(new Uint8Array(2 ** 20), 2 ** 20);
    long.flush();
    long.close();
    const { journal, incarnation } = Journal.open(settings, listener);
    journal.compact([Buffer.from("all")]);
    journal.close();
    const again = Journal.open({ ...settings, isFormer: () => false }, listener);
    again.journal.close();
    expect(again.records.map((record) => Buffer.from(record).toString())).toEqual(["all"]);
    expect(again.incarnation).toBe(incarnation + 1);
  });
});
