/** Checks the manual's links, file names, options and formats against the product. */
import { existsSync, globSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { UsageError } from "paxbench";
import { loadPlan, runFields } from "../../src/bench/sweep/plan-file.ts";
import { variedFlags } from "../../src/bench/sweep/vary.ts";
import { nodeOptions } from "../../src/cli/exec-runs.ts";
import { harnessOptions } from "../../src/bench/plan/state/harness-options.ts";
import { costKinds } from "../../src/bench/plan/draft/cost-file.ts";
import { loadCosts } from "../../src/bench/plan/draft/load-costs.ts";
import { loadScenario } from "../../src/bench/plan/draft/scenario.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { metrics } from "../../src/bench/result/metric.ts";
import { capabilitiesOf } from "../../src/sdk/core/capabilities.ts";
import { pictures } from "../studies/pictures.ts";
import { codeBlocks } from "../support/code-blocks.ts";
import packageJson from "../../package.json" with { type: "json" };
import {
  anchorsOf,
  blocksOf,
  commandsOf,
  inlineCode,
  pageAt,
  pages,
  proseOf,
  root,
  wordsOf,
  type Page,
} from "./markdown.ts";

const scratch = mkdtempSync(join(tmpdir(), "paxbench-docs-"));
afterAll(() => rmSync(scratch, { recursive: true }));

const optionNames = new Set(Object.keys(harnessOptions));
for (const name of listPlugins("workload")) {
  const { options, properties } = await loadWorkload(resolvePlugin("workload", name, "."));
  for (const key of Object.keys({ ...options, ...properties?.options })) optionNames.add(key);
}
for (const kind of ["protocol", "yardstick"] as const) {
  for (const name of listPlugins(kind))
    for (const key of Object.keys((await loadProtocol(resolvePlugin(kind, name, "."))).options)) optionNames.add(key);
}

for (const key of Object.keys(nodeOptions)) optionNames.add(key);

const keyIsKnown = (key: string): boolean => optionNames.has(key) || /^[A-Z]/.test(key);

/** Returns what is wrong with a command of npm, Node or vitest, or null. commands.test.ts covers paxbench's own. */
const problemOf = (words: readonly string[]): string | null => {
  const [program, ...rest] = words[0] === "npx" ? words.slice(1) : words;
  if (program === "npm" && rest[0] === "run") {
    const [, script = "", , bench] = rest;
    if (!Object.hasOwn(packageJson.scripts, script)) return `no script ${script}`;
    return script === "bench" &&
      bench !== undefined &&
      !/^[-…]/.test(bench) &&
      !existsSync(`${root}test/benchmarks/${bench}.ts`)
      ? `no benchmark ${bench}`
      : null;
  }
  const file =
    program === "node" || program === "vitest" ? rest.find((word) => /^(?:test|src|bin)\//.test(word)) : undefined;
  return file === undefined || existsSync(root + file) ? null : `no file ${file}`;
};

const linksOf = (page: Page): string[] =>
  [...proseOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link]) => link!);

const leadsSomewhere = (link: string, path: string): boolean => {
  const [file = "", anchor] = link.split("#");
  const target = file === "" ? path : posix.join(dirname(path), file);
  return existsSync(root + target) && (anchor === undefined || anchorsOf(pageAt(target)).includes(anchor));
};

const filesOf = (page: Page): string[] =>
  inlineCode(page).filter(
    (code) => /^(?:src|test|docs|deploy|protocols|workloads|bin)\/[\w./-]+$/.test(code) && !/\bNAME\b/.test(code),
  );

const scriptsOf = (page: Page) => [
  ...commandsOf(page),
  ...inlineCode(page)
    .filter((code) => /^(?:npx |npm run )/.test(code))
    .map(wordsOf),
];

const keysOf = (page: Page): string[] =>
  inlineCode(page).flatMap((code) => [...code.matchAll(/--set (?:\w+\.)?(\w+)/g)].map(([, key]) => key!));

it.each([
  ["link", linksOf, leadsSomewhere],
  // Tables of tests leave out the folder that all have in common.
  ["file", filesOf, (file) => existsSync(root + file) || existsSync(`${root}test/${file}`)],
  ["script and benchmark", scriptsOf, (words) => problemOf(words) === null],
  ["option", keysOf, keyIsKnown],
])("every %s that a page names exists", (_, namedIn, exists) => {
  const all = pages.flatMap((page) => namedIn(page).map((named) => ({ page: page.path, named })));
  expect(all.length).toBeGreaterThan(10);
  expect(all.filter(({ page, named }) => !exists(named, page))).toEqual([]);
});

