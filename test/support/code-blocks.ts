import { readFileSync } from "node:fs";

export interface CodeBlock {
  readonly language: string;
  /** The block is a part of this file, if the name is not empty. */
  readonly file: string;
  readonly text: string;
}

/** Returns the fenced blocks of a page of docs/, in order. */
export const codeBlocks = (page: string): CodeBlock[] => {
  const text = readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
  const blocks = text.matchAll(/^```(\w+) ?(\S*)\n([\s\S]*?)^```$/gm);
  return Array.from(blocks, ([, language = "", file = "", text = ""]) => ({ language, file, text }));
};
