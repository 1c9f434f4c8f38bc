/** Writes a page or another file that accompanies a verdict. */
import { UsageError } from "../sdk/core/errors.ts";
import { writeWhole } from "../bench/run/result-folder.ts";
import type { Command } from "./command.ts";
import { badUsage } from "./errors.ts";

/** Returns whether it succeeded. A failure is reported but not thrown, because the verdict stands without the file. */
export const writePage = (command: Command, flag: string, file: string, page: string): boolean => {
  try {
    writeWhole(flag, file, page);
    return true;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    command.logToStderr(`paxbench: ${error.message}`);
    process.exitCode ||= badUsage;
    return false;
  }
};
