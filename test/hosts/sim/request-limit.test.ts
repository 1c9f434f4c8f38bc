import { expect, test } from "vitest";
import { conditions, pointKey } from "../../../src/bench/result/conditions.ts";
import { whileInDoubt } from "../../../src/bench/plan/draft/enough.ts";
import { isInDoubt } from "../../../src/bench/run/doubt.ts";
import { Recorder } from "../../../src/cluster/measure/recorder.ts";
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

/** Returns the lengths in ms at which a phase with a usual length of 1 s looked at its figures, and the length that it took. */
const looksUntil = (knownAfterMs: number, load = { answered: 0, open: 1, longestWait: 0 }, enough?) => {
  const asked = [];
  const asks = (elapsed) => asked.push(elapsed / 1000) > 0 && elapsed < 1000 * knownAfterMs;
  const limit = new RequestLimit(load, 7000, 3_007_000, enough, { usual: 1_000_000, isInDoubt: asks });
  for (; limit.nextLook < Infinity; limit.look()) load.answered += 400;
  return [asked, (limit.end - 7000) / 1000];
};

test("a phase goes on beyond its usual length only while it is in doubt, and never beyond its bound", () => {
  expect(looksUntil(0)).toEqual([[980], 1000]);
  expect(looksUntil(1500)).toEqual([[980, 1274, 1568], 1600]);
  expect(looksUntil(Infinity)).toEqual([[980, 1274, 1568, 1960, 2450], 3000]);
});

test("enough requests end the usual length early, but not the doubt", () => {
  expect(looksUntil(400, undefined, { requests: 1000, rounds: 1 })).toEqual([[280, 360, 460], 480]);
});

test("a request that has been open for long leaves the figures in doubt", () => {
  expect(looksUntil(0, { answered: 0, open: 1, longestWait: 150_000 })).toEqual([[1568], 1600]);
});

const lengthOf = async (flags: string, measure = p99, more = {}) =>
  (await extended(`${far} -p raft ${flags}`, measure, more)).durationMs;

test("a threshold on a rare percentile keeps a run going after its measure is known", simulation, async () => {
  const usual = await lengthOf("--clients 20 --threshold response.p50<1s", "siteMean.mean");
  const rare = await lengthOf("--clients 20 --threshold worstSite.response.p999<1s", "siteMean.mean");
  expect(rare).toBeGreaterThan(5 * usual);
});

test("a slow site that does not count for the measure does not keep a run going", simulation, async () => {
  const near = await lengthOf("--leader us-east-1", p99, { sites: ["us-east-1"] });
  expect(near).toBeLessThan(await lengthOf("--leader us-east-1"));
});

const p99Of = ({ sites }) => Math.max(...sites.map(({ latencyMs }) => latencyMs.response.p99));
const rareConflicts =
  "paxbench run -p epaxos --transport sim --topology epaxos5-aws-2020 --clients 1 --conflict 0.06 --repeat 1";

sampled(test, [109, 105, 114, 118, 119])(
  "a run does not end just because its rare slow requests have not happened yet, with seed %i",
  simulation,
  async (seed) => {
    const [usual] = await runsOf(`${rareConflicts} --seed ${seed} --duration 10s`);
    const whole = await extended(`${rareConflicts} --seed ${seed} --duration 300s`, p99, { usual: 10_000_000 });
    // The slow path of the farthest site takes two round trips of 127 ms, and decides the true p99.
    expect(p99Of(usual)).toBeLessThan(230);
    expect(p99Of(whole)).toBeCloseTo(255, -1);
  },
);

test.each([
  [p99, 712],
  ["response.p999", 7192],
  ["siteMean.mean", 269],
])("%s is in doubt after %i equal latencies at each site, but not after a few more", async (measure, count) => {
  const [{ plan }] = await jobsOfCommand(commandOf("paxbench run -p raft --transport sim --replicas 1"));
  const isInDoubtAfter = (requests: number): boolean => {
    const recorder = new Recorder();
    recorder.open(0);
    recorder.completedAll(0, 100_000, 1_000_000, requests, 0, 0);
    return isInDoubt(whileInDoubt(plan, { usual: 1, measure }), recorder, 1_000_000);
  };
  expect([isInDoubtAfter(count), isInDoubtAfter(count + 5)]).toEqual([true, false]);
});

test("the work that follows a transaction across groups is not taken for a slow request", simulation, async () => {
  const across = "--partitions 2 --workload list-append --set crossGroup=1 --set keys=1000000000 --set readOnly=0";
  const command = `paxbench run -p epaxos --transport sim --topology even-20ms ${across} --repeat 1 --duration 6s`;
  expect((await extended(command, "response.p50", { usual: 2_000_000 })).durationMs).toBe(2000);
});
