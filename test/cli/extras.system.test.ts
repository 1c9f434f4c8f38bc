import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { launcher, runNode, untilMeasured } from "../support/command.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-extras-"));
afterAll(() => rmSync(folder, { recursive: true }));

const [hook, log] = [join(folder, "watch.mjs"), join(folder, "loaded.txt")];

// Threads and child processes inherit the hook. It follows paxbench's own, so that it is asked first.
writeFileSync(
  hook,
  `import { appendFileSync } from "node:fs";
  import { registerHooks } from "node:module";
  import ${JSON.stringify(new URL("../../bin/register.js", import.meta.url))};
  registerHooks({ load(url, context, next) {
    appendFileSync(${JSON.stringify(log)}, url + "\\n");
    return next(url, context);
  } });`,
);

const sources = new URL("../../src/", import.meta.url).href;

/** Returns the modules that a command loads. Those of src have paths from there, and the others URLs. */
const loadedBy = async (words: string, code = 0): Promise<string[]> => {
  writeFileSync(log, "");
  const ended = await untilMeasured(() => runNode(["--import", hook, launcher, ...words.split(" ")], folder));
  expect(ended).toMatchObject({ code });
  const urls = readFileSync(log, "utf8").split("\n");
  return urls.map((url) => url.replace(sources, ""));
};

const short = "-p raft --duration 200ms --warmup 0s --clients 1 --replicas 1 --no-report";
const simulated = `${short} --transport sim --topology even-20ms`;

// Each case names a file that does the command's work, which shows that the hook has seen that far.
const cases = [
  [`run ${simulated} --out run`, "cluster/engine/engine.ts"],
  [`sweep ${simulated} --vary seed=1,2 --out sweep`, "cluster/engine/engine.ts"],
  ["sweep --resume sweep --no-report", "bench/sweep/plan.ts"],
  [`saturate ${simulated} --costs ppm --from 100 --to 200`, "cluster/engine/engine.ts"],
  ["report run", "report/figures/draw.ts"],
  ...["inproc", "tcp"].map((name) => [`run ${short} --transport ${name}`, "cluster/engine/engine.ts"]),
];

const isForDrawing = (file: string): boolean => file === "report/index.ts" || file.includes("/node_modules/vega");

it.each(cases)("%s loads no extra, and the report only to draw it", async (words, needed) => {
  const loaded = await loadedBy(words);
  expect(loaded).toContain(needed);
  expect(loaded.filter((file) => file.startsWith("extras/"))).toEqual([]);
  expect(loaded.some(isForDrawing)).toBe(!words.includes("--no-report"));
});

it("report loads a part of the fuzzer for a folder of fuzz", async () => {
  mkdirSync(join(folder, "fuzzed"));
  writeFileSync(join(folder, "fuzzed/fuzz.json"), "{}");
  expect(await loadedBy("report fuzzed", 2)).toContain("extras/fuzz/tally.ts");
});
