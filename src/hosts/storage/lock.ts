/** Keeps two processes from using the same journal folder. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, readFileSync, statSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { UsageError } from "../../sdk/core/errors.ts";
import { makeFolder } from "./journal.ts";

/**
 * Locks the folder until this process ends, however it ends. Throws a `UsageError` if another process holds the lock.
 * The lock is the name of an abstract Unix socket, which Linux releases with the process. It has no effect on other
 * systems, or between containers, which have separate socket names.
 *
 * Device and inode distinguish a folder from its copies, and a random identity distinguishes it from a deleted folder
 * with the same inode. Earlier versions use only device and inode, and exclude this version as it excludes them. The
 * exception is a process of this version that still holds a deleted folder with the same inode: an earlier version is
 * locked out until that process ends, and does not see this lock afterwards.
 */
export const lockFolder = async (
  folder: string,
  taken = `${folder}: another replica that runs has its journal there; allowed: a folder for each`,
): Promise<void> => {
  if (process.platform !== "linux") return;
  try {
    makeFolder(folder);
  } catch {
    return; // Opening the journal will report the error.
  }
  const identity = identityOf(folder);
  const { dev, ino } = statSync(folder);
  const name = `paxbench journal ${dev}:${ino}`;
  // If the second name is taken, its holder is of this version and has another folder. It may also hold the name that
  // earlier versions use, so that name is not required then.
  const free =
    (await takeName(`${name} ${identity}`)) && (!(await takeName(`${name} with identities`)) || (await takeName(name)));
  if (!free) throw new UsageError(taken);
};

/** Returns the folder's random identity. If several processes append one at once, the first counts for all. */
const identityOf = (folder: string): string => {
  const file = join(folder, "identity");
  try {
    appendFileSync(file, "");
    if (statSync(file).size === 0) appendFileSync(file, randomUUID());
    return readFileSync(file, "utf8").slice(0, 36);
  } catch (error) {
    throw new UsageError(`${file}: cannot be written (${(error as Error).message})`);
  }
};

/** Holds the name until this process ends. Returns false if another process has it. */
const takeName = async (name: string): Promise<boolean> => {
  const socket = createServer().unref().listen(`\0${name}`);
  try {
    await once(socket, "listening");
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    return false;
  }
};
