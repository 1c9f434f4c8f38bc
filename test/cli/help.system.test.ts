import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Config } from "@oclif/core/config";
import { describe, expect, it } from "vitest";
import { loadWorkload, builtInPlugin } from "../../src/hosts/plugins/modules.ts";
import { commandHelp } from "../../src/cli/command-help.ts";
import { help } from "../../src/cli/help.ts";
import { type Listing, listText } from "../../src/cli/list-text.ts";
import { summaries } from "../../src/cli/summaries.ts";
import { runNode } from "../support/command.ts";
import { saved } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";

const paxbench = (...words: string[]) => runCommand(words, import.meta.dirname);

describe("the help of all commands", () => {
  it("names each with all that it does, in 80 columns", async () => {
    const { code, stdout } = await paxbench("--help");
    expect(code).toBe(0);
    const words = stdout.replaceAll(/\s+/g, " ");
    for (const [name, summary] of Object.entries(summaries)) expect(words).toContain(` ${name} ${summary} `);
    expect(words).toMatch(/BENCHMARK COMMANDS run .* TESTING COMMANDS test .* CLUSTER COMMANDS serve /);
    expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  it.each([[], ["-h"], ["help"], ["help", "--help"], ["--help", "--json"], ["--help", "--version"]])(
    "is there for %j, too",
    async (...words) => {
      expect(await paxbench(...words)).toEqual(await paxbench("--help"));
    },
  );
});

it.each([
  ["help", "check"],
  ["--help", "check"],
  ["check", "-h"],
])("%s %s is the help of that command", async (...words) => {
  const { code, stdout } = await paxbench(...words);
  expect([code, stdout.split("\n")[0]]).toEqual([0, summaries.check]);
  expect(stdout).toContain("--timeout");
});

it.each(["-v", "version"])("%s is the version, too", async (word) => {
  const { code, stdout } = await paxbench(word);
  expect([code, stdout]).toEqual([0, (await paxbench("--version")).stdout]);
  expect(stdout).toMatch(/^paxbench\/\d/);
});

it.each(["run", "sweep"])("%s -h fits on one screen, and --help has the other flags", async (name) => {
  const [short, full] = [(await paxbench(name, "-h")).stdout, (await paxbench(name, "--help")).stdout];
  expect(short.split("\n").length).toBeLessThan(30);
  expect(short).not.toMatch(/.{81}/);
  expect([short, full].map((text) => [text.includes("--conflict"), text.includes("--discovery")])).toEqual([
    [true, false],
    [true, true],
  ]);
});

it("the help of run groups its flags, and shows their true defaults", async () => {
  const { stdout } = await paxbench("run", "--help");
  const groups = [
    "LOAD",
    "PROTOCOL",
    "CLUSTER",
    "PARTITION",
    "MEASUREMENT",
    "FAULT AND CHECK",
    "OUTPUT",
    "DASHBOARD",
    "MACHINE",
  ];
  expect(stdout.match(/^[A-Z ]*FLAGS$/gm)).toEqual(groups.map((group) => `${group} FLAGS`));
  const { options } = await loadWorkload(builtInPlugin("workload", "conflict"));
  expect(/--conflict [^[]+\[default:\s+(.*?)\]/.exec(stdout)![1]).toBe(String(options.conflict.default));
  expect(stdout).toMatch(/--clients [^[]+\[default:\s+10\]/);
  expect(stdout).not.toMatch(/default: *\]/);
});

it("help on what there is not is a mistake", async () => {
  const { code, stdout, stderr } = await paxbench("help", "chekc");
  expect([code, stdout]).toEqual([2, ""]);
  expect(stderr).toMatch(/^paxbench: no command chekc \(did you mean check\?\); see paxbench --help/);
});

it("the table of commands loads no library but oclif, because every start waits for it", async () => {
  const script = `
    import { registerHooks } from "node:module";
    registerHooks({
      resolve(specifier, context, next) {
        if (!context.parentURL?.includes("/node_modules/") && !/^(?:[.]|node:|file:|@oclif)/.test(specifier)) console.log(specifier);
        return next(specifier, context);
      },
    });
    await import(${JSON.stringify(new URL("../../src/cli/commands/index.ts", import.meta.url))});`;
  expect(await runNode(["--input-type=module", "-e", script], import.meta.dirname)).toMatchObject({
    code: 0,
    stdout: "",
  });
});

it.each(Object.keys(summaries))("the help of %s fits in 80 columns", async (name) => {
  const { stdout } = await paxbench(name, "--help");
  expect(stdout).toContain("USAGE");
  expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
});

const wordsOf = (text: string): string[] => text.split(/[\s\\]+/);

it.each([[], ["run"]])("the examples of %j begin with the README's command", async (...words) => {
  const readme = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
  const [, command] = /npx (paxbench .*?) *(?:#|$)/m.exec(readme)!;
  expect((await paxbench(...words, "--help")).stdout).toContain(`EXAMPLES\n  $ ${command}\n`);
});

it.each([
  ["run", "jit, but 2s in the simulator or with --scenario"],
  ["saturate", "2s"],
])("the help of %s has its own default of --warmup", async (name, value) => {
  const text = wordsOf((await paxbench(name, "--help")).stdout).join(" ");
  expect(/--warmup .*?\[default: (.*?)\]/.exec(text)![1]).toBe(value);
});

it("calibrate refuses --paired, because its clusters always take turns", async () => {
  expect(await paxbench("calibrate", "--paired")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--paired"),
  });
});

describe.each([60, 80, 120])("in %i columns", (width) => {
  const expectWrapped = (textAt: (columns: number) => string): void => {
    const text = textAt(width);
    // A single word, such as a path, may be too long for its line.
    expect(text.split("\n").filter((line) => line.length > width && line.trim().includes(" "))).toEqual([]);
    expect(wordsOf(text)).toEqual(wordsOf(textAt(10_000)));
  };

  it("all help fits, with every word whole", async () => {
    const { commands } = await Config.load(fileURLToPath(new URL("../../", import.meta.url)));
    expect(commands).toHaveLength(Object.keys(summaries).length);
    expectWrapped(help);
    for (const command of commands) expectWrapped((columns) => commandHelp(command, columns));
  });

  it("a plan shows its settings, its runs and their length", async () => {
    const { stdout } = await paxbench("list", "ycsb-clients");
    expect(stdout).toContain("\n  --vary total-clients=1,2,5,10,20,30\n");
    expect(stdout).toMatch(/^144 live runs, in about \d+ minutes/m);
  });

  it("all lists fit, with every word whole", async () => {
    const all = JSON.parse((await paxbench("list", "--json")).stdout) as Listing;
    for (const isOverview of [true, false]) expectWrapped((columns) => listText(all, isOverview, columns));
    for (const [kind, entries] of Object.entries(all))
      for (const entry of entries) expectWrapped((columns) => listText({ [kind]: [entry] }, false, columns));
    expect(listText(all, true, width)).toContain("(--protocol NAME)\n  abd, atlas, ");
    expect(listText({ options: all.options! }, false, width)).toContain("--set batch=1024\n");
  });
});

it.each(["mine.yaml", "mine.yml", "mine.json"])(
  "list shows the settings and the runs of a plan in the file %s",
  async (name) => {
    const plan = { name: "mine", run: { protocol: ["raft", "epaxos"], repeat: 3 }, vary: { replicas: [3, 5] } };
    const { stdout } = await paxbench("list", saved(JSON.stringify(plan), name), "--json");
    expect(JSON.parse(stdout)).toMatchObject({
      plans: [{ name: "mine", settings: ["--protocol raft,epaxos", "--repeat 3", "--vary replicas=3,5"], runs: 12 }],
    });
  },
);
