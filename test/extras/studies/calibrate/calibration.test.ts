import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import {
  calibrate,
  planCalibration,
  twinsOf,
  type CalibrationRun,
} from "../../../../src/extras/studies/calibrate/calibration.ts";
import { otherCoresIn, runPoints } from "../../../../src/extras/studies/calibrate/runs.ts";
import { compareRatios } from "../../../../src/extras/studies/calibrate/validation.ts";
import { ratiosText } from "../../../../src/cli/calibrate/summary.ts";
import { writeCosts } from "../../../../src/extras/studies/calibrate/write-costs.ts";
import { loadCosts } from "../../../../src/bench/plan/draft/load-costs.ts";
import { createRandom } from "../../../../src/sdk/core/random.ts";
import { rareKinds, workKinds, type Work } from "../../../../src/cluster/measure/work.ts";
import { costOf, noCosts, type Costs } from "../../../../src/hosts/sim/costs.ts";
import { run } from "../../../report/fixture.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-calibrate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const pointsFor = async (more: object = {}, clients: readonly number[] = [1, 8]) =>
  planCalibration(flagsOf({ transport: "tcp", ...more }), clients, folder, 3);
const named = async (more: object = {}) =>
  (await pointsFor(more)).map(({ clients, other }) => `${clients} ${other}`.trim());

describe("loads", () => {
  test("with few and many clients, and with other shares of each kind of work", async () => {
    expect(await named()).toEqual([
      "1",
      "8",
      "1 batch=1",
      "8 batch=1",
      "1 valueBytes=1024",
      "8 valueBytes=1024",
      "1 conflict=0.3",
      "8 conflict=0.3",
      "1 replicas=5",
      "8 replicas=5",
    ]);
  });

  test("leave alone what was asked for, and do not ask a workload for what it has not", async () => {
    expect(await named({ conflict: "0", replicas: "3", set: ["batch=8"] })).toEqual([
      "1",
      "8",
      "1 valueBytes=1024",
      "8 valueBytes=1024",
    ]);
    expect(await named({ workload: "mixed", replicas: "3", set: ["batch=8"] })).toEqual(["1", "8"]);
  });

  test("are measured without a journal too, where one is asked for", async () => {
    expect(await named({ durability: "wal", conflict: "0", replicas: "3", set: ["batch=8", "valueBytes=9"] })).toEqual([
      "1",
      "8",
      "1 durability=none",
      "8 durability=none",
    ]);
  });

  test("have slow cores only outside the fit, and large values both inside and outside it", async () => {
    const points = await pointsFor({ "replica-cpu": "auto", protocol: ["raft", "epaxos"] });
    expect(new Set(points.map(({ plan }) => `${plan.replicas} ${plan.replicaCpu}`)).size).toBe(2);
    for (const { plan, isHeldOut } of points) expect(plan.replicaCpu !== undefined).toBe(isHeldOut);
    const large = points.filter(({ plan }) => plan.workload.options.valueBytes === 4096 && plan.harness.batch === 1);
    expect(large.map(({ clients, isHeldOut }) => `${clients} ${isHeldOut}`)).toEqual(["1 false", "8 false", "3 true"]);
  });

  test("of one protocol test no ratio, so slow cores are refused", async () => {
    await expect(pointsFor({ "replica-cpu": "auto" })).rejects.toThrow(/^--replica-cpu auto: .*two or more protocols$/);
  });

  test("virtual time has none", async () => {
    await expect(pointsFor({ transport: "sim" })).rejects.toThrow(
      /^--transport sim: a simulation has no CPU time to measure; allowed: inproc, tcp$/,
    );
  });
});

const rare = { sign: 40, verify: 100, digest: 0.5, byteDigested: 0.001, scan: 0.4 };
const costs: Costs = {
  ...noCosts,
  ...rare,
  turn: 10,
  read: 2,
  write: 4,
  receive: 1,
  send: 0.5,
  byteIn: 0.01,
  byteOut: 0.005,
  request: 2,
  execute: 1,
  record: 3,
  sync: 8,
};
const random = createRandom(1, "work");
const allKinds = [...workKinds, ...rareKinds];

