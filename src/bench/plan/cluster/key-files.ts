/** Reads and writes the folder that `keys` names in a cluster file. It has `NODE.pub` and `NODE.key` in PEM for each node with replicas. */
import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { ClusterShape } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { freshKeys, pemOf, type NodeKeys } from "../../../hosts/runtime/node/keys.ts";
import { fileNamesOf, type KeyFolder } from "../../../hosts/runtime/processes/config.ts";
import { readText } from "../../../sdk/text/file.ts";

/** May throw a `UsageError`. */
export const readKeyFolder = (cluster: string, folder: string, shape: ClusterShape): KeyFolder => {
  const names = fileNamesOf(shape);
  const paths = names.map((name) => join(folder, name));
  const publicKeys = paths.map((path) => pemOf(readKey(`${path}.pub`, "public")));
  for (const [node, key] of publicKeys.entries()) {
    const first = publicKeys.indexOf(key);
    if (first < node)
      throw new UsageError(
        `keys: ${paths[node]}.pub is the same key as ${names[first]}.pub; give each node its own key`,
      );
  }
  return { cluster, publicKeys, paths };
};

/** Reads the private key of this node, and no other. May throw a `UsageError`. */
export const readNodeKeys = ({ cluster, publicKeys, paths }: KeyFolder, node: NodeId): NodeKeys => {
  const path = paths[node]!;
  const privateKey = readKey(`${path}.key`, "private");
  if (pemOf(createPublicKey(privateKey)) !== publicKeys[node])
    throw new UsageError(`keys: ${path}.key does not match ${path}.pub; use the two halves of one pair`);
  return { cluster, publicKeys, privateKey };
};

/** The files are synced, because a journal is of no use without them. */
export const writeFreshKeys = (folder: string, shape: ClusterShape): void => {
  const names = fileNamesOf(shape);
  mkdirSync(folder, { recursive: true });
  for (const [node, { publicKeys, privateKey }] of freshKeys(names.length).entries()) {
    const path = join(folder, names[node]!);
    writeFileSync(`${path}.key`, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600, flush: true });
    writeFileSync(`${path}.pub`, publicKeys[node]!, { flush: true });
  }
};

const kinds = {
  public: { parse: createPublicKey, command: "openssl pkey -pubout" },
  private: { parse: createPrivateKey, command: "openssl genpkey -algorithm ed25519" },
} as const;

const readKey = (file: string, kind: keyof typeof kinds): KeyObject => {
  const { parse, command } = kinds[kind];
  let problem = `${file} holds no ${kind} key`;
  try {
    const text = readText(file);
    // Node would derive a public key from a private one, which every machine would then hold.
    if (kind === "public" && text.includes("PRIVATE KEY")) problem = `${file} holds a private key`;
    else if (text.includes("ENCRYPTED")) problem = `${file} needs a passphrase`;
    else {
      const key = parse(text);
      if (key.asymmetricKeyType === "ed25519") return key;
      problem = `${file} holds a key of type ${key.asymmetricKeyType}`;
    }
  } catch (error) {
    if (error instanceof UsageError) problem = error.message;
  }
  throw new UsageError(`keys: ${problem}; use an Ed25519 ${kind} key in PEM, as "${command}" writes it`);
};
