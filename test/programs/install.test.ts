/** Installs paxbench as users do, which needs a registry. test/docs/package.system.test.ts tests the package's features. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { sampled } from "../support/wide.ts";
import { packedInto } from "../support/pack.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "paxbench-install-"));
afterAll(() => rmSync(folder, { recursive: true }));

const run = async (cwd: string, words: string, ...paths: string[]): Promise<string> => {
  const [program, ...args] = words.split(" ");
  return (await promisify(execFile)(program, [...args, ...paths], { cwd })).stdout.trim();
};

const tarball = () => packedInto(folder);

/** The repository is a new one, so that it has the changes that are not yet committed. */
const gitUrl = async () => {
  const repository = join(folder, "paxbench.git");
  await run(folder, "git init --bare", repository);
  const git = "git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false --work-tree=. --git-dir";
  await run(root, git, repository, "add", ".");
  await run(root, git, repository, "commit", "--quiet", "--message=test");
  return `git+${pathToFileURL(repository).href}`;
};

sampled(test, [
  ["a tarball", tarball],
  ["a git URL", gitUrl],
])("the README's first command runs after an installation from %s", { timeout: 600_000 }, async (name, source) => {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  await run(project, "npm install --prefer-offline --no-audit", await source());
  expect(await run(project, "npm ls --all")).toMatch(/ pdfkit@.* protobufjs@.* vega@.* zod@/s);

  // test/first-command.system.test.ts runs the command at its full length.
  const [, words] = /npx (paxbench [^#\n]+)/.exec(readFileSync(join(root, "README.md"), "utf8"));
  expect(await run(project, `npx --no -- ${words.trim()} --warmup 200ms --duration 1s`)).toMatch(/^✓ /m);
  expect(readFileSync(join(project, "results/latest/report.html"), "utf8")).toContain("<svg");
});
