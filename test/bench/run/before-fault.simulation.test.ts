/** A protocol must not know of a fault before it happens, or faults and throughput are measured on different protocols. */
// @module-tag simulation
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import simulateTask from "../../../src/bench/run/simulate-task.ts";
import { builtInPlugin, listPlugins, loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { flagsOf } from "../../support/flags.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-before-fault-"));
afterAll(() => rmSync(folder, { recursive: true }));

const saved = (name, text) => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};

/** Turns are so slow that batches form, and that no replica is ever idle. */
const costs = saved("costs.yaml", "{ name: slow, source: this test, costs: { turn: 1000, receive: 20 } }");

const situations: [string, number, object][] = [
  ["between regions", 600, { topology: "even-20ms", clients: "3", durability: "fsync" }],
  ["in a saturated LAN", 150, { topology: "lan", replicas: "5", clients: "20", costs }],
  ["in an open loop", 300, { topology: "lan", replicas: "5", rate: "500" }],
];

const eventsOf = async (flags) => {
  const plan = await planOf(flagsOf({ conflict: "0.3", warmup: "0s", history: true, ...flags }), ".");
  const { history } = await simulateTask({ plan, run: runsOf(plan)[0], progress: { postMessage() {} } }, () => 0);
  return history.jsonLines.trim().split("\n").map(JSON.parse);
};

sampled(
  describe,
  listPlugins("protocol"),
  raftAndEPaxos,
)("%s", (protocol) => {
  test.each(situations)("serves its clients alike until the first fault, %s", async (_, faultMs, situation) => {
    // A crash would otherwise shorten the timer of a protocol that suspects late.
    const { electionTimeout } = (await loadProtocol(builtInPlugin("protocol", protocol))).options;
    const set = [...(situation.set ?? []), ...(electionTimeout ? [`electionTimeout=${electionTimeout.default}`] : [])];
    const flags = { ...situation, set, protocol: [protocol], duration: `${faultMs + 50}ms` };
    const steps = `[{ at: ${faultMs}ms, crash: 0 }, { at: ${faultMs + 20}ms, restart: 0 }]`;
    const plain = await eventsOf(flags);
    const faulty = await eventsOf({ ...flags, scenario: saved("scenario.yaml", `{ name: late, steps: ${steps} }`) });
    const early = (events) => events.filter(({ time }) => time < faultMs * 1e6);
    expect(early(plain).filter(({ type }) => type === "ok").length).toBeGreaterThan(20);
    expect(early(faulty)).toEqual(early(plain));
    expect(faulty).not.toEqual(plain);
  });
});