/** Returns some work of these kinds, and none of others. */
const someWork = (kinds: readonly (keyof Work)[]): Work =>
  Object.fromEntries(allKinds.map((kind) => [kind, kinds.includes(kind) ? 1000 + random.below(100_000) : 0])) as Work;
const timed = (done: Work) => ({ cpuMs: costOf(costs, done) / 1000, cpu: 0.5, done });
/** Clients read replies and write requests. */
const loadKinds: readonly (keyof Work)[] = ["turn", "read", "write", "receive", "send", "scan"];

const measured = async (): Promise<CalibrationRun[]> =>
  (await pointsFor()).map((point) => {
    const replicas = [0, 1, 2].map((replica) => ({ replica, ...timed(someWork(allKinds)) }));
    const executed = replicas.reduce((sum, { done }) => sum + done.execute, 0);
    return {
      point,
      slowdown: 1,
      result: {
        ...run(0),
        protocol: "raft",
        work: { replicas, loads: [timed(someWork(loadKinds))], judge: { cpuMs: executed * 0.0002, cpu: 0.1 } },
      },
    };
  });

test("costs of replicas, clients and checker come from what each did and the time it took; the file is read back", async () => {
  const calibrated = calibrate(await measured(), rare, "lab", "measured in a test");
  const { wake: _wake, inputs: _inputs, ...fitted } = costs;
  expect(calibrated.file.costs).toEqual(fitted);
  expect(calibrated.file.load).toEqual(
    Object.fromEntries([...workKinds, "scan"].map((kind) => [kind, loadKinds.includes(kind) ? costs[kind] : 0])),
  );
  expect(calibrated.file.judge).toEqual({ execute: 0.2 });
  expect(calibrated.errors).toMatchObject({
    samples: 30,
    unknowns: 11,
    median: expect.closeTo(0, 3),
    most: expect.closeTo(0, 3),
  });
  const path = join(folder, "lab.yaml");
  const { environment } = run(0);
  const ratios = [1.4, 2.2, 2].map((simulated) => ({ live: { ratio: 2 }, simulated }));
  writeCosts(path, calibrated, { command: "paxbench calibrate", environment, replicaCpu: 0.2, ratios });
  expect(loadCosts(path)).toEqual({ ...calibrated.file, calibrated: true, offBy: 0.3 });
  expect(readFileSync(path, "utf8")).toContain("\nchecker: { execute: 0.2 }\n");
  expect(readFileSync(path, "utf8")).toMatch(
    /command: paxbench calibrate\n.*replicaCpu: 0.2\n.*ratiosOffBy: { median: 0.1, most: 0.3 }/s,
  );
});

const errorOf = (some) => calibrate(some, rare, "lab", "measured in a test").errors.most;

test("a reference run that is noisy by itself does not spoil the fit", async () => {
  const runs = (await measured()).map((each, index) => ({ ...each, slowdown: index % 2 === 0 ? 0.7 : 1.3 }));
  expect(errorOf(runs)).toBeLessThan(0.01);
});

describe("on a machine that slows down from group to group", () => {
  const speeds = { raft: 1000, epaxos: 500, multipaxos: 1000 };
  const drifting = async () => {
    const points = await pointsFor({ protocol: Object.keys(speeds) });
    const referenceWork = someWork(workKinds);
    let slower = 1;
    const runGroup = async (jobs) => {
      if ("inPlaceOf" in jobs[0]) return [];
      slower *= 1.1;
      return jobs.map((job, place) => {
        // The CPU times of held-out loads would spoil the fit.
        const factor = points.find(({ plan }) => plan === job.plan)!.isHeldOut ? 50 : slower;
        const replicas = [0, 1, 2].map(() => {
          const { cpuMs, done } = timed(place === 0 ? referenceWork : someWork(workKinds));
          return { cpuMs: cpuMs * factor, done };
        });
        const protocol = job.run.protocol.name;
        const throughputOpsPerSec = speeds[protocol] / slower;
        return { job, result: { ...run(0), protocol, throughputOpsPerSec, work: { replicas, loads: replicas } } };
      });
    };
    return (await runPoints(points, "", () => {}, new AbortController().signal, runGroup))!;
  };

  test("neither the drift nor the held-out loads enter the fit", simulation, async () => {
    const runs = await drifting();
    expect(errorOf(runs)).toBeLessThan(0.01);
    expect(errorOf(runs.map(({ point, result }) => ({ point, result, slowdown: 1 })))).toBeGreaterThan(0.1);
  });

  test("a gap between any two protocols is printed, and a common factor is none", async () => {
    const runs = await drifting();
    const textWith = (simulated) =>
      ratiosText(
        compareRatios(
          runs,
          runs.map(({ result }) => ({ throughputOpsPerSec: simulated[result.protocol] })),
        ),
      );
    expect(textWith({ raft: 2000, epaxos: 1100, multipaxos: 2000 })).toContain("is within 15 %");
    const text = textWith({ raft: 1000, epaxos: 450, multipaxos: 1100 });
    expect(text).toMatch(/multipaxos \/ epaxos +3 +conflict=0.1 +2.00 \[2.00, 2.00\] +2.44 +\+22 %/);
    expect(text).toMatch(/epaxos \/ raft +16 +0.50 \[0.50, 0.50\] +0.45 *\n/);
    expect(text).toContain("remains in 2 of 6 ratios, 2 of them outside");
  });
});

