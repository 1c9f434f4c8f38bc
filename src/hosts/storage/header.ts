/**
 * The header of a journal, which says whose it is. Numbers are little-endian.
 *
 *   version 7   as version 6, and the log of a layer may have commands without numbers, which version 6 would skip
 *   version 6   as version 5, and its starts have a progress and an origin, which version 5 would take for other replicas
 *   version 5   as version 4, and it has the numbers of starts (starts.ts), which an earlier version would drop
 *   version 4   as version 2 or 3, and its records may have merged commands or depend on an option. An earlier journal
 *               is raised to it in place, and keeps its layout and its checksum, which seeds those of the records
 *   version 3   as version 2, for clusters with partitions. The JSON also names the node, and each record begins
 *               with its group (node-journal.ts)
 *   version 2   magic 8, version 4, replica 4, length of the identity 4, salt 12, the identity as JSON,
 *               zeros up to 4 bytes before a multiple of 16, checksum of all that 4
 *   version 1   magic 8, version 4, replica 4, fingerprint of the cluster 16, salt 12, checksum of all that 4
 */
import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import { differenceOf, withFormer, type FormerOptions, type Identity } from "./identity.ts";

const magic = Buffer.from("pxjournl");
/** Raise this whenever the header or the records change their layout (format.ts) or gain a meaning. */
const version = 7;
/** From this version on, a journal may have been created with an earlier one. */
const firstRaised = 4;
/** Writing these bytes at the start of a journal raises it to this version. */
export const headerStart = Buffer.concat([magic, Uint8Array.of(version, 0, 0, 0)]);
const saltBytes = 12;
const checksumBytes = 4;
const identityAt = 32;
const version1Bytes = 48;
export const shortestHeader = version1Bytes;
const alignment = 16;

/** The journal must not be used. The message says what is wrong, and at which byte. */
export class DamageError extends Error {
  override readonly name = "DamageError";
}

/** The replica that a journal must belong to. */
export interface Owner {
  readonly identity: Identity;
  readonly formerOptions?: FormerOptions | undefined;
  readonly replica: number;
  /** With partitions, this is the node's name, such as `manager 1`. */
  readonly node?: string;
  /**
   * Returns whether a journal of version 1 is this cluster's. That version stored a fingerprint of the cluster file
   * instead of an identity.
   */
  readonly isFormer: (fingerprint: Uint8Array) => boolean;
}

export const newHeader = ({ identity, replica, node }: Owner): Buffer => {
  const text = Buffer.from(JSON.stringify({ ...identity, node }));
  const header = Buffer.alloc(version2Bytes(text.length));
  headerStart.copy(header);
  header.writeUInt32LE(replica, 12);
  header.writeUInt32LE(text.length, 16);
  randomBytes(saltBytes).copy(header, 20);
  text.copy(header, identityAt);
  header.writeUInt32LE(checksumOf(header, version), header.length - checksumBytes);
  return header;
};

/** Returns the offset of a journal's first record. */
export const headerLength = (file: Buffer): number =>
  hasFirstLayout(file) ? version1Bytes : version2Bytes(file.readUInt32LE(16));

/** Returns the seed of the checksums of the file's records, which is the header's checksum. */
export const seedOf = (file: Buffer): number => file.readUInt32LE(headerLength(file) - checksumBytes);

/** Returns whose journal this is. Version 1 has no identity. Throws a `DamageError` unless the header is intact. */
export const readHeader = (file: Buffer): { readonly identity: Identity | null; readonly node: string } => {
  if (file.length < identityAt || !file.subarray(0, 8).equals(magic))
    throw new DamageError("no journal of paxbench, or damaged at byte 0");
  const found = file.readUInt32LE(8);
  if (found < 1 || found > version)
    throw new DamageError(`a journal of version ${found}; allowed: versions 1 to ${version}`);
  const length = headerLength(file);
  const origins = found < firstRaised ? [found] : Array.from({ length: found }, (_, earlier) => earlier + 1);
  if (!origins.some((origin) => isIntact(file, length, origin))) {
    throw new DamageError("damaged at byte 0: the checksum of its header is wrong");
  }
  const replica = `replica ${file.readUInt32LE(12)}`;
  if (hasFirstLayout(file)) return { identity: null, node: replica };
  const text = file.toString("utf8", identityAt, identityAt + file.readUInt32LE(16));
  const { node = replica, ...identity } = JSON.parse(text) as Identity & Pick<Owner, "node">;
  // Before version 3 each group had a file of its own, which must not pass for that of a whole cluster.
  if ("group" in identity) throw new DamageError("the journal of a single partition; allowed: that of a node");
  return { identity, node };
};

/** Throws a `DamageError` unless the header is intact and names this owner. */
export const expectOwner = (file: Buffer, owner: Owner): void => {
  const { identity, replica, node = `replica ${replica}`, isFormer } = owner;
  const found = readHeader(file);
  if (found.identity === null && identity.partitions === undefined && !isFormer(file.subarray(16, 32)))
    throw new DamageError(`the journal of another cluster, or ${changedSince1}`);
  const difference = differenceIn(found.identity, owner);
  if (difference !== null) throw new DamageError(`the journal of another cluster: ${difference}`);
  if (found.node !== node) throw new DamageError(`the journal of ${found.node}; allowed: that of ${node}`);
};

/** Is like `differenceOf`. Of a journal without an identity it is only known that it has no partitions. */
export const differenceIn = (journal: Identity | null, { identity, formerOptions }: Owner): string | null => {
  const { partitions: _, ...oneGroup } = identity;
  return differenceOf(withFormer(journal ?? { ...oneGroup, options: {} }, formerOptions), identity);
};

const changedSince1 =
  "the cluster's file has changed since paxbench 0.2.0 wrote it: allowed: the same name, protocol, options, leader, seed, batch, durability and number of replicas and loads";

const version2Bytes = (identity: number): number =>
  Math.ceil((identityAt + identity + checksumBytes) / alignment) * alignment;

/** The checksum covers the `origin`, the version with which the file was created. */
const checksumOf = (header: Buffer, origin: number): number => {
  const original = Buffer.from(header.subarray(0, -checksumBytes));
  original.writeUInt32LE(origin, 8);
  return crc32(original);
};

const isIntact = (file: Buffer, length: number, origin: number): boolean =>
  length <= file.length && checksumOf(file.subarray(0, length), origin) === file.readUInt32LE(length - checksumBytes);

const hasFirstLayout = (file: Buffer): boolean => isIntact(file, version1Bytes, 1);
