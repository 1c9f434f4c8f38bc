/**
 * Compares the binaries in npm's packages of a version of Node with those of the Node project. If they are the same, it writes
 * bin/node/digests.json, and paxbench then fetches that version for users whose own is too old.
 *
 *     node test/campaigns/node-digests.ts VERSION [https://nodejs.org/dist]
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const [version, releases = "https://nodejs.org/dist"] = process.argv.slice(2);
assert(version, "name a version of Node, such as 24.21.0");
const sha256Of = (bytes: Buffer) => createHash("sha256").update(bytes).digest("hex");
const unpacked = (input: Buffer, file: string) =>
  execFileSync("tar", ["-xzOf", "-", file], { input, maxBuffer: 2 ** 30 });

const fetched = async (path: string) => {
  const response = await fetch(`${releases}/${path}`);
  assert(response.ok, `${response.url}: ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
};

const digests: Record<string, object> = {};
for (const platform of ["linux-arm64", "linux-x64"] as const) {
  const release = `node-v${version}-${platform}`;
  const [published, official] = [
    await fetched(`v${version}/SHASUMS256.txt`),
    await fetched(`v${version}/${release}.tar.gz`),
  ];
  assert(published.includes(`${sha256Of(official)}  ${release}.tar.gz`), `${release} is not as published`);

  const cwd = mkdtempSync(join(tmpdir(), "paxbench-node-"));
  const name = execFileSync("npm", ["pack", "--silent", `node-${platform}@${version}`], { cwd, encoding: "utf8" });
  const packed = readFileSync(join(cwd, name.trim()));
  rmSync(cwd, { recursive: true });
  const sha256 = sha256Of(unpacked(official, `${release}/bin/node`));
  assert.equal(sha256Of(unpacked(packed, "package/bin/node")), sha256, `node-${platform} has another binary`);
  digests[`node-${platform}`] = { version, sha256 };
  console.log(`node-${platform}@${version} has the binary of ${release}.tar.gz`);
}
writeFileSync(new URL("../../bin/node/digests.json", import.meta.url), `${JSON.stringify(digests, null, 2)}\n`);
