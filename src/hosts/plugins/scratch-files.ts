/**
 * Keeps the scratch files of large inputs, so that a command converts each input once for all its runs. The files have
 * no names in the file system, so nothing is left behind however the command ends. Threads and child processes inherit
 * their descriptors, and find them through the environment.
 */
import { randomUUID } from "node:crypto";
import { closeSync, fdatasyncSync, fstatSync, openSync, readSync, statSync, unlinkSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Scratch, ScratchFile } from "../../sdk/core/large-file.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import { rethrowDiskFault } from "../../sdk/text/path-faults.ts";

const variable = "PAXBENCH_SCRATCH_FILES";

/** The inode tells whether a process has really inherited the descriptor, and not only the variable. */
type Handle = readonly [descriptor: number, inode: number];
type Handles = Record<string, Handle>;

/** Returns the files of each conversion that this process can read. */
const published = (): Record<string, Handles> =>
  Object.fromEntries(
    Object.entries(JSON.parse(process.env[variable] ?? "{}") as Record<string, Handles>).filter(([, handles]) =>
      Object.values(handles).every(isOpen),
    ),
  );

const isOpen = ([descriptor, inode]: Handle): boolean => {
  try {
    const { ino, nlink } = fstatSync(descriptor);
    return ino === inode && nlink === 0;
  } catch {
    return false;
  }
};

/** Returns the entries of a child's `stdio` from descriptor `first` on, which pass the scratch files to it. */
export const inheritedScratch = (first: number): (number | "ignore")[] => {
  const descriptors = Object.values(published()).flatMap((handles) => Object.values(handles).map(([each]) => each));
  return Array.from({ length: Math.max(0, ...descriptors) + 1 - first }, (_, index) =>
    descriptors.includes(first + index) ? first + index : "ignore",
  );
};

/** The version of each input that this thread has converted. A load process outlives a command, and may see edits. */
const versions = new Map<string, string>();

/** The pipes that this thread has read. */
const drained = new Set<string>();

const versionOf = (file: string): string => {
  try {
    const stats = statSync(file);
    return stats.isFile() ? `${stats.size} ${stats.mtimeMs}` : "a pipe";
  } catch {
    return "unreadable";
  }
};

/** Returns the scratch files that `convert` makes of `file`. `key` identifies the file and the conversion. */
export const converted = (key: string, file: string, convert: (scratch: Scratch) => void): Scratch => {
  const version = versionOf(file);
  const known = published()[key];
  if (known !== undefined && (versions.get(key) ?? version) === version) return scratchOf(known);
  if (drained.has(file))
    throw new UsageError(
      `${file}: a pipe can be read only once; use a file if the runs read it with different options`,
    );
  const handles: Handles = {};
  try {
    convert(scratchOf(handles));
    // The system would otherwise write a large file back in the middle of a measurement.
    for (const [descriptor] of Object.values(handles))
      if (fstatSync(descriptor).size > 16 * mebibyte) writing(() => fdatasyncSync(descriptor));
  } catch (error) {
    for (const [descriptor] of Object.values(handles)) closeSync(descriptor);
    throw error;
  }
  versions.set(key, version);
  if (version === "a pipe") drained.add(file);
  process.env[variable] = JSON.stringify({ ...published(), [key]: handles });
  return scratchOf(handles);
};

const scratchOf =
  (handles: Handles): Scratch =>
  (name) =>
    fileAt((handles[name] ??= writing(create))[0]);

const create = (): Handle => {
  const path = join(tmpdir(), `paxbench-${randomUUID()}`);
  const descriptor = openSync(path, "wx+", 0o600);
  unlinkSync(path);
  return [descriptor, fstatSync(descriptor).ino];
};

const fileAt = (descriptor: number): ScratchFile => ({
  write(bytes, position) {
    for (let done = 0; done < bytes.length;)
      done += writing(() => writeSync(descriptor, bytes, done, bytes.length - done, position + done));
  },
  read: (bytes, position) => void readSync(descriptor, bytes, 0, bytes.length, position),
});

const writing = <T>(write: () => T): T => {
  try {
    return write();
  } catch (error) {
    const { code = String(error) } = error as NodeJS.ErrnoException;
    const [what, remedy] = [`a temporary copy in ${tmpdir()}`, "set TMPDIR to a folder with free space"];
    rethrowDiskFault(Object.assign(new Error(`${code}; ${remedy}`), { code }), what);
    throw new UsageError(`cannot write ${what} (${code}); ${remedy}`);
  }
};
