/** A sweep shows the figures of the code and the files that its command names, or refuses. */
// @module-tag simulation
import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { runOn } from "../../../src/bench/run/job.ts";
import { SweepFolder } from "../../../src/bench/sweep/folder.ts";
import { planSweep, sweepJobs } from "../../../src/bench/sweep/plan.ts";
import { folderWith } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const ours = (path) => `export { default } from "${new URL(`../../../${path}`, import.meta.url).href}";\n`;

const files = {
  "protocol.mjs": `import "./imported.mjs";\n${ours("protocols/raft/index.ts")}`,
  "imported.mjs": "",
  "workload.mjs": ours("workloads/one-key/index.ts"),
  "machine.mjs": ours("docs/examples/poll.ts"),
  "trace.csv": "op,key,value\nput,a,1\nget,a,\n",
  "mix.properties": "recordcount=10\nreadproportion=1\nupdateproportion=0\n",
};

const planIn = (cwd, given) => {
  const typed = { protocol: ["raft"], transport: "sim", duration: "20ms", warmup: "0s", repeat: "1", ...given };
  const flags = { ...runDefaults, set: [], ...typed };
  return planSweep({ flags, typed: new Set(Object.keys(typed)), vary: ["clients=1,2"] }, cwd);
};

/** Runs the sweep in the folder `out`, and lets `stored` change each result. */
const swept = async (cwd, given, stored = (result) => result) => {
  const folder = await SweepFolder.create("out", await planIn(cwd, given), [], cwd);
  for (const { index, plan, run } of folder.waiting)
    folder.adopt(index, { result: stored(await simulatedResult(plan, undefined, run)), curves: [] });
  return folder;
};

const edits = [
  ["protocol.mjs", { protocol: ["./protocol.mjs"] }, "// edited\n", "the code of ./protocol.mjs"],
  ["imported.mjs", { protocol: ["./protocol.mjs"] }, "// edited\n", "the code of ./protocol.mjs"],
  ["workload.mjs", { workload: "./workload.mjs" }, "// edited\n", "the code of ./workload.mjs"],
  ["machine.mjs", { machine: "./machine.mjs" }, "// edited\n", "the code of ./machine.mjs"],
  ["trace.csv", { workload: "trace", set: ["file=trace.csv"] }, "get,b,\n", "trace.csv"],
];

test.each([...edits, ["mix.properties", { workload: "mix.properties" }, "recordcount=20\n", "the option records"]])(
  "a finished sweep is refused after an edit of %s, and keeps its runs",
  async (file, given, text, named) => {
    const cwd = folderWith(files);
    await swept(cwd, given);
    expect((await swept(cwd, given)).waiting).toEqual([]);
    appendFileSync(join(cwd, file), text);
    await expect(swept(cwd, given)).rejects.toThrow(named);
    expect((await SweepFolder.resume(join(cwd, "out"))).kept.size).toBe(2);
  },
);

test("a sweep of another version is refused only if it is finished", async () => {
  const cwd = folderWith();
  await swept(cwd, {}, (result) => ({ ...result, environment: { ...result.environment, paxbench: "3.0.0" } }));
  await expect(swept(cwd, {})).rejects.toThrow("3.0.0");
  rmSync(join(cwd, "out/runs/1.json"));
  expect((await swept(cwd, {})).waiting).toHaveLength(2);
});

test.each(edits)("a run does not count if %s changes before or during it", async (file, given, text, named) => {
  const cwd = folderWith(files);
  const [job] = sweepJobs(await planIn(cwd, given));
  let runs = 0;
  const host = {
    async run() {
      runs++;
      appendFileSync(join(cwd, file), text);
    },
  };
  await expect(runOn(host, job, {})).rejects.toThrow(named);
  await expect(runOn(host, job, {})).rejects.toThrow(named);
  expect(runs).toBe(1);
});

test("the script of exec: counts as its code, and its log does not", async () => {
  const cwd = folderWith({ "node.mjs": "", "node.log": "" });
  const given = { protocol: [`exec:${process.execPath} node.mjs --log node.log`], transport: "tcp" };
  const [job] = sweepJobs(await planIn(cwd, given));
  writeFileSync(join(cwd, "node.log"), "started");
  await expect(runOn({ run: () => Promise.reject(new Error("it ran")) }, job, {})).rejects.toThrow("it ran");
  writeFileSync(join(cwd, "node.mjs"), "// edited");
  await expect(runOn({}, job, {})).rejects.toThrow("node.mjs has changed");
});
