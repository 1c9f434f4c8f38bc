/** Hashes a plug-in's source code, so that results from different versions of it can be told apart. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const importedPath = /\b(?:from|import|require)\s*\(?\s*["'`](?:file:\/\/)?([./][^"'`\n]*)["'`]/g;
/** The endings that `require` tries by itself. */
const endings = ["", ".js", ".cjs", ".json", "/index.js"];

/** Returns eight hex digits of a hash over the module's file and all files that it imports by path. */
export const sourceDigest = (url: string): string => {
  const hash = createHash("sha256");
  const files = new Set([fileURLToPath(url)]);
  for (const file of files) {
    // the set grows during the loop
    if (!existsSync(file) || !statSync(file).isFile()) continue;
    const text = readFileSync(file, "utf8");
    hash.update(text);
    const folder = dirname(realpathSync(file)); // Node follows a link before it resolves the imports.
    for (const [, path] of text.matchAll(importedPath))
      for (const ending of endings) files.add(resolve(folder, path! + ending));
  }
  return hash.digest("hex").slice(0, 8);
};
