/** Runs the commands whose output the manual quotes, and finds each quoted line in what they print. */
import { expect, test } from "vitest";
import { launcher, runNode } from "../support/command.ts";
import { folderWith } from "../support/saved.ts";
import { wide } from "../support/wide.ts";
import { filesOf, pageAt } from "./markdown.ts";
import { firstQuote, missingFrom, quotes } from "./quotes.ts";

test("the guides' quotes are found", () =>
  expect(quotes.filter(({ page }) => page.startsWith("docs/guides")).length).toBeGreaterThanOrEqual(4));

// first-command.system.test.ts checks the first quote every time.
const others = quotes.filter((quote) => quote !== firstQuote);

test.each(others)("$page has the output of $words", { ...wide, timeout: 600_000 }, async ({ page, words, text }) => {
  const folder = folderWith(Object.fromEntries(filesOf(pageAt(page))));
  const { code, stdout } = await runNode([launcher, ...words], folder);
  expect(code).toBe(0);
  expect(missingFrom(stdout, text), `paxbench printed:\n${stdout}`).toEqual([]);
});

test("the guide for papers includes the figure that its sweep is about", () => {
  const names = pageAt("docs/guides/compare-protocols.md").text.match(/(?<=includegraphics.*\{).*(?=\.pdf)/g);
  const [, main] = /rows of figures:\n +(\S+)/.exec(pageAt("test/report/answers/for-a-paper.txt").text);
  expect(names).toEqual([main]);
});
