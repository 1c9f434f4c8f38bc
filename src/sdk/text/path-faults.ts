/** Says in words what the system's error codes mean if a path is at fault. */
export const pathFaults: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file",
  EISDIR: "it is a folder, not a file",
  ENOTDIR: "a file stands where the path needs a folder",
  ENAMETOOLONG: "a part of the path is longer than 255 bytes",
  ELOOP: "its symbolic links form a loop",
  EACCES: "this user has no permission for it",
};

export const causeOf = (error: unknown): string => {
  const { code = String(error) } = error as NodeJS.ErrnoException;
  return pathFaults[code] ?? code;
};

/** These codes mean that a disk is full or has failed, which is neither a bug nor bad input. */
export const diskFaults: readonly unknown[] = ["ENOSPC", "EDQUOT", "EFBIG", "EIO"];

/** Comes before an error is blamed on the user's path. Node names no file if the disk fills up after it was opened. */
export const rethrowDiskFault = (error: unknown, path: string): void => {
  if (diskFaults.includes((error as NodeJS.ErrnoException).code)) throw Object.assign(error as Error, { path });
};
