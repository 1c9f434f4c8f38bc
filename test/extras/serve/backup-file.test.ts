/** Snapshot files that are damaged, or cannot be written. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { readSnapshotFile, requireNewFile, writeSnapshotFile } from "../../../src/extras/serve/backup/file.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { folderWith, saved } from "../../support/saved.ts";

const written = () => {
  const folder = folderWith({ ".file.paxbench-part": "of a command that was killed" });
  writeSnapshotFile(join(folder, "file"), Uint8Array.of(1, 2, 3));
  return { folder, path: join(folder, "file") };
};

test("a file is private, and is never overwritten", async () => {
  const { folder, path } = written();
  await expectUsageError(() => writeSnapshotFile(path, Uint8Array.of(4)), "exists");
  expect([readdirSync(folder), statSync(path).mode & 0o777]).toEqual([["file"], 0o600]);
  expect([...readSnapshotFile(path).backup]).toEqual([1, 2, 3]);
});

test("a file with any changed byte, or without its end, is refused", () => {
  const { path } = written();
  const intact = readFileSync(path);
  for (const [at, byte] of intact.entries())
    for (const damaged of [intact.with(at, byte ^ 1), intact.subarray(0, at)]) {
      writeFileSync(path, damaged);
      expect(() => readSnapshotFile(path)).toThrow(UsageError);
    }
});

/** Returns a file that takes no space. */
const ofSize = (bytes) => {
  const path = saved("");
  truncateSync(path, bytes);
  return path;
};

const later = Buffer.from("paxbench snapshot\n\x02");

test.each([
  ["another kind of file", () => readSnapshotFile(saved("name: lab")), "not a file of paxbench snapshot save"],
  ["a compressed file", () => readSnapshotFile(saved(gzipSync(readFileSync(written().path)))), "decompress"],
  ["an endless file", () => readSnapshotFile("/dev/zero"), "not a file of paxbench snapshot save"],
  ["a large file", () => readSnapshotFile(ofSize(3 * 2 ** 30)), "make-mirror"],
  ["standard input", () => readSnapshotFile("-"), "/dev/stdin"],
  ["standard output", () => requireNewFile("-"), "a new file"],
  ["a damaged file", () => readSnapshotFile(saved(Buffer.concat([later, Buffer.alloc(32)]))), "checksum"],
  [
    "a later version",
    () => readSnapshotFile(saved(Buffer.concat([later, createHash("sha256").update(later).digest()]))),
    "version 2",
  ],
  ["a folder", () => readSnapshotFile(folderWith()), "folder"],
  ["a missing file", () => readSnapshotFile(join(folderWith(), "file")), "no such file"],
  ["an empty name", () => requireNewFile(""), "empty"],
  ["a missing folder", () => requireNewFile(join(folderWith(), "backups/file")), "backups"],
])("%s is refused", (_, action, subject) => expectUsageError(action, subject));
