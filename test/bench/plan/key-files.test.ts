/** The keys that a cluster file names, and the signatures that they make. */
import { generateKeyPairSync } from "node:crypto";
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { readCluster } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { readNodeKeys, writeFreshKeys } from "../../../src/bench/plan/cluster/key-files.ts";
import { loadProtocol } from "../../../src/hosts/plugins/modules.ts";
import { freshKeys, liveCrypto, pemOf } from "../../../src/hosts/runtime/node/keys.ts";
import { journalOwner } from "../../../src/hosts/runtime/processes/journal-owner.ts";
import { differenceOf } from "../../../src/hosts/storage/identity.ts";
import { folderWith } from "../../support/saved.ts";

const unkeyed = "name: lab\nprotocol: pbft\nreplicas: [127.0.0.1:1, 127.0.0.1:2]\nloads: [127.0.0.1:3]\n";

/** Reads what replica 0 needs, after `spoil` has changed the files. */
const start = async (spoil: (path: (name: string) => string) => void = () => {}) => {
  const folder = folderWith({ "cluster.yaml": `${unkeyed}keys: .` });
  writeFreshKeys(folder, { replicas: 2, initialLeader: 0 });
  spoil((name) => join(folder, name));
  const config = await readCluster(join(folder, "cluster.yaml"));
  return { config, keys: readNodeKeys(config.keys, 0) };
};

test("a replica needs no private key but its own", async () => {
  const { keys } = await start((path) => rmSync(path("replica-1.key")));
  expect(keys).toMatchObject({ cluster: "lab", publicKeys: { length: 2 } });
});

const otherType = pemOf(generateKeyPairSync("x25519").publicKey);

test.each([
  ["keys: missing, and pbft signs", (path) => writeFileSync(path("cluster.yaml"), unkeyed)],
  ["replica-1.pub: there is no such file", (path) => rmSync(path("replica-1.pub"))],
  ["replica-0.key: there is no such file", (path) => rmSync(path("replica-0.key"))],
  ["replica-1.pub holds no public key", (path) => writeFileSync(path("replica-1.pub"), "text")],
  ["replica-1.pub holds a key of type x25519", (path) => writeFileSync(path("replica-1.pub"), otherType)],
  ["replica-1.pub holds a private key", (path) => copyFileSync(path("replica-1.key"), path("replica-1.pub"))],
  ["is the same key as replica-0.pub", (path) => copyFileSync(path("replica-0.pub"), path("replica-1.pub"))],
  ["replica-0.key does not match", (path) => copyFileSync(path("replica-1.key"), path("replica-0.key"))],
])("refused: %s", async (message, spoil) => {
  const error = await start(spoil).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toMatch(new RegExp(`^.*${message}.*; (use|give|name) .*$`));
});

test("nodes and journals with other keys belong to another cluster", async () => {
  const [a, b] = [(await start()).config, (await start()).config];
  const protocol = await loadProtocol(a.protocol);
  const [ofA, ofB] = [a, b].map((config) => journalOwner(config, protocol, 0).identity);
  expect(a.fingerprint).not.toEqual(b.fingerprint);
  expect(differenceOf(ofA, ofB)).toContain("other keys");
});

test("a signature is valid only for its signer, bytes, group and cluster", () => {
  const keys = freshKeys(3);
  const [bytes, nodes] = [Uint8Array.of(1), [2, 1]];
  const signature = liveCrypto(keys[2], 0, nodes).sign(bytes);
  const peer = liveCrypto(keys[1], 0, nodes);
  expect(peer.verify(0, bytes, signature)).toBe(true);
  expect([
    ...[1, 2, -1, 2 ** 40].map((signer) => peer.verify(signer, bytes, signature)),
    ...[0, 63, 64, 65].map((length) => peer.verify(0, bytes, new Uint8Array(length).fill(255))),
    peer.verify(0, Uint8Array.of(2), signature),
    liveCrypto(keys[1], 1, nodes).verify(0, bytes, signature),
    liveCrypto({ ...keys[1], cluster: "other" }, 0, nodes).verify(0, bytes, signature),
  ]).not.toContain(true);
  expect(peer.digest(new Uint8Array(0))).toBe("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
});
