// Finds or fetches Node 24 for users whose own Node is too old. This file must run on those old versions.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

const require = createRequire(import.meta.url);
const name = `node-${process.platform}-${process.arch}`;
const known = require("./digests.json")[name];

/**
 * Returns a Node from the user's cache, which npm fetches on first use. It is not a dependency, because it would then
 * replace `node` in all scripts of the user's project. Throws an error that says why if there is none.
 */
export function cachedNode() {
  if (!known || !process.report.getReport().header.glibcVersionRuntime)
    throw new Error("paxbench brings one only for Linux with glibc");
  const cache = resolve(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "paxbench");
  const file = join(cache, `${name}-${known.version}`);
  if (existsSync(file)) return file;
  try {
    mkdirSync(cache, { recursive: true });
  } catch (cause) {
    throw new Error(`none can be fetched into ${cache} (${cause.code}); XDG_CACHE_HOME can name another folder`, {
      cause,
    });
  }
  console.error(
    `paxbench: Node ${process.version} is too old: npm fetches ${name}@${known.version} into ${cache}, once`,
  );
  const folder = mkdtempSync(join(cache, "fetching-"));
  try {
    // Within a script of npm, the flags of that command would otherwise apply to this one too.
    const flags = [
      "--prefix",
      folder,
      "--global=false",
      "--dry-run=false",
      "--no-bin-links",
      "--ignore-scripts",
      "--no-audit",
    ];
    if (spawnSync("npm", ["install", ...flags, `${name}@${known.version}`], { stdio: "ignore" }).status !== 0)
      throw new Error("npm could not fetch one");
    const fetched = join(folder, "node_modules", name, "bin/node");
    if (createHash("sha256").update(readFileSync(fetched)).digest("hex") !== known.sha256)
      throw new Error("the one that npm has fetched is not the Node project's");
    renameSync(fetched, file);
    return file;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
