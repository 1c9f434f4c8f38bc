/** Sweeps that are resumed by another version than the one that began them. */
import {
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { releaseFolders } from "../../src/bench/run/claims.ts";
import { readFolder, readResult } from "../../src/bench/read-result.ts";
import { SweepFolder } from "../../src/bench/sweep/folder.ts";
import { mergeSweep } from "../../src/bench/sweep/merge.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const sweep =
  "sweep -p raft,epaxos --transport sim --topology even-20ms --leader 0 --repeat 1 --clients 1 --warmup 100ms --duration 200ms --conflict 0,1";
const earlier = (run) => ({ ...run, environment: { ...run.environment, git: "earlier" } });

/** Returns the folder of a finished sweep of four runs, each of which `change` has changed. */
async function finished(change = earlier, ...flags) {
  const path = join(folderWith(), "out");
  await runCommand([...sweep.split(" "), ...flags, "--no-report", "--out", path], join(path, ".."));
  const folder = SweepFolder.open(path);
  for (const [index, run] of folder.kept) folder.adopt(index, { ...run, result: change(run.result, index) });
  folder.results.complete();
  return path;
}

const withoutLastRun = (path) => (rmSync(join(path, "runs/3.json")), path);
const resume = (path, ...flags) => runCommand(["sweep", "--resume", path, "--no-report", ...flags], path);
const earlierIn = (path) =>
  [...SweepFolder.open(path).kept].flatMap(([index, { result }]) =>
    result.environment.git === "earlier" ? index : [],
  );

async function waitingIn(path) {
  const { waiting } = await SweepFolder.resume(path);
  releaseFolders();
  return waiting.map(({ index }) => index);
}

it("a finished sweep is left alone, even if only its last write is missing", async () => {
  const path = await finished();
  SweepFolder.open(path).results.writeResults();
  expect(await resume(path)).toMatchObject({ code: 0, stderr: expect.not.stringContaining("version") });
  expect(earlierIn(path)).toEqual([0, 1, 2, 3]);
});

it("a sweep of two versions goes on only if it was interrupted", async () => {
  const path = await finished((run, index) => (index === 1 ? earlier(run) : run));
  expect(await waitingIn(path)).toEqual([]);
  SweepFolder.open(path).results.writeResults();
  expect(await waitingIn(path)).toEqual([1]);
});

it("a sweep is marked as incomplete before its first repeat, and keeps the earlier runs", async () => {
  const path = withoutLastRun(await finished());
  // The first repeat cannot be saved, which ends the command without another write, as a kill does.
  rmSync(join(path, "histograms"), { recursive: true });
  expect((await resume(path)).code).not.toBe(0);
  expect(JSON.parse(readFileSync(join(path, "result.json"), "utf8")).incomplete).toBe(true);
  expect(earlierIn(path)).toEqual([0, 1, 2]);
});

it("the runs of another version of a protocol are repeated", async () => {
  const path = await finished((run) => (run.protocol === "raft" ? { ...run, source: "earlier" } : run));
  expect(await waitingIn(withoutLastRun(path))).toEqual([0, 2, 3]);
});

const failed = (run) => ({
  ...run,
  checks: { ...run.checks, ledger: false },
  violations: [{ check: "ledger", detail: "key hot" }],
});

it("a run that failed a check stays, and the other points are ranked", async () => {
  const path = withoutLastRun(await finished((run, index) => earlier(index === 0 ? failed(run) : run)));
  const { code, stdout, stderr } = await resume(path);
  expect([code, earlierIn(path)]).toEqual([1, [0]]);
  expect(stderr).toMatch(/repeating 2 that another version made\n.*keeping 1 run .* separate series/);
  expect(stdout.replaceAll("\n", " ")).not.toContain("missing");
});

it("live runs stay", async () => {
  const path = await finished();
  const { plan, kept } = SweepFolder.open(path);
  const points = plan.points.map((point) => ({ ...point, plan: { ...point.plan, transport: "inproc" } }));
  const live = await SweepFolder.create("live", { ...plan, points }, [], join(path, ".."));
  live.adopt(0, kept.get(0));
  releaseFolders();
  expect(await waitingIn(live.results.path)).toEqual([1, 2, 3]);
});

it("an unfinished sweep can be refined, and a finished one cannot", async () => {
  const path = await finished();
  expect((await resume(path, "--refine")).code).toBe(2);
  const before = filesIn(withoutLastRun(path));
  expect((await resume(path, "--refine")).code).toBe(0);
  expect(earlierIn(path)).toEqual([]);
  expect(filesIn(join(path, "earlier/1"))).toEqual(before);
});

const filesIn = (cwd) =>
  Object.fromEntries(globSync("**/*.*", { cwd }).map((file) => [file, readFileSync(join(cwd, file), "utf8")]));

/** Does what a resumed sweep does before its first run, and returns the folder. */
async function begun(path) {
  const folder = await SweepFolder.resume(path);
  folder.setAside();
  folder.results.writeResults();
  releaseFolders();
  return folder;
}

it("the folder is kept as it was, and is named even with --quiet", async () => {
  const path = withoutLastRun(await finished(earlier, "--history"));
  renameSync(join(path, "runs/0.json"), join(path, "linked.json"));
  symlinkSync("../linked.json", join(path, "runs/0.json"));
  const before = filesIn(path);
  // This is what a kill leaves of a copy.
  mkdirSync(join(path, "earlier/.part"), { recursive: true });
  writeFileSync(join(path, "earlier/.part/half.json"), "{");
  const { code, stderr } = await resume(path, "--quiet");
  expect([code, stderr]).toEqual([
    0,
    expect.stringMatching(/^paxbench: the runs that will be replaced are kept in (\S+\/)?earlier\/1\n$/),
  ]);
  rmSync(join(path, "linked.json"));
  expect(before).toHaveProperty(["0-raft-history.jsonl"]);
  expect(filesIn(join(path, "earlier/1"))).toEqual(before);
  expect(readdirSync(join(path, "earlier"))).toEqual(["1"]);
  const versionsIn = (folder) => readFolder(folder, path).result.runs.map((run) => run.environment.git === "earlier");
  expect([versionsIn("."), versionsIn("earlier/1")]).toEqual([Array(4).fill(false), Array(4).fill(true)]);
});

it("a further copy is made only for runs that no copy has, even if their version has the same name", async () => {
  const path = withoutLastRun(await finished());
  const folder = await begun(path);
  const first = filesIn(folder.earlier);
  expect((await begun(path)).earlier).toBe(join(path, "earlier/1"));
  const run = folder.kept.get(0);
  folder.adopt(0, { ...run, result: { ...run.result, completed: 7 } });
  expect((await begun(path)).earlier).toBe(join(path, "earlier/2"));
  expect(readResult("earlier/2", path).runs).toHaveLength(3);
  expect(readFolder("earlier/2", path).result.runs[0].completed).toBe(7);
  expect(filesIn(folder.earlier)).toEqual(first);
});

it("a copy gets the number after the highest", async () => {
  const path = withoutLastRun(await finished());
  for (const number of ["9", "10"]) mkdirSync(join(path, "earlier", number), { recursive: true });
  expect((await begun(path)).earlier).toBe(join(path, "earlier/11"));
});

const suspended = (run) => ({ ...run, warnings: [{ rule: "suspended", detail: "for 9 s" }] });

it("runs are kept if only runs/ or only result.json has them, or if they were disturbed", async () => {
  const original = await finished((run) => run);
  const keptAfter = async (change, deleted) => {
    const path = join(folderWith(), "out");
    cpSync(original, path, { recursive: true });
    const folder = SweepFolder.open(path);
    for (const [index, run] of folder.kept) folder.adopt(index, { ...run, result: change(run.result) });
    folder.results.complete();
    for (const file of globSync(deleted, { cwd: path })) rmSync(join(path, file));
    const copy = (await begun(path)).earlier;
    return copy && readResult(copy, path).runs.length;
  };
  expect(await keptAfter(earlier, ["result.json", "runs/3.json"])).toBe(3);
  expect(await keptAfter(earlier, ["runs/*"])).toBe(4);
  expect(await keptAfter(suspended, [])).toBe(4);
  expect(await keptAfter((run) => run, ["runs/3.json"])).toBe(null);
  SweepFolder.open(original).results.discard();
  expect(readResult(original, ".").runs).toHaveLength(4);
});

it("merging shards again keeps the runs that differ from theirs", async () => {
  const shard = await finished(earlier, "--shard", "1/2");
  const merge = async () => (await mergeSweep([shard], "merged", ["report"], join(shard, ".."))).folder;
  await merge();
  const folder = await merge();
  expect(folder.earlier).toBe(null);
  const run = folder.kept.get(0);
  folder.adopt(0, { ...run, result: { ...run.result, completed: 7 } });
  expect(readFolder((await merge()).earlier, ".").result.runs[0].completed).toBe(7);
  releaseFolders();
});
