/** Describes the machine and the version of paxbench, which every result records. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { fileURLToPath } from "node:url";
import { usableCores } from "../../hosts/runtime/coordinator/machine.ts";
import type { Durability } from "../../hosts/runtime/node/settings.ts";
import type { Environment } from "./result.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

export const { version, description } = JSON.parse(readFileSync(`${root}package.json`, "utf8")) as Readonly<
  Record<"version" | "description", string>
>;

let revision: string | undefined;

export const environmentNow = (durability: Durability): Environment => ({
  paxbench: version,
  git: (revision ??= gitRevision()),
  node: process.version,
  cpu: cpus()[0]?.model.trim() ?? "unknown",
  cores: usableCores(),
  load: Math.round(loadavg()[0]! * 100) / 100,
  durability,
  ...(cpus().length > 0 && { machineCores: cpus().length }),
});

const git = (...args: string[]): string =>
  execFileSync("git", args, { cwd: root, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();

/** Returns the commit, with "-dirty" if the tree differs from it, or "unknown" without a checkout or without git. */
const gitRevision = (): string => {
  if (root.includes("/node_modules/")) return "unknown"; // git would describe the outer project
  try {
    // `describe --dirty` rewrites the index, and leaves the checkout locked if a limit on file sizes kills it.
    const changes = git("--no-optional-locks", "status", "--porcelain", "--untracked-files=no");
    return git("describe", "--always", "--abbrev=12") + (changes === "" ? "" : "-dirty");
  } catch {
    return "unknown";
  }
};
