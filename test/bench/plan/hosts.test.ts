import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { hostKindOf } from "../../../src/bench/plan/check/hosts.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { loadSettingsOf, runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { upgraded } from "../../../src/bench/plan/migrations/upgrade.ts";
import { folderWith } from "../../support/saved.ts";

const adapter = `
import { defineExternal } from "paxbench/external";
export default defineExternal({
  name: "map", summary: "a Map", operations: ["get", "put"],
  connect: () => ({ status: async () => ({ version: "1.0", ready: true }), clear: async () => {}, execute() {} }),
});`;

const program = `mine=exec:${process.execPath}`;
const planned = (protocol: string[], flags = {}) =>
  planOf({ ...runDefaults, set: [], protocol, ...flags }, folderWith({ "map.js": adapter }));

test("each subject of a plan gets its own host, and only the adapter gets --endpoints", async () => {
  const plan = await planned(["raft", program, "./map.js"], { endpoints: "a,b" });
  expect(plan.protocols.map((subject) => hostKindOf(plan, subject))).toEqual(["processes", "exec", "external"]);
  expect(plan.replicas).toBe(2);
  expect(runsOf(plan).map((run) => replayOf(plan, run).includes("--endpoints"))).toEqual([false, false, true]);
});

test.each([
  [{ partitions: "2" }, "--partitions 2: mine is an external system"],
  [{ set: ["transactions=true"] }, "and mine is an external system"],
])("one host's refusal holds for the whole plan: %j", async (flags, message) => {
  await planned(["raft"], flags);
  await expect(planned(["raft", program], flags)).rejects.toThrow(message);
});

test("a stored plan without the later fields resumes with the settings of a new one", async () => {
  const plan = await planned(["raft"]);
  const stored = JSON.stringify(plan, (key, value) =>
    ["spares", "readBy", "shift"].includes(key) ? undefined : value,
  );
  const resumed = await upgraded(JSON.parse(stored));
  expect(loadSettingsOf(resumed, runsOf(resumed)[0]!)).toEqual(loadSettingsOf(plan, runsOf(plan)[0]!));
});

test("a sweep on a cluster resumes only with the durability that it began with", async () => {
  const text = "name: lab\nprotocol: raft\nreplicas: [127.0.0.1:1]\nloads: [127.0.0.1:2]\n";
  const folder = folderWith({ "cluster.yaml": `${text}durability: none` });
  const plan = await planOf({ ...runDefaults, set: [], protocol: [], cluster: "cluster.yaml" }, folder);
  expect((await upgraded(plan)).durability).toBe("none");
  writeFileSync(join(folder, "cluster.yaml"), text);
  await expect(upgraded(plan)).rejects.toThrow("durability: none");
});
