/** Writes the files of results and reports. */
import { renameSync, rmSync, writeFileSync } from "node:fs";

/** Writes and renames, so a concurrent reader, or one after a kill, finds either the old file or the new one. */
export const replaceFile = (file: string, content: string | Uint8Array): void => {
  const part = `${file}.part`;
  try {
    writeFileSync(part, content);
    renameSync(part, file);
  } catch (error) {
    rmSync(part, { force: true }); // free the space again if the disk is full
    throw Object.assign(error as Error, { path: file }); // Node names no file if the disk fills up after it was opened.
  }
};
