import { execFileSync } from "node:child_process";
import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));

const changedAt = (path: string): number => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Writes the npm package into the folder, and returns its path. The build of `npm ci` serves if nothing has changed since. */
export const packedInto = (folder: string): string => {
  const builtAt = changedAt("dist/src/cli/main.js");
  const inputs = globSync(["{bin,src,protocols,workloads}/**", "docs/examples/**/*.ts", "*.json"], {
    cwd: root,
    exclude: ["**/node_modules"],
  });
  const flags = inputs.every((path) => changedAt(path) < builtAt) ? ["--ignore-scripts"] : [];
  const words = ["pack", "--silent", ...flags, "--pack-destination", folder];
  return join(folder, execFileSync("npm", words, { cwd: root, encoding: "utf8" }).trim());
};
