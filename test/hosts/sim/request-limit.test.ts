import { expect, test } from "vitest";
import { conditions, pointKey } from "../../../src/bench/result/conditions.ts";
import { whileInDoubt } from "../../../src/bench/plan/enough.ts";
import { RequestLimit } from "../../../src/hosts/sim/request-limit.ts";
import { captionPhrases, headerPhrases } from "../../../src/report/series/phrases.ts";
import { commandOf } from "../../laws/command.ts";
import { jobsOfCommand } from "../../laws/execute.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { sampled } from "../../support/wide.ts";

/** Returns the length in ms of a phase that has ten replies in each, and the time at which it became known. */
const lengthWith = (open: number, longestWait = 0): number[] => {
  const [from, load] = [7000, { answered: 5000, open, longestWait }];
  const limit = new RequestLimit(load, from, Infinity, { requests: 1000, rounds: 100 });
  for (let ms = 1; ; ms++) {
    load.answered += 10;
    if (limit.nextLook === from + 1000 * ms) limit.look();
    if (limit.end < Infinity) return [(limit.end - from) / 1000, ms];
  }
};

test("a phase ends with a window of the timeline, which is known when its tail begins", () => {
  expect(lengthWith(1)).toEqual([200, 180]);
});

test("many open requests need a longer phase, up to a bound", () => {
  expect(lengthWith(50)).toEqual([600, 580]);
  expect(lengthWith(1e6)).toEqual([1100, 1078]);
});

test("a client that waits for long needs a longer phase, however many replies the others get", () => {
  expect(lengthWith(1, 50_000)).toEqual([500, 480]);
});

const few = { requests: 2000, rounds: 10 };

/** Lowers the limits that the command has, so that its runs are cheap. */
const runsOf = async (command: string, extraWarmup?: number, limit = few) => {
  const results = [];
  for (const { plan, run } of await jobsOfCommand(commandOf(command))) {
    const enough = plan.enough && Object.fromEntries(Object.keys(plan.enough).map((phase) => [phase, limit]));
    results.push(await simulatedResult({ ...plan, enough }, undefined, { ...run, extraWarmup }));
  }
  return results;
};
const fast = "paxbench run --transport sim --topology even-1ms --clients 2 --repeat 1";

sampled(test, ["", "--scenario none", "--history", "--warmup auto", "--rate 6000", "--costs even"])(
  "a simulation ends early, and its replay command gives the same result %s",
  simulation,
  async (more) => {
    const [{ planned, ...run }] = await runsOf(`${fast} -p raft ${more}`);
    expect(planned.durationMs).toBe(10_000);
    expect(run.completed).toBeGreaterThan(0.99 * few.requests);
    expect(run.completed).toBeLessThan(1.5 * few.requests);
    expect(run.replay).toContain(
      `--duration ${run.durationMs}ms --warmup ${run.steady ? "auto" : `${run.warmupMs}ms`}`,
    );
    expect(run.warnings.filter(({ rule }) => rule === "shortened")).toEqual([]);
    expect(await runsOf(run.replay)).toEqual([run]);
  },
);

test("the requests of near sites do not end a simulation before a far site has had replies", simulation, async () => {
  const [run] = await runsOf(
    "paxbench run -p raft --transport sim --sites sa-east-1,sa-east-1,ap-southeast-1 --clients 1 --repeat 1",
    undefined,
    { ...few, rounds: 100 },
  );
  const far = run.sites.at(-1);
  expect(far.throughputOpsPerSec).toBeGreaterThan(0);
  expect(far.latencyMs.response.p50).toBeLessThan(1.1 * far.floorMs);
});

test("a step that confirms a knee has its whole warm-up", simulation, async () => {
  const [run] = await runsOf(`${fast} -p raft`, 1000);
  expect([run.warmupMs, run.durationMs]).toEqual([2001, 400]);
  expect(run.replay).toContain("--duration 400ms --warmup 2001ms");
});

test("protocols that end at different times ran under the same conditions", simulation, async () => {
  const runs = await runsOf(`${fast} -p raft,epaxos`);
  expect(conditions(runs[0])).toEqual(conditions(runs[1]));
  expect(runs.map((run) => pointKey(run).get("durationMs"))).toEqual(["10000", "10000"]);
  expect(headerPhrases(runs)).toContain("0.3 or 0.4 s");
  expect(captionPhrases(runs).join()).toMatch(/300\sms or 400\sms after [^,]* of warm-up/);
});

const far = "paxbench run --transport sim --sites us-east-1,us-west-2,eu-west-1 --repeat 1 --duration 60s";
const p99 = "worstSite.response.p99";

const extended = async (command: string, measure = p99, more = {}) => {
  const [{ plan, run }] = await jobsOfCommand(commandOf(command));
  return simulatedResult(whileInDoubt(plan, { usual: 3_333_000, measure, ...more }), undefined, run);
};

sampled(test, ["", "--history", "--rate 200", "--scenario follower-always-slow"])(
  "a run whose measure is known ends before its upper bound, and its replay command gives the same result %s",
  simulation,
  async (more) => {
    const { planned, ...run } = await extended(`${far} -p raft ${more}`);
    expect(planned.durationMs).toBe(60_000);
    expect(run.durationMs).toBeGreaterThan(3333);
    expect(run.durationMs).toBeLessThan(planned.durationMs);
    expect(await runsOf(run.replay)).toEqual([run]);
  },
);
