// @module-tag simulation
/** The law of effect: each option of `paxbench list run` either changes a run or is refused. */
import { expect, test } from "vitest";
import { harnessOptions, type HarnessOptions } from "../../src/bench/plan/state/harness-options.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { runsOf, type Plan } from "../../src/bench/plan/planned.ts";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { protocolHost } from "../../src/bench/run/live.ts";
import { planRun } from "../../src/cli/run/plan.ts";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResult } from "../support/simulated-result.ts";

/** Each value is so far from its default that a short run shows it. */
const values: Record<keyof HarnessOptions, string> = {
  batch: "2",
  requestTimeout: "1",
  timeoutScale: "0.01",
  think: "1ms",
  shift: "10ms",
  ask: "leader",
  arrivals: "fixed",
  outstanding: "1",
  packetLoss: "0.3",
  nicMbps: "1",
  jitter: "1ms",
  diskSync: "1ms",
  syncBlocks: "true",
  cores: "1",
  generators: "2",
  tuning: "false",
  transactions: "true",
  epsilon: "1ms",
  staleness: "5ms",
  versions: "1us",
  split: "never",
  connections: "per-client",
};

const short = { clients: "6", conflict: "0.3", warmup: "10ms", duration: "40ms" };
const simulated = { transport: "sim", topology: "even-2ms", replicas: "3" };

/** These flags count as typed, so an option may imply only others. */
const commands: Partial<RunFlags>[] = [
  { protocol: ["epaxos"] },
  { protocol: ["raft"], set: ["reads=0.5"] },
  { protocol: ["epaxos"], ...simulated, costs: "even", durability: "fsync", replicas: "5", clients: "40" },
  { protocol: ["raft"], ...simulated, costs: "even", durability: "wal", rate: "5000" },
  { protocol: ["swiftpaxos"], ...simulated, costs: "even", durability: "none" },
  { protocol: ["raft"], transport: "inproc", rate: "100" },
  { protocol: ["epaxos"], transport: "tcp", durability: "fsync", topology: "even-2ms" },
];

/** Returns what a simulation measures, or the settings with which a live host would start its nodes. */
async function behaviourOf(plan: Plan): Promise<string> {
  if (plan.transport === "sim") {
    const { completed, latencyMs, messages, transactions } = await simulatedResult(plan);
    return JSON.stringify([completed, latencyMs, messages, transactions]);
  }
  const host = protocolHost(plan.transport === "tcp" ? "processes" : "threads", ({ settings }) =>
    Promise.reject(new Error(JSON.stringify(settings))),
  );
  const { message } = await host.run(plan, runsOf(plan)[0]!, {}).catch((error) => error);
  expect(message).toMatch(/^\{/);
  return message;
}

test("the table has every option", () => expect(Object.keys(values)).toEqual(Object.keys(harnessOptions)));

/** Most options are compared with the same few runs. */
const usual = new Map<string, Promise<string>>();
const behaviourWith = (flags: RunFlags): Promise<string> =>
  usual.getOrInsertComputed(JSON.stringify(flags), async () => behaviourOf(await planOf(flags, ".")));

async function fateOf(name: string, value: string, { set = [], ...typed }: Partial<RunFlags>): Promise<string> {
  const flags = flagsOf({ ...short, transport: undefined, ...typed, set: [...set, `${name}=${value}`] });
  const plan = await planRun(flags, new Set(Object.keys({ ...short, ...typed }))).catch((error) => error);
  if (plan instanceof UsageError) return plan.message.includes(`--set ${name}`) ? "refused" : plan.message;
  expect(plan.typed).toMatchObject(typed);
  // The run without the option has all that it implied, so that the difference is that of the option itself.
  const without = await behaviourWith({ ...plan.typed, costs: plan.costs?.name, set });
  return (await behaviourOf(plan)) === without ? `ignored by ${JSON.stringify(typed)}` : "used";
}

/** Only a first reply that takes over four timeouts is sure to be repeated. The repeats of many clients would take long to simulate. */
const timingOut = (command) => ({ ...command, clients: "4", ...(command.topology && { topology: "even-8ms" }) });

test.each(Object.entries(values))("--set %s=%s changes each run that accepts it", async (name, value) => {
  const fates = new Set<string>();
  for (const command of commands)
    fates.add(await fateOf(name, value, name === "requestTimeout" ? timingOut(command) : command));
  expect([...fates].filter((fate) => fate !== "refused")).toEqual(["used"]);
});
