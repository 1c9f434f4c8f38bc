import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { loadSettingsOf, runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { upgraded } from "../../../src/bench/plan/upgrade.ts";
import { nonDefaultOf } from "../../../src/bench/run/terms.ts";
import { flagsOf } from "../../support/flags.ts";

test.each([
  [{ transport: "tcp" }, "auto"],
  [{ transport: "sim" }, "auto"],
  [{ topology: "even-20ms" }, "always"],
  [{ scenario: "follower-slow" }, "always"],
  [{ scenario: "leader-crash" }, "always"],
  [{ transport: "tcp", scenario: "leader-busy" }, "always"],
  [{ topology: "even-20ms", set: ["split=never"] }, "never"],
])("with %j, replicas get the rule %s for hot keys", async (flags, split) => {
  const plan = await planOf(flagsOf(flags), ".");
  expect(loadSettingsOf(plan, runsOf(plan)[0]).split).toBe(split);
});

test.each([
  ["tempo", "always"],
  ["raft", "auto"],
])("a stored plan of %s that is older than the option resumes with %s", async (protocol, split) => {
  const plan = await planOf(flagsOf({ protocol: [protocol], transport: "tcp" }), ".");
  expect((await upgraded(plan)).harness.split).toBe("auto");
  const resumed = await upgraded(JSON.parse(JSON.stringify(plan).replace(',"split":"auto"', "")));
  expect(resumed.harness.split).toBe(split);
  expect(replayOf(resumed, runsOf(resumed)[0]).includes("--set run.split=always")).toBe(split === "always");
});

test.each([
  ["", undefined],
  ["split: never", "never"],
])("a run on a cluster whose file says %j lists the option as %s", async (line, split) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-split-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cluster = join(folder, "cluster.yaml");
  writeFileSync(cluster, `name: mine\nprotocol: raft\nreplicas: [127.0.0.1:7000]\nloads: [127.0.0.1:7100]\n${line}`);
  const plan = await planOf(flagsOf({ cluster, protocol: [], transport: undefined }), ".");
  expect(nonDefaultOf(plan, plan.protocols[0])["split"]).toBe(split);
});