test("new processes rehearse before a load that they will be used after", async () => {
  const calls: boolean[] = [];
  const runGroup = async (jobs) => {
    calls.push("inPlaceOf" in jobs[0]);
    return jobs.map((job) => ({ job, result: run(0) }));
  };
  await runPoints(await pointsFor({ warmup: "jit" }), "", () => {}, new AbortController().signal, runGroup);
  expect(calls.slice(0, 2)).toEqual([true, false]);
});

test("the work of other programs is what the machine did beyond the runs' own", () => {
  const machines = [{ usedCores: 1.5, ownCores: 1 }, { usedCores: 0.9, ownCores: 1 }, null];
  const runs = machines.map((machine) => ({ result: { machine } }));
  expect([otherCoresIn(runs), otherCoresIn(runs.slice(2))]).toEqual([0.2, null]);
});

test("nothing that is there already is written over", async () => {
  const path = join(folder, "precious.yaml");
  writeFileSync(path, "mine");
  const calibrated = calibrate(await measured(), rare, "lab", "measured in a test");
  expect(() =>
    writeCosts(path, calibrated, { command: "", environment: run(0).environment, replicaCpu: null, ratios: [] }),
  ).toThrow(/^--out .*precious\.yaml: cannot be written \(EEXIST\); name a new file$/);
  expect([existsSync(path), readFileSync(path, "utf8")]).toEqual([true, "mine"]);
});

test("a twin is the same load in virtual time, on a machine of as many cores", async () => {
  const { file } = calibrate(await measured(), rare, "lab", "measured in a test");
  const [first] = twinsOf(await pointsFor(), file, 2);
  expect(first!.plan).toMatchObject({
    transport: "sim",
    clientsPerSite: 1,
    harness: { cores: 2 },
    costs: { name: "lab" },
    topology: {
      name: "one machine",
      rttMs: [
        [0, 0, 0],
        [0, 0, 0],
        [0, 0, 0],
      ],
    },
  });
});

test("the twin of slowed replicas has a core for each, which is as slow", simulation, async () => {
  const { file } = calibrate(await measured(), rare, "lab", "measured in a test");
  const { plan } = twinsOf(await pointsFor({ "replica-cpu": "1/8", protocol: ["raft", "epaxos"] }), file, 2).at(-1)!;
  expect(plan).toMatchObject({
    harness: { cores: 0 },
    costs: { costs: { turn: 80, sign: 320 }, protocols: { raft: { request: 16 } } },
  });
});

test("a single start shows its gap, and claims no interval", () => {
  const point = { clients: 2, other: "", isHeldOut: true };
  const runs = ["a", "b"].map((protocol) => ({ point, slowdown: 1, result: { protocol, throughputOpsPerSec: 10 } }));
  const text = ratiosText(compareRatios(runs, [{ throughputOpsPerSec: 10 }, { throughputOpsPerSec: 15 }]));
  expect(text).toMatch(/b \/ a +2 +1.00 +1.50 +\+50 %/);
  expect(text).not.toContain("interval");
});
