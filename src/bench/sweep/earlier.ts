/**
 * Keeps the runs of a sweep that are about to be replaced, because nothing may be able to make them again. The folder is
 * copied as a whole to `earlier/1`, `earlier/2` and so on, so each copy is a result folder with the report that it had.
 */
import { constants, cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { namesIn } from "../run/claims.ts";

/** Other folders are earlier copies, the scratch space of a live run, or the user's own. */
const ownFolders = ["runs", "histograms", "plots", "tables", "paper"];

/** Returns the newest copy of `folder` in which all of these files are as they are now. */
export const copyWith = (folder: string, files: readonly string[]): string | undefined =>
  copiesOf(folder).findLast((copy) =>
    files.every(
      (file) => existsSync(join(copy, file)) && readFileSync(join(copy, file)).equals(readFileSync(join(folder, file))),
    ),
  );

/** Returns the path of the new copy. It gets that name only after `finish`, so a kill leaves a whole copy or none. */
export const copyAside = (folder: string, finish: (copy: string) => void): string => {
  const part = join(folder, "earlier", ".part");
  const copy = copyNumbered(folder, lastNumberIn(folder) + 1);
  rmSync(part, { recursive: true, force: true });
  try {
    mkdirSync(part, { recursive: true });
    for (const name of namesIn(folder)) {
      const from = join(folder, name);
      if (!ownFolders.includes(name) && !statSync(from, { throwIfNoEntry: false })?.isFile()) continue;
      // A copied link would lead to the file that is about to be replaced.
      const options = { recursive: true, dereference: true, filter: existsSync, mode: constants.COPYFILE_FICLONE };
      cpSync(from, join(part, name), options);
    }
    finish(part);
    renameSync(part, copy);
    return copy;
  } finally {
    rmSync(part, { recursive: true, force: true });
  }
};

const copyNumbered = (folder: string, number: number): string => join(folder, "earlier", String(number));

const numbersIn = (folder: string): number[] =>
  (existsSync(join(folder, "earlier")) ? namesIn(join(folder, "earlier")) : [])
    .filter((name) => /^\d{1,9}$/.test(name))
    .map(Number)
    .sort((a, b) => a - b);

const lastNumberIn = (folder: string): number => numbersIn(folder).at(-1) ?? 0;

const copiesOf = (folder: string): string[] => numbersIn(folder).map((number) => copyNumbered(folder, number));
