/** No option of the harness may be ignored silently. */
import { expect, test } from "vitest";
import { harnessOptions, needsOf } from "../../../src/bench/plan/harness-options.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { unusedOptionsOf } from "../../../src/bench/plan/unused-options.ts";
import { protocolHost } from "../../../src/bench/run/live.ts";
import simulateTask from "../../../src/bench/run/simulate-task.ts";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { saved } from "../../support/saved.ts";

/** Each option needs a value here that is not its default. */
const values = {
  batch: "1",
  requestTimeout: "300",
  timeoutScale: "2",
  think: "1ms",
  shift: "10ms",
  ask: "leader",
  arrivals: "fixed",
  outstanding: "2",
  packetLoss: "0.1",
  nicMbps: "100",
  jitter: "1ms",
  diskSync: "1ms",
  syncBlocks: "true",
  cores: "2",
  generators: "1",
  tuning: "false",
  transactions: "true",
  epsilon: "1ms",
  staleness: "1ms",
  versions: "1s",
  split: "never",
  connections: "per-client",
};

const started = new Error("the host has its settings");

/** Returns the options that the plan's host reads. A live host is stopped when it would start its nodes. */
async function readByHost(plan) {
  const read = new Set();
  const harness = new Proxy(plan.harness, { get: (all, name) => (read.add(name), all[name]) });
  const [watched, run] = [{ ...plan, harness }, runsOf(plan)[0]];
  if (plan.transport === "sim") await simulateTask({ plan: watched, run, progress: { postMessage() {} } });
  else {
    const host = protocolHost(plan.transport === "tcp" ? "processes" : "threads", () => Promise.reject(started));
    await expect(host.run(watched, run, {})).rejects.toBe(started);
  }
  return read;
}

const unusedIn = (plan) => unusedOptionsOf(plan).unusedOptions ?? [];

const withoutOptions = (plan) => JSON.stringify({ ...plan, harness: null, typed: null });

async function fateOf(name, flags) {
  const base = { ...flags, clients: "2", warmup: "10ms", duration: "10ms" };
  const plan = await planOf(flagsOf({ ...base, set: [`${name}=${values[name]}`] }), ".").catch((error) => error);
  if (plan instanceof UsageError) return ["refused"];
  const shapesPlan = withoutOptions(plan) !== withoutOptions(await planOf(flagsOf(base), "."));
  return [
    ...(shapesPlan || (await readByHost(plan)).has(name) ? ["used"] : []),
    ...(unusedIn(plan).includes(name) ? ["named as unused"] : []),
  ];
}

test("the table of this test has all options", () => expect(Object.keys(values)).toEqual(Object.keys(harnessOptions)));

test.each([
  { transport: "sim" },
  { transport: "sim", durability: "wal", rate: "100" },
  { transport: "sim", durability: "fsync", costs: "even" },
  { transport: "inproc" },
  { transport: "inproc", topology: "even-2ms", rate: "100" },
  { transport: "tcp", durability: "fsync" },
])("with %j, each option is either used, refused or named as unused", simulation, async (flags) => {
  for (const name of Object.keys(harnessOptions)) expect(await fateOf(name, flags), `--set ${name}`).toHaveLength(1);
});

test.each([
  ["jitter", { transport: "sim" }],
  ["diskSync", { transport: "sim", durability: "fsync" }],
  ["generators", { transport: "inproc" }],
  ["tuning", { transport: "tcp" }],
])("%s is used with the flags that it asks for", async (name, flags) => {
  for (const [flag, value] of Object.entries(flags))
    expect(needsOf(name).flags).toMatch(new RegExp(`--${flag} (\\w+ or )?${value}`));
  expect(await fateOf(name, flags)).toEqual(["used"]);
});

const ownJitter = `
  import { wholeNumber } from "paxbench";
  import raft from ${JSON.stringify(import.meta.resolve("../../../protocols/raft/index.ts"))};
  export default { ...raft, name: "own", options: { ...raft.options, jitter: wholeNumber(0, 0, 9, "its own") } };`;

test.each([
  ["jitter=5", []],
  ["own.jitter=5", []],
  ["run.jitter=5", ["jitter"]],
  ["split=never", []],
])("beside a plug-in with an option jitter, a live run with %s names %j as unused", async (setting, unused) => {
  const protocol = ["raft", saved(ownJitter, "own.mjs")];
  expect(unusedIn(await planOf(flagsOf({ protocol, transport: "inproc", set: [setting] }), "."))).toEqual(unused);
});
