/**
 * The handshake, which is the first frame in each direction. The dialer sends its cluster's fingerprint, its own node
 * number and the one that it expects. The listener accepts, or says why it refuses. If both hold replicas and have keys, the listener
 * then sends a random challenge, which the dialer signs. A load generator that dials for a single client also says which one.
 */
import { hash } from "node:crypto";
import { DecodeError, Reader, Writer } from "../../../sdk/core/bytes.ts";
import type { OptionValues } from "../../../sdk/core/option.ts";

/** Raise this when the handshake or the framing changes. The fingerprint already keeps versions of paxbench apart. */
export const wireVersion = 1;

const magic = new TextEncoder().encode("paxbench");
export const fingerprintBytes = 16;
/** The longest frame during the handshake, in bytes. */
export const helloLimit = 1024;

/** A probe gives this node number. It only waits for the answer and a frame with the stored options, and never becomes a link. */
export const probeNode = 65_535;

export interface Hello {
  /** A hash of the cluster's settings, protocol, options and version. */
  readonly fingerprint: Uint8Array;
  readonly from: number;
  readonly to: number;
  readonly client?: ClientSlot | undefined;
}

/**
 * A connection serves the client numbers that equal `slot` modulo `slots`. That is one client, which has several numbers if
 * it has several sessions. Numbers count only the clients of one load generator.
 */
export interface ClientSlot {
  readonly slot: number;
  readonly slots: number;
}

/** This many bytes of a fingerprint do not depend on stored options, so that a refusal can name them as its cause. */
export const clusterBytes = 8;

export const withStored = (fingerprint: Uint8Array, stored: string): Uint8Array =>
  Buffer.concat([fingerprint.subarray(0, clusterBytes), hash("sha256", stored, "buffer")], fingerprintBytes);

/** Throws a `DecodeError`. */
export const readStored = (frame: Uint8Array): OptionValues => {
  try {
    return { ...(JSON.parse(new TextDecoder().decode(frame)) as OptionValues) };
  } catch {
    throw new DecodeError("options that are not JSON");
  }
};

export const writeHello = (writer: Writer, { fingerprint, from, to, client }: Hello): void => {
  writer.raw(magic);
  writer.byte(wireVersion);
  writer.raw(fingerprint);
  writer.uint(from);
  writer.uint(to);
  if (client === undefined) return;
  writer.uint(client.slot);
  writer.uint(client.slots);
};

/** Throws a `DecodeError` if the peer is not a paxbench node of this wire version. */
export const readHello = (reader: Reader): Hello => {
  expectMagic(reader);
  const hello = { fingerprint: reader.raw(fingerprintBytes), from: reader.uint(), to: reader.uint() };
  if (reader.done) return hello;
  const client = { slot: reader.uint(), slots: reader.uint() };
  reader.expectDone();
  if (client.slot >= client.slots) throw new DecodeError(`client ${client.slot} of ${client.slots}`);
  return { ...hello, client };
};

/** A null `refusal` accepts the peer. */
export const writeAnswer = (writer: Writer, refusal: string | null): void => {
  writer.raw(magic);
  writer.byte(wireVersion);
  writer.raw(new TextEncoder().encode(refusal ?? ""));
};

export const readAnswer = (reader: Reader): string | null => {
  expectMagic(reader);
  const refusal = new TextDecoder().decode(reader.raw(reader.end - reader.position));
  return refusal === "" ? null : refusal;
};

export const challengeBytes = 32;

/** Returns what the dialer signs. It names the listener, so that a traitor cannot pass on another node's challenge. */
export const proofOf = (challenge: Uint8Array, from: number, to: number): Uint8Array => {
  const writer = new Writer();
  writer.uint(from);
  writer.uint(to);
  writer.raw(challenge);
  return writer.copy();
};

const expectMagic = (reader: Reader): void => {
  if (reader.end - reader.position <= magic.length) throw new DecodeError("no paxbench at the other end");
  for (const byte of magic) if (reader.byte() !== byte) throw new DecodeError("no paxbench at the other end");
  const version = reader.byte();
  if (version !== wireVersion) throw new DecodeError(`wire version ${version} at the other end, ${wireVersion} here`);
};
