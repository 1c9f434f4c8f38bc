import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { loadSettingsOf, runsOf } from "../../../src/bench/plan/planned.ts";
import { nonDefaultOf, optionsOf } from "../../../src/bench/run/terms.ts";
import { namer } from "../../../src/report/series/setting.ts";
import { run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { folderWith } from "../../support/saved.ts";

const files = {
  "cluster.yaml": "name: mine\nprotocol: raft\nreplicas: [127.0.0.1:7000]\nloads: [127.0.0.1:7100]\n",
  "map.js": `
import { defineExternal } from "paxbench/external";
export default defineExternal({
  name: "map", summary: "a Map", operations: ["get", "put"],
  connect: () => ({ status: async () => ({ version: "1.0", ready: true }), clear: async () => {}, execute() {} }),
});`,
};

const planWith = (share: string, flags = {}) =>
  planOf(flagsOf({ set: [`packetLoss=${share}`], ...flags }), folderWith(files));

test.each([
  { transport: "sim" },
  { transport: "inproc", topology: "even-20ms" },
  { transport: "tcp", sites: "us-east-1,eu-west-1,ap-northeast-1" },
  { transport: "tcp", topology: "even-20ms", protocol: [`mine=exec:${process.execPath}`] },
])("with %j it reaches the run and its result", async (flags) => {
  const plan = await planWith("0.1%", flags);
  const subject = plan.protocols[0]!;
  for (const each of [loadSettingsOf(plan, runsOf(plan)[0]!), optionsOf(plan, subject), nonDefaultOf(plan, subject)])
    expect(each).toMatchObject({ packetLoss: 0.001 });
});

test("0 needs no topology, and is not listed", async () => {
  const plan = await planWith("0", { transport: "inproc" });
  expect(optionsOf(plan, plan.protocols[0]!)).not.toHaveProperty("packetLoss");
});

test.each([
  ["0.1", { transport: "inproc" }, "--topology"],
  ["0.1", { transport: "tcp", protocol: ["./map.js"], endpoints: "a,b" }, "packetLoss"],
  ["0.1", { transport: undefined, protocol: [], cluster: "cluster.yaml" }, "--cluster"],
  ["1", {}, "packetLoss=1"],
])("%s with %j is refused", (share, flags, subject) => expectUsageError(planWith(share, flags), subject));

test("a report does not take runs with and without it for repeats", () => {
  const changed = { packetLoss: 0.01 };
  const runs = [run(0, { options: {} }), run(0, { options: changed, nonDefault: changed })];
  expect(runs.map(namer(runs))).toEqual(["Protocol A", "Protocol A packetLoss=0.01"]);
});
