/** Parses `exec:COMMAND`, the program that a run starts for each replica. No shell sees the command. */
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { basename, extname, resolve } from "node:path";
import { UsageError } from "../../sdk/core/errors.ts";
import { programNamed } from "../external/find.ts";

export interface NodeCommand {
  /** This names the protocol if it has no alias. */
  readonly name: string;
  /** The program's path, and then its arguments. */
  readonly words: readonly string[];
}

/** Quotes keep spaces inside a word, and have no escapes. */
const wordsOf = (text: string): string[] | null => {
  if (/["']/.test(text.replaceAll(/"[^"]*"|'[^']*'/g, ""))) return null;
  const words = text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  return words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, "$1$2"));
};

/**
 * A node runs in a folder of its own, so each argument that has a dot or a slash and names a file in `cwd` becomes absolute.
 * Throws a `UsageError`.
 */
export const nodeCommandOf = (spec: string, cwd: string): NodeCommand => {
  const refuse = (problem: string): never => {
    throw new UsageError(`--protocol ${spec}: ${problem}`);
  };
  const [first, ...rest] =
    wordsOf(spec.slice(spec.indexOf(":") + 1)) ?? refuse("a quote is not closed; add the closing quote");
  if (first === undefined || first === "") return refuse("the command is empty; allowed: exec:PROGRAM [ARGUMENTS]");
  const program = programNamed(first, cwd) ?? refuse(whyNoProgram(first, cwd));
  if (lacksInterpreter(program))
    refuse(
      `${first} is a script without #!; use a first line such as #!/usr/bin/env python3, or "exec:python3 ${first}"`,
    );
  const isFile = (word: string): boolean => /[./]/.test(word) && existsSync(resolve(cwd, word));
  const main = resolve(cwd, rest.find(isFile) ?? program);
  return {
    name: basename(main, extname(main)).replaceAll(/[^\w-]/g, "-"),
    words: [program, ...rest.map((word) => (isFile(word) ? resolve(cwd, word) : word))],
  };
};

/** The system would give such a script to /bin/sh, whatever its language. A compiled program has a zero among its first bytes. */
const lacksInterpreter = (program: string): boolean => {
  try {
    const [file, bytes] = [openSync(program, "r"), Buffer.alloc(256)];
    const beginning = bytes.toString("latin1", 0, readSync(file, bytes));
    closeSync(file);
    return !beginning.startsWith("#!") && !beginning.includes("\0");
  } catch {
    return false; // A program need not be readable.
  }
};

const whyNoProgram = (word: string, cwd: string): string => {
  if (!existsSync(resolve(cwd, word)))
    return `there is no program ${word}; give a path, or a name on the PATH, followed by its arguments`;
  return word.includes("/")
    ? `${word} is not an executable file; run chmod +x on it, or put its interpreter first, as in "exec:python3 ${word}"`
    : `${word} is not on the PATH; allowed: exec:./${word}, or its interpreter first, as in "exec:python3 ${word}"`;
};
