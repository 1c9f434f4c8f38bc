/** Tests the packed npm package in a user's project: its entry points, their types, its processes, and the examples. */
import { execFileSync, execSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { listPlugins } from "../../src/hosts/plugins/modules.ts";
import { EtcdClient } from "../extras/serve/etcd-client.ts";
import { codeBlocks } from "../support/code-blocks.ts";
import { runNode, untilMeasured } from "../support/command.ts";
import { descendantsOf, isPaused, watchDescendants } from "../support/processes.ts";
import { packedInto } from "../support/pack.ts";
import { wide } from "../support/wide.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-package-")));
const project = join(folder, "project");
const own = join(project, "node_modules/paxbench");
const commonJs = join(project, "common");
const launcher = join(own, "bin/run.js");
const { exports, dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const forEachProtocol = (path: string): string[] =>
  path.includes("*")
    ? [...listPlugins("protocol"), ...listPlugins("yardstick")].map((name) => path.replace("*", name))
    : [path];
const entryPoints = Object.keys(exports).flatMap((path) => forEachProtocol(join("paxbench", path)));
const timeout = 60_000;
const succeeded = { code: 0, stdout: "", stderr: "" };
afterAll(() => rmSync(folder, { recursive: true }));

const typedRun = `
import { run, sweep, UsageError, type ResultFile, type RunOptions, type SweepOptions } from "paxbench/run";
const options: RunOptions = { protocol: ["raft"], readBy: "lease", "no-report": true, signal: AbortSignal.timeout(1) };
const varied: SweepOptions = { vary: { conflict: [0, 1], clients: "1..8" } };
export const results: ResultFile[] = [await run(options), await sweep(varied)];
export const error: Error = new UsageError("a message");
// @ts-expect-error -- There is no such transport.
await run({ transport: "udp" });
// @ts-expect-error -- Only a sweep varies settings.
await run({ vary: {} });
// @ts-expect-error -- The result has a type.
(await run({})).rnus;`;

/** A user's tests, which name no path into paxbench. test/conformance.test.ts runs the other cases. */
const ownTests = `
import test from "node:test";
import { UsageError } from "paxbench";
import { protocolSuite } from "paxbench/testing";
for (const { name, run } of (await protocolSuite("multipaxos", { seeds: 1 })).slice(0, 6)) test(name, run);
await test("errors are the same everywhere", async ({ assert }) => {
  await assert.rejects(() => protocolSuite("./gone"), UsageError);
});`;

beforeAll(() => {
  const packages = join(project, "node_modules");
  mkdirSync(packages, { recursive: true });
  execFileSync("tar", ["-xzf", packedInto(folder), "-C", packages]);
  renameSync(join(packages, "package"), join(packages, "paxbench"));
  // What the package depends on lies above it, as if npm had put it there.
  for (const name of [...Object.keys(dependencies), "@types/node"]) {
    mkdirSync(dirname(join(folder, "node_modules", name)), { recursive: true });
    symlinkSync(join(root, "node_modules", name), join(folder, "node_modules", name));
  }

  const files = Map.groupBy(
    [
      "guides/write-a-protocol.md",
      "guides/extend-a-protocol.md",
      "histories.md",
      "other-programs.md",
      "experiments.md",
    ].flatMap(codeBlocks),
    ({ file }) => file,
  );
  files.delete("");
  for (const [file, blocks] of files) writeFileSync(join(project, file), blocks.map(({ text }) => text).join("\n"));
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  writeFileSync(join(project, "typed-run.ts"), typedRun);
  const imports = entryPoints.map((name, index) => `export * as entry${index} from "${name}";\n`);
  writeFileSync(join(project, "entry-points.ts"), imports.join(""));
  mkdirSync(commonJs);
  writeFileSync(join(commonJs, "package.json"), '{ "type": "commonjs" }'); // as npm init has it
  writeFileSync(join(commonJs, "synod.ts"), readFileSync(join(project, "synod.ts")));
  writeFileSync(join(commonJs, "own.test.mjs"), ownTests);
}, 120_000);

it("imports each dependency by its name, so that the installed copy is the one that runs", () => {
  const code = globSync(join(own, "dist/src/**/*.js")).map((file) => readFileSync(file, "utf8"));
  // The last form is createRequire(url)("name").
  const names = /(?<=(?:from |import\(|resolve\(|\)\()")(?:@[\w-]+\/)?[\w-]+/g;
  const imported = code.flatMap((text) => text.match(names) ?? []);
  expect(Object.keys(dependencies).filter((name) => !imported.includes(name))).toEqual([]);
});

/** As `tsc --init` writes them. */
const usual = {
  module: "nodenext",
  target: "esnext",
  types: ["node"],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  verbatimModuleSyntax: true,
  isolatedModules: true,
  moduleDetection: "force",
  skipLibCheck: true,
  noEmit: true,
};
const bundled = { module: "esnext", moduleResolution: "bundler", target: "es2022", skipLibCheck: false };

// A live run must get a reply within its window, and on a busy machine the first one can take longer than 100 ms.
const commands = [
  ["list protocols", /^ {2}raft /m],
  ["fuzz -p raft --seeds 1 --mode time --commands 5", /no violation found/],
  [
    "run -p ../node_modules/paxbench/docs/examples/synod.ts --transport sim --duration 100ms --warmup 0s --clients 1 --no-report",
    /^Synod.*^ {2}throughput +\d/ms,
  ],
  ["test -p raft --only codec", /all 2 cases passed/],
  ["run -p raft,./synod.ts --repeat 2 --replicas 1 --duration 1s --warmup 0s --clients 1 --no-report", /^synod +\d/m],
  [
    "run -p ./synod.ts --transport tcp --replicas 1 --duration 1s --warmup 0s --clients 1 --no-report",
    /^Synod.*^ {2}throughput +\d/ms,
  ],
] as const;
it.each(commands)("%s", async (words, output) => {
  const { code, stdout, stderr } = await untilMeasured(() => runNode([launcher, ...words.split(" ")], commonJs));
  expect([code, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(output);
});

it.each([
  ["installed, without an option", []],
  ["from a clone", ["--import", join(root, "bin/register.js")]],
])("lends its suite to somebody's test runner: %s", async (_, options) => {
  const { code, stdout } = await runNode([...options, "--test", "--test-reporter=tap", "own.test.mjs"], commonJs);
  expect([code, Number(/^# pass (\d+)$/m.exec(stdout)?.[1])]).toEqual([0, 7]);
});

it.each([
  ["the package", own],
  ["a clone that has a build", root],
])("has one copy of each module in %s, however it is imported", async (_, cwd) => {
  const script = `
    import { equal, rejects } from "node:assert";
    import { UsageError, union } from "paxbench";
    equal((await import("paxbench/run")).UsageError, UsageError);
    await import("paxbench/register");
    equal((await import("./src/index.ts")).union, union);
    equal((await import("./protocols/raft/index.ts")).default, (await import("paxbench/protocols/raft")).default);
    for (const name of ["raft/replica.ts", "raft/index.ts", "../raft/index"])
      await rejects(import("paxbench/protocols/" + name));`;
  expect(await runNode(["--input-type=module", "-e", script], cwd)).toEqual(succeeded);
});

it("starts one Node, and caches code only where nobody else can write", async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(join(folder, "tell.cjs"), 'process.on("exit", () => console.error(process.env.NODE_COMPILE_CACHE));');
  vi.stubEnv("NODE_OPTIONS", "-r ./tell.cjs").stubEnv("TMPDIR", folder).stubEnv("NODE_COMPILE_CACHE", undefined);
  const cache = join(folder, `node-compile-cache-${process.geteuid()}`);
  expect(await runNode([launcher, "--version"], folder)).toMatchObject({ code: 0, stderr: `${cache}\n` });
  chmodSync(cache, 0o777);
  expect(await runNode([launcher, "--version"], folder)).toMatchObject({ code: 0, stderr: "undefined\n" });
});

it.each(["run.js", "build.js"])("says in one line that Node is too old for %s", async (file) => {
  writeFileSync(join(folder, "old.cjs"), 'Object.defineProperty(process.versions, "node", { value: "25.9.0" });');
  const stderr = expect.stringMatching(/^paxbench: needs Node 26 .* 25\.9\.0\n$/);
  expect(await runNode(["-r", "./old.cjs", join(own, "bin", file)], folder)).toEqual({ code: 2, stdout: "", stderr });
});

it("says in one line that its build is missing", async () => {
  renameSync(join(own, "dist"), join(folder, "dist"));
  onTestFinished(() => renameSync(join(folder, "dist"), join(own, "dist")));
  const stderr = expect.stringMatching(/^paxbench: .* lacks its build; .*\n$/);
  expect(await runNode([launcher, "list"], project)).toEqual({ code: 2, stdout: "", stderr });
});

it("simulates a user's protocol, and draws PDF figures", async () => {
  const run = "run -p ./synod.ts --transport sim --warmup 0s --duration 100ms --clients 1 --no-report --out drawn";
  for (const words of [run, "report drawn --paper"])
    expect(await runNode([launcher, ...words.split(" ")], commonJs)).toMatchObject({ code: 0, stderr: "" });
  expect(readFileSync(globSync(join(commonJs, "drawn/paper/**/*.pdf"))[0], "latin1")).toContain("+Inter-Regular");
});

it("has every file that its pages link to", () => {
  const pages = globSync("**/*.md", { cwd: own, exclude: ["node_modules/**"] });
  expect(pages).toContain("docs/guides/write-a-protocol.md");
  const dead = pages.flatMap((page) =>
    [...readFileSync(join(own, page), "utf8").matchAll(/\]\((?!https?:)([^)\s#]+)/g)]
      .filter(([, link]) => !existsSync(join(own, dirname(page), link!)))
      .map(([, link]) => `${page}: ${link}`),
  );
  expect(dead).toEqual([]);
});

// The test of the protocol imports it as Node wants it, with .ts, which a compiler has to be told to allow.
it.each([
  ["the usual options", usual, "synod.ts"],
  ["a bundler's, declarations checked too", { ...usual, ...bundled, allowImportingTsExtensions: true }, "*.ts"],
])("has types for a strict compiler: %s", async (_, compilerOptions, files) => {
  writeFileSync(
    join(project, "tsconfig.json"),
    JSON.stringify({ compilerOptions, include: [files, "typed-run.ts", "entry-points.ts"] }),
  );
  expect(await runNode([join(root, "node_modules/typescript/bin/tsc"), "-p", project], project)).toEqual(succeeded);
});

it.each([[[]], [["--import", "paxbench/register"]]])("loads every entry point with the options %j", async (options) => {
  expect(await runNode([...options, "entry-points.ts"], project)).toEqual(succeeded);
});

// Without its declarations, a compiler would fall back on an entry point's source.
it("has every file that its entry points name", () => {
  const files = Object.values(exports).flatMap((entry) => (typeof entry === "string" ? entry : Object.values(entry)));
  expect(files.flatMap(forEachProtocol).filter((file) => !existsSync(join(own, file)))).toEqual([]);
});

it("lends its suite to vitest, which has a time limit and no configuration", { timeout: 300_000 }, async () => {
  const own = join(project, "with-vitest");
  mkdirSync(own);
  symlinkSync(join(root, "node_modules/vitest"), join(project, "node_modules/vitest"));
  const example = readFileSync(join(project, "synod.test.ts"), "utf8");
  writeFileSync(join(own, "synod.test.ts"), example.replace('test from "node:test"', '{ test } from "vitest"'));
  writeFileSync(join(own, "synod.ts"), readFileSync(join(project, "synod.ts")));
  // The limit applies to CPU time here, so that a busy machine does not fail the test.
  writeFileSync(join(own, "clock.cjs"), "performance.now = () => process.threadCpuUsage().user / 1000;");
  vi.stubEnv("NODE_OPTIONS", "-r ./clock.cjs");
  onTestFinished(() => void vi.unstubAllEnvs());
  const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run", "-t", "walks.* part 1 |proposed again"];
  expect(await runNode(vitest, own)).toMatchObject({ code: 0, stdout: expect.stringContaining("2 passed") });
});

it("lets vitest test a layer on a built-in protocol", wide, async () => {
  const own = join(project, "layer-with-vitest");
  mkdirSync(join(own, "node_modules"), { recursive: true });
  symlinkSync(join(root, "node_modules/vitest"), join(own, "node_modules/vitest"));
  const example = readFileSync(join(project, "direct.test.ts"), "utf8");
  writeFileSync(join(own, "direct.test.ts"), example.replace('test from "node:test"', '{ test } from "vitest"'));
  writeFileSync(join(own, "direct.ts"), readFileSync(join(project, "direct.ts")));
  const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run", "-t", "codec|was forwarded"];
  expect(await runNode(vitest, own)).toMatchObject({ code: 0, stdout: expect.stringContaining("3 passed") });
});

it("runs the example of a model", async () => {
  expect(await runNode(["queue.ts"], project)).toEqual(succeeded);
});

it("runs the example of docs/experiments.md without any option of Node", async () => {
  const { code, stdout, stderr } = await runNode(["experiment.mjs"], project);
  expect([code, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(/^true\nomnipaxos 0 [\d.]+\nepaxos 0 [\d.]+\nomnipaxos 1 [\d.]+\nepaxos 1 [\d.]+\n$/);
});

const started = (words: readonly string[]) => {
  const command = spawn(process.execPath, [launcher, ...words], { cwd: project, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void command.kill("SIGKILL"));
  return command;
};

const lingering = `exec:"${process.execPath}" "${root}test/hosts/exec/node.js" lingers "${folder}"`;

it.runIf(process.platform === "linux").each([
  ["exec:", "SIGKILL", ["-p", lingering]],
  ["exec:", "SIGINT", ["-p", lingering]],
  ["TCP", "SIGKILL", ["-p", "raft", "--transport", "tcp"]],
])("leaves no process of a run with a paused node: %s, %s", async (_, signal, subject) => {
  const steps = [{ at: "100ms", pause: { replica: 0, for: "5m" } }];
  writeFileSync(join(project, "pause.json"), JSON.stringify({ name: "pause", steps }));
  const flags =
    "--replicas 1 --clients 1 --set think=20 --warmup 0s --duration 10m --scenario pause.json --no-report --quiet";
  const run = started(["run", ...subject, ...flags.split(" ")]);
  await expect.poll(() => descendantsOf(run.pid).some(isPaused), { timeout }).toBe(true);
  const survivors = watchDescendants(run.pid);
  run.kill(signal);
  await expect.poll(survivors, { timeout }).toEqual([]);
});

it("serves etcd's API, its metrics and its OpenAPI document", async () => {
  const service = started("serve -p raft --replicas 1 --spares 0 --listen 0 --etcd-listen 0 --data etcd".split(" "));
  const [greeting] = await once(service.stdout.setEncoding("utf8"), "data");
  const [, port, url] = /:(\d+): open (\S+)$/m.exec(greeting);
  const client = new EtcdClient(port);
  onTestFinished(() => client.close());
  await client.call("KV/Put", { key: Buffer.from("a") });
  expect(await client.call("KV/Range", { key: Buffer.from("a") })).toMatchObject({ count: 1 });
  for (const path of ["metrics", "openapi.json"]) expect((await fetch(url + path)).status).toBe(200);
  service.kill();
  expect(await once(service, "close")).toEqual([0, null]);
});

/** Runs the command that the example's page gives for that. */
const copyExample = (name: string): void => {
  const page = readFileSync(join(own, "docs/examples", name, "README.md"), "utf8");
  execSync(/`(cp .*?)`/.exec(page)[1], { cwd: project });
};

it("serves a copy of the SQL example to its shell", wide, async () => {
  copyExample("sql");
  const service = started("serve -p raft --replicas 1 --spares 0 --listen 0 --machine sql/machine.ts".split(" "));
  const [greeting] = await once(service.stdout.setEncoding("utf8"), "data");
  const shell = ["--import", "paxbench/register", "sql/shell.ts", /open (\S+)$/m.exec(greeting)[1]];
  const input = "SELECT 6 * 7 AS answer;";
  expect(execFileSync(process.execPath, shell, { cwd: project, input, encoding: "utf8" })).toBe("answer\n42\n");
  service.kill();
  expect(await once(service, "close")).toEqual([0, null]);
});

// The editor's dependencies need a registry, so test/programs runs the editor itself.
it("is found by a copy of the editor example", () => {
  copyExample("editor");
  const cwd = join(project, "editor");
  expect(existsSync(join(cwd, "package-lock.json"))).toBe(true);
  mkdirSync(join(project, "node_modules/.bin"));
  symlinkSync(launcher, join(project, "node_modules/.bin/paxbench"));
  expect(execSync("npm start --silent --ignore-scripts -- --help", { cwd, encoding: "utf8" })).toContain("--machine");
});
