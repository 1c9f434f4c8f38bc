import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRandom } from "paxbench";
import { afterAll, describe, expect, it } from "vitest";
import { withFittingDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { askedFor } from "../../../src/bench/plan/migrations/upgrade.ts";
import { meanRatio } from "../../../src/bench/result/interval.ts";
import { inScratch } from "../../../src/bench/run/live.ts";
import { runAllPaired } from "../../../src/bench/run/paired.ts";
import { jobsIn, pairedGroups } from "../../../src/bench/run/pairing.ts";
import { WarmClusters } from "../../../src/bench/run/warm-clusters.ts";
import { SweepFolder } from "../../../src/bench/sweep/folder.ts";
import { planSweep, sweepJobs } from "../../../src/bench/sweep/plan.ts";
import { ThreadMeter, watchCompiler } from "../../../src/hosts/runtime/coordinator/compiler-watch.ts";
import { inSlices } from "../../../src/hosts/runtime/coordinator/time-slices.ts";
import { run } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";

const paired = flagsOf({ transport: "inproc", paired: true, repeat: "2", protocol: ["a=raft,b=raft,c=raft,d=raft"] });
const sweepOf = (flags, ...vary) => planSweep({ flags, typed: new Set(), vary }, ".");

it.each([
  [{ transport: "sim" }, "simulation"],
  [{ scenario: "leader-crash" }, "scenario"],
  [{ topology: "even-20ms" }, "up to 10 ms"],
  [{ repeat: "1" }, "--repeat 2"],
  [{ cpuProf: "profiles" }, "--cpu-prof"],
])("refuses --paired with %j", async (flags, reason) => {
  await expect(planOf({ ...paired, ...flags }, ".")).rejects.toThrow(new RegExp(`^--paired: .*${reason}.*$`));
});

it("refuses a sweep that conflicts with the default repeats", async () => {
  await expect(sweepOf(paired, "seed=1,2")).rejects.toThrow(/^--paired: .*--vary seed$/);
  await expect(sweepOf(paired, "clients=1..50", "batch=1..48")).rejects.toThrow("12000 runs");
});

describe("defaults", () => {
  it("follow the flags that were given", () => {
    expect(withFittingDefaults(paired, new Set(["repeat"]))).toMatchObject({
      repeat: "2",
      duration: "4s",
      warmup: "jit",
    });
    expect(withFittingDefaults(paired, new Set(["warmup"])).warmup).toBe("2s");
    const faulty = flagsOf({ transport: "tcp", scenario: "leader-crash" });
    expect(withFittingDefaults(faulty, new Set())).toEqual(faulty);
    expect(withFittingDefaults(flagsOf(), new Set())).toEqual({
      ...flagsOf(),
      repeat: "5",
      unstated: ["duration", "warmup"],
    });
  });

  it("are the same at all points of a sweep", async () => {
    const { points } = await sweepOf(flagsOf({ transport: undefined }), "transport=inproc,sim");
    expect(points.map(({ plan }) => plan.untilSteady)).toEqual([false, false]);
  });

  it("let a command continue the sweep that it began with a fixed warm-up", async () => {
    const { plan } = (await sweepOf(flagsOf({ transport: "inproc" }), "clients=1")).points[0];
    expect(plan.untilSteady).toBe("jit");
    expect(askedFor(plan)).toBe(askedFor({ ...plan, typed: { ...plan.typed, warmup: "2s" } }));
  });
});

/** Returns the groups that an experiment runs, each as its clients and its duration in ms. */
const groupsRun = async (all, violationsOf = (_plan) => []) => {
  const groups = [];
  const runGroup = async (members, _scratch, _progress, _signal, warm) => {
    await warm.keepFor(members);
    groups.push(`${members[0].plan.clientsPerSite} for ${members[0].plan.duration / 1000}`);
    return members.map((job) => ({ job, result: run(0, { violations: violationsOf(job.plan) }), outcome: {} }));
  };
  const kept = [];
  const hooks = { finished: ({ index }) => void kept.push(index) };
  await runAllPaired(all, "", hooks, () => {}, new AbortController().signal, runGroup);
  expect(kept.sort((a, b) => a - b)).toEqual(all.map(({ index }) => index));
  return groups;
};

const onlyInRehearsals = ({ warmup }) => (warmup === 0 ? [{ check: "ledger", detail: "they differ" }] : []);

describe("groups", async () => {
  const sweep = await sweepOf(paired, "conflict=0,0.5,1");
  const jobs = sweepJobs(sweep);

  it.each([
    [1, 2],
    [2 ** 30, 3],
    [2 ** 40, 12],
  ])("within %i bytes have %i clusters, and give each job one result beside its baseline", (limit, size) => {
    // A resumed sweep may have the result of a baseline already.
    for (const waiting of [jobs, jobs.slice(1)]) {
      const groups = pairedGroups(waiting, limit);
      expect(Math.max(...groups.map((group) => group.flatMap(jobsIn).length))).toBe(size);
      const kept = groups.flat().flatMap((each) => (each.isReference ? each.others : jobsIn(each)));
      expect(kept.map(({ index }) => index).sort((a, b) => a - b)).toEqual(waiting.map(({ index }) => index));
      for (const { baseline, others } of groups.flat()) {
        expect(baseline.run.protocol.name).toBe("a");
        expect(others.every(({ plan, run }) => plan === baseline.plan && run.seed === baseline.run.seed)).toBe(true);
      }
    }
  });

  it("do not mix settings that hold for the whole process", async () => {
    const mixed = sweepJobs(await sweepOf(paired, "transport=inproc,tcp", "tuning=on,off"));
    expect(pairedGroups(mixed, 2 ** 40).map(({ length }) => length)).toEqual(Array(4 * 5).fill(1));
  });

  const overTcp = async (flags, ...vary) => {
    const given = { ...paired, transport: "tcp", ...flags };
    return sweepJobs(await planSweep({ flags: given, typed: new Set(["repeat", ...Object.keys(flags)]), vary }, "."));
  };

  it("hold fewer clusters if the values are large", async () => {
    const groups = pairedGroups(await overTcp({ replicas: "5" }, "valueBytes=16,4096"), 2 ** 32);
    const sizes = groups.map((group) => `${group[0].baseline.varied.valueBytes}: ${group.flatMap(jobsIn).length}`);
    expect(new Set(sizes)).toEqual(new Set(["16: 4", "4096: 2"]));
  });

  it.each([1, 2 ** 31, 2 ** 40])(
    "within %i bytes start processes only for the middle load of a curve, with its largest values",
    simulation,
    async (limit) => {
      const all = await overTcp({}, "clients=1,9,3", "valueBytes=1,2", "conflict=0,1");
      const groups = pairedGroups(all, limit);
      const [warm, users] = [new WarmClusters(), new Map()];
      for (const members of groups.map((group) => group.flatMap(jobsIn))) {
        const kept = await warm.keepFor(members);
        expect(new Set(kept).size).toBe(members.length);
        for (const [
          i,
          {
            run: { protocol, repeat },
            varied,
          },
        ] of members.entries()) {
          const user = [protocol.name, repeat, varied.conflict, [3, 2]];
          if (!users.has(kept[i])) users.set(kept[i], user.with(3, [varied.clients, varied.valueBytes]));
          expect(users.get(kept[i])).toEqual(user);
        }
      }
      expect(groups.flat().flatMap((each) => (each.isReference ? each.others : jobsIn(each)))).toHaveLength(all.length);
    },
  );

  const ofTwo = { protocol: ["a=raft,b=raft"], duration: "1s" };

  it("rehearse once in each start of processes that later loads will use", async () => {
    const start = ["1 for 20", "1 for 1000", "9 for 1000"];
    expect(await groupsRun(await overTcp(ofTwo, "clients=1,9"))).toEqual([...start, ...start]);
    expect(await groupsRun(await overTcp(ofTwo, "clients=9"))).toEqual(["9 for 1000", "9 for 1000"]);
  });

  it("end the experiment if only a rehearsal has found a violation", async () => {
    await expect(groupsRun(await overTcp(ofTwo, "clients=1,9"), onlyInRehearsals)).rejects.toThrow(
      "ledger: they differ",
    );
  });

  it.each([{ warmup: "1s" }, { durability: "wal" }, { transport: "inproc" }])(
    "keep no processes with %j",
    async (flags) => {
      const all = await overTcp(flags, "clients=1,2");
      expect(pairedGroups(all, 2 ** 40)).toHaveLength(2);
      expect(await new WarmClusters().keepFor([all[0]])).toEqual([undefined]);
    },
  );

  it("are not split between shards", () => {
    const share = sweepJobs({ ...sweep, shard: { part: 2, of: 100 } });
    expect(share.map(({ run }) => run.repeat)).toEqual(Array(12).fill(1));
  });
});

describe("a run that goes wrong", async () => {
  const flags = { ...paired, protocol: ["a=raft,b=raft"] };
  const sweep = await planSweep({ flags, typed: new Set(["repeat"]), vary: ["conflict=0,1"] }, ".");
  const jobs = sweepJobs(sweep);
  const violated = { violations: [{ check: "ledger", detail: "they differ" }] };
  const suspended = { warnings: [{ rule: "suspended", detail: "" }] };
  const root = mkdtempSync(join(tmpdir(), "paxbench-paired-"));
  afterAll(() => rmSync(root, { recursive: true }));

  /** Runs no cluster. Each result of the first protocol gets the fields of `ofBaseline`. */
  const experiment = async (waiting, ofBaseline, interrupted = false) => {
    const results = new Map();
    const finish = (job) => {
      const protocol = job.run.protocol.name;
      return { job, result: { ...run(0), protocol, ...(protocol === "a" && ofBaseline) }, outcome: { interrupted } };
    };
    const hooks = { finished: ({ index }, result) => void results.set(index, result) };
    const runGroup = async (members) => members.map(finish);
    const ending = await runAllPaired(waiting, root, hooks, () => {}, new AbortController().signal, runGroup).catch(
      String,
    );
    return { ending, results };
  };

  it.each([
    ["a violation", violated, false],
    ["an accident", suspended, false],
    ["an interrupt", {}, true],
  ])("gives no ratio after %s", async (_, ofBaseline, interrupted) => {
    const { results } = await experiment(jobs, ofBaseline, interrupted);
    expect(Array.from(results.values(), ({ pairing }) => pairing.ratios)).toEqual(Array(8).fill(null));
  });

  it("ends the experiment after its group if only a reference has found a violation", async () => {
    const { ending, results } = await experiment([jobs[1], jobs[3]], violated);
    expect(ending).toBe("RunFailure: a: ledger: they differ");
    expect(results.size).toBe(pairedGroups([jobs[1], jobs[3]])[0].length);
    expect((await experiment([jobs[0], jobs[5]], violated)).ending).toBe(true);
  });

  it.each([
    [suspended, [0, 1]],
    [violated, []],
    [{}, []],
  ])("is resumed together with the runs whose ratios it has cost: %j", async (ofBaseline, again) => {
    const out = mkdtempSync(join(root, "sweep-"));
    const folder = await SweepFolder.create(out, sweep, [], ".");
    for (const [index, result] of (await experiment(jobs.slice(0, 2), ofBaseline)).results)
      folder.adopt(index, { result, curves: [], refutation: null });
    expect((await SweepFolder.resume(out)).waiting.map(({ index }) => index)).toEqual([...again, 2, 3, 4, 5, 6, 7]);
  });

  it("leaves no journal to the next run if it is killed", async () => {
    const scratch = join(root, "cluster");
    mkdirSync(join(scratch, "data"), { recursive: true });
    expect(await inScratch(scratch, async () => readdirSync(scratch))).toEqual([]);
  });
});

it("gives one task at a time a slice, in shuffled rounds and stage by stage, also after one has failed", async () => {
  const log = [];
  let running = 0;
  const task = (name, warmups) => async (slices) => {
    for (const stage of [...Array(warmups).fill(0), ...Array(40).fill(1)]) {
      await slices.next(stage);
      if (name === "x") throw new Error("failed");
      expect(++running).toBe(1);
      await new Promise(setImmediate);
      running--;
      log.push(stage === 0 ? "-" : name);
    }
  };
  const tasks = [task("a", 1), task("x", 1), task("b", 5), task("c", 2)];
  const ended = await Promise.allSettled(inSlices(tasks, createRandom(1, "turns")));
  expect(ended.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled", "fulfilled"]);
  expect(new Set(log.slice(8).join("").match(/.../g))).toEqual(new Set(["abc", "acb", "bac", "bca", "cab", "cba"]));
});

it.each([2, 6, 11])(
  "the interval of %i ratios contains the true one in about 95 of 100 cases",
  simulation,
  (starts) => {
    const random = createRandom(starts, "ratios");
    const noise = () => Array.from({ length: 6 }, () => random.below(1001) - 500).reduce((a, b) => a + b) / 10_000;
    const intervals = Array.from({ length: 2000 }, () =>
      meanRatio(Array.from({ length: starts }, () => 0.9 * Math.exp(noise()))),
    );
    const hits = intervals.filter(({ low, high }) => low <= 0.9 && high >= 0.9).length;
    expect(Math.abs(hits / 2000 - 0.95)).toBeLessThan(0.015);
  },
);

it.each([2, 0.3])("the compiler is idle 600 ms after it has finished, if the run gets %d cores", (cores) => {
  const times = { background: 1, all: 1 };
  const isCompiled = watchCompiler(0, () => times);
  const idle = [0.7, 0.7, 0.7, 0.05, 0.7, 0.05, 0.05, 0.05].map((share, step) => {
    times.all += cores * 200_000;
    times.background += share * cores * 200_000;
    return isCompiled((step + 1) * 200_000);
  });
  expect(idle.indexOf(true)).toBe(7);
  expect(watchCompiler(0, () => ({ background: 0, all: 1 }))).toBeNull();
});

it("sees that one cluster is being compiled beside eight that are warm", () => {
  const total = { background: 1, all: 1 };
  const meter = new ThreadMeter(
    () => ({ ...total }),
    () => ({ background: 0, all: 0 }),
  );
  const isCompiled = watchCompiler(0, meter.read)!;
  const verdicts = Array.from({ length: 40 }, (_, slice) => {
    total.all += 200_000;
    if (slice < 20) total.background += 100_000;
    const resume = meter.pause();
    total.all += 8 * 200_000;
    resume();
    return isCompiled((slice + 1) * 100_000);
  });
  expect(verdicts.indexOf(true)).toBeGreaterThanOrEqual(20);
});

it("counts what a cluster's own processes compile while it is frozen", () => {
  const [shared, own] = [0, 0].map(() => ({ background: 0, all: 0 }));
  const meter = new ThreadMeter(
    () => ({ ...shared }),
    () => ({ ...own }),
  );
  const resume = meter.pause();
  Object.assign(shared, { background: 5, all: 50 });
  Object.assign(own, { background: 7, all: 7 });
  resume();
  shared.all += 1;
  expect(meter.read()).toEqual({ background: 7, all: 8 });
});
