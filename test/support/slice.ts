/** Decides which wide tests run. ../README.md explains the slices. */
import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";

/** This is `none`, or any other text that chooses an eighth of the wide tests. Without it, all of them run. */
const chosen = process.env["PAXBENCH_SLICE"] || undefined;

export const isInSlice = (name: string, slice = chosen): boolean =>
  slice === undefined || (slice !== "none" && hash("sha256", `${slice} ${name}`, "buffer")[0]! % 8 === 0);

/** Returns the test files whose text passes `holds`. */
export const filesThat = (root: string, holds: (text: string) => boolean): string[] =>
  globSync("test/**/*.test.ts", { cwd: root }).filter((file) => holds(readFileSync(`${root}${file}`, "utf8")));

/** Returns the wide files that are left out. They are not even loaded, because their tests may share a cluster. */
export const filesOutsideSlice = (root: string): string[] =>
  filesThat(root, (text) => /^\/\/ @module[-]tag wide$/m.test(text)).filter((file) => !isInSlice(file));
