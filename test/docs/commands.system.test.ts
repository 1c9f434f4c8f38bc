/**
 * Parses and plans every `paxbench` command of the manual, in a folder with the files that its reader would have.
 *
 * A page supplies a file by naming it after the language of a block, as in "```yaml cluster.yaml". Other pages can use
 * that file too. `standIns` has the files that no page shows.
 */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { commandsOf, filesOf, inlineCode, pages, root, wordsOf, type Page } from "./markdown.ts";
import { refusalOf } from "./planner.ts";

const scratch = mkdtempSync(join(tmpdir(), "paxbench-commands-"));

beforeAll(() => {
  // The plan asks an external system's program for its version.
  for (const program of ["etcd", "consul"])
    writeFileSync(join(scratch, program), "#!/bin/sh\necho 3.5.0\n", { mode: 0o755 });
  vi.stubEnv("PATH", `${scratch}${delimiter}${process.env["PATH"]}`);
});

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(scratch, { recursive: true });
});

const standIns = {
  "recorded/history.jsonl": '{"process": 0, "type": "invoke", "f": "write", "key": "k", "value": "1"}\n',
  "tls/ca.pem": "a certificate",
  "tls/node.pem": "a certificate",
  "tls/node.key": "a key",
  workloada: "readproportion=0.5\nupdateproportion=0.5\n",
};

const links = {
  docs: "docs",
  "my-protocol": "protocols/raft",
  "my-protocol-old": "protocols/multipaxos",
  "consul.ts": "docs/examples/consul.ts",
  ...Object.fromEntries(["a", "b", "c"].map((set) => [`${set}.json`, `docs/examples/clusters/${set}.json`])),
};

const shared = [...Object.entries(standIns), ...pages.flatMap(filesOf)];

const folderFor = (page: Page): string => {
  const folder = mkdtempSync(join(scratch, "reader-"));
  for (const [file, text] of new Map([...shared, ...filesOf(page)])) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  for (const [link, target] of Object.entries(links)) symlinkSync(root + target, join(folder, link));
  return folder;
};

/** Returns the words after `paxbench` as the shell would pass them, or null if the command is another program's. */
const argumentsOf = (words: readonly string[]): string[] | null => {
  const script = words.find((word) => word.startsWith("paxbench ")); // as in: sbatch --wrap 'paxbench …'
  if (script !== undefined) return argumentsOf(wordsOf(script));
  const start = words.indexOf("paxbench");
  if (start < 0 || !(start === 0 || ["npx", "parallel", "time"].includes(words[0]!) || words[0]!.includes("=")))
    return null;
  const end = words.findIndex((word) => /^\d?>/.test(word));
  return words.slice(start + 1, end < 0 ? undefined : end).map((word) => word.replaceAll(/\{\}|\$\w+/g, "1"));
};

const examples: Readonly<Record<string, string>> = { "-p NAME": "raft", "--cluster FILE": "cluster.yaml" };
const placeholder = /\b(?:NAME|FILE|DIR|KEY|LIST|RESULT|TIME|ID|KIND|N)\b|…/;

/** These commands were planned without a refusal. They name no file, so the result holds for every page. */
const accepted = new Set<string>();

/** Returns what is wrong with each command of the page. A command with a placeholder is only parsed. */
const problemsOf = async (page: Page): Promise<string[]> => {
  const inSentences = inlineCode(page).filter((code) => /^(?:npx )?paxbench /.test(code));
  const found = [
    ...commandsOf(page).map((words) => ({ words, mayBePartial: false })),
    ...[...new Set(inSentences)].map((code) => ({ words: wordsOf(code), mayBePartial: true })),
  ];
  const problems: string[] = [];
  let folder: string | undefined;
  for (const { words, mayBePartial } of found) {
    const given = argumentsOf(words)?.map((word, index, all) => examples[`${all[index - 1]} ${word}`] ?? word);
    if (given === undefined || given[1] === "-h" || /^(?:-|COMMAND$|…$|$)/.test(given[0] ?? "")) continue;
    const line = given.join(" ");
    if (accepted.has(line)) continue;
    folder ??= folderFor(page);
    const parseOnly = placeholder.test(line) || (mayBePartial && given.length === 1);
    const refusal = await refusalOf(
      given.filter((word, index) => word !== "…" || given[index - 1]!.startsWith("-")),
      folder,
      parseOnly,
    );
    const isPartial = mayBePartial && /is missing|Missing required|expects a value|^\w+ needs /.test(refusal ?? "");
    if (refusal !== null && !isPartial) problems.push(`paxbench ${line}: ${refusal}`);
    if (refusal === null && !parseOnly && !/\.[a-z]|\//.test(line)) accepted.add(line);
  }
  return problems;
};

it.each(pages.map((page) => [page.path, page] as const))("%s has commands that would start", async (_, page) => {
  expect(await problemsOf(page)).toEqual([]);
});

const pageWith = (line: string): Page => ({ path: "", text: `\`\`\`sh\n${line}\n\`\`\`\n` });

describe("the planner", () => {
  it.each([
    ["paxbench rnu", /no command rnu/],
    ["npx paxbench check h.jsonl --seeds 3", /no flag --seeds/],
    ["paxbench run --conflict 2", /--conflict/],
    ["paxbench run -p raft --watch --durability none --scenario leader-crash", /--durability/],
    ["paxbench run -p raft --transport sim --watch", /--watch/],
    ["paxbench run -p raft --topology absent.csv", /--topology absent.csv/],
    ["seq 2 | parallel paxbench sweep -p raft --vary nosuch=1,2 --shard {}/2", /: .*nosuch/],
    ["paxbench saturate -p raft --from 0", /: --from/],
    ["paxbench rank --topology epaxos5-aws-2020 --simulate some", /: --simulate/],
    ["sbatch --wrap 'paxbench fuzz -p raft --mode steps --duration 5s'", /: --duration/],
    ["paxbench serve -p epaxos --spares 1", /: --spares/],
    ["paxbench replica --cluster cluster.yaml --id 9", /: --id/],
    ["paxbench members --cluster cluster.yaml add 9", /: members add 9/],
    ["paxbench test -p raft --only nosuch", /: --only/],
    ["paxbench list nosuch", /: .*nosuch/],
  ])("refuses %s", async (line, message) => {
    const [problem = ""] = await problemsOf(pageWith(line));
    expect(problem.slice(problem.indexOf(": "))).toMatch(message);
  });

  it("refuses a command in a sentence", async () => {
    expect(await problemsOf({ path: "", text: "Use `paxbench run` or `paxbench run -p rfat`." })).toHaveLength(1);
  });

  it("has started no run", () => {
    const results = globSync("reader-*/**/result.json", { cwd: scratch });
    expect(results.flatMap((file) => JSON.parse(readFileSync(join(scratch, file), "utf8")).runs)).toEqual([]);
  });
});
