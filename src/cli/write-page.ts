/** Writes a page or another file that accompanies a verdict. */
import { writeFileSync } from "node:fs";
import { UsageError } from "../sdk/core/errors.ts";
import type { replaceFile } from "../sdk/text/replace-file.ts";
import { writeWhole } from "../bench/run/result-folder.ts";
import { isRefusalToWrite, notWritten, reportError } from "./errors.ts";

/**
 * Returns whether it succeeded. A failure is reported but not thrown, because the verdict stands without the file. By default
 * it writes in place, because the user may have named a link or a pipe.
 */
export const writePage = (
  flag: string,
  file: string,
  page: string,
  write: typeof replaceFile = writeFileSync,
): boolean => {
  try {
    writeWhole(flag, file, page, write);
    return true;
  } catch (error) {
    if (!(error instanceof UsageError || isRefusalToWrite(error))) throw error;
    const code = reportError(error);
    if (code === notWritten || !process.exitCode) process.exitCode = code;
    return false;
  }
};
