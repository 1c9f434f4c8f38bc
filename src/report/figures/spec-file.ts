/** The Vega-Lite file of a figure. It carries a checksum, by which the next report knows that a user has edited it. */
import { hash } from "node:crypto";
import { existsSync, renameSync, rmSync } from "node:fs";
import type { TopLevelSpec } from "vega-lite";
import { inputLimits } from "../../sdk/core/limits.ts";
import { readText } from "../../sdk/text/file.ts";
import { notice } from "../../sdk/text/notices.ts";

export const specEnding = ".vl.json";

const checksum = /(?<="paxbenchChecksum": ?")\w*/;
const withChecksum = (text: string): string =>
  text.replace(checksum, hash("sha256", text.replace(checksum, "").trimEnd()).slice(0, 16));

export const specText = (spec: TopLevelSpec): string =>
  withChecksum(`${JSON.stringify({ ...spec, usermeta: { ...spec.usermeta, paxbenchChecksum: "" } }, null, 2)}\n`);

function isEdited(file: string): boolean {
  try {
    const text = readText(file, inputLimits.result);
    return withChecksum(text) !== text;
  } catch {
    return existsSync(file);
  }
}

/** Removes a file of an earlier report. An edited specification gets another name instead. */
export function removeUnlessEdited(file: string): void {
  if (!file.endsWith(specEnding) || !isEdited(file)) return rmSync(file, { force: true });
  const name = file.slice(0, -specEnding.length);
  let kept = `${name}.edited${specEnding}`;
  for (let count = 2; existsSync(kept); count++) kept = `${name}.edited-${count}${specEnding}`;
  renameSync(file, kept);
  notice(`${file} was edited, and is kept as ${kept}`);
}
