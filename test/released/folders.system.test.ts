/** The result folders and shards of paxbench 0.4.0, and a sweep in the later format, open whole. */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { readFolder } from "../../src/bench/read-result.ts";
import { environmentNow } from "../../src/bench/result/environment.ts";
import { mergeSweep } from "../../src/bench/sweep/merge.ts";
import { hearsay } from "../support/hearsay.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const stored = fileURLToPath(new URL("0.4.0/", import.meta.url));
const json = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));
const shardsOf = (name: string) => ["1", "2"].map((part) => join(stored, name, part));

it.each(["run", "run-partitions"])("%s is read whole", (name) => {
  expect(readFolder(name, stored).result).toMatchObject(json(stored, name, "result.json"));
});

it.each([
  ["run", "kv"],
  ["run-partitions", "list-append"],
])("the history of %s passes the check of the model %s", async (name, model) => {
  const args = ["check", join(stored, name, "history.jsonl"), "--model", model];
  expect(await runCommand(args, folderWith())).toMatchObject({ code: 0 });
});

it("the shards of a sweep are merged with all of their runs", async () => {
  const folder = folderWith();
  const shards = shardsOf("sweep-shards");
  expect((await mergeSweep(shards, "merged", [], folder)).missing).toBeNull();
  const [[a, c], [b, d]] = shards.map((shard) => json(shard, "result.json").runs);
  expect(json(folder, "merged/result.json")).toMatchObject({ incomplete: false, runs: [a, b, c, d] });
});

it.each([
  ["sweep-shards/1", "2.json"],
  ["../2.0.0/sweep", "1.json"],
])("the sweep %s is resumed if it lacks a run, and repeats the other", async (name, lacking) => {
  const folder = folderWith();
  cpSync(join(stored, name), folder, { recursive: true });
  const result = json(folder, "result.json");
  rmSync(join(folder, "runs", lacking));
  writeFileSync(join(folder, "result.json"), JSON.stringify({ ...result, incomplete: true, runs: [result.runs[0]] }));
  expect(await runCommand(["sweep", "--resume", "."], folder)).toMatchObject({ code: 0 });
  const { git } = environmentNow("none");
  expect(json(folder, "result.json").runs).toMatchObject([
    { protocol: "raft", varied: { conflict: 0 }, environment: { git } },
    { protocol: "raft", varied: { conflict: 1 }, environment: { git } },
  ]);
});

it("a sweep of 2.0.0 whose topology repeats a site is resumed with equal loads", async () => {
  const folder = folderWith();
  cpSync(join(stored, "../2.0.0/repeated-site"), folder, { recursive: true });
  rmSync(join(folder, "runs/0.json"));
  expect(await runCommand(["sweep", "--resume", ".", "--no-report"], folder)).toMatchObject({ code: 0 });
  const { sweep, runs } = json(folder, "result.json");
  const topology = "epaxos5-aws-2020@VA+JP";
  expect(sweep.vary[0].values[0]).toBe(topology);
  expect(runs[0]).toMatchObject({ topology, varied: { topology }, clientSites: ["VA", "JP"] });
  expect(runs[0].replay).toContain(`--topology ${topology} `);
  expect(runs[0].siteMean.mean).toBeCloseTo(146, 0);
});

it("a sweep of 2.0.0 keeps the costs that were then called measured, and is not pooled with a new one", async () => {
  const folder = folderWith();
  cpSync(join(stored, "../2.0.0/measured"), join(folder, "old"), { recursive: true });
  const [before] = json(folder, "old/result.json").runs;
  rmSync(join(folder, "old/runs/0.json"));
  expect(await runCommand(["sweep", "--resume", "old", "--no-report"], folder)).toMatchObject({ code: 0 });
  expect(json(folder, "old/result.json").runs[0]).toMatchObject({ costs: before.costs, durationMs: 10_000 });
  const words = json(folder, "old/manifest.json").command.slice(0, -1);
  expect(await runCommand([...words, "new", "--repeat", "1"], folder)).toMatchObject({ code: 0 });
  const { stdout } = await runCommand(["compare", "old", "new", "--json"], folder);
  expect(JSON.parse(stdout).differences).toMatchObject([{ name: "costs" }]);
});

it("the sweep of a protocol that is no longer built in is reported", async () => {
  const folder = folderWith();
  cpSync(join(stored, "../2.0.0/prototype"), folder, { recursive: true });
  expect(await runCommand(["report", "."], folder)).toMatchObject({ code: 0 });
  const points = readFileSync(join(folder, "tables/points-by-conflict.csv"), "utf8");
  expect(points.match(/^\d,Fast-path log/gm)).toHaveLength(2);
});

it("the shards of a fuzz campaign are merged with all of their seeds and failures", async () => {
  const shards = shardsOf("fuzz-shards");
  const args = ["report", ...shards, "--out", "merged", "--json"];
  const { code, stdout } = await runCommand(args, folderWith({ "hearsay.mjs": hearsay }));
  const [first, second] = shards.map((shard) => json(shard, "fuzz.json"));
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    seeds: 4,
    commands: first.commands + second.commands,
    violations: [...first.violations, ...second.violations].map(({ seed, kind }) => ({ seed, kind })),
  });
});
