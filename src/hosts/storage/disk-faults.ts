/**
 * The disk faults of scenarios, which are applied to the journal of a process that has ended. `kill -9` alone loses no
 * written record. To simulate a power cut, the replica notes in the file `synced` how many bytes it has synced.
 */
import { closeSync, openSync, readFileSync, readSync, statSync, truncateSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "../../sdk/core/random.ts";
import { headerLength } from "./header.ts";
import { makeFolder } from "./journal.ts";
import { markFile, markBytes } from "./sync-mark.ts";

/** Creates the file `synced`. Call this before the replica starts for the first time. */
export const prepareDiskFaults = (folder: string): void => {
  makeFolder(folder);
  writeFileSync(join(folder, markFile), "");
};

/** Keeps the synced bytes and, if `torn`, a random part of the rest. Returns whether anything was lost. */
export const cutPower = (folder: string, torn: boolean, random: Random): boolean => {
  const synced = syncedOf(folder);
  if (synced === null) return false; // The replica had not opened its journal yet.
  const file = join(folder, "journal");
  const { size } = statSync(file);
  if (size <= synced) return false;
  const left = torn ? synced + random.below(size - synced + 1) : synced;
  truncateSync(file, left);
  return left < size;
};

/** Changes one byte of the records that were synced. */
export const damage = (folder: string, random: Random): void => {
  const synced = syncedOf(folder);
  if (synced === null) return;
  const file = join(folder, "journal");
  const first = headerLength(readFileSync(file));
  const at = first + random.below(Math.min(synced, statSync(file).size) - first);
  const descriptor = openSync(file, "r+");
  const byte = Buffer.alloc(1);
  readSync(descriptor, byte, 0, 1, at);
  byte[0]! ^= 1 + random.below(255);
  writeSync(descriptor, byte, 0, 1, at);
  closeSync(descriptor);
};

const syncedOf = (folder: string): number | null => {
  const mark = readFileSync(join(folder, markFile));
  return mark.length < markBytes ? null : mark.readDoubleLE();
};
