/**
 * Reads the files that hold secrets. A cluster file that says nothing about access uses a secret of the user's own, as Erlang
 * does with its cookie. Otherwise any user of the machine could read the store, and make a load generator import a module.
 */
import { createSecretKey, randomBytes, randomUUID, type KeyObject } from "node:crypto";
import { existsSync, linkSync, mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import { UsageError } from "../../../sdk/core/errors.ts";
import { readText } from "../../../sdk/text/file.ts";
import { causeOf, rethrowDiskFault } from "../../../sdk/text/path-faults.ts";
import { makeFolder } from "../../storage/journal.ts";

const shortestSecret = 16;
const remedy = "name another file with secret in the cluster file, or set XDG_CONFIG_HOME to a folder of your own";

/** Throws a `UsageError` if the file cannot be read, or is too short. */
export const readSecret = (path: string): KeyObject => {
  const text = readText(path).trim();
  if (text.length < shortestSecret)
    throw new UsageError(`${path} is too short; allowed: ${shortestSecret} or more characters`);
  return createSecretKey(text, "utf8");
};

/** Returns the user's own secret, and creates its file if there is none. May throw a `UsageError`. */
export const userSecret = (): KeyObject => {
  const path = join(configFolder(), "paxbench", "secret");
  try {
    if (!existsSync(path)) create(path);
    requirePrivate(path);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    rethrowDiskFault(error, path);
    throw new UsageError(`${path} cannot be created (${causeOf(error)}); ${remedy}`);
  }
  return readSecret(path);
};

/** The XDG specification says to ignore a relative path. It would give each working directory another secret. */
const configFolder = (): string => {
  const chosen = process.env["XDG_CONFIG_HOME"] ?? "";
  if (isAbsolute(chosen)) return chosen;
  const home = homeFolder();
  if (!isAbsolute(home)) throw new UsageError(`this user has no home folder in which to keep one; ${remedy}`);
  return join(home, ".config");
};

/** Returns "" for a user who has neither `HOME` nor an account. */
const homeFolder = (): string => {
  try {
    return homedir();
  } catch {
    return "";
  }
};

/** A link appears with its whole content and never replaces a file, so nodes that start together all read the first one's. */
const create = (path: string): void => {
  makeFolder(dirname(dirname(path)));
  unlessExisting(() => mkdirSync(dirname(path), 0o700));
  const draft = `${path}.${randomUUID()}`;
  try {
    writeFileSync(draft, `${randomBytes(32).toString("hex")}\n`, { flag: "wx", mode: 0o600, flush: true });
    unlessExisting(() => linkSync(draft, path));
  } finally {
    rmSync(draft, { force: true });
  }
};

const unlessExisting = (make: () => void): void => {
  try {
    make();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
};

/** The file is not repaired, because others may already know its content, and running nodes may use it. */
const requirePrivate = (path: string): void => {
  const user = process.geteuid?.();
  if (user === undefined) return; // Windows has no modes, and a user's folder is private there.
  const { uid, mode } = statSync(path);
  if (uid !== user) throw new UsageError(`${path} belongs to another user; ${remedy}`);
  if ((mode & 0o077) !== 0)
    throw new UsageError(`${path} is open to other users; give it the mode 600, or remove it to get a new secret`);
};
