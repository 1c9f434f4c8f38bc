/** What `run` and `sweep` make of the flags of a live comparison, before anything starts. */
import { expect, test } from "vitest";
import { runDefaults } from "../../src/bench/plan/state/flags.ts";
import { jobsOf } from "../../src/bench/run/experiment.ts";
import { planSweep, sweepJobs } from "../../src/bench/sweep/plan.ts";
import { isSweep, planRun } from "../../src/cli/run/plan.ts";
import { unrankedNotice } from "../../src/cli/unranked.ts";
import { usableMemory } from "../../src/hosts/runtime/coordinator/machine.ts";
import { saved } from "../support/saved.ts";
import { simulation } from "../support/kinds.ts";

const flagsWith = (typed) => ({ ...runDefaults, protocol: ["raft,epaxos"], set: [], ...typed });
const runWith = (typed, isWatched = false) => planRun(flagsWith(typed), new Set(Object.keys(typed)), isWatched);
const sweepWith = (typed, vary, more = {}) =>
  planSweep({ flags: flagsWith(typed), typed: new Set(Object.keys(typed)), vary, ...more }, ".");
const turnsOf = ({ typed, repeats, duration }) => [typed.paired === true, repeats, duration / 1e6, typed.chosen];

test.each([
  [{}, [true, 3, 1, "--paired --repeat 3 --duration 1s"]],
  [{ rate: "1000" }, [true, 3, 4, "--paired --repeat 3 --duration 4s"]],
  [{ duration: "2s" }, [true, 3, 2, "--paired --repeat 3"]],
  [{ repeat: "7", warmup: "auto" }, [true, 7, 1, "--paired --duration 1s"]],
  [{ durability: "wal" }, [true, 3, 1, "--transport tcp --paired --repeat 3 --duration 1s"]],
  [{ paired: true }, [true, 5, 4, undefined]],
])("a live comparison with %j takes turns", async (typed, expected) => {
  expect(turnsOf(await runWith(typed))).toEqual(expected);
});

test.each([
  { protocol: ["epaxos"] },
  { paired: false },
  { repeat: "1" },
  { warmup: "1s" },
  { threshold: ["throughput>1"] },
  { history: true },
  { set: ["shift=1s"], topology: "even-2ms" },
  { topology: "even-50ms" },
  { scenario: "quorum-loss" },
  { cpuProf: "profiles" },
])("a run with %j takes none, and keeps its length", async (typed) => {
  expect(turnsOf(await runWith(typed)).slice(0, 3)).toEqual([false, 1, 10]);
});

test("a watched run takes no turns", async () => expect((await runWith({}, true)).typed.paired).toBeUndefined());

test("two clusters that the memory cannot hold run one after the other", async () => {
  // A record of 64 KiB needs twice that on each of 25 replicas.
  const records = Math.floor((0.7 * usableMemory()) / (50 * 65_536));
  const plan = await runWith({
    replicas: "25",
    workload: "ycsb",
    set: [`records=${records}`, "fields=1", "fieldBytes=64KiB"],
  });
  expect(plan.typed.paired).toBeUndefined();
});

test.each([
  ["the points of one protocol", { protocol: ["raft"] }, ["clients=1,8"], {}, true],
  ["two transports", {}, ["transport=inproc,tcp"], {}, true],
  ["one protocol at one point", { protocol: ["raft"] }, ["clients=1"], {}, false],
  ["a simulated point", {}, ["transport=inproc,sim"], {}, false],
  ["a distant point", {}, ["topology=even-2ms,even-50ms"], {}, false],
  ["varied seeds", {}, ["seed=1,2"], {}, false],
  ["a shard", {}, ["clients=1,8"], { staysUnpaired: true }, false],
])("a sweep with %s", async (_, typed, vary, more, isPaired) => {
  const { points } = await sweepWith(typed, vary, more);
  expect(new Set(points.map(({ plan }) => plan.typed.paired === true))).toEqual(new Set([isPaired]));
});

test("a plan file takes no turns unless it says so", async () => {
  const { points } = await sweepWith({}, [], { plan: saved("name: mine\nvary: { clients: [1, 8] }") });
  expect(turnsOf(points[0].plan)).toEqual([false, 1, 10, undefined]);
});

test.each([
  [{}, null],
  [{ protocol: ["raft"] }, null],
  [{ paired: false }, "--repeat 5"],
  [{ paired: false, repeat: "2" }, null],
  [{ topology: "even-50ms" }, null],
  [{ scenario: "quorum-loss", repeat: "4" }, "--transport sim"],
  [{ scenario: "quorum-loss", repeat: "5" }, null],
  [{ scenario: "quorum-loss", set: ["connections=per-client"] }, "--repeat 5"],
  [{ scenario: "quorum-loss", transport: "sim", repeat: "1" }, null],
])("a run with %j is told beforehand to use %s", simulation, async (typed, flag) => {
  expect(unrankedNotice(jobsOf(await runWith(typed)))?.replace(/.* use /, "") ?? null).toBe(flag);
});

test("varied seeds count as the repeats that rank a sweep", async () => {
  expect(unrankedNotice(sweepJobs(await sweepWith({}, ["seed=1,2"])))).toBeNull();
});

const isSweepWith = (line) => {
  const words = line.split(" ");
  const name = words[0].slice(2);
  return isSweep(flagsWith({ [name]: name === "set" ? [words[1]] : words[1] }), new Set([name]), words);
};

test.each([
  ["--conflict 0,0.3,1", true],
  ["--conflict 0,1", true],
  ["--clients 1..8", true],
  ["--transport inproc,tcp", true],
  ["--set batch=1,64", true],
  ["--conflict 0,3", false],
  ["--rate 10,000", false],
  ["--sites us-east-1,eu-west-1,ap-northeast-1", false],
])("run %s is a sweep: %s", async (line, expected) => expect(await isSweepWith(line)).toBe(expected));

test.each([
  ["--rate 2,500", "omit the commas"],
  ["--rate 100,500", "omit the commas"],
  ["--clients 1,8 --watch", "without --watch"],
  ["--clients 1,8 --cpu-prof=here", "without --cpu-prof"],
])("run %s is refused", (line, remedy) => expect(isSweepWith(line)).rejects.toThrow(remedy));
