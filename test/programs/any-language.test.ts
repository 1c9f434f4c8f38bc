/** Follows docs/guides/any-language.md as a reader would. It needs python3 on the PATH. */
// @module-tag wide
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { wordsOf } from "../docs/markdown.ts";
import { codeBlocks } from "../support/code-blocks.ts";
import { runCommand } from "../support/terminal.ts";

test("the guide's store is linearizable beside Raft, until a partition breaks it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-guide-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const blocks = codeBlocks("guides/any-language.md");
  const source = blocks.filter(({ file }) => file === "store.py").map(({ text }) => text);
  writeFileSync(join(folder, "store.py"), source.join("\n"));
  const follow = async ({ text }) => {
    const { code } = await runCommand(wordsOf(text.trim()).slice(2), folder);
    const { runs } = JSON.parse(readFileSync(join(folder, "results/latest/result.json"), "utf8"));
    return { code, ...Object.fromEntries(runs.map(({ protocol, checks }) => [protocol, checks.linearizable])) };
  };
  const [compare, partition] = blocks.filter(({ language }) => language === "sh");
  expect(await follow(compare)).toEqual({ code: 0, raft: true, store: true });
  expect(await follow(partition)).toEqual({ code: 1, raft: true, store: false });
});
