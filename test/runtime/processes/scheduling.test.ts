import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { startedByRun } from "../../../src/runtime/processes/config.ts";
import { gainsAsBatch, workAsBatch } from "../../../src/runtime/processes/scheduling.ts";

/** Of a process that is started now, which has it from this one. */
const policy = (): string | undefined =>
  /SCHED_\w+/.exec(spawnSync("sh", ["-c", "chrt --pid $$"], { encoding: "utf8" }).stdout)?.[0];

const canBeSet = spawnSync("chrt", ["--batch", "0", "true"]).status === 0;

test.runIf(canBeSet)("holds for what is started, until it is ended", () => {
  const end = workAsBatch();
  expect(policy()).toBe("SCHED_BATCH");
  end!();
  expect(policy()).toBe("SCHED_OTHER");
});

test.runIf(canBeSet)("leaves a policy that somebody chose", () => {
  const module = new URL("../../../src/runtime/processes/scheduling.ts", import.meta.url).href;
  const code = `import { spawnSync } from "node:child_process"; import { workAsBatch } from "${module}";
    workAsBatch(); spawnSync("chrt", ["--pid", String(process.pid)], { stdio: "inherit" });`;
  const { stdout } = spawnSync("chrt", ["--idle", "0", process.execPath, "--input-type=module", "-e", code], {
    encoding: "utf8",
  });
  expect(stdout).toContain("SCHED_IDLE");
});

test.runIf(canBeSet)("V8's helpers alone become idle work", () => {
  const module = new URL("../../../src/runtime/processes/scheduling.ts", import.meta.url).href;
  const code = `import { spawnSync } from "node:child_process"; import { compileWhenIdle } from "${module}";
    compileWhenIdle(); spawnSync("chrt", ["--all-tasks", "--pid", String(process.pid)], { stdio: "inherit" });`;
  const { stdout } = spawnSync(process.execPath, ["--v8-pool-size=3", "--input-type=module", "-e", code], {
    encoding: "utf8",
  });
  const policies = stdout.match(/SCHED_\w+/g)!;
  const areNamed = Number.parseInt(process.versions.node) >= 24;
  expect(policies[0]).toBe("SCHED_OTHER");
  expect(policies.filter((one) => one === "SCHED_IDLE")).toHaveLength(areNamed ? 3 : 0);
});

test.runIf(canBeSet && Number.parseInt(process.versions.node) >= 24).each([
  ["before the warm-up ends", 1, 200_000, [false, true]],
  ["at once without a warm-up", 1, 0, [true, true]],
  ["never with more clients", 2, 0, [false, false]],
])("a node's compiler becomes idle work %s", (_, clientsPerSite, warmup, expected) => {
  const module = new URL("../../../src/runtime/processes/compiler.ts", import.meta.url).href;
  const code = `import { execFileSync } from "node:child_process"; import { beginWork } from "${module}";
    const isIdle = () => execFileSync("chrt", ["--all-tasks", "--pid", String(process.pid)]).includes("SCHED_IDLE");
    beginWork(${JSON.stringify({ clientsPerSite, openLoop: null, warmup })});
    const atFirst = isIdle();
    setTimeout(() => console.log(JSON.stringify([atFirst, isIdle()])), ${warmup / 1000});`;
  const { stdout } = spawnSync("chrt", ["--batch", "0", process.execPath, "--input-type=module", "-e", code], {
    encoding: "utf8",
    env: { ...process.env, [startedByRun]: "1" },
  });
  expect(JSON.parse(stdout)).toEqual(expected);
});

test("without the program that sets it nothing happens", () => {
  const path = process.env["PATH"];
  try {
    process.env["PATH"] = "";
    expect(workAsBatch()).toBeNull();
  } finally {
    process.env["PATH"] = path;
  }
});

test.each([
  ["on a quiet machine", 4, 150, true],
  ["beside a busy program", 4, 1100, false],
  ["where others are not seen", 4, null, false],
  ["with a core to spare", 1, 150, false],
])("is chosen or not %s", async (_, nodes, all, gains) => {
  expect(await gainsAsBatch(nodes, () => ({ window: 1000, cores: 2, all, stolen: 0, coordinator: 100 }))).toBe(gains);
});
