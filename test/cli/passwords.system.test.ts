/** The secrets of an endpoint reach the adapter, and nothing else. */
import { createHash } from "node:crypto";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readResult } from "../../src/bench/read-result.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const endpoint = "map://app:sesame,@/sesame@one?token=sesame2&db=0";
const shown = "map://***@one?token=***&db=***";
const twin = endpoint.replace("db=0", "db=1");

const adapter = `
import { defineExternal } from "paxbench/external";
const store = new Map();
let calls = 0;
export default defineExternal({
  name: "map", summary: "a Map", operations: ["get", "put"],
  connect: (endpoint) => ({
    async status() {
      if (!["${endpoint}", "${twin}"].includes(endpoint)) throw new Error("cannot reach " + endpoint);
      return { version: "1." + endpoint.at(-1), ready: true };
    },
    clear: async () => store.clear(),
    async execute({ type, key, value }) {
      if (++calls % 20 === 0) throw new Error("lost " + endpoint);
      if (type === "put") store.set(key, value);
      return { ok: true, value: type === "get" ? (store.get(key) ?? null) : null };
    },
  }),
});`;

const load = "-p ./map.js --warmup 0 --duration 200ms --set think=1";

/** Runs a command, and checks that its output has no password. */
const run = async (cwd: string, line: string) => {
  const ended = await runCommand(line.split(" "), cwd, { replies: 50 });
  expect(ended.stdout + ended.stderr).not.toContain("sesame");
  return ended;
};

const filesWith = (text: string, folder: string): string[] =>
  globSync("**/*.*", { cwd: folder }).filter((file) => readFileSync(join(folder, file), "utf8").includes(text));

test("the files of a run have no password, and endpoints that look alike reach their own members", async () => {
  const cwd = folderWith({ "map.js": adapter });
  const ended = await run(cwd, `run ${load} --clients 2 --endpoints=${endpoint},${twin} --out o --json`);
  expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining(`lost ${shown}`) });
  expect(ended.stdout).toContain("map 1.0, 1.1");
  expect(filesWith("sesame", join(cwd, "o"))).toEqual([]);
  expect(filesWith(shown, join(cwd, "o"))).toContain("manifest.json");
});

test.each([
  `run -p ./map.js --endpoints ${endpoint}2`,
  `run -p ./map.js --endpoints ${endpoint},${endpoint}`,
  `run -p raft --endpoints ${endpoint}`,
  `saturate -p etcd --endpoints ${endpoint}`,
  `run -p ./map.js --endpoints ${endpoint} --clients 1,200`,
  `run -p ./map.js --endpoints map://two ${endpoint}`,
  `run -p ./map.js --endpoint ${endpoint}`,
  `sweep -p ./map.js --vary endpoints=${endpoint}`,
  `etcd --endpoints ${endpoint}`,
  `--endpoints ${endpoint} run`,
])("a refusal has no password: %s", async (line) => {
  expect((await run(folderWith({ "map.js": adapter }), line)).code).toBe(2);
});

test("a sweep resumes with --endpoints, or with the password that 1.4.0 has stored", async () => {
  const cwd = folderWith({ "map.js": adapter });
  const folder = join(cwd, "o");
  const resume = (more = "") => {
    rmSync(join(folder, "runs/1.json"), { force: true });
    return run(cwd, `sweep --resume o --no-report${more}`);
  };
  expect((await run(cwd, `sweep ${load} --clients 1,2 --endpoints ${endpoint} --out o --no-report`)).code).toBe(0);
  expect(await resume()).toMatchObject({
    code: 2,
    stderr: `paxbench: ${shown}: results do not keep the user information and the values of an endpoint; pass --endpoints with those in place of ***\n`,
  });
  expect(await resume(` --endpoints ${endpoint.replace("@one", "@two")}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`the sweep began with ${shown};`),
  });
  expect((await resume(` --endpoints ${endpoint}`)).code).toBe(0);
  expect(filesWith("sesame", folder)).toEqual([]);

  const old = ["runs/0.json", "sweep.json"];
  for (const file of old.map((name) => join(folder, name))) {
    const content = JSON.stringify(JSON.parse(readFileSync(file, "utf8")).content).replaceAll(shown, endpoint);
    writeFileSync(file, `{"sha256":"${createHash("sha256").update(content).digest("hex")}","content":${content}}`);
  }
  expect((await resume()).code).toBe(0);
  expect(filesWith("sesame", folder).sort()).toEqual(old);

  const result = join(folder, "result.json");
  const today = readResult(result, cwd);
  writeFileSync(result, readFileSync(result, "utf8").replaceAll(shown, endpoint));
  expect(readResult(result, cwd)).toEqual(today);
});
