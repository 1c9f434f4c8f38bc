/** Released journals keep their order of execution, and are raised to a version that the releases refuse. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { serviceOf } from "../../src/cluster/machines/service/machine.ts";
import { textOf } from "../../src/cluster/machines/user/calls.ts";
import { journalFolder } from "../../src/hosts/runtime/processes/config.ts";
import { journalOwner } from "../../src/hosts/runtime/processes/journal-owner.ts";
import { storedOptionsOf } from "../../src/hosts/runtime/processes/stored-options.ts";
import { Journal } from "../../src/hosts/storage/journal.ts";
import { written } from "../support/cluster.ts";
import { simulation } from "../support/kinds.ts";
import { folderWith } from "../support/saved.ts";
import { journalsIn, restore } from "./restore.ts";
import { unpack } from "./stores.ts";

const copied = (name: string, change = (_cluster) => ({})): string => {
  const [store, folder] = [join(import.meta.dirname, name), folderWith()];
  if (name.startsWith("0.2.0")) cpSync(store, folder, { recursive: true });
  else unpack(store, "plain", folder);
  const cluster = JSON.parse(readFileSync(join(folder, "cluster.yaml"), "utf8"));
  written(folder, "cluster.yaml", { ...cluster, ...change(cluster) });
  return folder;
};

const valuesIn = async (folder: string, options = {}) =>
  (await restore(folder, options)).groups[0].map((engine) => {
    const range = { type: "range", prefix: "hot", from: "", to: null, limit: 1, values: true };
    return textOf(serviceOf(engine.machineOf(0)).find(range).entries[0].value);
  });

it.each(["epaxos", "atlas"])("%s restores what clients read, which pruning would not", simulation, async (name) => {
  const folder = copied(`0.5.0/order/${name}`);
  const value = readFileSync(join(folder, "value.txt"), "utf8");
  expect(await valuesIn(folder)).toEqual([value, value, value]);
  expect(await valuesIn(folder, { execution: "prune" })).not.toContain(value);
});

describe.each([
  [1, "0.2.0/journals/epaxos", { execution: "hold" }],
  [2, "0.5.0/order/epaxos", { execution: "hold" }],
  [3, "0.5.0/order/atlas", { execution: "hold", "manager.execution": "hold" }],
])("a journal of version %i", simulation, (version, name, stored) => {
  const asking = (execution: string) => copied(name, ({ options }) => ({ options: { ...options, execution } }));

  it("is raised by one byte, and keeps its records and its rule, also under a new header", async () => {
    const folder = copied(name);
    const { config, protocol, journals } = await journalsIn(folder);
    for (const [node, { file, bytes, records }] of journals.entries()) {
      const settings = { folder: journalFolder(config, node), sync: false, ...journalOwner(config, protocol, node) };
      const open = () => Journal.open(settings, { durable() {}, failed: expect.unreachable });
      open().journal.close();
      expect(bytes[8]).toBe(version);
      expect(readFileSync(file).subarray(0, bytes.length).equals(bytes.with(8, 7))).toBe(true);
      const again = open();
      expect(Buffer.concat(again.records).equals(Buffer.concat(records))).toBe(true);
      expect(await new Promise((resolve) => again.journal.rewrite(records, resolve))).toBe(true);
      again.journal.close();
    }
    expect(storedOptionsOf((await journalsIn(folder)).config)).toEqual(stored);
  });

  it("lets the file name its rule, and no other", async () => {
    expect(storedOptionsOf((await journalsIn(asking("hold"))).config)).toEqual(stored);
    await expect(journalsIn(asking("prune"))).rejects.toThrow("its option execution is hold, not prune; allowed: hold");
  });
});

it("the manager refuses the other rule too", simulation, async () => {
  const options = { execution: "prune" };
  const folder = copied("0.5.0/order/atlas", ({ manager }) => ({ manager: { ...manager, options } }));
  await expect(journalsIn(folder)).rejects.toThrow("its manager's option execution is hold, not prune");
});
