/** Prints the error that ended a command, and chooses the exit code for it. */
import { stripVTControlCharacters } from "node:util";
import type { CLIError } from "@oclif/core/errors";
import { UsageError } from "../sdk/core/errors.ts";
import { excerpt, onOneLine } from "../sdk/core/spelling.ts";
import { outOfMemory } from "../sdk/core/thrown.ts";
import { diskFaults, pathFaults } from "../sdk/text/path-faults.ts";
import { lines } from "../report/text.ts";
import { summaries } from "./summaries.ts";

export const badUsage = 2;
/** The exit code for a bug in paxbench: EX_SOFTWARE of sysexits(3). Code 1 would mean that a check failed. */
export const defect = 70;
/** EX_IOERR of sysexits(3). */
export const notWritten = 74;

/** Prints an error in one line, or with its stack if it is a bug. Returns the exit code. */
export function reportError(error: unknown): number {
  if (isUsageError(error)) {
    printNotice(error.message);
    return badUsage;
  }
  if (isRefusalToWrite(error)) {
    printNotice(`cannot write${error.path === undefined ? "" : ` ${error.path}`}: ${error.message}`);
    return notWritten;
  }
  // Almost any call of the file system can fail because of a path, and most paths come from the user.
  const { code = "", path } = Object(error) as NodeJS.ErrnoException;
  if (path !== undefined && Object.hasOwn(pathFaults, code)) {
    printNotice(`cannot use ${path}: ${pathFaults[code]!}`);
    return badUsage;
  }
  const remedy = outOfMemory(error);
  if (remedy === null) console.error(error);
  else printNotice(remedy);
  return defect;
}

export const printNotice = (message: string): void => console.error(wrapped(`paxbench: ${oneLine(message)}`));

/** Matches a word, or a whole suggested command, because users copy that. */
const unbroken = new RegExp(
  String.raw`paxbench (?:${Object.keys(summaries).join("|")})(?:(?<![,;)]) (?:'[^']*')?\S*)+|\S+`,
  "g",
);

/** Wraps a message between words if stderr is a terminal. A message of several lines keeps its own layout. */
export function wrapped(
  message: string,
  width = process.stderr.isTTY ? process.stderr.columns || 80 : Infinity,
): string {
  if (message.length <= width || message.includes("\n")) return message;
  const indent = "  ";
  return lines(message.match(unbroken) ?? [], " ", width - indent.length).join(`\n${indent}`);
}

/** oclif marks errors in the command line with this exit code. */
function isUsageError(error: unknown): error is Error {
  return (
    error instanceof UsageError || (error instanceof Error && (error as Partial<CLIError>).oclif?.exit === badUsage)
  );
}

/** Recognizes errors such as a full disk, which are neither a bug nor bad input. */
export function isRefusalToWrite(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && [...diskFaults, "EROFS"].includes((error as NodeJS.ErrnoException).code);
}

/** Messages repeat the user's input, and a path may be very long. */
const longestWord = 300;

/** Flattens oclif's messages, which have paragraphs, colours and sometimes a pointer to the help. */
export function oneLine(message: string): string {
  return stripVTControlCharacters(message)
    .replace(/^The following errors? occurred:/, "")
    .replace(/^Parsing (\S+)\s+/, "$1: ")
    .replace(/See more help with --help$/, "")
    .split("\n")
    .map((line) => line.trim().replaceAll(/\s+/g, " "))
    .filter((line) => line !== "")
    .join("; ")
    .replaceAll(":; ", ": ")
    .replaceAll(/\S+/g, (word) => onOneLine(excerpt(word, longestWord)));
}
