/** The output that the manual quotes. tutorial.system.test.ts checks the blocks that are marked `text`. */
import { blocksOf, commandsOf, pages } from "./markdown.ts";

/** A block without a language is the output of the first command in the block before it. */
export const quotes = pages
  .filter(({ path }) => path === "README.md" || path.startsWith("docs/"))
  .flatMap((page) =>
    blocksOf(page).flatMap(({ info, text }, at, all) => {
      if (info !== "" || all[at - 1]?.info !== "sh") return [];
      const commands = commandsOf({ path: page.path, text: `\`\`\`sh\n${all[at - 1].text}\`\`\`` });
      return { page: page.path, words: commands.find(([, name]) => name === "paxbench").slice(2), text };
    }),
  );

export const firstQuote = quotes.find(({ page }) => page === "README.md");

/** A quote may wrap and align its lines differently. In a live run, every number may differ too. */
const comparable = (text, isLive) =>
  (isLive ? text.replaceAll(/\d[\d.,]*/g, "0") : text).replaceAll(/\s+/g, " ").trim();

/** Returns the parts of a quote that a command has not printed. */
export const missingFrom = (stdout: string, quote: string): string[] => {
  const isLive = /^run in /m.test(stdout);
  // What limits a live run, and how long it warms up, depends on the machine.
  const parts = quote.split(/\n|\[…\]|\(not saturated.*/).map((part) => comparable(part, isLive));
  const shown = comparable(stdout, isLive);
  return parts.filter((part) => !shown.includes(part));
};
