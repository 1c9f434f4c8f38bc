import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, expect, it, onTestFinished, vi } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { jobsOf, runExperiment } from "../../../src/bench/run/experiment.ts";
import { hostOf } from "../../../src/bench/run/host.ts";
import { phase } from "../../../src/hosts/runtime/node/phase.ts";
import { KeptNodes } from "../../../src/hosts/runtime/processes/kept-nodes.ts";
import { flagsOf } from "../../support/flags.ts";
import { waitFor } from "../../support/late-windows.ts";
import { runCommand } from "../../support/terminal.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-paired-"));
afterAll(() => rmSync(folder, { recursive: true }));

sampled(it, ["inproc", "tcp"])("the clocks of a waiting cluster stand still: %s", async (transport) => {
  const load = {
    rate: "200",
    warmup: "100ms",
    duration: "300ms",
    "read-by": "lease",
    set: ["reads=0.5", "tuning=off"],
  };
  const plan = await planOf(flagsOf({ transport, durability: transport === "tcp" ? "fsync" : "none", ...load }), ".");
  const [run] = runsOf(plan);
  let [sliceBegan, givenMs] = [0, 0];
  const next = async (stage) => {
    if (sliceBegan > 0) givenMs += performance.now() - sliceBegan;
    if (stage === phase.measure) await sleep(700);
    if (stage >= phase.measure) sliceBegan = performance.now();
  };
  const context = {
    scratch: join(folder, transport),
    signal: new AbortController().signal,
    progress() {},
    slices: { next },
  };
  const { measured, usage, machine, violations, unknown } = await (await hostOf(plan, run)).run(plan, run, context);
  expect([violations, unknown]).toEqual([[], 0]);
  for (const window of [measured, machine.window, ...usage.map((each) => each.window)])
    expect(window / 1000).toBeLessThanOrEqual(givenMs);
});

it("a paired sweep checks each run, names its points, and pairs a run that it repeats", async () => {
  const sweep = async (words) => {
    const { code, stdout } = await runCommand(`sweep ${words} --json --no-report`.split(" "), folder, { replies: 20 });
    expect(code).toBe(0);
    return JSON.parse(stdout);
  };
  const first = await sweep(
    "-p raft,epaxos --replicas 1 --vary conflict=0,1 --paired --repeat 2 --set think=20 --warmup 200ms --duration 800ms --out sweep",
  );
  expect(first.runs).toHaveLength(8);
  for (const run of first.runs)
    expect(run).toMatchObject({
      durationMs: 800,
      pairing: { clusters: 4 },
      checks: { ledger: true, linearizable: true },
    });
  expect(first.paired).toMatchObject(
    [0, 1].map((conflict) => ({ protocol: "epaxos", baseline: "raft", varied: { conflict }, starts: 2 })),
  );
  const ratioAt = (index) => first.runs[index + 1].throughputOpsPerSec / first.runs[index].throughputOpsPerSec;
  expect(first.paired[0].throughput.ratio).toBeCloseTo(Math.sqrt(ratioAt(0) * ratioAt(4)), 6);

  rmSync(join(folder, "sweep/runs/1.json"));
  const resumed = await sweep("--resume sweep");
  expect(resumed.runs.toSpliced(1, 1)).toEqual(first.runs.toSpliced(1, 1));
  expect(resumed.runs[1].pairing).toMatchObject({ clusters: 2, ratios: { throughput: expect.any(Number) } });
  expect(readdirSync(join(folder, "sweep")).filter((name) => name.startsWith("cluster"))).toEqual([]);
});

it("runs in kept processes are checked one by one, and a failure ends the processes", async () => {
  const [file, log] = [join(folder, "tiring.mjs"), join(folder, "pids")];
  writeFileSync(
    file,
    `import { appendFileSync } from "node:fs";
    import raft from "${new URL("../../../protocols/raft/index.ts", import.meta.url).href}";
    let runs = 0;
    const create = (...args) => {
      if (!process.argv.includes("--node-of-run")) return raft.create(...args);
      appendFileSync(${JSON.stringify(log)}, process.pid + " ");
      // The first run is a rehearsal.
      if (++runs === 4) process.exit(7);
      return raft.create(...args);
    };
    export default { ...raft, name: "tiring", create };`,
  );
  const flags = { protocol: [file], transport: "tcp", paired: true, repeat: "2", warmup: "jit", duration: "300ms" };
  const plan = await planOf(flagsOf({ ...flags, set: ["think=5", "reads=0.5", "tuning=off"] }), ".");
  const jobs = [1, 2, 3].map((clientsPerSite) => jobsOf({ ...plan, clientsPerSite, warmup: 100_000 })[0]);
  waitFor({ replies: 20 });
  onTestFinished(() => waitFor({}));
  const areWarm = vi.spyOn(KeptNodes.prototype, "areWarm", "get");
  onTestFinished(() => areWarm.mockRestore());
  const results = [];
  const hooks = { finished: (_, result) => void results.push(result) };
  await expect(runExperiment(jobs, join(folder, "kept"), hooks, new AbortController().signal)).rejects.toThrow(
    "exit code 7",
  );
  const sound = { checks: { ledger: true, linearizable: true, converged: true } };
  expect(results).toMatchObject([sound, sound]);
  // The run after the rehearsal needs the whole warm-up.
  expect(areWarm.mock.results.map(({ value }) => value)).toEqual([false, false, true, true]);
  expect(results.map(({ steady }) => steady.limitMs)).toEqual([150, 100]);
  const pids = new Set(readFileSync(log, "utf8").trim().split(" "));
  expect(pids.size).toBe(plan.replicas);
  for (const pid of pids) expect(() => process.kill(Number(pid), 0)).toThrow("ESRCH");
});