it("every page and anchor that a message or a comment names exists", () => {
  const sources = globSync("{bin,deploy,docs,protocols,src,test,workloads}/**/*.{ts,js,yaml,sh}", {
    cwd: root,
    exclude: ["**/node_modules", "test/released/0.*"],
  });
  const pageName = /\b(?:deploy|docs|protocols|src|test)\/[\w/-]+\.md(?:#[\w-]+)?/g;
  const all = sources.flatMap((source) =>
    (pageAt(source).text.match(pageName) ?? []).map((name) => ({ source, name })),
  );
  expect(all.length).toBeGreaterThan(10);
  expect(all.filter(({ name }) => !leadsSomewhere(name, "README.md"))).toEqual([]);
});

it("the manual's paxbench commands need no clone of the repository", () => {
  const commands = pages
    .filter(({ path }) => /^docs\/(?:guides\/)?[\w-]+\.md$/.test(path))
    .flatMap(commandsOf)
    .map((words) => words.join(" "))
    .filter((line) => line.includes("paxbench"));
  expect(commands.length).toBeGreaterThan(10);
  expect(commands.filter((line) => /[ =,:](?:\.\/)?(?:bin|docs|protocols|src|test)\//.test(line))).toEqual([]);
});

it("test/studies/refresh.ts draws every picture, and some page shows it", () => {
  const shown = pages.flatMap(({ text }) => [...text.matchAll(/(<!-- plot: .*\n)?!\[.*\]\(.*images\/(.+)\)/g)]);
  expect(new Set(shown.map(([, , image]) => image))).toEqual(new Set(readdirSync(`${root}docs/images`)));
  const unmarked = shown.flatMap(([, marker, image]) => (marker === undefined ? image : []));
  expect(new Set(unmarked)).toEqual(new Set(Object.keys(pictures)));
});

it("docs/examples/synod.ts is the protocol of the tutorial", () => {
  const blocks = codeBlocks("guides/write-a-protocol.md").filter(({ file }) => file === "synod.ts");
  expect(pageAt("docs/examples/synod.ts").text).toBe(blocks.map(({ text }) => text).join("\n"));
});

it("the README counts the built-in protocols, and the manual names those whose clients send to all", async () => {
  const names = listPlugins("protocol");
  const [, others] = /EPaxos and \[(\w+) others\]/.exec(pageAt("README.md").text)!;
  expect(["eight", "nine", "ten", "eleven", "twelve"].indexOf(others!) + 8).toBe(names.length - 4);

  const protocols = await Promise.all(names.map((name) => loadProtocol(resolvePlugin("protocol", name, "."))));
  const multicasting = protocols.filter((protocol) => capabilitiesOf(protocol).multicast).map(({ title }) => title);
  const [, named] = /The clients of (.*) send to all replicas/.exec(pageAt("docs/results.md").text)!;
  expect(named!.split(/, | and /).toSorted()).toEqual(multicasting.toSorted());
});

describe("the checks notice", () => {
  it.each([
    ["npm run nosuch", "no script nosuch"],
    ["npm run bench -- nosuch", "no benchmark nosuch"],
    ["node test/nosuch.ts", "no file test/nosuch.ts"],
  ])("%s", (line, problem) => expect(problemOf(wordsOf(line))).toBe(problem));
});

/** Words that stand as code in the first column of a page's tables. */
const firstCells = (page: Page): Set<string> =>
  new Set(
    [...page.text.matchAll(/^\| ([^|]*)\|/gm)].flatMap(([, cell]) =>
      [...cell!.matchAll(/`(\w[\w.-]*)/g)].map(([, word]) => word!),
    ),
  );

describe("formats", () => {
  const examples = pages.flatMap((page) => blocksOf(page).map((block) => ({ ...block, path: page.path })));
  const load = {
    scenario: (file: string) => loadScenario(file, ["A", "B", "C", "D"]),
    plan: loadPlan,
    costs: loadCosts,
  };

  it.each(Object.keys(load) as (keyof typeof load)[])("examples of %s files load", (kind) => {
    const own = examples.filter(({ info }) => info.split(" ", 2).join(" ") === `yaml ${kind}`);
    expect(own.length).toBeGreaterThan(0);
    for (const { text } of own) {
      const file = join(scratch, `${kind}.yaml`);
      writeFileSync(file, text);
      expect(load[kind](file).name).not.toBe("");
    }
  });

  it("docs/faults.md names every fault, and each step in its table can be read", () => {
    const page = pageAt("docs/faults.md");
    const file = join(scratch, "none.yaml");
    writeFileSync(file, "{ name: none, steps: [{ at: 1s }] }");
    let kinds: string[] = [];
    try {
      loadScenario(file, ["A", "B", "C", "D"]);
    } catch (error) {
      kinds = /exactly one of (.*)$/.exec((error as UsageError).message)![1]!.split(", ");
    }
    expect(kinds.length).toBeGreaterThan(10);
    expect(kinds.filter((kind) => !firstCells(page).has(kind))).toEqual([]);
    const steps = [...page.text.matchAll(/^\| (`\w+: [^|]*)\|/gm)].flatMap(([, cell]) =>
      [...cell!.matchAll(/`(\w+: [^`]+)`/g)].map(([, step]) => step!),
    );
    expect(steps.length).toBeGreaterThan(10);
    for (const step of steps) {
      const text = step
        .replace(/(?<=replica: )…|REPLICA/, "1")
        .replace("from: …, to: …", "from: 0, to: all")
        .replace("[FROM, TO]", "[0, all]");
      writeFileSync(file, `{ name: one, steps: [{ at: 1s, ${text} }] }`);
      expect(loadScenario(file, ["A", "B", "C", "D"], { count: 2, managers: 3 }).steps).toHaveLength(1);
    }
  });

  it.each([
    ["docs/experiments.md", "flag that varies", variedFlags],
    ["docs/experiments.md", "key of a plan's run", Object.keys(runFields.shape)],
    ["docs/experiments.md", "measure", metrics.map(({ name }) => name.split(".")[0]!)],
    ["docs/inputs.md", "cost", costKinds],
    ["docs/README.md", "page", pages.flatMap(({ path }) => /^docs\/(?!README)(.*)/.exec(path)?.[1] ?? [])],
  ] as const)("%s names every %s", (path, _, names) => {
    const { text } = pageAt(path);
    expect(names.filter((name) => !text.includes(`\`${name}\``) && !text.includes(`(${name})`))).toEqual([]);
  });
});
